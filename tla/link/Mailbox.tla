------------------------------- MODULE Mailbox ------------------------------
(* Links over shared memory, as src/link/mailbox.rs implements them: each link is a cell that holds all messages ever
   sent on it. The sender writes the cell, and the receiver polls it. It refines Delivery, in FIFO order.

   Model: asynchronous and crash-stop; the cells do not fail. An access to a cell takes effect atomically, at some time
   between its invocation and its response, and may do so after its process has crashed. A crash erases the state of
   the process, including its deliveries. The i-th message of process p is <<p, i>>, and a cell holds such numbers i. *)

EXTENDS Naturals, Sequences

CONSTANTS
  N,          \* the number of processes: 0 .. N-1
  Messages,   \* Messages[p]: the most messages that p sends
  Serial      \* whether a write waits for the response to the previous write of the cell

VARIABLES
  sent,       \* sent[p]: the receiver of each message that p has sent
  delivered,  \* delivered[q]: the messages that q has delivered
  cell,       \* cell[p][q]: the list of messages in the cell from p to q
  writing,    \* writing[p][q]: the length of the list that p is writing to that cell, or 0
  accesses,   \* the invocations ("write", "read") and the responses ("written", "value") in flight
  crashed     \* the processes that have crashed

vars == <<sent, delivered, cell, writing, accesses, crashed>>

Process == 0 .. N-1
Correct == Process \ crashed

Init ==
  /\ sent      = [p \in Process |-> <<>>]
  /\ delivered = [p \in Process |-> {}]
  /\ cell      = [p \in Process |-> [q \in Process |-> <<>>]]
  /\ writing   = [p \in Process |-> [q \in Process |-> 0]]
  /\ accesses  = {}
  /\ crashed   = {}

Access(type, p, q, list) == [type |-> type, sender |-> p, receiver |-> q, list |-> list]

Caller(a) == IF a.type \in {"write", "written"} THEN a.sender ELSE a.receiver

IsResponse(a) == a.type \in {"written", "value"}

\* The numbers of the messages to q, given the receivers of all messages.
ListFor(q, receivers) == LET IsFor(i) == receivers[i] = q IN SelectSeq([i \in 1 .. Len(receivers) |-> i], IsFor)

-----------------------------------------------------------------------------
(* The sender *)

StartWrite(p, q, list, others) ==
  /\ writing'  = [writing EXCEPT ![p][q] = Len(list)]
  /\ accesses' = others \cup {Access("write", p, q, list)}

