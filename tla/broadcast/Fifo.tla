-------------------------------- MODULE Fifo --------------------------------
(* FIFO broadcast: a sender numbers its messages. A receiver buffers a message until it has delivered all earlier ones
   of the same sender.

   The algorithm is that of src/broadcast/fifo.rs, whose header gives its sources.

   Model: asynchronous; crash-stop. The broadcast below is the weakest that the layer accepts: best-effort broadcast
   that reorders and duplicates messages. It delivers a process's own message within the step that broadcasts it.

   `asked` and `delivered` are what the application has seen, and survive a crash. *)

EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  N,          \* the number of processes: 0 .. N-1
  Messages,   \* Messages[p]: the most messages that p broadcasts
  Drains,     \* TRUE; or FALSE, to show that delivering at most one message for each arrival loses messages
  MaxCrashes  \* the most processes that crash

VARIABLES
  msgs,       \* every message ever sent
  next,       \* next[p][q]: the sequence number of the message of q that p delivers next; they start at 0
  buffer,     \* buffer[p]: the messages that p has received and not delivered, with their sequence numbers
  asked,      \* asked[p]: the number of messages that p has broadcast; the i-th of them is <<p, i>>
  delivered,  \* delivered[p]: the sequence of messages that p has delivered
  crashed     \* the processes that have crashed

vars == <<msgs, next, buffer, asked, delivered, crashed>>

Process == 0 .. N-1
Correct == Process \ crashed
Message == UNION {{<<p, i>> : i \in 1 .. Messages[p]} : p \in Process}

Delivered(p) == {delivered[p][i] : i \in 1 .. Len(delivered[p])}

Zeros == [q \in Process |-> 0]

Init ==
  /\ msgs      = {}
  /\ next      = [p \in Process |-> Zeros]
  /\ buffer    = [p \in Process |-> {}]
  /\ asked     = Zeros
  /\ delivered = [p \in Process |-> <<>>]
  /\ crashed   = {}

-----------------------------------------------------------------------------
(* The actions *)

Die(p) ==
  /\ Cardinality(crashed) < MaxCrashes
  /\ crashed' = crashed \cup {p}
  /\ next'    = [next EXCEPT ![p] = Zeros]
  /\ buffer'  = [buffer EXCEPT ![p] = {}]

\* Of these messages of one sender, those from sequence number `seq` up to the first gap.
RECURSIVE Ready(_, _)
Ready(held, seq) ==
  IF \E b \in held : b.seq = seq
    THEN <<(CHOOSE b \in held : b.seq = seq).message>> \o (IF Drains THEN Ready(held, seq + 1) ELSE <<>>)
    ELSE <<>>

\* The broadcast below delivers a message to p. Process p buffers it and delivers all that are ready, or crashes before
\* it has delivered all of them.
Accept(p, sender, seq, message) ==
  LET held  == {b \in buffer[p] : b.message[1] = sender} \cup {[seq |-> seq, message |-> message]}
      ready == Ready(held, next[p][sender])
      after == next[p][sender] + Len(ready)
  IN  \/ /\ next'      = [next EXCEPT ![p][sender] = after]
         /\ buffer'    = [buffer EXCEPT ![p] = (@ \ held) \cup {b \in held : b.seq >= after}]
         /\ delivered' = [delivered EXCEPT ![p] = @ \o ready]
         /\ UNCHANGED crashed
      \/ /\ Die(p)
         /\ \E n \in 0 .. Len(ready) - 1 : delivered' = [delivered EXCEPT ![p] = @ \o SubSeq(ready, 1, n)]

Broadcast(p) ==
  LET message == <<p, asked[p] + 1>> IN
  /\ asked[p] < Messages[p]
  /\ asked' = [asked EXCEPT ![p] = @ + 1]
  /\ msgs'  = msgs \cup [type : {"data"}, from : {p}, to : Process \ {p}, seq : {asked[p]}, message : {message}]
  /\ Accept(p, p, asked[p], message)

\* A duplicate has no effect.
IsNew(q, m) == m.seq >= next[q][m.from] /\ [seq |-> m.seq, message |-> m.message] \notin buffer[q]

Receive(q, m) ==
  /\ q \in Correct
  /\ IsNew(q, m)
  /\ Accept(q, m.from, m.seq, m.message)
  /\ UNCHANGED <<msgs, asked>>

Crash(p) == Die(p) /\ UNCHANGED <<msgs, asked, delivered>>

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
  /\ msgs \subseteq [type : {"data"}, from : Process, to : Process, seq : Nat, message : Message]
  /\ next \in [Process -> [Process -> Nat]]
  /\ buffer \in [Process -> SUBSET [seq : Nat, message : Message]]
  /\ asked \in [Process -> Nat]
  /\ delivered \in [Process -> Seq(Message)]
  /\ crashed \subseteq Process /\ Cardinality(crashed) <= MaxCrashes

WasBroadcast(m) == m[2] <= asked[m[1]]

NoCreation == \A p \in Process : \A m \in Delivered(p) : WasBroadcast(m)

NoDuplication == \A p \in Process : Cardinality(Delivered(p)) = Len(delivered[p])

\* What p had delivered before its k-th delivery.
Before(p, k) == {delivered[p][i] : i \in 1 .. k-1}

\* The earlier messages of the same sender.
Earlier(m) == {<<m[1], i>> : i \in 1 .. m[2] - 1}

FifoOrder == \A p \in Process : \A k \in 1 .. Len(delivered[p]) : Earlier(delivered[p][k]) \subseteq Before(p, k)

\* Must be violated, or FIFO order would hold without the buffer.
NothingWaits == \A p \in Process : buffer[p] = {}

-----------------------------------------------------------------------------
(* Liveness *)

Validity ==
  \A m \in Message, q \in Process : WasBroadcast(m) ~> (m \in Delivered(q) \/ m[1] \in crashed \/ q \in crashed)

\* Must be violated: the layer only preserves agreement, and this broadcast below has none.
Agreement ==
  \A m \in Message, p, q \in Process : m \in Delivered(p) ~> (m \in Delivered(q) \/ p \in crashed \/ q \in crashed)

-----------------------------------------------------------------------------
(* The problem that it solves *)

Problem == INSTANCE Delivery WITH
  Receivers <- {Process},
  Order     <- "sender",
  Recovery  <- FALSE,
  sent      <- [p \in Process |-> [i \in 1 .. asked[p] |-> Process]],
  delivered <- [p \in Process |-> Delivered(p)],
  before    <- {}

SolvesTheProblem == Problem!Spec

=============================================================================
