------------------------------- MODULE Ballots -------------------------------
(* The safety argument of Paxos, without messages: a ballot gets a value only if every lower ballot has that value or
   is dead.

   Source: Lynch, MIT 6.852 (2009), class 23, the centralised safe algorithm.

   It refines Consensus, and Paxos refines it (PaxosBallots). A process may perform several actions in one step, as a
   proposer does when its own response completes a quorum. *)

EXTENDS Naturals

CONSTANTS
  N,             \* how many processes there are: 0 .. N-1
  Values,        \* what may be proposed
  Last,          \* the ballots are 1 .. Last
  ReadQuorums,   \* sets of processes, each of which meets
  WriteQuorums   \* each of these

VARIABLES
  proposed,   \* the values that were proposed
  promised,   \* promised[p]: p abstains from the ballots below this one that it has not voted for
  assigned,   \* the ballots that have a value, with it
  cast,       \* cast[p]: the ballots that p has voted for
  decided     \* decided[p]: the value that p has decided, as a set

vars == <<proposed, promised, assigned, cast, decided>>

Process == 0 .. N-1

Init ==
  /\ proposed = {} /\ assigned = {}
  /\ promised = [p \in Process |-> 0]
  /\ cast     = [p \in Process |-> {}]
  /\ decided  = [p \in Process |-> {}]

\* Each of these sees what those before it have done in the same step.
Propose == \E v \in Values : proposed' = proposed \cup {v}

Abstain(p) == \E b \in promised[p] + 1 .. Last : promised' = [promised EXCEPT ![p] = b]

Dead(b) == \E R \in ReadQuorums : \A q \in R : promised'[q] > b /\ b \notin cast[q]

Assign ==
  \E b \in (1 .. Last) \ {a.ballot : a \in assigned} : \E v \in proposed' :
    /\ \A lower \in 1 .. b - 1 : [ballot |-> lower, value |-> v] \in assigned \/ Dead(lower)
    /\ assigned' = assigned \cup {[ballot |-> b, value |-> v]}

Vote(p) == \E a \in assigned' : a.ballot = promised'[p] /\ cast' = [cast EXCEPT ![p] = @ \cup {a.ballot}]

Decide(p) ==
  \E a \in assigned' :
    /\ \E W \in WriteQuorums : \A q \in W : a.ballot \in cast'[q]
    /\ decided' = [decided EXCEPT ![p] = @ \cup {a.value}]

Next ==
  \E p \in Process :
    /\ UNCHANGED proposed \/ Propose
    /\ UNCHANGED promised \/ Abstain(p)
    /\ UNCHANGED assigned \/ Assign
    /\ UNCHANGED cast     \/ Vote(p)
    /\ UNCHANGED decided  \/ Decide(p)

Spec == Init /\ [][Next]_vars

Problem == INSTANCE Consensus WITH crashed <- {}

RefinesConsensus == Problem!Spec

Agreement == Problem!Agreement

=============================================================================
