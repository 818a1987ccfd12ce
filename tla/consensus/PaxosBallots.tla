---------------------------- MODULE PaxosBallots ----------------------------
(* Paxos refines Ballots. A Paxos process keeps only its last vote, and loses its decision in a crash, so two history
   variables record the votes and decisions. *)

EXTENDS Paxos

VARIABLES cast, learnt

Remember ==
  /\ cast'   = [p \in Process |-> (cast[p] \cup {vote'[p].ballot}) \ {0}]
  /\ learnt' = [p \in Process |-> (learnt[p] \cup {decided'[p]}) \ {None}]

WithHistory ==
  /\ Init /\ cast = [p \in Process |-> {}] /\ learnt = [p \in Process |-> {}]
  /\ [][Next /\ Remember]_<<vars, cast, learnt>>

Abstract ==
  INSTANCE Ballots WITH
    Values   <- Value,
    Last     <- N * Cardinality(Requests),
    proposed <- UNION {{Script[p][i] : i \in 1 .. asked[p]} : p \in Process},
    assigned <- Assigned,
    decided  <- learnt

RefinesBallots == Abstract!Spec

=============================================================================
