----------------------------- MODULE MultiPaxos -----------------------------
(* Multi-Paxos: one promise covers all slots of a log, and each slot has its own votes. A ballot's owner votes first,
   and the other servers follow. Each server votes for slots in order, and may vote for several at once.

   Source: Lynch, MIT 6.852 (2009), class 23.

   Model: asynchronous; crash-recovery. Each message may arrive at any server, late, repeatedly or never. A message
   about several slots is split into one for each slot. The code sends the ballots of its votes with a promise, and
   their commands on request; here a report has both. Snapshots, reads and forwarded proposals are not specified. *)

EXTENDS Naturals, Sequences

CONSTANTS
  N,             \* how many servers there are: 0 .. N-1
  Ballots,       \* positive numbers; b belongs to the server b % N
  Slots,         \* how many slots there are: 1 .. Slots
  Commands,
  ReadQuorums,   \* whose promises a leader needs
  WriteQuorums,  \* whose votes decide a slot
  Piecemeal      \* whether a leader may send a part of what it has. Sending everything enables the same steps

VARIABLES
  promised,  \* promised[p]: p votes in no lower ballot
  votes,     \* votes[p]: all votes that p has ever cast
  applied,   \* applied[p]: the commands of the slots that p knows to be decided
  msgs       \* all messages ever sent, by type:
             \*   prepare   phase 1a, from the ballot's owner
             \*   promise   phase 1b
             \*   report    with a promise: the sender's last vote for a slot, cast in the ballot `voted`
             \*   accept    phase 2a, from the ballot's owner
             \*   accepted  phase 2b: the sender has voted for the slot in this ballot, or knows that it is decided
             \*   decided   with a promise, or from the owner: the slot is decided, in this ballot or a lower one

vars == <<promised, votes, applied, msgs>>

Server == 0 .. N-1

Owner(b) == b % N

Init ==
  /\ promised = [p \in Server |-> 0]
  /\ votes    = [p \in Server |-> {}]
  /\ applied  = [p \in Server |-> <<>>]
  /\ msgs     = [prepare |-> {}, promise |-> {}, report |-> {}, accept |-> {}, accepted |-> {}, decided |-> {}]

Vote(b, s, c) == [ballot |-> b, slot |-> s, command |-> c]

Decisions(p, b) == {[ballot |-> b, slot |-> s] : s \in DOMAIN applied[p]}

-----------------------------------------------------------------------------
(* Phase 1 *)

Prepare(p, b) ==
  /\ p = Owner(b) /\ b > promised[p]
  /\ promised' = [promised EXCEPT ![p] = b]
  /\ msgs' = [msgs EXCEPT !.prepare = @ \cup {[ballot |-> b]}]
  /\ UNCHANGED <<votes, applied>>

\* Server p enters another server's ballot, or is in it already.
Join(p, b) ==
  /\ p # Owner(b)
  /\ b >= promised[p]
  /\ promised' = [promised EXCEPT ![p] = b]

Below(p, b)   == {v \in votes[p] : v.ballot < b}
Latest(V)     == {v \in V : \A w \in V : w.slot = v.slot => w.ballot <= v.ballot}
Reports(p, b) ==
  {[from |-> p, ballot |-> b, voted |-> v.ballot, slot |-> v.slot, command |-> v.command] : v \in Latest(Below(p, b))}

Promise(p, b) ==
  /\ Join(p, b)
  /\ msgs' = [msgs EXCEPT !.promise = @ \cup {[from |-> p, ballot |-> b]},
                          !.report  = @ \cup Reports(p, b),
                          !.decided = @ \cup Decisions(p, b)]
  /\ UNCHANGED <<votes, applied>>

\* Any other message of a higher ballot also ends a server's own.
Preempt(p, b) == Join(p, b) /\ UNCHANGED <<votes, applied, msgs>>

\* A read quorum has promised, and has no vote for the slot above one for this command. The owner is not sent its own
\* promise and votes.
IsSafe(p, v) ==
  \E Q \in ReadQuorums :
    /\ \A q \in Q : q = p \/ [from |-> q, ballot |-> v.ballot] \in msgs.promise
    /\ LET reports  == {m \in msgs.report : m.ballot = v.ballot /\ m.slot = v.slot}
           own      == {w \in Below(p, v.ballot) : w.slot = v.slot}
           IsTop(b) == (\A m \in reports : m.from \in Q => m.voted <= b) /\ (\A w \in own : w.ballot <= b)
       IN  \/ IsTop(0)
           \/ \E m \in reports : m.command = v.command /\ IsTop(m.voted)
           \/ \E w \in own : w.command = v.command /\ IsTop(w.ballot)

-----------------------------------------------------------------------------
(* Phase 2 *)

