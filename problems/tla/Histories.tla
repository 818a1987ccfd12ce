----------------------------- MODULE Histories -----------------------------
(* What a register guarantees, for any protocol: after each response, the history is atomic, regular or safe.

   The memory consists of cells. A write replaces one cell, and a read returns all. With one cell it is a register,
   and with more a snapshot object.

   There is no action in which an operation takes effect, because that point may depend on later responses. The state
   is the history, and the guarantee is a predicate on it. An operation whose process crashes stays pending.

   Source: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), section 4.1. *)

EXTENDS Naturals, Sequences

CONSTANTS
  N,           \* how many processes there are: 0 .. N-1
  Writers,     \* the processes that may write
  Cells,       \* how many cells there are: 1 .. Cells
  Values,      \* 1 .. Values can be written; a cell begins with 0
  Operations,  \* how many operations there are at most
  Promise      \* "atomic"; or, with one cell and one writer, "regular" or "safe"

\* The operations in the order of their calls. A read has the cell 0. `after` has the places of those that had ended before the call.
VARIABLE history

Process == 0 .. N-1

Ended(h)  == {i \in DOMAIN h : ~h[i].open}
Writes(h) == {i \in DOMAIN h : h[i].cell > 0}

-----------------------------------------------------------------------------
(* The three promises *)

\* After the operations `done`, which leave this memory, the others have an order that keeps real time and gives each answer.
RECURSIVE CanFollow(_, _, _)
CanFollow(h, done, memory) ==
  \/ Ended(h) \subseteq done
  \/ \E i \in (DOMAIN h) \ done :
       /\ h[i].after \subseteq done
       /\ IF i \in Writes(h)
          THEN CanFollow(h, done \cup {i}, [memory EXCEPT ![h[i].cell] = h[i].value])
          ELSE h[i].found = memory /\ CanFollow(h, done \cup {i}, memory)

Atomic(h) == CanFollow(h, {}, [cell \in 1 .. Cells |-> 0])

Before(h, r)      == Writes(h) \cap h[r].after
Overlapping(h, r) == {w \in Writes(h) : w \notin h[r].after /\ r \notin h[w].after}

FindsLast(h, r) ==
  IF Before(h, r) = {} THEN h[r].found = <<0>>
  ELSE \E w \in Before(h, r) : h[r].found = <<h[w].value>> /\ \A other \in Before(h, r) : other <= w

Regular(h) == \A r \in Ended(h) \ Writes(h) : FindsLast(h, r) \/ \E w \in Overlapping(h, r) : h[r].found = <<h[w].value>>

Safe(h) == \A r \in Ended(h) \ Writes(h) : FindsLast(h, r) \/ Overlapping(h, r) # {}

IsKept(h) == IF Promise = "atomic" THEN Atomic(h) ELSE IF Promise = "regular" THEN Regular(h) ELSE Safe(h)

-----------------------------------------------------------------------------
(* The actions *)

Init == history = <<>>

Answer(h, i) ==
  /\ h[i].open
  /\ \E found \in IF i \in Writes(h) THEN {<<>>} ELSE [1 .. Cells -> 0 .. Values] :
       history' = [h EXCEPT ![i].open = FALSE, ![i].found = found]
  /\ IsKept(history') = TRUE

\* A process has one operation at a time. It may answer in the step of the call.
Call(p, cell, value) ==
  /\ Len(history) < Operations
  /\ \A i \in DOMAIN history : history[i].process = p => ~history[i].open
  /\ LET h == Append(history, [process |-> p, cell |-> cell, value |-> value, after |-> Ended(history), open |-> TRUE, found |-> <<>>])
     IN  history' = h \/ Answer(h, Len(h))

NextRead   == \E p \in Process : Call(p, 0, 0)
NextWrite  == \E p \in Writers : \E cell \in 1 .. Cells : \E value \in 1 .. Values : Call(p, cell, value)
NextAnswer == \E i \in DOMAIN history : Answer(history, i)

Next ==
  \/ NextRead
  \/ NextWrite
  \/ NextAnswer

Spec == Init /\ [][Next]_history

-----------------------------------------------------------------------------
(* Properties: each implies the next, and not the other way round *)

IsAtomic  == Atomic(history)
IsRegular == Regular(history)
IsSafe    == Safe(history)

=============================================================================
