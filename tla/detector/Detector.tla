------------------------------ MODULE Detector ------------------------------
(* What a failure detector guarantees, for any protocol: it reports to each process which others have crashed.

   Source: Cachin, Guerraoui, Rodrigues, Introduction to Reliable and Secure Distributed Programming, section 2.6.

   Model: crash-stop. A perfect detector is never wrong. Any other may be wrong for a time that no state reveals, so
   EventuallyPerfect.tla specifies when that protocol suspects a process.

   There is an action for each observable event: a process changes its suspicions of one or more others, or crashes. *)

EXTENDS Naturals

CONSTANTS
  N,          \* how many processes there are: 0 .. N-1
  Perfect     \* whether only processes that have crashed are suspected

VARIABLES
  suspected,  \* suspected[p]: whom process p suspects
  crashed     \* the processes that have crashed

vars == <<suspected, crashed>>

Process == 0 .. N-1

Init ==
  /\ suspected = [p \in Process |-> {}]
  /\ crashed   = {}

-----------------------------------------------------------------------------
(* The actions *)

Suspect(p, others) ==
  /\ Perfect => suspected[p] \subseteq others /\ others \subseteq crashed
  /\ suspected' = [suspected EXCEPT ![p] = others]
  /\ UNCHANGED crashed

Crash(p) ==
  /\ crashed'   = crashed \cup {p}
  /\ suspected' = [suspected EXCEPT ![p] = {}]

\* Each action by a name without parameters, so that a tool can ask which of them allows a given step.
NextSuspect == \E p \in Process \ crashed : \E others \in SUBSET (Process \ {p}) : Suspect(p, others)
NextCrash   == \E p \in Process \ crashed : Crash(p)

Next ==
  \/ NextSuspect
  \/ NextCrash

Spec == Init /\ [][Next]_vars

\* Everyone who is up notices in the end who has crashed.
FairSpec == Spec /\ \A p \in Process : WF_vars(p \notin crashed /\ Suspect(p, crashed))

-----------------------------------------------------------------------------
(* Properties *)

TypeOK ==
  /\ DOMAIN suspected = Process /\ \A p \in Process : suspected[p] \subseteq Process \ {p}
  /\ crashed \subseteq Process

Accuracy == \A p \in Process : suspected[p] \subseteq crashed

Completeness == \A p, q \in Process : q \in crashed ~> (q \in suspected[p] \/ p \in crashed)

\* Must be violated, or there would be nothing to be accurate about.
NobodyIsSuspected == \A p \in Process : suspected[p] = {}

=============================================================================
