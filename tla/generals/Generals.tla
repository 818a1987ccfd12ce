------------------------------ MODULE Generals ------------------------------
(* What the Byzantine generals must achieve, for any protocol: all loyal generals obey the same order, which is the
   commander's if the commander is loyal.

   Source: Kleppmann, Distributed Systems (Cambridge 2021/22), section 2.2.

   General 0 is the commander. It obeys its own order if it is given one, and otherwise the default, 0. Any general
   may become a traitor at any time, after which the order that it obeyed is ignored. *)

EXTENDS Naturals

CONSTANTS
  N,       \* how many generals there are: 0 .. N-1
  Orders   \* what can be ordered, 0 included

VARIABLES
  ordered,   \* the order that the commander got in time, as a set
  obeyed,    \* obeyed[p]: the order that the loyal general p obeys, as a set
  traitors

vars == <<ordered, obeyed, traitors>>

General == 0 .. N-1
Loyal   == General \ traitors
Obeyed  == UNION {obeyed[p] : p \in General}

Init == ordered = {} /\ obeyed = [p \in General |-> {}] /\ traitors = {}

Obey(p, order) ==
  /\ p \in Loyal /\ obeyed[p] = {}
  /\ obeyed' = [obeyed EXCEPT ![p] = {order}]
  /\ UNCHANGED traitors
  /\ Obeyed \subseteq {order}

Follow(p, order) ==
  /\ UNCHANGED ordered
  /\ 0 \in Loyal => obeyed[0] # {}
  /\ Obey(p, order)

NextOrder   == \E order \in Orders : Obey(0, order) /\ ordered' = {order}
NextDefault == Obey(0, 0) /\ UNCHANGED ordered
NextObey    == \E p \in General \ {0} : \E order \in Orders : Follow(p, order)
NextBetray  == \E p \in Loyal : traitors' = traitors \cup {p} /\ obeyed' = [obeyed EXCEPT ![p] = {}] /\ UNCHANGED ordered

Next ==
  \/ NextOrder
  \/ NextDefault
  \/ NextObey
  \/ NextBetray

Spec == Init /\ [][Next]_vars

Agreement == \A one, other \in Obeyed : one = other

Validity == 0 \in Loyal => Obeyed \subseteq IF ordered = {} THEN {0} ELSE ordered

\* Must be violated: a traitor in command can make the others obey what it was never ordered.
OnlyOrders == Obeyed \subseteq ordered \cup {0}

=============================================================================
