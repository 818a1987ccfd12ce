---------------------------- MODULE FullHistory -----------------------------
(* Causal broadcast by full history ("no-waiting" causal broadcast): each message carries all messages that happened
   before it, in causal order. A receiver delivers those that it lacks, and never buffers anything.

   The algorithm is that of src/broadcast/full_history.rs, whose header gives its source.

   Model: asynchronous; crash-stop. The broadcast below is the weakest that the layer accepts: best-effort broadcast
   that reorders and duplicates messages. It delivers a process's own message within the step that broadcasts it, so
   the causal past of a process is the sequence of its deliveries.

   `sent` records happened-before for the properties. The protocol reads only its length. *)

EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  N,          \* the number of processes: 0 .. N-1
  Messages,   \* Messages[p]: the most messages that p broadcasts
  Carries,    \* "all"; or "own", to show that a history of only the sender's messages gives only FIFO order
  MaxCrashes  \* the most processes that crash

VARIABLES
  msgs,       \* every message ever sent
  sent,       \* sent[p][i]: the messages that p had delivered when it broadcast its i-th message, <<p, i>>
  delivered,  \* delivered[p]: the sequence of messages that p has delivered
  crashed     \* the processes that have crashed

vars == <<msgs, sent, delivered, crashed>>

Process == 0 .. N-1
Correct == Process \ crashed
Message == UNION {{<<p, i>> : i \in 1 .. Messages[p]} : p \in Process}

Delivered(p) == {delivered[p][i] : i \in 1 .. Len(delivered[p])}

ASSUME Carries \in {"all", "own"}

Init ==
  /\ msgs      = {}
  /\ sent      = [p \in Process |-> <<>>]
  /\ delivered = [p \in Process |-> <<>>]
  /\ crashed   = {}

-----------------------------------------------------------------------------
(* The actions *)

Die(p) == Cardinality(crashed) < MaxCrashes /\ crashed' = crashed \cup {p}

\* Process p delivers the messages of a history that are new to it, or crashes before it has delivered all of them.
Accept(p, history) ==
  LET IsNew(message) == message \notin Delivered(p)
      new == SelectSeq(history, IsNew)
  IN  \/ new # <<>> /\ delivered' = [delivered EXCEPT ![p] = @ \o new] /\ UNCHANGED crashed
      \/ Die(p) /\ \E n \in 0 .. Len(new) - 1 : delivered' = [delivered EXCEPT ![p] = @ \o SubSeq(new, 1, n)]

Broadcast(p) ==
  LET IsCarried(message) == Carries = "all" \/ message[1] = p
      history == Append(SelectSeq(delivered[p], IsCarried), <<p, Len(sent[p]) + 1>>)
  IN  /\ Len(sent[p]) < Messages[p]
      /\ sent' = [sent EXCEPT ![p] = Append(@, Delivered(p))]
      /\ msgs' = msgs \cup [type : {"data"}, from : {p}, to : Process \ {p}, history : {history}]
      /\ Accept(p, history)

Receive(q, m) ==
  /\ q \in Correct
  /\ Accept(q, m.history)
  /\ UNCHANGED <<msgs, sent>>

Crash(p) == Die(p) /\ UNCHANGED <<msgs, sent, delivered>>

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
  /\ msgs \subseteq [type : {"data"}, from : Process, to : Process, history : Seq(Message)]
  /\ sent \in [Process -> Seq(SUBSET Message)]
  /\ delivered \in [Process -> Seq(Message)]
  /\ crashed \subseteq Process /\ Cardinality(crashed) <= MaxCrashes

WasBroadcast(m) == m[2] <= Len(sent[m[1]])

NoCreation == \A p \in Process : \A m \in Delivered(p) : WasBroadcast(m)

NoDuplication == \A p \in Process : Cardinality(Delivered(p)) = Len(delivered[p])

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
(* Liveness *)

\* Holds although the broadcast below lacks agreement: a message brings its causes with it.
Validity ==
  \A m \in Message, q \in Process : WasBroadcast(m) ~> (m \in Delivered(q) \/ m[1] \in crashed \/ q \in crashed)

\* Must be violated: the layer only preserves agreement.
Agreement ==
  \A m \in Message, p, q \in Process : m \in Delivered(p) ~> (m \in Delivered(q) \/ p \in crashed \/ q \in crashed)

-----------------------------------------------------------------------------
(* The problem that it solves *)

Problem == INSTANCE Delivery WITH
  Receivers <- {Process},
  Order     <- "causal",
  Recovery  <- FALSE,
  sent      <- [p \in Process |-> [i \in 1 .. Len(sent[p]) |-> Process]],
  delivered <- [p \in Process |-> Delivered(p)],
  before    <- UNION {Causes(m) \X {m} : m \in {m \in Message : WasBroadcast(m)}}

SolvesTheProblem == Problem!Spec

=============================================================================
