------------------------------- MODULE Gossip -------------------------------
(* Gossip (epidemic broadcast): a process that receives a message for the first time delivers it, and forwards it to
   `Fanout` peers, which it chooses one at a time.

   The algorithm is that of src/broadcast/gossip.rs, whose header gives its source.

   Model: asynchronous; crash-stop; links that reorder and duplicate messages. A message from a crashed process may or
   may not arrive.

   The random choice is nondeterministic here, so the properties hold for every outcome. TLA+ cannot state the
   probability that a message reaches all processes; the systems in models/broadcast/gossip.rs compute it.

   `asked` and `delivered` are what the application has seen, and survive a crash. *)

EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  N,          \* the number of processes: 0 .. N-1
  Fanout,     \* the number of peers to which a process forwards each message
  Messages,   \* Messages[p]: the most messages that p broadcasts
  MaxCrashes  \* the most processes that crash

VARIABLES
  msgs,       \* every message ever sent
  forwarding, \* forwarding[p]: the messages that p is still forwarding, each with the `peers` that it was sent to
  asked,      \* asked[p]: the number of messages that p has broadcast; the i-th of them is <<p, i>>
  delivered,  \* delivered[p]: the sequence of messages that p has delivered
  crashed     \* the processes that have crashed

vars == <<msgs, forwarding, asked, delivered, crashed>>

Process == 0 .. N-1
Correct == Process \ crashed
Message == UNION {{<<p, i>> : i \in 1 .. Messages[p]} : p \in Process}

Delivered(p) == {delivered[p][i] : i \in 1 .. Len(delivered[p])}

ASSUME Fanout \in 1 .. N-1

Init ==
  /\ msgs       = {}
  /\ forwarding = [p \in Process |-> {}]
  /\ asked      = [p \in Process |-> 0]
  /\ delivered  = [p \in Process |-> <<>>]
  /\ crashed    = {}

-----------------------------------------------------------------------------
(* The actions *)

Die(p) ==
  /\ Cardinality(crashed) < MaxCrashes
  /\ crashed'    = crashed \cup {p}
  /\ forwarding' = [forwarding EXCEPT ![p] = {}]
  /\ UNCHANGED delivered

\* Process p delivers a message, and starts to forward it.
Accept(p, message) ==
  /\ delivered'  = [delivered EXCEPT ![p] = Append(@, message)]
  /\ forwarding' = [forwarding EXCEPT ![p] = @ \cup {[message |-> message, peers |-> {}]}]
  /\ UNCHANGED crashed

\* The process may crash after it has taken the request.
Broadcast(p) ==
  /\ asked[p] < Messages[p]
  /\ asked' = [asked EXCEPT ![p] = @ + 1]
  /\ Accept(p, <<p, asked[p] + 1>>) \/ Die(p)
  /\ UNCHANGED msgs

Receive(q, m) ==
  /\ q \in Correct
  /\ m.message \notin Delivered(q)
  /\ Accept(q, m.message)
  /\ UNCHANGED <<msgs, asked>>

\* Process p forwards a message to one more peer, which may be one that already has it.
Forward(p) ==
  \E f \in forwarding[p] : \E q \in Process \ (f.peers \cup {p}) :
    LET rest == IF Cardinality(f.peers) + 1 < Fanout THEN {[f EXCEPT !.peers = @ \cup {q}]} ELSE {} IN
    /\ msgs'       = msgs \cup {[type |-> "data", from |-> p, to |-> q, message |-> f.message]}
    /\ forwarding' = [forwarding EXCEPT ![p] = (@ \ {f}) \cup rest]
    /\ UNCHANGED <<asked, delivered, crashed>>

Crash(p) == Die(p) /\ UNCHANGED <<msgs, asked>>

\* Each action by a name without parameters, so that a tool can ask which of them allows a given step.
NextBroadcast == \E p \in Correct : Broadcast(p)
NextReceive   == \E m \in msgs : Receive(m.to, m)
NextForward   == \E p \in Correct : Forward(p)
NextCrash     == \E p \in Correct : Crash(p)

Next ==
  \/ NextBroadcast
  \/ NextReceive
  \/ NextForward
  \/ NextCrash

Spec == Init /\ [][Next]_vars

\* Only the messages of correct processes have to arrive.
ReceiveFromCorrect(q) == \E m \in msgs : m.to = q /\ m.from \in Correct /\ Receive(q, m)

FairSpec == Spec /\ \A q \in Process : WF_vars(ReceiveFromCorrect(q)) /\ WF_vars(Forward(q))

-----------------------------------------------------------------------------
(* Safety *)

TypeOK ==
  /\ msgs \subseteq [type : {"data"}, from : Process, to : Process, message : Message]
  /\ forwarding \in [Process -> SUBSET [message : Message, peers : SUBSET Process]]
  /\ asked \in [Process -> Nat]
  /\ delivered \in [Process -> Seq(Message)]
  /\ crashed \subseteq Process /\ Cardinality(crashed) <= MaxCrashes

WasBroadcast(m) == m[2] <= asked[m[1]]

NoCreation == \A p \in Process : \A m \in Delivered(p) : WasBroadcast(m)

NoDuplication == \A p \in Process : Cardinality(Delivered(p)) = Len(delivered[p])

Copies(p, message) == Cardinality({m \in msgs : m.from = p /\ m.message = message})

\* The cost: a process sends at most `Fanout` copies of a message, and exactly that many once it has finished.
SendsFanoutCopies ==
  \A p \in Process, message \in Message :
    IF p \in Correct /\ message \in Delivered(p) /\ \A f \in forwarding[p] : f.message # message
      THEN Copies(p, message) = Fanout
      ELSE Copies(p, message) <= Fanout

-----------------------------------------------------------------------------
(* Liveness. Gossip always ends. Validity and agreement are certain only with the full fanout of N-1. *)

Termination == <>[](\A p \in Process : forwarding[p] = {})

Validity ==
  \A m \in Message, q \in Process : WasBroadcast(m) ~> (m \in Delivered(q) \/ m[1] \in crashed \/ q \in crashed)

Agreement ==
  \A m \in Message, p, q \in Process : m \in Delivered(p) ~> (m \in Delivered(q) \/ p \in crashed \/ q \in crashed)

-----------------------------------------------------------------------------
(* The problem that it solves *)

Problem == INSTANCE Delivery WITH
  Receivers <- {Process},
  Order     <- "none",
  Recovery  <- FALSE,
  sent      <- [p \in Process |-> [i \in 1 .. asked[p] |-> Process]],
  delivered <- [p \in Process |-> Delivered(p)],
  before    <- {}

SolvesTheProblem == Problem!Spec

=============================================================================
