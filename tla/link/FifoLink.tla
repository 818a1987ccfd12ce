------------------------------ MODULE FifoLink ------------------------------
(* A FIFO perfect link over a fair-loss link, as src/link/fifo_link.rs implements it: a sliding window with selective
   acknowledgements. The sender is that of Perfect: it numbers its messages, and retransmits each until it is
   acknowledged. The receiver buffers an early message, and acknowledges it only on delivery. It refines Delivery, in
   FIFO order.

   Model: one link, from process 0 to process 1; asynchronous and crash-recovery. Messages can be lost, duplicated and
   reordered. Only the incarnation number survives a crash. An unacknowledged message may be retransmitted at any time.
   The payloads are 1, 2 and so on, across all incarnations of the sender. *)

EXTENDS Naturals, Sequences

CONSTANTS
  Messages,       \* the number of payloads
  SendWindow,     \* the number of sequence numbers in the sender's window
  ReceiveWindow,  \* the number of sequence numbers in the receiver's window
  MaxCrashes,     \* the most crashes of both processes together
  SkipsToBase     \* whether the receiver skips the numbers that the sender knows to be acknowledged

VARIABLES
  sent,         \* the number of payloads that the application has sent
  incarnation,  \* the number of times that the sender has recovered
  next,         \* the sequence number of the sender's next message
  unacked,      \* the sender's unacknowledged messages, as records [seq, payload]
  heard,        \* the latest incarnation of the sender that the receiver knows
  expected,     \* the sequence number of that incarnation that the receiver delivers next
  buffer,       \* the messages of that incarnation that wait at the receiver, as records [seq, payload]
  delivered,    \* the payloads that the receiver has delivered since it last started, in order
  msgs,         \* every frame ever sent: each may arrive late, repeatedly or never
  down,         \* the processes that have crashed and not recovered
  crashes       \* the number of crashes so far

sender   == <<sent, incarnation, next, unacked>>
receiver == <<heard, expected, buffer, delivered>>
faults   == <<down, crashes>>
vars     == <<sender, receiver, msgs, faults>>

Sender   == 0
Receiver == 1

Init ==
  /\ sent = 0 /\ incarnation = 0 /\ next = 0 /\ unacked = {}
  /\ heard = 0 /\ expected = 0 /\ buffer = {} /\ delivered = <<>>
  /\ msgs = {} /\ down = {} /\ crashes = 0

Min(S) == CHOOSE x \in S : \A y \in S : x <= y

Numbers(messages) == {u.seq : u \in messages}

-----------------------------------------------------------------------------
(* The sender *)

\* Every smaller sequence number has been acknowledged.
Base == Min(Numbers(unacked) \cup {next})

InWindow == {u \in unacked : u.seq < Base + SendWindow}

Data(messages, base) ==
  {[type |-> "data", incarnation |-> incarnation, base |-> base, seq |-> u.seq, payload |-> u.payload] : u \in messages}

\* The messages that enter the window in this step are transmitted.
Slide == msgs' = msgs \cup Data(InWindow' \ InWindow, Base')

Send ==
  /\ sent < Messages
  /\ sent'    = sent + 1
  /\ next'    = next + 1
  /\ unacked' = unacked \cup {[seq |-> next, payload |-> sent + 1]}
  /\ Slide
  /\ UNCHANGED <<incarnation, receiver, faults>>

Retransmit ==
  /\ msgs' = msgs \cup Data(InWindow, Base)
  /\ UNCHANGED <<sender, receiver, faults>>

Acknowledge(m) ==
  /\ m.incarnation = incarnation
  /\ unacked' = {u \in unacked : u.seq # m.seq}
  /\ UNCHANGED <<sent, incarnation, next, receiver, faults>>
  /\ Slide

-----------------------------------------------------------------------------
(* The receiver *)

\* It delivers the numbers from `first` up to the first gap. It acknowledges these, and also a duplicate, because the
\* previous acknowledgement may be lost. A new incarnation of the sender starts again at number 0.
Receive(m) ==
  LET isNew   == m.incarnation > heard
      resumed == IF isNew THEN 0 ELSE expected
      first   == IF SkipsToBase /\ m.base > resumed THEN m.base ELSE resumed
      arrived == (IF isNew THEN {} ELSE buffer) \cup {[seq |-> m.seq, payload |-> m.payload]}
      kept    == {u \in arrived : u.seq \in first .. first + ReceiveWindow - 1}
      gap     == Min((first .. first + ReceiveWindow) \ Numbers(kept))
      ready   == [i \in 1 .. gap - first |-> (CHOOSE u \in kept : u.seq = first + i - 1).payload]
      acked   == (first .. gap - 1) \cup (IF m.seq < first THEN {m.seq} ELSE {})
  IN  /\ m.incarnation >= heard
      /\ heard'     = m.incarnation
      /\ expected'  = gap
      /\ buffer'    = {u \in kept : u.seq > gap}
      /\ delivered' = delivered \o ready
      /\ msgs'      = msgs \cup {[type |-> "ack", incarnation |-> m.incarnation, seq |-> seq] : seq \in acked}
      /\ UNCHANGED <<sender, faults>>

