------------------------------- MODULE Monarch ------------------------------
(* Monarchical leader election, as src/election/monarch.rs implements it: a process names the highest process that its
   failure detector does not suspect. It refines Election.

   Model: crash-stop. A crash erases the state of the process. The failure detector is abstract: a perfect one suspects
   only crashed processes, and any other may suspect and restore any process at any time. *)

EXTENDS Naturals

CONSTANTS
  N,          \* the number of processes: 0 .. N-1
  Perfect     \* whether the failure detector is perfect

VARIABLES
  suspected,  \* suspected[p]: the processes that p suspects
  leader,     \* leader[p]: the process that p names, as a set, which is empty after a crash
  crashed     \* the processes that have crashed

vars == <<suspected, leader, crashed>>

Process == 0 .. N-1
Correct == Process \ crashed

Highest(candidates) == {p \in candidates : \A q \in candidates : q <= p}

Init ==
  /\ suspected = [p \in Process |-> {}]
  /\ leader    = [p \in Process |-> Highest(Process)]
  /\ crashed   = {}

-----------------------------------------------------------------------------
(* The actions *)

\* A process never suspects itself, so there is always a candidate.
Elect(p) == leader' = [leader EXCEPT ![p] = Highest(Process \ suspected'[p])]

Suspect(p, q) ==
  /\ Perfect => q \in crashed
  /\ suspected' = [suspected EXCEPT ![p] = @ \cup {q}]
  /\ Elect(p)
  /\ UNCHANGED crashed

Restore(p, q) ==
  /\ ~Perfect
  /\ suspected' = [suspected EXCEPT ![p] = @ \ {q}]
  /\ Elect(p)
  /\ UNCHANGED crashed

Crash(p) ==
  /\ crashed'   = crashed \cup {p}
  /\ suspected' = [suspected EXCEPT ![p] = {}]
  /\ leader'    = [leader EXCEPT ![p] = {}]

NextSuspect == \E p \in Correct : \E q \in Process \ (suspected[p] \cup {p}) : Suspect(p, q)
NextRestore == \E p \in Correct : \E q \in suspected[p] : Restore(p, q)
NextCrash   == \E p \in Correct : Crash(p)

Next ==
  \/ NextSuspect
  \/ NextRestore
  \/ NextCrash

\* A perfect detector has finitely many suspicions to report, so one fairness condition makes it complete.
Spec == Init /\ [][Next]_vars /\ WF_vars(NextSuspect)

-----------------------------------------------------------------------------
(* Properties *)

Problem == INSTANCE Election WITH Orderly <- Perfect

SolvesTheProblem == Problem!Spec
OneLeaderAtATime == Problem!OneLeaderAtATime
HighestLeads     == Problem!HighestLeads

\* So an eventually perfect detector, which is eventually exact forever, gives eventual leadership too.
SettledIfExact == (\A p \in Correct : suspected[p] = crashed) => Problem!Settled

EventualLeadership == <>[]Problem!Settled

=============================================================================
