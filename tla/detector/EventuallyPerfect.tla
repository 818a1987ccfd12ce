------------------------- MODULE EventuallyPerfect -------------------------
(* The eventually perfect failure detector, as src/detector/eventually_perfect.rs implements it. It refines Detector,
   which allows any suspicion. Here a process suspects exactly the processes that did not reply in its last round.

   Source: Cachin, Guerraoui, Rodrigues, Introduction to Reliable and Secure Distributed Programming, algorithm 2.7.

   Model: crash-stop. A crash erases the state of the process and the messages to it, and its own messages may be lost.
   There is no clock: a round that is longer than a round trip ends only after every live process has replied, and a
   shorter one ends at any time. Equal messages may be in flight; `msgs` has each once, so a delivery may leave it
   there. *)

EXTENDS Naturals

CONSTANTS
  N,          \* the number of processes: 0 .. N-1
  Longest,    \* the maximum round length, in multiples of the first
  RoundTrip   \* the maximum time of a round trip, in the same unit

VARIABLES
  answered,   \* answered[p]: the processes that have replied to p in this round
  suspected,  \* suspected[p]: the processes that p suspects
  round,      \* round[p]: the length of p's round, or 0 if p has crashed
  msgs        \* the messages in flight

vars == <<answered, suspected, round, msgs>>

Process   == 0 .. N-1
crashed   == {p \in Process : round[p] = 0}
Others(p) == Process \ {p}

Messages(type, p, to) == {[type |-> type, from |-> p, to |-> q] : q \in to}

Init ==
  /\ answered  = [p \in Process |-> {}]
  /\ suspected = [p \in Process |-> {}]
  /\ round     = [p \in Process |-> 1]
  /\ msgs      = UNION {Messages("ask", p, Others(p)) : p \in Process}

-----------------------------------------------------------------------------
(* The actions *)

Deliver(m, sent) == \E rest \in {msgs, msgs \ {m}} : msgs' = rest \cup sent

Reply(m) ==
  /\ m.type = "ask"
  /\ Deliver(m, Messages("answer", m.to, {m.from} \ crashed))
  /\ UNCHANGED <<answered, suspected, round>>

Record(m) ==
  /\ m.type = "answer"
  /\ answered' = [answered EXCEPT ![m.to] = @ \cup {m.from}]
  /\ Deliver(m, {})
  /\ UNCHANGED <<suspected, round>>

\* A reply from a suspected process shows that the round was too short.
EndRound(p) ==
  /\ round[p] > RoundTrip => Others(p) \ crashed \subseteq answered[p]
  /\ suspected' = [suspected EXCEPT ![p] = Others(p) \ answered[p]]
  /\ round'     = [round EXCEPT ![p] = IF answered[p] \cap suspected[p] # {} /\ @ < Longest THEN @ + 1 ELSE @]
  /\ answered'  = [answered EXCEPT ![p] = {}]
  /\ msgs'      = msgs \cup Messages("ask", p, Others(p) \ crashed)

Crash(p) ==
  /\ answered'  = [answered EXCEPT ![p] = {}]
  /\ suspected' = [suspected EXCEPT ![p] = {}]
  /\ round'     = [round EXCEPT ![p] = 0]
  /\ msgs'      = {m \in msgs : m.to # p}

Orphans == {m \in msgs : round[m.from] = 0}

Lose(lost) == msgs' = msgs \ lost /\ UNCHANGED <<answered, suspected, round>>

NextReply    == \E m \in msgs : Reply(m)
NextRecord   == \E m \in msgs : Record(m)
NextEndRound == \E p \in Process \ crashed : EndRound(p)
NextCrash    == \E p \in Process \ crashed : Crash(p)
NextLose     == \E lost \in (SUBSET Orphans) \ {{}} : Lose(lost)

Next ==
  \/ NextReply
  \/ NextRecord
  \/ NextEndRound
  \/ NextCrash
  \/ NextLose

\* Timers fire, messages arrive, and the messages of a crashed process do not stay in flight forever.
Spec ==
  /\ Init /\ [][Next]_vars
  /\ \A p \in Process : WF_vars(p \notin crashed /\ EndRound(p))
  /\ \A p \in Process : \A q \in Others(p) :
       /\ WF_vars(\E m \in msgs : m.from = p /\ m.to = q /\ Reply(m))
       /\ WF_vars(\E m \in msgs : m.from = p /\ m.to = q /\ Record(m))
  /\ WF_vars(Lose(Orphans))

-----------------------------------------------------------------------------
(* Properties *)

Problem == INSTANCE Detector WITH Perfect <- FALSE

SolvesTheProblem == Problem!Spec

\* Strong completeness and eventual strong accuracy.
EventuallyExact == <>[](\A p \in Process \ crashed : suspected[p] = crashed)

=============================================================================
