------------------------------ MODULE Delivery ------------------------------
(* What links and broadcasts guarantee, for any protocol. A process sends a message to one or more processes. Each
   delivers it at most once, and in order if an order is required. A broadcast goes to all processes, including its
   sender; a link is a broadcast to one process.

   Source: Kleppmann, Distributed Systems (Cambridge 2021/22), sections 2.3 and 4.2; lecture notes after Cachin,
   Guerraoui and Rodrigues (Bern 2020), sections 2.3, 7 and 8.3. This is the stronger of their two definitions of
   total order: one process's deliveries are a prefix of another's, and not merely in the same order.

   Model: asynchronous; any process may crash at any time.

   There is an action for each observable event. A protocol may combine several events in one step: send a message
   and deliver it locally, deliver a message and those that waited for it, or crash partway. A send step may
   therefore also deliver, a delivery step may deliver several messages, and either may end in a crash. *)

EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  N,          \* how many processes there are: 0 .. N-1
  Receivers,  \* to whom a message may go, as sets of processes: only to all, if all messages are broadcasts
  Messages,   \* Messages[p]: how many messages process p sends at most
  Order,      \* what comes before a message: with "none" nothing; with "sender" the earlier messages of its sender (FIFO
              \* order); with "causal" these, and what its sender had delivered when it sent the message; with "total" all
              \* that anybody had delivered when the message was delivered for the first time
  Recovery    \* whether processes that crash recover; they have delivered nothing then

VARIABLES
  sent,       \* sent[p]: the receivers of each message that p has sent, in order. The i-th of them is the message <<p, i>>
  delivered,  \* delivered[p]: the messages that p has delivered
  before,     \* the pairs of messages of which the first comes before the second: for causal order, and for total order
  crashed     \* the processes that have crashed for good

vars == <<sent, delivered, before, crashed>>

Process == 0 .. N-1
Correct == Process \ crashed

ASSUME Order \in {"none", "sender", "causal", "total"}
ASSUME Order \in {"causal", "total"} => Receivers = {Process} /\ ~Recovery

Init ==
  /\ sent      = [p \in Process |-> <<>>]
  /\ delivered = [p \in Process |-> {}]
  /\ before    = {}
  /\ crashed   = {}

-----------------------------------------------------------------------------
(* The order *)

SentBy(p) == {<<p, i>> : i \in 1 .. Len(sent[p])}

SentTo(p) == {m \in UNION {SentBy(q) : q \in Process} : p \in sent[m[1]][m[2]]}

Awaited(p) == SentTo(p) \ delivered[p]

Delivered == UNION {delivered[p] : p \in Process}

\* The messages that come before m.
Earlier(m) ==
  IF Order = "sender" THEN {<<m[1], i>> : i \in 1 .. m[2] - 1} ELSE {pair[1] : pair \in {pair \in before : pair[2] = m}}

\* The ways to put messages into a line, each as the pairs of which the first comes before the second.
Lines(messages) ==
  LET places == {f \in [messages -> 1 .. Cardinality(messages)] : \A m, n \in messages : f[m] = f[n] => m = n}
  IN  {{pair \in messages \X messages : place[pair[1]] < place[pair[2]]} : place \in places}

