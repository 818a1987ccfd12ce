----------------------------- MODULE Consensus -----------------------------
(* What consensus guarantees, for any protocol: all processes that decide choose the same value, and that value was
   proposed.

   Source: Kleppmann, Distributed Systems (Cambridge 2021/22), section 6.1.

   Model: asynchronous; any process may crash at any time.

   There is an action for each observable event. A protocol may combine several events in one step: a process may
   decide as it proposes, and may crash at the end of a step in which it proposes or decides. *)

EXTENDS Naturals, FiniteSets

CONSTANTS
  N,          \* how many processes there are: 0 .. N-1
  Values      \* what may be proposed

VARIABLES
  proposed,   \* the values that were proposed
  decided,    \* decided[p]: the value that p has decided, as a set; empty before that
  crashed     \* the processes that have crashed

vars == <<proposed, decided, crashed>>

Process == 0 .. N-1
Correct == Process \ crashed

Init ==
  /\ proposed = {}
  /\ decided  = [p \in Process |-> {}]
  /\ crashed  = {}

-----------------------------------------------------------------------------
(* The actions *)

Decided == UNION {decided[p] : p \in Process}

\* Process p decides one of these values: the one that others have decided, if there are any.
Decide(p, values) ==
  /\ decided[p] = {}
  /\ \E value \in values : Decided \subseteq {value} /\ decided' = [decided EXCEPT ![p] = {value}]

MayCrash(p) == UNCHANGED crashed \/ crashed' = crashed \cup {p}

Propose(p, value) ==
  /\ proposed' = proposed \cup {value}
  /\ UNCHANGED decided \/ Decide(p, proposed \cup {value})
  /\ MayCrash(p)

\* Each action by a name without parameters, so that a tool can ask which of them allows a given step.
NextPropose == \E p \in Correct : \E value \in Values : Propose(p, value)
NextDecide  == \E p \in Correct : Decide(p, proposed) /\ MayCrash(p) /\ UNCHANGED proposed
NextCrash   == \E p \in Correct : crashed' = crashed \cup {p} /\ UNCHANGED <<proposed, decided>>

Next ==
  \/ NextPropose
  \/ NextDecide
  \/ NextCrash

Spec == Init /\ [][Next]_vars

FairSpec == Spec /\ \A p \in Process : WF_vars(p \in Correct /\ Decide(p, proposed) /\ UNCHANGED <<proposed, crashed>>)

-----------------------------------------------------------------------------
(* Properties. That a process decides once needs none: who has decided does not decide again. *)

TypeOK ==
  /\ proposed \subseteq Values
  /\ DOMAIN decided = Process /\ \A p \in Process : decided[p] \subseteq Values /\ Cardinality(decided[p]) <= 1
  /\ crashed \subseteq Process

Agreement == Cardinality(Decided) <= 1

Validity == Decided \subseteq proposed

\* Must be violated, or there would be nothing to agree on.
NoRivals == Decided = {} \/ proposed = Decided

Termination == \A p \in Process : (proposed # {}) ~> (decided[p] # {} \/ p \in crashed)

=============================================================================
