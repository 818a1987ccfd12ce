-------------------------------- MODULE Ping --------------------------------
(* The perfect failure detector, as src/detector/ping.rs implements it: in each round a process pings the others, and
   suspects those that have not replied by the end of the round. It refines Detector.

   Model: crash-stop. A crash erases the state of the process and the messages to it, and its own messages may be lost.
   There is no clock. In a synchronous system a round outlasts a round trip, so it ends only when none of its pings and
   replies is in flight. *)

EXTENDS Naturals

CONSTANTS
  N,           \* the number of processes: 0 .. N-1
  Synchronous  \* whether a round outlasts every round trip

VARIABLES
  answered,    \* answered[p]: the processes that have replied to p in this round
  suspected,   \* suspected[p]: the processes that p suspects
  msgs,        \* the messages in flight
  crashed      \* the processes that have crashed

vars == <<answered, suspected, msgs, crashed>>

Process   == 0 .. N-1
Others(p) == Process \ {p}

Messages(type, p, to) == {[type |-> type, from |-> p, to |-> q] : q \in to}

Init ==
  /\ answered  = [p \in Process |-> {}]
  /\ suspected = [p \in Process |-> {}]
  /\ msgs      = UNION {Messages("ask", p, Others(p)) : p \in Process}
  /\ crashed   = {}

-----------------------------------------------------------------------------
(* The actions *)

Reply(m) ==
  /\ m.type = "ask"
  /\ msgs' = (msgs \ {m}) \cup Messages("answer", m.to, {m.from} \ crashed)
  /\ UNCHANGED <<answered, suspected, crashed>>

Record(m) ==
  /\ m.type = "answer"
  /\ answered' = [answered EXCEPT ![m.to] = @ \cup {m.from}]
  /\ msgs'     = msgs \ {m}
  /\ UNCHANGED <<suspected, crashed>>

\* The process whose round a message belongs to.
Asker(m) == IF m.type = "ask" THEN m.from ELSE m.to

\* A suspicion is final, so a suspected process is not pinged again.
EndRound(p) ==
  /\ Synchronous => \A m \in msgs : Asker(m) # p
  /\ suspected' = [suspected EXCEPT ![p] = @ \cup (Others(p) \ answered[p])]
  /\ answered'  = [answered EXCEPT ![p] = {}]
  /\ msgs'      = msgs \cup Messages("ask", p, Others(p) \ (suspected'[p] \cup crashed))
  /\ UNCHANGED crashed

Crash(p) ==
  /\ crashed'   = crashed \cup {p}
  /\ answered'  = [answered EXCEPT ![p] = {}]
  /\ suspected' = [suspected EXCEPT ![p] = {}]
  /\ msgs'      = {m \in msgs : m.to # p}

Lose(lost) == msgs' = msgs \ lost /\ UNCHANGED <<answered, suspected, crashed>>

NextReply    == \E m \in msgs : Reply(m)
NextRecord   == \E m \in msgs : Record(m)
NextEndRound == \E p \in Process \ crashed : EndRound(p)
NextCrash    == \E p \in Process \ crashed : Crash(p)
NextLose     == \E lost \in (SUBSET {m \in msgs : m.from \in crashed}) \ {{}} : Lose(lost)

Next ==
  \/ NextReply
  \/ NextRecord
  \/ NextEndRound
  \/ NextCrash
  \/ NextLose

\* Every live process completes its rounds.
Spec ==
  /\ Init /\ [][Next]_vars
  /\ \A p \in Process : WF_vars(p \notin crashed /\ EndRound(p))
  /\ \A p \in Process : WF_vars(\E m \in msgs : Asker(m) = p /\ (Reply(m) \/ Record(m)))

-----------------------------------------------------------------------------
(* Properties *)

Problem == INSTANCE Detector WITH Perfect <- TRUE

SolvesTheProblem == Problem!Spec
Accuracy         == Problem!Accuracy
Completeness     == Problem!Completeness

=============================================================================
