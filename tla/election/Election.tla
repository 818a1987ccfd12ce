------------------------------ MODULE Election ------------------------------
(* What leader election guarantees, for any protocol: each process names a leader, and names another when that leader
   has crashed.

   Source: Cachin, Guerraoui, Rodrigues, Introduction to Reliable and Secure Distributed Programming, section 2.6.

   Model: crash-stop. An orderly election knows which processes have crashed. Any other may be wrong for a time, and
   no state then distinguishes a wrong leader from a right one, so eventual agreement on a leader is checked as a
   property of the algorithms instead.

   There is an action for each observable event. Initially some processes name the same leader, and the others name
   none. *)

EXTENDS Naturals, FiniteSets

CONSTANTS
  N,          \* how many processes there are: 0 .. N-1
  Orderly     \* whether a leader is replaced only when it has crashed, and nobody leads beside it

VARIABLES
  leader,     \* leader[p]: whom process p names, as a set: of one process or none
  crashed     \* the processes that have crashed

vars == <<leader, crashed>>

Process == 0 .. N-1

Named == {{}} \cup {{p} : p \in Process}

Init ==
  /\ \E first \in Named, named \in SUBSET Process : leader = [p \in Process |-> IF p \in named THEN first ELSE {}]
  /\ crashed = {}

-----------------------------------------------------------------------------
(* The actions *)

Leading == {p \in Process : leader[p] = {p}}

Name(p, next) ==
  /\ leader[p] # {next}
  /\ Orderly => leader[p] \subseteq crashed /\ (next = p => Leading = {})
  /\ leader' = [leader EXCEPT ![p] = {next}]
  /\ UNCHANGED crashed

Crash(p) ==
  /\ crashed' = crashed \cup {p}
  /\ leader'  = [leader EXCEPT ![p] = {}]

\* Each action by a name without parameters, so that a tool can ask which of them allows a given step.
NextName  == \E p \in Process \ crashed : \E next \in Process : Name(p, next)
NextCrash == \E p \in Process \ crashed : Crash(p)

Next ==
  \/ NextName
  \/ NextCrash

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

TypeOK ==
  /\ DOMAIN leader = Process /\ \A p \in Process : leader[p] \in Named
  /\ crashed \subseteq Process

OneLeaderAtATime == Cardinality(Leading) <= 1

\* For the protocols that elect by rank: all processes above a named leader have crashed.
HighestLeads == \A p \in Process : \A named \in leader[p] : named + 1 .. N-1 \subseteq crashed

\* All live processes name the same live leader.
Settled == \A p, q \in Process \ crashed : leader[p] = leader[q] /\ leader[p] \ crashed # {}

\* Must be violated, or there would be nobody to replace.
NobodyNamesTheDead == \A p \in Process : leader[p] \cap crashed = {}

=============================================================================
