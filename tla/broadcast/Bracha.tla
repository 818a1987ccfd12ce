------------------------------- MODULE Bracha -------------------------------
(* Bracha's reliable broadcast, for one message from process 0.

   Model: asynchronous, with authenticated links. A Byzantine process counts as having sent every message, so the
   variables describe only the correct processes. The three thresholds are given as sets of quorums. *)

EXTENDS Naturals, FiniteSets

CONSTANTS
  N, Values,
  Byzantine,
  EchoQuorums,   \* the sets of more than (N + f) / 2 processes
  Kernels,       \* the sets of more than f processes
  ReadyQuorums   \* the sets of more than 2f processes

\* For each process, the values that it has broadcast, echoed, announced and delivered.
VARIABLES initial, echoed, ready, delivered

vars == <<initial, echoed, ready, delivered>>

Process == 0 .. N-1
Correct == Process \ Byzantine

Init ==
  /\ initial = [p \in Process |-> {}] /\ echoed = [p \in Process |-> {}]
  /\ ready = [p \in Process |-> {}] /\ delivered = [p \in Process |-> {}]

AllEchoed(Q, v) == \A q \in Q : q \in Byzantine \/ v \in echoed[q]
AllReady(Q, v)  == \A q \in Q : q \in Byzantine \/ v \in ready[q]

Broadcast(p, v) ==
  /\ p = 0 /\ initial[p] = {}
  /\ initial' = [initial EXCEPT ![p] = {v}] /\ UNCHANGED <<echoed, ready, delivered>>

Echo(p, v) ==
  /\ echoed[p] = {} /\ (0 \in Byzantine \/ v \in initial[0])
  /\ echoed' = [echoed EXCEPT ![p] = {v}] /\ UNCHANGED <<initial, ready, delivered>>

Ready(p, v) ==
  /\ ready[p] = {}
  /\ (\E Q \in EchoQuorums : AllEchoed(Q, v)) \/ (\E K \in Kernels : AllReady(K, v))
  /\ ready' = [ready EXCEPT ![p] = {v}] /\ UNCHANGED <<initial, echoed, delivered>>

Deliver(p, v) ==
  /\ delivered[p] = {} /\ \E Q \in ReadyQuorums : AllReady(Q, v)
  /\ delivered' = [delivered EXCEPT ![p] = {v}] /\ UNCHANGED <<initial, echoed, ready>>

NextBroadcast == \E p \in Correct, v \in Values : Broadcast(p, v)
NextEcho      == \E p \in Correct, v \in Values : Echo(p, v)
NextReady     == \E p \in Correct, v \in Values : Ready(p, v)
NextDeliver   == \E p \in Correct, v \in Values : Deliver(p, v)

Next ==
  \/ NextBroadcast
  \/ NextEcho
  \/ NextReady
  \/ NextDeliver

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

Consistency == \A p, q \in Correct : \A v \in delivered[p], w \in delivered[q] : v = w
NoCreation  == 0 \in Correct => \A p \in Correct : \A v \in delivered[p] : v \in initial[0]

\* Each correct process has handled the messages of all correct processes. One that has delivered need not echo.
Settled ==
  \A p \in Correct, v \in Values :
    /\ v \in initial[0] => echoed[p] # {} \/ delivered[p] # {}
    /\ (\E Q \in EchoQuorums : \A q \in Q : v \in echoed[q]) => ready[p] # {}
    /\ (\E K \in Kernels : \A q \in K : v \in ready[q]) => ready[p] # {}
    /\ (\E Q \in ReadyQuorums : \A q \in Q : v \in ready[q]) => delivered[p] # {}

Totality == Settled => \A p, q \in Correct : \A v \in delivered[p] : v \in delivered[q]
Validity == Settled => \A p \in Correct : \A v \in initial[0] : v \in delivered[p]

\* Must be violated.
NothingIsDelivered == Settled => \A p \in Correct : delivered[p] = {}

=============================================================================
