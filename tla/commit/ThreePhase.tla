----------------------------- MODULE ThreePhase -----------------------------
(* Three-phase commit of one transaction. Process 0 coordinates, and the others vote. When a leader crashes, the next
   process takes over: it brings all processes to its own phase, and then decides.

   Source: Rudder, Distributed Systems (BU CS351, 2025), section 2.6.3, with a different termination rule for the
   remaining participants.

   Model: crash-stop processes with a perfect failure detector. There are no messages: a process may act on a fact
   about another process at any time after it became true, even if that process has since crashed. *)

EXTENDS Naturals

CONSTANTS
  N,        \* how many processes there are: 0 .. N-1
  Accurate  \* whether only those are suspected that have stopped

VARIABLES
  asked, votes, decided,  \* as in Commit
  stopped,                \* the processes that have stopped
  leader,                 \* leader[p]: the process that p follows. It heeds no earlier one
  precommitted            \* precommitted[p]: the phase of p

vars == <<asked, votes, decided, stopped, leader, precommitted>>

Process      == 0 .. N-1
Participants == 1 .. N-1
Up           == Process \ stopped
Suspected(p) == p \in stopped \/ ~Accurate

Init ==
  /\ asked        = FALSE
  /\ votes        = [p \in Process |-> {}]
  /\ decided      = [p \in Process |-> {}]
  /\ stopped      = {}
  /\ leader       = [p \in Process |-> 0]
  /\ precommitted = [p \in Process |-> FALSE]

Vote(p, vote) ==
  /\ votes[p] = {}
  /\ votes' = [votes EXCEPT ![p] = {vote}]
  /\ UNCHANGED <<asked, decided, stopped, leader, precommitted>>

Enter(p, phase) ==
  /\ precommitted' = [precommitted EXCEPT ![p] = phase]
  /\ UNCHANGED <<asked, votes, decided, stopped, leader>>

Decide(p, decision) ==
  /\ decided[p] = {}
  /\ decided' = [decided EXCEPT ![p] = {decision}]
  /\ UNCHANGED <<asked, votes, stopped, leader, precommitted>>

Precommit(p) ==
  /\ p = 0 /\ asked /\ decided[p] = {}
  /\ \A q \in Participants : votes[q] = {"yes"}
  /\ Enter(p, TRUE)

Follow(p, next) ==
  /\ \A q \in 0 .. next-1 : Suspected(q)
  /\ leader' = [leader EXCEPT ![p] = next]
  /\ UNCHANGED <<asked, votes, decided, stopped, precommitted>>

Obey(p) ==
  /\ leader[leader[p]] = leader[p]
  /\ Enter(p, precommitted[leader[p]])

Conclude(p) ==
  /\ leader[p] = p
  /\ \A q \in Participants : Suspected(q) \/ (leader[q] = p /\ precommitted[q] = precommitted[p])
  /\ Decide(p, IF precommitted[p] THEN "commit" ELSE "abort")

Learn(p) == \E q \in Process : \E decision \in decided[q] : Decide(p, decision)

\* A participant that was never asked for its vote knows that the coordinator is not precommitted.
Withdraw(p) == 0 \in stopped /\ ~precommitted[0] /\ Decide(p, "abort")

Stop(p) == stopped' = stopped \cup {p} /\ UNCHANGED <<asked, votes, decided, leader, precommitted>>

NextAsk       == ~asked /\ asked' = TRUE /\ UNCHANGED <<votes, decided, stopped, leader, precommitted>>
NextVote      == \E p \in Participants : \E vote \in {"yes", "no"} : Vote(p, vote)
NextPrecommit == \E p \in Up : Precommit(p)
NextFollow    == \E p \in Up : \E next \in leader[p]+1 .. p : Follow(p, next)
NextObey      == \E p \in Up : Obey(p)
NextConclude  == \E p \in Up : Conclude(p)
NextLearn     == \E p \in Up : Learn(p)
NextWithdraw  == \E p \in Up : Withdraw(p)
NextStop      == \E p \in Up : Stop(p)

Next ==
  \/ NextAsk
  \/ NextVote
  \/ NextPrecommit
  \/ NextFollow
  \/ NextObey
  \/ NextConclude
  \/ NextLearn
  \/ NextWithdraw
  \/ NextStop

\* The news of a decision may end with its sender, so it has to spread only from a process that is up.
Spread == \E p, q \in Up : \E decision \in decided[q] : Decide(p, decision)

Spec == Init /\ [][Next]_vars /\ WF_vars(NextFollow \/ NextObey \/ NextConclude \/ Spread)

Problem == INSTANCE Commit

Commits       == Problem!Spec
Atomicity     == Problem!Atomicity
NobodyBlocks  == <>(\A p \in Up : decided[p] # {})

\* Must be violated, or a successor would never have a choice.
NoSuccessorCommits == decided[0] = {} => Problem!NobodyCommits

=============================================================================
