----------------------------- MODULE Sequencer ------------------------------
(* Total order broadcast with a fixed sequencer: a process submits its message to the sequencer, which numbers it and
   sends it to all processes. Every process delivers in the order of these numbers.

   The algorithm is that of src/broadcast/sequencer.rs, whose header gives its sources.

   Model: asynchronous; crash-stop; perfect links, which are FIFO or reorder messages. A message from a crashed
   process may or may not arrive. A process handles a message to itself within the step that sends it.

   `sent` and `delivered` are what the application has seen. They survive a crash, and no guard reads their messages. *)

EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  N,          \* the number of processes: 0 .. N-1
  Leader,     \* the sequencer
  Messages,   \* Messages[p]: the most messages that p broadcasts
  Links,      \* "FIFO" or "reordering"
  MaxCrashes  \* the most processes that crash

VARIABLES
  msgs,       \* the messages in flight to correct processes
  state,      \* state[p]: the number of messages that p has `numbered`, the `next` number to deliver, and a `buffer`
  sent,       \* sent[p][i]: the messages that p had delivered when it broadcast its i-th message, <<p, i>>
  delivered,  \* delivered[p]: the sequence of messages that p has delivered
  crashed     \* the processes that have crashed

vars == <<msgs, state, sent, delivered, crashed>>

Process == 0 .. N-1
Correct == Process \ crashed
Message == UNION {{<<p, i>> : i \in 1 .. Messages[p]} : p \in Process}

Delivered(p) == {delivered[p][i] : i \in 1 .. Len(delivered[p])}

ASSUME Leader \in Process /\ Links \in {"FIFO", "reordering"}

Blank == [numbered |-> 0, next |-> 0, buffer |-> {}]

Init ==
  /\ msgs      = {}
  /\ state     = [p \in Process |-> Blank]
  /\ sent      = [p \in Process |-> <<>>]
  /\ delivered = [p \in Process |-> <<>>]
  /\ crashed   = {}

-----------------------------------------------------------------------------
(* The actions *)

Die(p) ==
  /\ Cardinality(crashed) < MaxCrashes
  /\ crashed' = crashed \cup {p}
  /\ state'   = [state EXCEPT ![p] = Blank]

\* The end of each handler: the messages `network` are in flight, and p has the state `local` and delivers `ready`. Or
\* p crashes before it has delivered all of them.
Finish(p, network, local, ready) ==
  /\ \/ /\ state'     = [state EXCEPT ![p] = local]
        /\ delivered' = [delivered EXCEPT ![p] = @ \o ready]
        /\ UNCHANGED crashed
     \/ /\ Die(p)
        /\ \E n \in 0 .. Len(ready) - 1 : delivered' = [delivered EXCEPT ![p] = @ \o SubSeq(ready, 1, n)]
  /\ msgs' = {m \in network : m.to \notin crashed'}

\* The sequencer gives the next number to a message, sends it to the others, and delivers it.
Number(message, network) ==
  LET number == state[Leader].numbered
      copies == [type : {"numbered"}, from : {Leader}, to : Process \ {Leader}, number : {number}, message : {message}]
  IN  Finish(Leader, network \cup copies, [state[Leader] EXCEPT !.numbered = @ + 1, !.next = @ + 1], <<message>>)

Broadcast(p) ==
  LET message == <<p, Len(sent[p]) + 1>> IN
  /\ Len(sent[p]) < Messages[p]
  /\ sent' = [sent EXCEPT ![p] = Append(@, Delivered(p))]
  /\ IF p = Leader
       THEN Number(message, msgs)
       ELSE Finish(p, msgs \cup {[type |-> "submit", from |-> p, to |-> Leader, message |-> message]}, state[p], <<>>)

\* The buffered messages from number `next` up to the first gap.
RECURSIVE Ready(_, _)
Ready(buffer, next) ==
  IF \E b \in buffer : b.number = next
    THEN <<(CHOOSE b \in buffer : b.number = next).message>> \o Ready(buffer, next + 1)
    ELSE <<>>

\* Process q buffers a numbered message, and delivers all that are ready.
Accept(q, m) ==
  LET buffer == state[q].buffer \cup {[number |-> m.number, message |-> m.message]}
      ready  == Ready(buffer, state[q].next)
      next   == state[q].next + Len(ready)
  IN  Finish(q, msgs \ {m}, [state[q] EXCEPT !.next = next, !.buffer = {b \in buffer : b.number >= next}], ready)

\* A link carries messages of one type, and this number increases in the order in which they are sent.
Rank(m) == IF m.type = "submit" THEN m.message[2] ELSE m.number

