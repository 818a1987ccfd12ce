------------------------------- MODULE Commit -------------------------------
(* What atomic commit guarantees for one transaction, for any protocol: all processes reach the same decision, and
   commit only if all have voted yes.

   Source: Kleppmann, Distributed Systems (Cambridge 2021/22), section 7.1.

   Model: asynchronous. A crashed process takes no more steps, but its decision still counts. Any process may be
   suspected of having crashed, so an abort needs no justification. A process may decide in the step in which it
   receives a request. *)

EXTENDS Naturals

CONSTANTS
  N,             \* how many processes there are: 0 .. N-1
  Participants   \* the processes that vote

VARIABLES
  asked,     \* whether the coordinator was asked to commit
  votes,     \* votes[p]: the first vote of p, "yes" or "no", as a set
  decided    \* decided[p]: the decision of p, "commit" or "abort", as a set

vars == <<asked, votes, decided>>

Process == 0 .. N-1

Init ==
  /\ asked   = FALSE
  /\ votes   = [p \in Process |-> {}]
  /\ decided = [p \in Process |-> {}]

Decisions == UNION {decided[p] : p \in Process}

Decide(p, decision) ==
  /\ decided[p] = {}
  /\ decided' = [decided EXCEPT ![p] = {decision}]
  /\ Decisions \subseteq {decision}
  /\ decision = "commit" => asked' /\ \A q \in Participants : votes'[q] = {"yes"}

Decides(p) == \E decision \in {"commit", "abort"} : Decide(p, decision)

Vote(p, vote) ==
  /\ votes[p] = {}
  /\ votes' = [votes EXCEPT ![p] = {vote}]
  /\ UNCHANGED asked
  /\ UNCHANGED decided \/ Decides(p)

Ask(p) ==
  /\ ~asked /\ asked' = TRUE
  /\ UNCHANGED votes
  /\ UNCHANGED decided \/ Decides(p)

Learn(p) ==
  /\ UNCHANGED asked
  /\ UNCHANGED votes
  /\ Decides(p)

NextAsk    == \E p \in Process : Ask(p)
NextVote   == \E p \in Participants : \E vote \in {"yes", "no"} : Vote(p, vote)
NextDecide == \E p \in Process : Learn(p)

Next ==
  \/ NextAsk
  \/ NextVote
  \/ NextDecide

Spec == Init /\ [][Next]_vars

Atomicity == Decisions # {"commit", "abort"}

Validity == "commit" \in Decisions => \A p \in Participants : votes[p] = {"yes"}

\* Must be violated, or validity would say nothing.
NobodyCommits == "commit" \notin Decisions

=============================================================================
