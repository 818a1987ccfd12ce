----------------------------- MODULE MultiPaxos -----------------------------
(* Multi-Paxos: one promise covers all slots of a log, and each slot has its own votes. A ballot's owner votes first,
   and the other servers follow. Each server votes for slots in order, and may vote for several at once.

   Source: Lynch, MIT 6.852 (2009), class 23.

   Model: asynchronous; crash-recovery. There are no messages: promises and votes are durable and never retracted, so
   a server may act on those of other servers at any later time, or never. A server's votes below its promise are the
   ones that it reported with that promise. Snapshots and reads are not specified. *)

EXTENDS Naturals, Sequences

CONSTANTS
  N,             \* how many servers there are: 0 .. N-1
  Ballots,       \* positive numbers; b belongs to the server b % N
  Slots,         \* how many slots there are: 1 .. Slots
  Commands,
  ReadQuorums,   \* whose promises a leader needs
  WriteQuorums   \* whose votes decide a slot

VARIABLES
  promised,  \* promised[p]: p votes in no lower ballot
  votes,     \* votes[p]: all votes that p has ever cast
  applied    \* applied[p]: the commands of the slots that p knows to be decided

vars == <<promised, votes, applied>>

Server == 0 .. N-1

Owner(b) == b % N

Init ==
  /\ promised = [p \in Server |-> 0]
  /\ votes    = [p \in Server |-> {}]
  /\ applied  = [p \in Server |-> <<>>]

\* A write quorum has voted for the command, in a ballot up to b.
Chosen(b, s, c) ==
  \E Q \in WriteQuorums : \E a \in Ballots : a <= b /\ \A q \in Q : [ballot |-> a, slot |-> s, command |-> c] \in votes[q]

\* Phase 1: a read quorum has promised, and the command is that of its highest vote for the slot, if it has one.
IsSafe(v) ==
  \E Q \in ReadQuorums :
    /\ \A q \in Q : promised[q] >= v.ballot
    /\ LET told == {w \in UNION {votes[q] : q \in Q} : w.slot = v.slot /\ w.ballot < v.ballot}
       IN  told = {} \/ \E w \in told : w.command = v.command /\ \A other \in told : other.ballot <= w.ballot

Open(p) == [ballot : {promised[p]} \cap Ballots, slot : 1 .. Slots, command : Commands] \ votes[p]

Cast(p, new) ==
  /\ votes' = [votes EXCEPT ![p] = @ \cup new]
  /\ \A v \in new :
       LET own == {w \in votes'[p] : w.ballot = v.ballot}
       IN  /\ \A w \in own : w.slot = v.slot => w = v
           /\ v.slot <= Len(applied[p]) + 1 \/ \E w \in own : w.slot = v.slot - 1
  /\ UNCHANGED <<promised, applied>>

Promise(p, b) ==
  /\ b > promised[p]
  /\ promised[Owner(b)] >= b \/ p = Owner(b)
  /\ promised' = [promised EXCEPT ![p] = b]
  /\ UNCHANGED <<votes, applied>>

Propose(p, new) ==
  /\ p = Owner(promised[p])
  /\ \A v \in new : IsSafe(v)
  /\ Cast(p, new)

\* Phase 2. A leader also sends decided slots, for which it does not vote again.
Accept(p, new) ==
  /\ \A v \in new : v \in votes[Owner(v.ballot)] \/ Chosen(v.ballot, v.slot, v.command)
  /\ Cast(p, new)

Learn(p, log) ==
  /\ \A s \in DOMAIN log : Chosen(promised[p], s, log[s])
  /\ applied' = [applied EXCEPT ![p] = log]
  /\ UNCHANGED <<promised, votes>>

Crash(p) == applied' = [applied EXCEPT ![p] = <<>>] /\ UNCHANGED <<promised, votes>>

NextPromise == \E p \in Server : \E b \in Ballots : Promise(p, b)
NextPropose == \E p \in Server : \E new \in SUBSET Open(p) : Propose(p, new)
NextAccept  == \E p \in Server : \E new \in SUBSET Open(p) : Accept(p, new)
NextLearn   == \E p \in Server : \E last \in Len(applied[p])+1 .. Slots : \E log \in [1 .. last -> Commands] : Learn(p, log)
NextCrash   == \E p \in Server : Crash(p)

Next ==
  \/ NextPromise
  \/ NextPropose
  \/ NextAccept
  \/ NextLearn
  \/ NextCrash

Spec == Init /\ [][Next]_vars

Decided(s) == {c \in Commands : \E b \in Ballots : Chosen(b, s, c)}

Agreement == \A s \in 1 .. Slots : \A c, d \in Decided(s) : c = d

NoGaps == \A s \in 2 .. Slots : Decided(s) # {} => Decided(s - 1) # {}

\* Must be violated, or agreement would say little.
NoVoteIsOverruled == \A p \in Server : \A v \in votes[p] : Decided(v.slot) \subseteq {v.command}

=============================================================================