\* The pairs by which `before` may grow in a step of p. In total order, several messages that are delivered for the first time
\* come in any order.
Growth(p) ==
  CASE Order = "causal" -> {(SentBy(p) \cup delivered[p]) \X (SentBy(p)' \ SentBy(p))}
    [] Order = "total"  -> LET new == delivered'[p] \ Delivered IN {(Delivered \X new) \cup line : line \in Lines(new)}
    [] OTHER            -> {{}}

\* Who has delivered a message has delivered all that comes before it. But of what was on its way when a process crashed that
\* recovers, some may be lost: then it is enough that p delivers nothing too late.
KeepsOrder(p) ==
  IF Recovery
    THEN \A m \in delivered[p] : Earlier(m) \cap delivered'[p] \subseteq delivered[p]
    ELSE \A m \in delivered'[p] : Earlier(m)' \cap SentTo(p)' \subseteq delivered'[p]

-----------------------------------------------------------------------------
(* The actions *)

GoOn(p, messages) == delivered' = [delivered EXCEPT ![p] = @ \cup messages] /\ UNCHANGED crashed

Die(p, messages) ==
  IF Recovery
    THEN delivered' = [delivered EXCEPT ![p] = {}] /\ UNCHANGED crashed
    ELSE delivered' = [delivered EXCEPT ![p] = @ \cup messages] /\ crashed' = crashed \cup {p}

\* Process p sends a message to these receivers, and delivers these messages.
Send(p, receivers, messages) ==
  /\ Len(sent[p]) < Messages[p]
  /\ sent' = [sent EXCEPT ![p] = Append(@, receivers)]
  /\ messages \subseteq SentTo(p)'
  /\ GoOn(p, messages) \/ Die(p, messages)
  /\ \E pairs \in Growth(p) : before' = before \cup pairs
  /\ KeepsOrder(p)

Deliver(p, messages) ==
  /\ GoOn(p, messages) \/ Die(p, messages)
  /\ UNCHANGED sent
  /\ \E pairs \in Growth(p) : before' = before \cup pairs
  /\ KeepsOrder(p)

Crash(p) == Die(p, {}) /\ UNCHANGED <<sent, before>>

\* Each action by a name without parameters, so that a tool can ask which of them allows a given step.
NextSend    == \E p \in Correct : \E receivers \in Receivers :
                 \E messages \in SUBSET (Awaited(p) \cup {<<p, Len(sent[p]) + 1>>}) : Send(p, receivers, messages)
NextDeliver == \E p \in Correct : \E messages \in (SUBSET Awaited(p)) \ {{}} : Deliver(p, messages)
NextCrash   == \E p \in Correct : Crash(p)

Next ==
  \/ NextSend
  \/ NextDeliver
  \/ NextCrash

Spec == Init /\ [][Next]_vars

\* Only messages of processes that live have to arrive, and with them what comes before.
DeliverFromCorrect(p) ==
  \E messages \in SUBSET Awaited(p) :
    p \in Correct /\ (\E m \in messages : m[1] \in Correct) /\ GoOn(p, messages) /\ Deliver(p, messages)

FairSpec == Spec /\ \A p \in Process : WF_vars(DeliverFromCorrect(p))

-----------------------------------------------------------------------------
(* Types *)

Message == UNION {{<<p, i>> : i \in 1 .. Messages[p]} : p \in Process}

TypeOK ==
  /\ DOMAIN sent = Process      /\ \A p \in Process : sent[p] \in Seq(Receivers) /\ SentBy(p) \subseteq Message
  /\ DOMAIN delivered = Process /\ \A p \in Process : delivered[p] \subseteq Message
  /\ before \subseteq Message \X Message
  /\ crashed \subseteq Process

-----------------------------------------------------------------------------
(* Safety. That nothing is delivered twice needs no property: delivered[p] is a set, and a process delivers only what it had
   not delivered. *)

NoCreation == \A p \in Process : delivered[p] \subseteq SentTo(p)

\* Who delivers a message has delivered the earlier ones of its sender.
FifoOrder ==
  \A p \in Process : \A m \in delivered[p] : \A i \in 1 .. m[2] - 1 : <<m[1], i>> \in SentTo(p) => <<m[1], i>> \in delivered[p]

\* All deliver the same messages one after the other, and some have come further than others.
OneOrder == \A p, q \in Process : delivered[p] \subseteq delivered[q] \/ delivered[q] \subseteq delivered[p]

\* Must be violated, or causal order would be no more than FIFO order.
NothingFollows == \A pair \in before : pair[1][1] = pair[2][1]

-----------------------------------------------------------------------------
(* Promises about what will happen. Agreement, which must be violated here, only some protocols promise. *)

EventualDelivery ==
  \A p, q \in Process : \A i \in 1 .. Messages[p] :
    (<<p, i>> \in SentTo(q)) ~> (<<p, i>> \in delivered[q] \/ p \in crashed \/ q \in crashed)

EventualAgreement ==
  \A p, q \in Process : \A m \in Message : (m \in delivered[p]) ~> (m \in delivered[q] \/ p \in crashed \/ q \in crashed)

=============================================================================