MayArrive(m) == Links = "FIFO" => \A other \in msgs : other.from = m.from /\ other.to = m.to => Rank(m) <= Rank(other)

Receive(q, m) ==
  /\ MayArrive(m)
  /\ IF m.type = "submit" THEN Number(m.message, msgs \ {m}) ELSE Accept(q, m)
  /\ UNCHANGED sent

Crash(p) == Die(p) /\ msgs' = {m \in msgs : m.to # p} /\ UNCHANGED <<sent, delivered>>

\* Each action by a name without parameters, so that a tool can ask which of them allows a given step.
NextBroadcast == \E p \in Correct : Broadcast(p)
NextReceive   == \E m \in msgs : Receive(m.to, m)
NextCrash     == \E p \in Correct : Crash(p)

Next ==
  \/ NextBroadcast
  \/ NextReceive
  \/ NextCrash

Spec == Init /\ [][Next]_vars

\* Only the messages of correct processes have to arrive.
ReceiveFromCorrect(q) == \E m \in msgs : m.to = q /\ m.from \in Correct /\ Receive(q, m)

FairSpec == Spec /\ \A q \in Process : WF_vars(ReceiveFromCorrect(q))

-----------------------------------------------------------------------------
(* Safety *)

TypeOK ==
  /\ \A m \in msgs :
       \/ m \in [type : {"submit"}, from : Process, to : {Leader}, message : Message]
       \/ m \in [type : {"numbered"}, from : {Leader}, to : Correct, number : Nat, message : Message]
  /\ state \in [Process -> [numbered : Nat, next : Nat, buffer : SUBSET [number : Nat, message : Message]]]
  /\ sent \in [Process -> Seq(SUBSET Message)]
  /\ delivered \in [Process -> Seq(Message)]
  /\ crashed \subseteq Process /\ Cardinality(crashed) <= MaxCrashes

WasBroadcast(m) == m[2] <= Len(sent[m[1]])

NoCreation == \A p \in Process : \A m \in Delivered(p) : WasBroadcast(m)

NoDuplication == \A p \in Process : Cardinality(Delivered(p)) = Len(delivered[p])

\* Of any two sequences of deliveries, one is a prefix of the other.
TotalOrder ==
  \A p, q \in Process : \A k \in 1 .. Len(delivered[p]) : k <= Len(delivered[q]) => delivered[p][k] = delivered[q][k]

\* What p had delivered before its k-th delivery.
Before(p, k) == {delivered[p][i] : i \in 1 .. k-1}

\* The earlier messages of the same sender.
Earlier(m) == {<<m[1], i>> : i \in 1 .. m[2] - 1}

FifoOrder == \A p \in Process : \A k \in 1 .. Len(delivered[p]) : Earlier(delivered[p][k]) \subseteq Before(p, k)

Causes(m) == Earlier(m) \cup sent[m[1]][m[2]]

CausalOrder == \A p \in Process : \A k \in 1 .. Len(delivered[p]) : Causes(delivered[p][k]) \subseteq Before(p, k)

\* Must be violated, or causal order would be no more than FIFO order.
NoReplyIsDelivered == \A p \in Process : \A m \in Delivered(p) : \A cause \in Causes(m) : cause[1] = m[1]

\* Holds on FIFO links, and must be violated on others.
NothingWaits == \A p \in Process : state[p].buffer = {}

-----------------------------------------------------------------------------
(* Liveness *)

\* Must be violated, because the sequencer may crash.
Validity ==
  \A m \in Message, q \in Process : WasBroadcast(m) ~> (m \in Delivered(q) \/ m[1] \in crashed \/ q \in crashed)

\* While the sequencer is up, a correct process delivers what correct processes broadcast and what any process delivers.
Progress ==
  \A m \in Message, q \in Process :
    /\ WasBroadcast(m) ~> (m \in Delivered(q) \/ {m[1], q, Leader} \cap crashed # {})
    /\ (\E p \in Process : m \in Delivered(p)) ~> (m \in Delivered(q) \/ {q, Leader} \cap crashed # {})

-----------------------------------------------------------------------------
(* The problem that it solves *)

Problem == INSTANCE Delivery WITH
  Receivers <- {Process},
  Order     <- "total",
  Recovery  <- FALSE,
  sent      <- [p \in Process |-> [i \in 1 .. Len(sent[p]) |-> Process]],
  delivered <- [p \in Process |-> Delivered(p)],
  before    <- UNION {UNION {Before(p, k) \X {delivered[p][k]} : k \in 1 .. Len(delivered[p])} : p \in Process}

SolvesTheProblem == Problem!Spec

=============================================================================
