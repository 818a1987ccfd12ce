-------------------------------- MODULE Call --------------------------------
(* What remote procedure calls guarantee, for any protocol: how many times the callee applies a command, and which
   responses the caller may receive.

   Source: Kleppmann, Distributed Systems (Cambridge 2021/22), section 5.1, slides 88 to 90.

   Model: asynchronous. A callee that crashes recovers with the commands that it has applied. Callers do not crash. *)

EXTENDS Naturals

CONSTANTS
  Calls,      \* the calls that may be made
  Once,       \* whether a command is applied once at most
  Certain     \* whether the caller hears nothing before the command was applied: otherwise it may give up

VARIABLES
  made,       \* the calls that were made
  applied,    \* applied[c]: how often the command of c was applied; 2 means twice or more often
  over        \* the calls of which the caller has heard, or which it has given up

vars == <<made, applied, over>>

Init ==
  /\ made    = {}
  /\ applied = [c \in Calls |-> 0]
  /\ over    = {}

Make(c) ==
  /\ c \notin made
  /\ made' = made \cup {c}
  /\ UNCHANGED <<applied, over>>

\* A call may also be applied when it is over: it was late.
Apply(c) ==
  /\ c \in made
  /\ Once => applied[c] = 0
  /\ applied[c] < 2
  /\ applied' = [applied EXCEPT ![c] = @ + 1]
  /\ UNCHANGED <<made, over>>

End(c) ==
  /\ c \in made \ over
  /\ Certain => applied[c] > 0
  /\ over' = over \cup {c}
  /\ UNCHANGED <<made, applied>>

\* Each action by a name without parameters, so that a tool can ask which of them allows a given step.
NextMake  == \E c \in Calls : Make(c)
NextApply == \E c \in Calls : Apply(c)
NextEnd   == \E c \in Calls : End(c)

Next ==
  \/ NextMake
  \/ NextApply
  \/ NextEnd

Spec == Init /\ [][Next]_vars

FairSpec == Spec /\ \A c \in Calls : WF_vars(applied[c] = 0 /\ Apply(c)) /\ WF_vars(End(c))

-----------------------------------------------------------------------------
(* Properties *)

TypeOK ==
  /\ made \subseteq Calls
  /\ DOMAIN applied = Calls /\ \A c \in Calls : applied[c] \in 0 .. 2
  /\ over \subseteq made

AtMostOnce == \A c \in Calls : applied[c] <= 1

\* What the caller has heard of was applied.
AtLeastOnce == \A c \in over : applied[c] >= 1

EventualReturn == \A c \in Calls : c \in made ~> c \in over

=============================================================================
