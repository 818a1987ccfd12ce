------------------------------- MODULE Commit -------------------------------
(* What atomic commitment promises of one transaction, whatever the protocol: all decide the same, and commit only if all have voted yes.

   Source: Kleppmann, Distributed Systems (Cambridge 2021/22), section 7.1.

   Model: asynchronous. A process that crashes takes no more steps, and its decision counts all the same. Since any process may seem to
   have crashed, an abort needs no reason. A process may decide in the step of a request. *)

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