Send(p, q) ==
  /\ Len(sent[p]) < Messages[p]
  /\ sent'      = [sent EXCEPT ![p] = Append(@, q)]
  /\ delivered' = IF p = q THEN [delivered EXCEPT ![p] = @ \cup {<<p, Len(sent[p]) + 1>>}] ELSE delivered
  /\ IF p = q \/ (Serial /\ writing[p][q] > 0)
       THEN UNCHANGED <<writing, accesses>>
       ELSE StartWrite(p, q, ListFor(q, sent'[p]), accesses)
  /\ UNCHANGED <<cell, crashed>>

\* Messages that were sent during a write go into the next one.
FinishWrite(a) ==
  LET p    == a.sender
      q    == a.receiver
      list == ListFor(q, sent[p])
  IN  /\ IF Len(list) > writing[p][q] /\ Serial
           THEN StartWrite(p, q, list, accesses \ {a})
           ELSE writing' = [writing EXCEPT ![p][q] = 0] /\ accesses' = accesses \ {a}
      /\ UNCHANGED <<sent, delivered, cell, crashed>>

-----------------------------------------------------------------------------
(* The receiver *)

Poll(p, q) ==
  /\ \A a \in accesses : ~(a.sender = p /\ Caller(a) = q)
  /\ accesses' = accesses \cup {Access("read", p, q, <<>>)}
  /\ UNCHANGED <<sent, delivered, cell, writing, crashed>>

Deliver(a) ==
  /\ delivered' = [delivered EXCEPT ![a.receiver] = @ \cup {<<a.sender, a.list[k]>> : k \in 1 .. Len(a.list)}]
  /\ accesses'  = accesses \ {a}
  /\ UNCHANGED <<sent, cell, writing, crashed>>

-----------------------------------------------------------------------------
(* The memory, and crashes *)

Respond(a, type, list) ==
  /\ accesses' = (accesses \ {a}) \cup {r \in {Access(type, a.sender, a.receiver, list)} : Caller(r) \in Correct}
  /\ UNCHANGED <<sent, delivered, writing, crashed>>

Write(a) == cell' = [cell EXCEPT ![a.sender][a.receiver] = a.list] /\ Respond(a, "written", <<>>)

Read(a) == UNCHANGED cell /\ Respond(a, "value", cell[a.sender][a.receiver])

Crash(p) ==
  /\ crashed'   = crashed \cup {p}
  /\ delivered' = [delivered EXCEPT ![p] = {}]
  /\ writing'   = [writing EXCEPT ![p] = [q \in Process |-> 0]]
  /\ accesses'  = {a \in accesses : ~(IsResponse(a) /\ Caller(a) = p)}
  /\ UNCHANGED <<sent, cell>>

InFlight(type) == {a \in accesses : a.type = type}

NextSend        == \E p \in Correct, q \in Process : Send(p, q)
NextWrite       == \E a \in InFlight("write") : Write(a)
NextFinishWrite == \E a \in InFlight("written") : FinishWrite(a)
NextPoll        == \E q \in Correct : \E p \in Process \ {q} : Poll(p, q)
NextRead        == \E a \in InFlight("read") : Read(a)
NextDeliver     == \E a \in InFlight("value") : Deliver(a)
NextCrash       == \E p \in Correct : Crash(p)

Next ==
  \/ NextSend
  \/ NextWrite
  \/ NextFinishWrite
  \/ NextPoll
  \/ NextRead
  \/ NextDeliver
  \/ NextCrash

Polling(p, q) ==
  \/ Poll(p, q)
  \/ \E a \in InFlight("read") : a.sender = p /\ a.receiver = q /\ Read(a)
  \/ \E a \in InFlight("value") : a.sender = p /\ a.receiver = q /\ Deliver(a)

\* There are finitely many writes, but polling never ends, so each link needs a fairness condition of its own.
Spec ==
  /\ Init /\ [][Next]_vars
  /\ WF_vars(NextFinishWrite \/ \E a \in InFlight("write") : a.sender \in Correct /\ Write(a))
  /\ \A q \in Process : \A p \in Process \ {q} : WF_vars(q \in Correct /\ Polling(p, q))

-----------------------------------------------------------------------------
(* Properties *)

\* As for all links, a crashed process is one that has lost its deliveries and takes no further step.
Problem == INSTANCE Delivery WITH
  Receivers <- {{q} : q \in Process},
  Order     <- "sender",
  Recovery  <- TRUE,
  sent      <- [p \in Process |-> [i \in 1 .. Len(sent[p]) |-> {sent[p][i]}]],
  before    <- {},
  crashed   <- {}

SolvesTheProblem == Problem!Spec
NoCreation       == Problem!NoCreation
FifoOrder        == Problem!FifoOrder

IsStored(p, q, i) == \E k \in 1 .. Len(cell[p][q]) : cell[p][q][k] = i

\* A cell never shrinks below what was delivered, so the receiver needs to remember only a length.
DeliveredIsStored == \A q \in Process : \A m \in delivered[q] : m[1] # q => IsStored(m[1], q, m[2])

\* A message that has reached its cell is delivered even if its sender crashes.
ReliableDelivery ==
  \A p, q \in Process : \A i \in 1 .. Messages[p] :
    /\ (i <= Len(sent[p]) /\ sent[p][i] = q) ~> (<<p, i>> \in delivered[q] \/ {p, q} \cap crashed # {})
    /\ IsStored(p, q, i) ~> (<<p, i>> \in delivered[q] \/ q \in crashed)

=============================================================================
