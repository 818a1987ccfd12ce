------------------------------ MODULE Siblings ------------------------------
(* What a store with siblings promises to its clients: a read returns only values that were put under its key and, if reads are fresh,
   every value that was acknowledged before the read began, unless a client has read it and begun to replace it.

   Model: asynchronous. Each value is put once. Requests may fail, and then are never acknowledged. *)

EXTENDS Naturals, Sequences

CONSTANTS
  KeyOf,   \* KeyOf[v]: the key under which value v is put; the values are 1, 2, ...
  Reads,   \* Reads[r]: the key of read r
  Fresh

VARIABLES
  written,   \* the values whose put has begun
  acked,     \* the values whose put was acknowledged
  seen,      \* the values that reads have returned
  replaced,  \* the values in the context of a put or a delete that has begun
  open,      \* the open reads, each with the values that were acknowledged at its start
  result     \* the result of the last read

vars == <<written, acked, seen, replaced, open, result>>

Init == written = {} /\ acked = {} /\ seen = {} /\ replaced = {} /\ open = {} /\ result = {}

OfKey(values, key) == {v \in values : KeyOf[v] = key}

Write(values, context) ==
  /\ written'  = written \cup values
  /\ replaced' = replaced \cup context
  /\ UNCHANGED <<acked, seen, open, result>>

Return(read, values) ==
  /\ values \subseteq OfKey(written, Reads[read.number])
  /\ Fresh => read.due \subseteq values \cup replaced
  /\ result' = values
  /\ seen'   = seen \cup values
  /\ open'   = open \ {read}
  /\ UNCHANGED <<written, acked, replaced>>

NextWrite       == \E values \in {{}} \cup {{v} : v \in DOMAIN KeyOf \ written} : \E context \in SUBSET seen : Write(values, context)
NextAcknowledge == \E v \in written : acked' = acked \cup {v} /\ UNCHANGED <<written, seen, replaced, open, result>>
NextRead        == \E r \in DOMAIN Reads \ {read.number : read \in open} :
                     /\ open' = open \cup {[number |-> r, due |-> OfKey(acked, Reads[r])]}
                     /\ UNCHANGED <<written, acked, seen, replaced, result>>
NextReturn      == \E read \in open : \E values \in SUBSET written : Return(read, values)

Next ==
  \/ NextWrite
  \/ NextAcknowledge
  \/ NextRead
  \/ NextReturn

Spec == Init /\ [][Next]_vars

OnlySeenIsReplaced == replaced \subseteq seen /\ seen \subseteq written

=============================================================================
