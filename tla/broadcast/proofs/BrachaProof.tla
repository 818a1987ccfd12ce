---------------------------- MODULE BrachaProof -----------------------------
(* Bracha's broadcast is reliable for any number of processes. The prover cannot count, so the proof assumes how the
   quorums intersect. The harness proofs/broadcast/bracha.rs derives that from the thresholds. *)
EXTENDS Bracha

ConstantTypes ==
  /\ N \in Nat \ {0} /\ Values \in SUBSET Nat /\ Byzantine \in SUBSET Process
  /\ EchoQuorums \in SUBSET (SUBSET Process)
  /\ Kernels \in SUBSET (SUBSET Process)
  /\ ReadyQuorums \in SUBSET (SUBSET Process)

Assumptions ==
  /\ \A Q, R \in EchoQuorums : \E q \in Q : q \in R /\ q \notin Byzantine
  /\ \A K \in Kernels : \E q \in K : q \notin Byzantine
  /\ \A Q \in ReadyQuorums : \E K \in Kernels : \A q \in K : q \in Q /\ q \notin Byzantine
  /\ \E Q \in EchoQuorums : \A q \in Q : q \notin Byzantine
  /\ \E Q \in ReadyQuorums : \A q \in Q : q \notin Byzantine

VariableTypes ==
  /\ initial \in [Process -> SUBSET Values] /\ echoed \in [Process -> SUBSET Values]
  /\ ready \in [Process -> SUBSET Values] /\ delivered \in [Process -> SUBSET Values]

OneBroadcast == \A v, w \in initial[0] : v = w /\ 0 \notin Byzantine
OneEcho      == \A p \in Process : \A v, w \in echoed[p] : v = w /\ (0 \in Byzantine \/ v \in initial[0])
ReadyIsBacked    == \A p \in Process : \A v \in ready[p] : \E Q \in EchoQuorums : AllEchoed(Q, v)
DeliveryIsBacked == \A p \in Process : \A v \in delivered[p] : \E K \in Kernels : \A q \in K : v \in ready[q]

Inductive == OneBroadcast /\ OneEcho /\ ReadyIsBacked /\ DeliveryIsBacked

OneReadyValue    == \A p, q \in Process : \A v \in ready[p], w \in ready[q] : v = w
ReadyIsBroadcast == 0 \in Correct => \A p \in Process : \A v \in ready[p] : v \in initial[0]

Undelivered == Settled /\ \A p \in Correct : delivered[p] = {}
AllEcho     == Undelivered => \A p \in Correct : \A v \in initial[0] : v \in echoed[p]
AllAnnounce == Undelivered => \A p \in Correct : \A v \in initial[0] : v \in ready[p]
OneDelivers == Undelivered => initial[0] = {}
=============================================================================
