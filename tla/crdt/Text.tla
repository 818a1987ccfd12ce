-------------------------------- MODULE Text --------------------------------
(* The text CRDT on causal broadcast: a character gets an immutable position between those of its neighbors, and a
   deletion leaves no tombstone.

   Source: Kleppmann, Distributed Systems (Cambridge 2021/22), slides 151 to 153.

   Model: asynchronous, without faults. An edit inserts or deletes one character, which is known by its author and
   the number of its edit. Positions are abstract: only their order is a variable, and a new one may fall anywhere
   between its neighbors. *)

EXTENDS Naturals, Sequences

CONSTANTS
  Edits,  \* Edits[p + 1]: the largest number of edits of process p
  Causal  \* whether updates are delivered in causal order, and not only in FIFO order: TRUE

VARIABLES
  order,    \* the characters of all replicas and updates, by position
  text,     \* text[p]: the characters of a replica
  version,  \* version[p][q]: the number of edits of q that p has applied
  msgs      \* the updates in flight, each with the version before its edit

vars == <<order, text, version, msgs>>

Process  == 0 .. Len(Edits) - 1
Range(s) == {s[i] : i \in DOMAIN s}

InsertAfter(s, i, c) == SubSeq(s, 1, i) \o <<c>> \o SubSeq(s, i + 1, Len(s))

RECURSIVE Only(_, _)
Only(s, S) == IF s = <<>> THEN <<>> ELSE (IF Head(s) \in S THEN <<Head(s)>> ELSE <<>>) \o Only(Tail(s), S)

Init ==
  /\ order = <<>> /\ text = [p \in Process |-> <<>>]
  /\ version = [p \in Process |-> [q \in Process |-> 0]] /\ msgs = {}

\* Replica p applies an update. The position of a character is forgotten once nothing refers to it.
Apply(p, author, type, c, positions) ==
  /\ version' = [version EXCEPT ![p][author] = @ + 1]
  /\ text' = [text EXCEPT ![p] = Only(positions, IF type = "insert" THEN Range(@) \cup {c} ELSE Range(@) \ {c})]
  /\ order' = Only(positions, {m.character : m \in msgs'} \cup UNION {Range(text'[q]) : q \in Process})

Edit(p, type, c, positions) ==
  /\ version[p][p] < Edits[p + 1]
  /\ msgs' = msgs \cup {[type |-> type, from |-> p, to |-> q, after |-> version[p], character |-> c] : q \in Process \ {p}}
  /\ Apply(p, p, type, c, positions)

Insert(p, i) == LET c == <<p, version[p][p] + 1>> IN Edit(p, "insert", c, InsertAfter(order, i, c))

Deliver(m) ==
  /\ \A q \in IF Causal THEN Process ELSE {m.from} : m.after[q] <= version[m.to][q]
  /\ msgs' = msgs \ {m}
  /\ Apply(m.to, m.from, m.type, m.character, order)

NextInsert  == \E p \in Process : \E i \in 0 .. Len(order) : Insert(p, i)
NextDelete  == \E p \in Process : \E c \in Range(text[p]) : Edit(p, "delete", c, order)
NextDeliver == \E m \in msgs : Deliver(m)

Next ==
  \/ NextInsert
  \/ NextDelete
  \/ NextDeliver

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

Convergence == \A p, q \in Process : version[p] = version[q] => text[p] = text[q]

OneOrder == \A p, q \in Process : Only(text[p], Range(text[q])) = Only(text[q], Range(text[p]))

=============================================================================
