------------------------------- MODULE Counter ------------------------------
(* The state-based positive-negative counter. A replica counts the increments and the decrements of each process.

   Model: asynchronous; any state may be lost, duplicated or reordered. *)

EXTENDS Naturals

CONSTANTS N, Edits

VARIABLES
  replica,
  msgs  \* every state that was ever sent

vars == <<replica, msgs>>

Process   == 0 .. N-1
Zero      == [p \in Process |-> 0]
Max(f, g) == [p \in Process |-> IF f[p] > g[p] THEN f[p] ELSE g[p]]
Set(p, s) == replica' = [replica EXCEPT ![p] = s] /\ UNCHANGED msgs

Init == replica = [p \in Process |-> [up |-> Zero, down |-> Zero]] /\ msgs = {}

Seen(s, p) == s.up[p] + s.down[p]
Join(a, b) == [up |-> Max(a.up, b.up), down |-> Max(a.down, b.down)]

Increment(p) == Seen(replica[p], p) < Edits /\ Set(p, [replica[p] EXCEPT !.up[p] = @ + 1])
Decrement(p) == Seen(replica[p], p) < Edits /\ Set(p, [replica[p] EXCEPT !.down[p] = @ + 1])

Send(p)  == msgs' = msgs \cup {replica[p]} /\ UNCHANGED replica
Merge(p) == \E m \in msgs : Set(p, Join(replica[p], m))

NextIncrement == \E p \in Process : Increment(p)
NextDecrement == \E p \in Process : Decrement(p)
NextSend      == \E p \in Process : Send(p)
NextMerge     == \E p \in Process : Merge(p)

Next ==
  \/ NextIncrement
  \/ NextDecrement
  \/ NextSend
  \/ NextMerge

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

States == msgs \cup {replica[p] : p \in Process}

MergeIsAJoin ==
  \A a \in States, b \in {replica[p] : p \in Process} :
    /\ Join(a, a) = a /\ Join(a, b) = Join(b, a)
    /\ \A p \in Process : Join(Join(a, b), replica[p]) = Join(a, Join(b, replica[p]))

Convergence == \A a, b \in States : (\A p \in Process : Seen(a, p) = Seen(b, p)) => a = b

NothingCountsTwice == \A s \in States, p \in Process : s.up[p] <= replica[p].up[p] /\ s.down[p] <= replica[p].down[p]

=============================================================================
