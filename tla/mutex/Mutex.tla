------------------------------- MODULE Mutex -------------------------------
(* What mutual exclusion guarantees, for any protocol: at most one process is in the critical section.

   Source: Cambridge lecture slides on elections, commit and replication.

   Model: asynchronous; any process may crash at any time, and is then no longer in the critical section. Some
   protocols admit no process after a crash. This specification allows that, but does not require it.

   There is an action for each observable event, but an application may enter in the same step as its request. *)

EXTENDS Naturals, FiniteSets

CONSTANT
  N           \* how many processes there are: 0 .. N-1

VARIABLES
  place,      \* place[p]: where the application of p is: "outside", "waiting" or "inside"
  crashed     \* the processes that have crashed

vars == <<place, crashed>>

Process == 0 .. N-1

Init ==
  /\ place   = [p \in Process |-> "outside"]
  /\ crashed = {}

-----------------------------------------------------------------------------
(* The actions *)

NobodyElseIsInside(p) == \A q \in Process \ {p} : place[q] # "inside"

Ask(p) ==
  /\ place[p] = "outside"
  /\ place' = [place EXCEPT ![p] = "waiting"]
  /\ UNCHANGED crashed

AskAndEnter(p) ==
  /\ place[p] = "outside"
  /\ NobodyElseIsInside(p)
  /\ place' = [place EXCEPT ![p] = "inside"]
  /\ UNCHANGED crashed

Enter(p) ==
  /\ place[p] = "waiting"
  /\ NobodyElseIsInside(p)
  /\ place' = [place EXCEPT ![p] = "inside"]
  /\ UNCHANGED crashed

Leave(p) ==
  /\ place[p] = "inside"
  /\ place' = [place EXCEPT ![p] = "outside"]
  /\ UNCHANGED crashed

Crash(p) ==
  /\ crashed' = crashed \cup {p}
  /\ place'   = [place EXCEPT ![p] = "outside"]

\* Each action by a name without parameters, so that a tool can ask which of them allows a given step.
NextAsk   == \E p \in Process \ crashed : Ask(p) \/ AskAndEnter(p)
NextEnter == \E p \in Process \ crashed : Enter(p)
NextLeave == \E p \in Process \ crashed : Leave(p)
NextCrash == \E p \in Process \ crashed : Crash(p)

Next ==
  \/ NextAsk
  \/ NextEnter
  \/ NextLeave
  \/ NextCrash

Spec == Init /\ [][Next]_vars

\* Everybody leaves, and whoever could enter again and again does.
EveryoneLeaves == \A p \in Process : WF_vars(p \notin crashed /\ Leave(p))

FairSpec == Spec /\ EveryoneLeaves /\ \A p \in Process : SF_vars(p \notin crashed /\ Enter(p))

\* Somebody enters whenever somebody could, whoever it is.
UnfairSpec == Spec /\ EveryoneLeaves /\ WF_vars(NextEnter)

-----------------------------------------------------------------------------
(* Properties *)

TypeOK ==
  /\ DOMAIN place = Process /\ \A p \in Process : place[p] \in {"outside", "waiting", "inside"}
  /\ crashed \subseteq Process

MutualExclusion == Cardinality({p \in Process : place[p] = "inside"}) <= 1

\* Must be violated, or there would be nothing to exclude.
NobodyWaitsForAnother == \A p, q \in Process : place[p] = "inside" => place[q] # "waiting"

EventualEntry == \A p \in Process : place[p] = "waiting" ~> (place[p] = "inside" \/ p \in crashed)

=============================================================================
