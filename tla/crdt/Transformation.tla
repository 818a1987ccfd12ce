--------------------------- MODULE Transformation ---------------------------
(* Operational transformation on total order broadcast. Each editor transforms an ordered operation as a central
   server would, and then against its own pending operations.

   Source: Kleppmann, Distributed Systems (Cambridge 2021/22), slides 148 to 150, with deletions and a tie-break
   added.

   Model: asynchronous, without faults; FIFO channels to and from a sequencer. An edit inserts or deletes one
   character. *)

EXTENDS Naturals, Sequences

CONSTANTS
  First,      \* the initial text
  Edits,      \* Edits[p]: the largest number of edits of editor p
  Letters,    \* Letters[p]: the characters that it may insert
  BreaksTies  \* whether the lower ID goes first at the same index: TRUE

VARIABLES
  text,
  edits,      \* edits[p]: the number of its edits
  delivered,  \* delivered[p]: the number of updates that the broadcast has delivered
  pending,    \* pending[p]: its own updates that are not delivered yet
  unseen,     \* unseen[p][q]: the delivered updates that q may not have seen, transformed to follow those of q
  up, down    \* the channels of each editor. An update has an operation, and the number of updates before it

editors == <<text, edits, delivered, pending, unseen>>
vars    == <<editors, up, down>>

Editor  == DOMAIN Edits
Nothing == [type |-> "nothing"]
Each(v) == [p \in Editor |-> v]

Perform(o, s) ==
  IF o.type = "nothing" THEN s
  ELSE IF o.type = "insert" THEN SubSeq(s, 1, o.index) \o <<o.letter>> \o SubSeq(s, o.index + 1, Len(s))
  ELSE SubSeq(s, 1, o.index) \o SubSeq(s, o.index + 2, Len(s))

\* The operation that has the effect of o after the concurrent operation c.
Transform(o, c) ==
  IF "nothing" \in {o.type, c.type} THEN o
  ELSE IF c.index < o.index THEN [o EXCEPT !.index = IF c.type = "insert" THEN @ + 1 ELSE @ - 1]
  ELSE IF c.index > o.index THEN o
  ELSE IF c.type = "delete" THEN (IF o.type = "delete" THEN Nothing ELSE o)
  ELSE IF o.type = "delete" \/ (BreaksTies /\ c.author < o.author) THEN [o EXCEPT !.index = @ + 1] ELSE o

\* Transforms an operation and concurrent updates, so that either can follow the other.
RECURSIVE Cross(_, _)
Cross(o, updates) ==
  IF updates = <<>> THEN [operation |-> o, updates |-> <<>>]
  ELSE LET rest == Cross(Transform(o, Head(updates).operation), Tail(updates))
           head == [Head(updates) EXCEPT !.operation = Transform(@, o)]
       IN  [rest EXCEPT !.updates = <<head>> \o @]

RECURSIVE Since(_, _)
Since(updates, n) == IF updates = <<>> \/ Head(updates).after >= n THEN updates ELSE Since(Tail(updates), n)

Init ==
  /\ text = Each(First) /\ edits = Each(0) /\ delivered = Each(0)
  /\ pending = Each(<<>>) /\ unseen = Each(Each(<<>>)) /\ up = Each(<<>>) /\ down = Each(<<>>)

Edit(p, o) ==
  LET update == [after |-> delivered[p], operation |-> o]
  IN  /\ edits[p] < Edits[p] /\ edits' = [edits EXCEPT ![p] = @ + 1]
      /\ text' = [text EXCEPT ![p] = Perform(o, @)]
      /\ pending' = [pending EXCEPT ![p] = Append(@, update)] /\ up' = [up EXCEPT ![p] = Append(@, update)]
      /\ UNCHANGED <<delivered, unseen, down>>

Insert(p, i) == \E letter \in Letters[p] : Edit(p, [type |-> "insert", index |-> i, author |-> p, letter |-> letter])

Order(p) ==
  /\ up[p] # <<>> /\ up' = [up EXCEPT ![p] = Tail(@)]
  /\ down' = [q \in Editor |-> Append(down[q], <<p, Head(up[p])>>)]
  /\ UNCHANGED editors

Deliver(p, author, update) ==
  LET central == Cross(update.operation, Since(unseen[p][author], update.after))
      ordered == [after |-> delivered[p], operation |-> central.operation]
      local   == Cross(central.operation, pending[p])
  IN  /\ down' = [down EXCEPT ![p] = Tail(@)] /\ delivered' = [delivered EXCEPT ![p] = @ + 1]
      /\ unseen' = [unseen EXCEPT ![p] = [q \in Editor |-> IF q = author THEN central.updates ELSE Append(unseen[p][q], ordered)]]
      /\ pending' = [pending EXCEPT ![p] = IF author = p THEN Tail(@) ELSE local.updates]
      /\ text' = [text EXCEPT ![p] = IF author = p THEN @ ELSE Perform(local.operation, @)]
      /\ UNCHANGED <<edits, up>>

Receive(p) == down[p] # <<>> /\ Deliver(p, Head(down[p])[1], Head(down[p])[2])

NextInsert  == \E p \in Editor : \E i \in 0 .. Len(text[p]) : Insert(p, i)
NextDelete  == \E p \in Editor : \E i \in DOMAIN text[p] : Edit(p, [type |-> "delete", index |-> i - 1])
NextOrder   == \E p \in Editor : Order(p)
NextDeliver == \E p \in Editor : Receive(p)

Next ==
  \/ NextInsert
  \/ NextDelete
  \/ NextOrder
  \/ NextDeliver

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

Convergence ==
  \A p, q \in Editor : delivered[p] = delivered[q] /\ pending[p] = <<>> /\ pending[q] = <<>> => text[p] = text[q]

=============================================================================