Cast(p, new) ==
  /\ votes' = [votes EXCEPT ![p] = @ \cup new]
  /\ \A v \in new :
       LET own == {w \in votes'[p] : w.ballot = v.ballot}
       IN  /\ \A w \in own : w.slot = v.slot => w = v
           /\ v.slot <= Len(applied[p]) + 1 \/ \E w \in own : w.slot = v.slot - 1
  /\ UNCHANGED applied

Current(p) == {v \in votes[p] : v.ballot = promised[p]}

Open(p) == [ballot : {promised[p]} \cap Ballots, slot : 1 .. Slots, command : Commands] \ votes[p]

Propose(p, new) ==
  /\ p = Owner(promised[p])
  /\ \A v \in new : IsSafe(p, v)
  /\ Cast(p, new)
  /\ UNCHANGED <<promised, msgs>>

Parts(S) == IF Piecemeal THEN SUBSET S ELSE {S}

\* A leader sends its votes, and the decided slots, for which it need not vote again.
Send(p) ==
  LET b == promised[p] IN
  /\ b \in Ballots /\ p = Owner(b)
  /\ \E A \in Parts((Current(p) \cup {Vote(b, s, applied[p][s]) : s \in DOMAIN applied[p]}) \ msgs.accept) :
       \E D \in Parts(Decisions(p, b) \ msgs.decided) :
         msgs' = [msgs EXCEPT !.accept = @ \cup A, !.decided = @ \cup D]
  /\ UNCHANGED <<promised, votes, applied>>

\* A follower votes for any number of slots, and acknowledges all that it has.
Accept(p, b, new) ==
  /\ Join(p, b)
  /\ Cast(p, new)
  /\ LET slots == DOMAIN applied[p] \cup {v.slot : v \in {v \in votes[p] \cup new : v.ballot = b}}
     IN  msgs' = [msgs EXCEPT !.accepted = @ \cup {[from |-> p, ballot |-> b, slot |-> s] : s \in slots}]

Offered(p, b) == {m \in msgs.accept : m.ballot = b /\ m.slot > Len(applied[p])} \ votes[p]

\* Server p has voted for v, and is told that the slot is decided, or owns the ballot and counts a write quorum.
IsLearned(p, v) ==
  /\ v \in votes[p]
  /\ \/ [ballot |-> v.ballot, slot |-> v.slot] \in msgs.decided
     \/ /\ p = Owner(v.ballot)
        /\ \E W \in WriteQuorums :
             \A q \in W : q = p \/ [from |-> q, ballot |-> v.ballot, slot |-> v.slot] \in msgs.accepted

Learn(p, log) ==
  /\ \A s \in DOMAIN log :
       IF s <= Len(applied[p]) THEN log[s] = applied[p][s] ELSE IsLearned(p, Vote(promised[p], s, log[s]))
  /\ applied' = [applied EXCEPT ![p] = log]
  /\ UNCHANGED <<promised, votes, msgs>>

\* A decision is saved only with a later vote or promise, so a crash may lose the last ones.
Crash(p, lost) == applied' = [applied EXCEPT ![p] = SubSeq(@, 1, lost - 1)] /\ UNCHANGED <<promised, votes, msgs>>

-----------------------------------------------------------------------------

NextPrepare == \E p \in Server, b \in Ballots : Prepare(p, b)
NextPromise == \E p \in Server, m \in msgs.prepare : Promise(p, m.ballot)
NextPreempt == \E p \in Server, m \in msgs.prepare : Preempt(p, m.ballot)
NextPropose == \E p \in Server : \E new \in SUBSET Open(p) : Propose(p, new)
NextSend    == \E p \in Server : Send(p)
NextAccept  == \E p \in Server, m \in msgs.prepare : \E new \in SUBSET Offered(p, m.ballot) : Accept(p, m.ballot, new)
NextLearn   ==
  \E p \in Server : \E last \in Len(applied[p]) + 1 .. Slots : \E log \in [1 .. last -> Commands] : Learn(p, log)
NextCrash   == \E p \in Server : \E lost \in DOMAIN applied[p] : Crash(p, lost)

Next ==
  \/ NextPrepare
  \/ NextPromise
  \/ NextPreempt
  \/ NextPropose
  \/ NextSend
  \/ NextAccept
  \/ NextLearn
  \/ NextCrash

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------

\* A write quorum has voted for the command, in a ballot up to b.
Chosen(b, s, c) == \E Q \in WriteQuorums : \E a \in Ballots : a <= b /\ \A q \in Q : Vote(a, s, c) \in votes[q]

Decided(s) == {c \in Commands : \E b \in Ballots : Chosen(b, s, c)}

Agreement == \A s \in 1 .. Slots : \A c, d \in Decided(s) : c = d

AppliedIsChosen == \A p \in Server : \A s \in DOMAIN applied[p] : Chosen(promised[p], s, applied[p][s])

NoGaps == \A s \in 2 .. Slots : Decided(s) # {} => Decided(s - 1) # {}

\* Must be violated, or agreement would say little.
NoVoteIsOverruled == \A p \in Server : \A v \in votes[p] : Decided(v.slot) \subseteq {v.command}

=============================================================================
