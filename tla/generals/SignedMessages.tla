--------------------------- MODULE SignedMessages ---------------------------
(* The signed messages algorithm SM(F): a general signs and relays each new order, which in round r needs r
   signatures.

   Source: Lamport, Shostak and Pease, as cited in Kleppmann, Distributed Systems (Cambridge 2021/22), section 2.2.

   Model: synchronous rounds. A general ends round r only when all others have reached it, and the messages with r
   relays have arrived. General 0 is the commander, and 0 is the default order. Any general may become a traitor at
   any time. *)

EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  N,
  F,         \* the number of traitors for which the generals are configured
  Traitors,  \* the largest actual number
  Orders

VARIABLES
  ordered, obeyed, traitors,  \* as in Generals.tla
  round,  \* round[p], until p obeys
  heard,  \* heard[p]: the orders that p has accepted, at most two
  msgs    \* the relevant messages in flight between loyal generals; the last general on a path is the sender

vars == <<ordered, obeyed, traitors, round, heard, msgs>>

Problem == INSTANCE Generals

General      == 0 .. N - 1
Active       == {p \in General \ traitors : obeyed[p] = {}}
Beyond(path) == General \ {path[i] : i \in DOMAIN path}

RECURSIVE Paths(_)
Paths(length) == IF length = 1 THEN {<<0>>} ELSE UNION {{Append(path, p) : p \in Beyond(path)} : path \in Paths(length - 1)}

Relays(path, order) ==
  IF Len(path) > F + 1 THEN {} ELSE {[to |-> p, path |-> path, order |-> order] : p \in Beyond(path) \cap Active}

IsNew(order, known) == order \notin known /\ Cardinality(known) < 2
Decision(known)     == IF Cardinality(known) = 1 THEN CHOOSE order \in known : TRUE ELSE 0

\* Whether the traitors may have this signature.
HasSigned(p, order) ==
  \/ p \in traitors \/ order \in heard[p] \/ (p = 0 /\ order \in ordered)
  \/ \E m \in msgs : m.order = order /\ p \notin Beyond(m.path)

Init == Problem!Init /\ round = [p \in General |-> 0] /\ heard = [p \in General |-> {}] /\ msgs = {}

Stop(p, decision) ==
  /\ obeyed' = [obeyed EXCEPT ![p] = decision]
  /\ round' = [round EXCEPT ![p] = 0] /\ heard' = [heard EXCEPT ![p] = {}]

Order(order) ==
  /\ 0 \in Active /\ ordered' = {order} /\ Stop(0, {order})
  /\ msgs' = msgs \cup Relays(<<0>>, order) /\ UNCHANGED traitors

Accept(p, path, order) ==
  /\ heard' = [heard EXCEPT ![p] = @ \cup {order}]
  /\ p \in Beyond(path) /\ Len(path) >= round[p] /\ IsNew(order, heard[p])
  /\ msgs' = {m \in msgs \cup Relays(Append(path, p), order) : IsNew(m.order, heard'[m.to])}
  /\ UNCHANGED <<ordered, obeyed, traitors, round>>

Lie(p, order) ==
  \E length \in 1 .. N - 1 : \E path \in Paths(length) :
    Accept(p, path, order) /\ \A i \in 1 .. length : HasSigned(path[i], order)

EndRound(p) ==
  /\ \A q \in Active : round[q] >= round[p]
  /\ \A m \in msgs : m.to = p => Len(m.path) > round[p]
  /\ IF p = 0 \/ round[p] > F THEN Stop(p, {Decision(heard[p])})
     ELSE round' = [round EXCEPT ![p] = @ + 1] /\ UNCHANGED <<obeyed, heard>>
  /\ UNCHANGED <<ordered, traitors, msgs>>

Betray(p) ==
  /\ Cardinality(traitors) < Traitors /\ traitors' = traitors \cup {p} /\ Stop(p, {})
  /\ msgs' = {m \in msgs : p \notin {m.to, m.path[Len(m.path)]}} /\ UNCHANGED ordered

NextOrder    == \E order \in Orders : Order(order)
NextReceive  == \E m \in msgs : Accept(m.to, m.path, m.order)
NextLie      == traitors # {} /\ \E p \in Active : \E order \in Orders : Lie(p, order)
NextEndRound == \E p \in Active : EndRound(p)
NextBetray   == \E p \in General \ traitors : Betray(p)

Next ==
  \/ NextOrder
  \/ NextReceive
  \/ NextLie
  \/ NextEndRound
  \/ NextBetray

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

Agreement  == Problem!Agreement
Validity   == Problem!Validity
Refinement == Problem!Spec

=============================================================================
