--------------------------------- MODULE Zab --------------------------------
(* Zab: discovery, synchronization and broadcast, with primary order.

   Source: Junqueira, Reed and Serafini, Zab: High-performance broadcast for primary-backup systems (2011), sections
   III and IV.

   Model: asynchronous; crash-recovery; any message may be lost or duplicated. An entry is the epoch that proposed
   it, which identifies it together with its index. Any process may try to lead any epoch. *)

EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS N, MaxEpoch, MaxLength

VARIABLES
  promised,   \* f.p
  accepted,   \* f.a
  log,        \* the history of each process
  delivered,  \* the only variable that a crash resets
  promises,   \* the ACK-E messages to other processes
  leaders,    \* the senders of NEWLEADER
  announced,  \* for each epoch, the longest history in its NEWLEADER and PROPOSE messages
  acks        \* for each follower and epoch, the highest ACK-LD or ACK

vars == <<promised, accepted, log, delivered, promises, leaders, announced, acks>>

Process == 0 .. N-1
Quorums == {Q \in SUBSET Process : 2 * Cardinality(Q) > N}

HasStarted(t)     == \E a \in announced : a.term = t
LogOf(t)          == (CHOOSE a \in announced : a.term = t).log
Prefix(s, n)      == SubSeq(s, 1, n)
Extended(s, t, n) == s \o SubSeq([i \in 1 .. MaxLength |-> t], 1, n)
Initial(t)        == Cardinality({i \in DOMAIN LogOf(t) : LogOf(t)[i] < t})
Announce(t, s)    == announced' = {a \in announced : a.term # t} \cup {[term |-> t, log |-> s]}
HasAcked(p, t, n) == \E a \in acks : a.by = p /\ a.term = t /\ a.index >= n
Ack(p, t, n)      == acks' = {a \in acks : a.by # p \/ a.term # t} \cup {[by |-> p, term |-> t, index |-> n]}

Leads(p, e)       == [by |-> p, term |-> e] \in leaders
IsCommitted(e, n) == \E Q \in Quorums : \A q \in Q : Leads(q, e) \/ HasAcked(q, e, n)
PromiseOf(p, l)   == [by |-> p, to |-> l, term |-> promised[p], accepted |-> accepted[p], index |-> Len(log[p])]
MayPromise(p)     == accepted[p] < promised[p] /\ \A r \in promises : r.by = p => r.term < promised[p]

Init ==
  /\ promised = [p \in Process |-> 0] /\ accepted = [p \in Process |-> 0] /\ delivered = [p \in Process |-> 0]
  /\ log = [p \in Process |-> <<>>]
  /\ announced = {[term |-> 0, log |-> <<>>]}
  /\ promises = {} /\ leaders = {} /\ acks = {}

Install(p, s) == log' = [log EXCEPT ![p] = s] /\ accepted' = [accepted EXCEPT ![p] = promised[p]]

NewEpoch(p) ==
  /\ \E e \in promised[p] + 1 .. MaxEpoch : promised' = [promised EXCEPT ![p] = e]
  /\ UNCHANGED <<accepted, log, delivered, promises, leaders, announced, acks>>

AckEpoch(p) ==
  /\ MayPromise(p)
  /\ \E l \in Process \ {p} : promises' = promises \cup {PromiseOf(p, l)}
  /\ UNCHANGED <<promised, accepted, log, delivered, leaders, announced, acks>>

Lead(p, s) == Install(p, s) /\ Announce(promised[p], s) /\ UNCHANGED <<promised, delivered, promises, acks>>

NewLeader(p) ==
  LET known == {r \in promises : r.term = promised[p] /\ r.to = p} \cup {PromiseOf(p, p)}
      AtMost(r, s) == r.accepted < s.accepted \/ (r.accepted = s.accepted /\ r.index <= s.index) IN
  /\ MayPromise(p)
  /\ \E best \in known :
       /\ {r.by : r \in {r \in known : AtMost(r, best)}} \in Quorums
       /\ Lead(p, Prefix(LogOf(best.accepted), best.index))
  /\ leaders' = leaders \cup {[by |-> p, term |-> promised[p]]}

Propose(p) ==
  /\ Leads(p, promised[p]) /\ IsCommitted(promised[p], Initial(promised[p]))
  /\ \E n \in 1 .. MaxLength - Len(log[p]) : Lead(p, Extended(log[p], promised[p], n))
  /\ UNCHANGED leaders

\* A follower takes a prefix of its leader's history, with the initial history and all that it has acknowledged.
Accept(p) ==
  /\ promised[p] > 0 /\ HasStarted(promised[p]) /\ ~Leads(p, promised[p])
  /\ \E n \in Initial(promised[p]) .. Len(LogOf(promised[p])) :
       ~HasAcked(p, promised[p], n + 1) /\ Install(p, Prefix(LogOf(promised[p]), n)) /\ Ack(p, promised[p], n)
  /\ UNCHANGED <<promised, delivered, promises, leaders, announced>>

Deliver(p) ==
  /\ \E n \in delivered[p] + 1 .. Len(log[p]) : IsCommitted(accepted[p], n) /\ delivered' = [delivered EXCEPT ![p] = n]
  /\ UNCHANGED <<promised, accepted, log, promises, leaders, announced, acks>>

Restart(p) ==
  /\ delivered' = [delivered EXCEPT ![p] = 0]
  /\ UNCHANGED <<promised, accepted, log, promises, leaders, announced, acks>>

NextNewEpoch  == \E p \in Process : NewEpoch(p)
NextAckEpoch  == \E p \in Process : AckEpoch(p)
NextNewLeader == \E p \in Process : NewLeader(p)
NextPropose   == \E p \in Process : Propose(p)
NextAccept    == \E p \in Process : Accept(p)
NextDeliver   == \E p \in Process : Deliver(p)
NextRestart   == \E p \in Process : Restart(p)

Next ==
  \/ NextNewEpoch
  \/ NextAckEpoch
  \/ NextNewLeader
  \/ NextPropose
  \/ NextAccept
  \/ NextDeliver
  \/ NextRestart

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

OneLeaderPerEpoch == \A a, b \in leaders : a.term = b.term => a = b

\* A proposal follows exactly what preceded it at its leader. This implies local and global primary order.
PrimaryOrder == \A p \in Process : \A i \in DOMAIN log[p] : Prefix(log[p], i) = Prefix(LogOf(log[p][i]), i)

\* What a majority has acknowledged is in the log of every later epoch, at the same position.
CommittedSurvives ==
  \A a, later \in announced : \A n \in DOMAIN a.log :
    a.term < later.term /\ IsCommitted(a.term, n) => n <= Len(later.log) /\ Prefix(later.log, n) = Prefix(a.log, n)

TotalOrder ==
  \A p, q \in Process : delivered[p] <= delivered[q] => Prefix(log[p], delivered[p]) = Prefix(log[q], delivered[p])

\* Must be violated, or no entry would cross a change of epoch.
NothingIsInherited == \A p \in Process : delivered[p] > 0 => log[p][1] = accepted[p]

=============================================================================
