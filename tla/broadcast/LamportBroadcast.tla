-------------------------- MODULE LamportBroadcast --------------------------
(* Total order broadcast with Lamport timestamps: each message carries the logical time of its broadcast, and every
   process acknowledges it to all others. A process delivers the waiting message with the lowest timestamp once it has
   heard that time, or a later one, from every other process. On FIFO links no earlier message can then arrive.

   The algorithm is that of src/broadcast/lamport_broadcast.rs, whose header gives its source.

   Model: asynchronous; FIFO perfect links. A crash preserves the order, but may block all later deliveries.

   `sent` and `delivered` are what the application has seen. They survive a crash, and no guard reads their messages. *)

EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  N,             \* the number of processes: 0 .. N-1
  Messages,      \* Messages[p]: the most messages that p broadcasts
  Links,         \* "FIFO"; or "reordering", to show why the algorithm needs FIFO links
  Acknowledges,  \* TRUE; or FALSE, to show that a process with nothing to broadcast then blocks the others
  MaxCrashes     \* the most processes that crash

VARIABLES
  msgs,       \* the messages in flight to correct processes
  state,      \* state[p]: the Lamport `clock`, the last time `heard` from each process, and the `waiting` messages
  sent,       \* sent[p][i]: the messages that p had delivered when it broadcast its i-th message, <<p, i>>
  delivered,  \* delivered[p]: the sequence of messages that p has delivered
  crashed     \* the processes that have crashed

vars == <<msgs, state, sent, delivered, crashed>>

Process == 0 .. N-1
Correct == Process \ crashed
Message == UNION {{<<p, i>> : i \in 1 .. Messages[p]} : p \in Process}

Delivered(p) == {delivered[p][i] : i \in 1 .. Len(delivered[p])}

ASSUME Links \in {"FIFO", "reordering"} /\ Acknowledges \in BOOLEAN

Blank == [clock |-> 0, heard |-> [q \in Process |-> 0], waiting |-> {}]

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

\* The order of timestamps: by time, and then by sender.
NoLater(v, w) == v.time < w.time \/ (v.time = w.time /\ v.message[1] <= w.message[1])

RECURSIVE InOrder(_)
InOrder(waiting) ==
  IF waiting = {}
    THEN <<>>
    ELSE LET first == CHOOSE v \in waiting : \A w \in waiting : NoLater(v, w)
         IN  <<first.message>> \o InOrder(waiting \ {first})

\* Process p delivers the stable messages: those that no future message can precede.
DeliverStable(p, network, clock, heard, waiting) ==
  LET stable == {w \in waiting : \A q \in Process \ {p} : w.time <= heard[q]}
  IN  Finish(p, network, [clock |-> clock, heard |-> heard, waiting |-> waiting \ stable], InOrder(stable))

Broadcast(p) ==
  LET message == <<p, Len(sent[p]) + 1>>
      time    == state[p].clock + 1
      copies  == [type : {"data"}, from : {p}, to : Process \ {p}, time : {time}, message : {message}]
      waiting == state[p].waiting \cup {[time |-> time, message |-> message]}
  IN  /\ Len(sent[p]) < Messages[p]
      /\ sent' = [sent EXCEPT ![p] = Append(@, Delivered(p))]
      /\ DeliverStable(p, msgs \cup copies, time, state[p].heard, waiting)

\* The times on a link increase, so its oldest message has the lowest.
MayArrive(m) == Links = "FIFO" => \A other \in msgs : other.from = m.from /\ other.to = m.to => m.time <= other.time

Max(a, b) == IF a > b THEN a ELSE b

Receive(q, m) ==
  LET clock == Max(state[q].clock, m.time) + 1
      heard == [state[q].heard EXCEPT ![m.from] = m.time]
      new   == IF m.type = "data" THEN {[time |-> m.time, message |-> m.message]} ELSE {}
      acks  == IF m.type = "data" /\ Acknowledges
                 THEN [type : {"ack"}, from : {q}, to : Process \ {q}, time : {clock}]
                 ELSE {}
  IN  /\ MayArrive(m)
      /\ DeliverStable(q, (msgs \ {m}) \cup acks, clock, heard, state[q].waiting \cup new)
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
       \/ m \in [type : {"data"}, from : Process, to : Correct, time : Nat, message : Message]
       \/ m \in [type : {"ack"}, from : Process, to : Correct, time : Nat]
  /\ \A p \in Process :
       state[p] \in [clock : Nat, heard : [Process -> Nat], waiting : SUBSET [time : Nat, message : Message]]
  /\ sent \in [Process -> Seq(SUBSET Message)]
  /\ delivered \in [Process -> Seq(Message)]
  /\ crashed \subseteq Process /\ Cardinality(crashed) <= MaxCrashes

\* Why a stable message may be delivered: all that is still to come from a process is later than the last time heard.
HeardIsAPromise ==
  /\ \A m \in msgs : state[m.to].heard[m.from] < m.time
  /\ \A p, q \in Correct : state[q].heard[p] <= state[p].clock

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

-----------------------------------------------------------------------------
(* Liveness, which holds only if no process crashes *)

Validity ==
  \A m \in Message, q \in Process : WasBroadcast(m) ~> (m \in Delivered(q) \/ m[1] \in crashed \/ q \in crashed)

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
