---------------------------- MODULE OralMessages ----------------------------
(* The oral messages algorithm OM(F): generals relay each report for F rounds, and then take majorities along the
   paths.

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
  heard,  \* heard[p]: the pairs of a path and the order that arrived along it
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

Reports(p, path) == {pair[2] : pair \in {pair \in heard[p] : pair[1] = path}}
OrDefault(S)     == IF S = {} THEN 0 ELSE CHOOSE order \in S : TRUE

\* The order that p attributes to the last general on the path.
RECURSIVE Believed(_, _)
Believed(p, path) ==
  LET voters == IF Len(path) > F THEN {p} ELSE Beyond(path)
      vote   == [q \in voters |-> IF q = p THEN OrDefault(Reports(p, path)) ELSE Believed(p, Append(path, q))]
  IN  OrDefault({order \in Orders : 2 * Cardinality({q \in voters : vote[q] = order}) > Cardinality(voters)})

Init == Problem!Init /\ round = [p \in General |-> 0] /\ heard = [p \in General |-> {}] /\ msgs = {}

Stop(p, decision) ==
  /\ obeyed' = [obeyed EXCEPT ![p] = decision]
  /\ round' = [round EXCEPT ![p] = 0] /\ heard' = [heard EXCEPT ![p] = {}]

Order(order) ==
  /\ 0 \in Active /\ ordered' = {order} /\ Stop(0, {order})
  /\ msgs' = msgs \cup Relays(<<0>>, order) /\ UNCHANGED traitors

Accept(p, path, order) ==
  /\ heard' = [heard EXCEPT ![p] = @ \cup {<<path, order>>}]
  /\ p \in Beyond(path) /\ Len(path) >= round[p] /\ Reports(p, path) = {}
  /\ msgs' = {m \in msgs : <<m.to, m.path>> # <<p, path>>} \cup Relays(Append(path, p), order)
  /\ UNCHANGED <<ordered, obeyed, traitors, round>>

\* Links are authenticated, so a traitor can forge all of a path but its end.
Lie(p, order) == \E length \in 1 .. F + 1 : \E path \in Paths(length) : path[length] \in traitors /\ Accept(p, path, order)

EndRound(p) ==
  /\ \A q \in Active : round[q] >= round[p]
  /\ \A m \in msgs : m.to = p => Len(m.path) > round[p]
  /\ IF p = 0 \/ round[p] > F THEN Stop(p, {Believed(p, <<0>>)})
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