-----------------------------------------------------------------------------
(* Crashes *)

GoDown(p) == crashes < MaxCrashes /\ crashes' = crashes + 1 /\ down' = down \cup {p}

\* The crash may take a request with it, which then has no effect.
CrashSender ==
  /\ GoDown(Sender)
  /\ sent' \in {sent, Min({sent + 1, Messages})}
  /\ next' = 0 /\ unacked' = {}
  /\ UNCHANGED <<incarnation, receiver, msgs>>

CrashReceiver ==
  /\ GoDown(Receiver)
  /\ heard' = 0 /\ expected' = 0 /\ buffer' = {} /\ delivered' = <<>>
  /\ UNCHANGED <<sender, msgs>>

Recover(p) ==
  /\ down'        = down \ {p}
  /\ incarnation' = IF p = Sender THEN incarnation + 1 ELSE incarnation
  /\ UNCHANGED <<sent, next, unacked, receiver, msgs, crashes>>

-----------------------------------------------------------------------------

\* The frames that can arrive at p now.
To(p) == IF p \in down THEN {} ELSE {m \in msgs : m.type = IF p = Receiver THEN "data" ELSE "ack"}

NextSend          == Sender \notin down /\ Send
NextRetransmit    == Sender \notin down /\ Retransmit
NextAcknowledge   == \E m \in To(Sender) : Acknowledge(m)
NextReceive       == \E m \in To(Receiver) : Receive(m)
NextCrashSender   == Sender \notin down /\ CrashSender
NextCrashReceiver == Receiver \notin down /\ CrashReceiver
NextRecover       == \E p \in down : Recover(p)

Next ==
  \/ NextSend
  \/ NextRetransmit
  \/ NextAcknowledge
  \/ NextReceive
  \/ NextCrashSender
  \/ NextCrashReceiver
  \/ NextRecover

Spec == Init /\ [][Next]_vars

\* For liveness a loss must be a step, or fairness would deliver a frame that is never retransmitted.
Lose == \E m \in msgs : msgs' = msgs \ {m} /\ UNCHANGED <<sender, receiver, faults>>

Current(p, seq) == {m \in To(p) : m.incarnation = incarnation /\ m.seq = seq}

\* Processes recover, and a frame that is transmitted infinitely often eventually arrives.
FairSpec ==
  /\ Init /\ [][Next \/ Lose]_vars
  /\ WF_vars(NextRetransmit) /\ WF_vars(NextRecover)
  /\ \A seq \in 0 .. Messages - 1 :
       /\ SF_vars(\E m \in Current(Receiver, seq) : Receive(m))
       /\ SF_vars(\E m \in Current(Sender, seq) : Acknowledge(m))

-----------------------------------------------------------------------------
(* Properties *)

Delivered == {delivered[i] : i \in DOMAIN delivered}

Problem == INSTANCE Delivery WITH
  N         <- 2,
  Receivers <- {{Receiver}},
  Messages  <- [p \in {Sender, Receiver} |-> IF p = Sender THEN Messages ELSE 0],
  Order     <- "sender",
  Recovery  <- TRUE,
  sent      <- [p \in {Sender, Receiver} |-> IF p = Sender THEN [i \in 1 .. sent |-> {Receiver}] ELSE <<>>],
  delivered <- [p \in {Sender, Receiver} |-> IF p = Receiver THEN {<<Sender, i>> : i \in Delivered} ELSE {}],
  before    <- {},
  crashed   <- {}

SolvesTheProblem == Problem!Spec

\* Unlike Delivery, this also excludes a duplicate, and orders the deliveries of one step.
FifoOrder == \A i \in 2 .. Len(delivered) : delivered[i - 1] < delivered[i]

\* Only a crash makes the receiver skip a payload, or the sender forget an undelivered one.
NoGap                   == crashes = 0 => Delivered = 1 .. Len(delivered)
AcknowledgedIsDelivered == crashes = 0 => 1 .. sent = Delivered \cup {u.payload : u \in unacked}

\* The buffer is bounded, and holds no message that could be delivered.
BufferFitsIntoWindow == Numbers(buffer) \subseteq expected + 1 .. expected + ReceiveWindow - 1

\* A message waits only for numbers that were unacknowledged when it was transmitted. The others may never come again.
WaitsOnlyForUnacknowledged ==
  \A u \in buffer : \E m \in To(Receiver) : m.incarnation = heard /\ m.seq = u.seq /\ m.base <= expected

\* The link never stalls, even after crashes. Without crashes, AcknowledgedIsDelivered makes this reliable delivery.
EventualAcknowledgement == unacked # {} ~> unacked = {}

=============================================================================
