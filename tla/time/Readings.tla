------------------------------ MODULE Readings ------------------------------
(* What the application of a clock may observe: intervals that are consistent with a true time that never goes back.
   Recorded runs are checked against this. They do not contain the true time itself. *)

EXTENDS Naturals

CONSTANTS N, Times

VARIABLES
  passed,  \* passed[p]: the largest lower bound that process p has reported
  latest   \* latest[p]: its last upper bound

vars == <<passed, latest>>

Process == 0 .. N-1

Init == passed = [p \in Process |-> 0] /\ latest = [p \in Process |-> 0]

Report ==
  \E p \in Process, upper \in Times :
    /\ latest' = [latest EXCEPT ![p] = upper]
    /\ \E lower \in passed[p] .. upper : passed' = [passed EXCEPT ![p] = lower]

Next ==
  \/ Report

Spec == Init /\ [][Next]_vars

Consistent == \A p \in Process : passed[p] <= latest[p]

=============================================================================
