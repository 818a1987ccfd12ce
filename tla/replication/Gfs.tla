-------------------------------- MODULE Gfs --------------------------------
(* GFS, for one chunk: versions, leases, record append and the restoration of replicas.

   Source: Rudder, Distributed Systems (BU CS351, 2025), section 2.11.

   Model: the master and the chunk servers crash and recover, and a replica may be lost. Every message that was sent may
   arrive at any later time, any number of times. The master may choose any servers that have reported a current
   replica, so no property depends on failure detection. Time counts the terms of a lease, and a server's clock may
   show any time: only AtMostOnePrimary needs correct clocks. A record has one byte, and the chunk never fills up. *)

EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  N,           \* the number of chunk servers: 1 .. N
  Records,     \* the records that clients append; 0 is a gap
  Readings,    \* the times that a server's clock may show
  MaxVersion, MaxWrites, MaxLosses, MaxTime

VARIABLES
  version,     \* saved at the master: the lowest version that is current, or 0
  proposed,    \* saved at the master: the version of the latest round
  members,     \* the servers of the running round, if there is one
  now,         \* the master's clock
  lease,       \* saved at the master: the version, primary and end of the latest lease
  terms,       \* master to primary: the end of the lease on a version
  clock,       \* clock[s]: the latest reading of s
  replica,     \* replica[s]: the version, or 0 if there is no replica, and the data
  epoch,       \* epoch[s]: grows when s restarts or loses its replica
  session,     \* session[s]: the version under which s accepts mutations, or 0, and the next serial number
  deleted,     \* deleted[s]: the version of the last stale replica that s has deleted, or 0
  commands,    \* master to server: advance to a version, or copy it
  reports,     \* server to master: it has stored a version
  contents,    \* server to server: the data for a copy
  grants,      \* master to client: a primary and its secondaries
  orders,      \* primary to secondary: a mutation
  applied,     \* secondary to primary
  acknowledged \* primary to client

time    == <<now, lease, terms, clock>>
master  == <<version, proposed, members, time>>
servers == <<replica, epoch, session, deleted>>
control == <<commands, reports, contents, grants>>
writes  == <<orders, applied, acknowledged>>
vars    == <<master, servers, control, writes>>

Server == 1 .. N
Absent == [version |-> 0, data |-> <<>>]
Closed == [version |-> 0, next |-> 0]

Init ==
  /\ version = 0 /\ proposed = 0 /\ members = {}
  /\ now = 0 /\ lease = [version |-> 0, primary |-> 0, ends |-> 0] /\ terms = {} /\ clock = [s \in Server |-> 0]
  /\ replica = [s \in Server |-> Absent] /\ epoch = [s \in Server |-> 1] /\ session = [s \in Server |-> Closed]
  /\ deleted = [s \in Server |-> 0]
  /\ commands = {} /\ reports = {} /\ contents = {} /\ grants = {}
  /\ orders = {} /\ applied = {} /\ acknowledged = {}

-----------------------------------------------------------------------------
(* The master *)

HasStored(s) == [from |-> s, version |-> proposed] \in reports
MayJoin(s)   == version = 0 \/ \E r \in reports : r.from = s /\ r.version >= version
Command(kind, s, e, v) == [kind |-> kind, to |-> s, epoch |-> e, base |-> IF kind = "copy" THEN 0 ELSE version,
                           version |-> v]

\* The master may know any epoch that a server has had.
Propose ==
  /\ proposed < MaxVersion /\ proposed' = proposed + 1
  /\ \E S \in SUBSET {s \in Server : MayJoin(s)} : \E e \in [S -> 1 .. 1 + MaxLosses] :
       /\ S # {} /\ \A s \in S : e[s] <= epoch[s]
       /\ members' = S
       /\ commands' = commands \cup {Command("advance", s, e[s], proposed + 1) : s \in S}
  /\ UNCHANGED <<version, time, servers, reports, contents, grants, writes>>

\* Repeats a command in a server's new epoch, or orders a copy once the members have stored the version.
Send ==
  /\ members # {}
  /\ \E s \in Server : \E e \in 1 .. epoch[s] :
       /\ s \in members \/ \A m \in members : HasStored(m)
       /\ commands' = commands \cup {Command(IF s \in members THEN "advance" ELSE "copy", s, e, proposed)}
  /\ UNCHANGED <<master, servers, reports, contents, grants, writes>>

Lease(p) ==
  /\ lease' = [version |-> proposed, primary |-> p, ends |-> now + 1]
  /\ terms' = terms \cup {[version |-> proposed, ends |-> now + 1]}

\* A version that is copied never has a lease. The last primary has given up its lease if it is a member.
Grant ==
  /\ members # {} /\ \A s \in members : HasStored(s)
  /\ \A c \in commands : c.kind = "copy" => c.version # proposed
  /\ version' = proposed /\ members' = {}
  /\ \/ /\ lease.primary \in members \/ lease.ends <= now
        /\ \E p \in members :
             Lease(p) /\ grants' = grants \cup {[version |-> proposed, primary |-> p, others |-> members \ {p}]}
     \/ UNCHANGED <<grants, lease, terms>>
  /\ UNCHANGED <<proposed, now, clock, servers, commands, reports, contents, writes>>

Untimed == UNCHANGED <<version, proposed, members, servers, control, writes>>

Renew == proposed > 0 /\ lease.version = proposed /\ Lease(lease.primary) /\ UNCHANGED <<now, clock>> /\ Untimed

Tick == now < MaxTime /\ now' = now + 1 /\ UNCHANGED <<lease, terms, clock>> /\ Untimed

\* The round ends without a lease: its copy is done, a member has failed, or the master has crashed.
EndRound ==
  /\ members # {} /\ members' = {}
  /\ UNCHANGED <<version, proposed, time, servers, control, writes>>

-----------------------------------------------------------------------------
(* The chunk servers *)

Obeys(c, kind) ==
  c.kind = kind /\ c.epoch = epoch[c.to] /\ replica[c.to].version < c.version /\ deleted[c.to] < c.version

Store(c, data, opened) ==
  /\ replica' = [replica EXCEPT ![c.to] = [version |-> c.version, data |-> data]]
  /\ session' = [session EXCEPT ![c.to] = opened]
  /\ reports' = reports \cup {[from |-> c.to, version |-> c.version]}
  /\ UNCHANGED <<master, epoch, deleted, commands, contents, grants, writes>>

Advance(c) ==
  /\ Obeys(c, "advance") /\ replica[c.to].version >= c.base
  /\ Store(c, IF c.base = 0 THEN <<>> ELSE replica[c.to].data, [version |-> c.version, next |-> 0])

Serve(c, s) ==
  /\ c.kind = "copy" /\ replica[s].version >= c.version
  /\ contents' = contents \cup {[version |-> c.version, data |-> replica[s].data]}
  /\ UNCHANGED <<master, servers, commands, reports, grants, writes>>

Copy(c) == Obeys(c, "copy") /\ \E m \in contents : m.version = c.version /\ Store(c, m.data, Closed)

Put(data, offset, record) ==
  [i \in 1 .. (IF offset < Len(data) THEN Len(data) ELSE offset + 1) |->
     IF i = offset + 1 THEN record ELSE IF i <= Len(data) THEN data[i] ELSE 0]

Result(m) == [version |-> m.version, offset |-> m.offset, record |-> m.record]

ReadClock(s, t) == clock' = [clock EXCEPT ![s] = t] /\ UNCHANGED <<now, lease, terms>> /\ Untimed

IsInForce(g) ==
  session[g.primary].version = g.version /\ \E t \in terms : t.version = g.version /\ clock[g.primary] < t.ends

\* The primary chooses the offset, and applies the mutation itself.
Order(g, record) ==
  LET p == g.primary
      m == [version |-> g.version, serial |-> session[p].next, offset |-> Len(replica[p].data), record |-> record]
  IN /\ IsInForce(g) /\ Len(replica[p].data) < MaxWrites
     /\ replica' = [replica EXCEPT ![p].data = Append(@, record)]
     /\ session' = [session EXCEPT ![p].next = @ + 1]
     /\ orders' = IF g.others = {} THEN orders ELSE orders \cup {m}
     /\ acknowledged' = IF g.others = {} THEN acknowledged \cup {Result(m)} ELSE acknowledged
     /\ UNCHANGED <<master, epoch, deleted, control, applied>>

RECURSIVE PutAll(_, _)
PutAll(data, ms) ==
  IF ms = {} THEN data
  ELSE LET m == CHOOSE x \in ms : \A y \in ms : x.serial <= y.serial
       IN PutAll(Put(data, m.offset, m.record), ms \ {m})

\* A secondary applies the next mutations, up to the one with this serial number.
Apply(s, last) ==
  LET ms == {m \in orders : m.version = session[s].version /\ m.serial \in session[s].next .. last}
  IN /\ \E g \in grants : g.version = session[s].version /\ s \in g.others
     /\ \E m \in ms : m.serial = last
     /\ replica' = [replica EXCEPT ![s].data = PutAll(@, ms)]
     /\ session' = [session EXCEPT ![s].next = last + 1]
     /\ applied' = applied \cup {[from |-> s, version |-> m.version, serial |-> m.serial] : m \in ms}
     /\ UNCHANGED <<master, epoch, deleted, control, orders, acknowledged>>

Acknowledge(g, m) ==
  /\ m.version = g.version /\ session[g.primary].version = g.version
  /\ \A s \in g.others : [from |-> s, version |-> m.version, serial |-> m.serial] \in applied
  /\ acknowledged' = acknowledged \cup {Result(m)}
  /\ UNCHANGED <<master, servers, control, orders, applied>>

RECURSIVE Losses(_)
Losses(s) == IF s = 0 THEN 0 ELSE epoch[s] - 1 + Losses(s - 1)

\* A restart or damage: the server gets a new epoch, with or without its replica.
Lose(s) ==
  /\ Losses(N) < MaxLosses
  /\ epoch' = [epoch EXCEPT ![s] = @ + 1]
  /\ session' = [session EXCEPT ![s] = Closed]
  /\ \E kept \in {replica[s], Absent} : replica' = [replica EXCEPT ![s] = kept]
  /\ \E kept \in {deleted[s], 0} : deleted' = [deleted EXCEPT ![s] = kept]
  /\ UNCHANGED <<master, control, writes>>

\* The server deletes a stale replica, or closes its session before a copy.
Discard(s) ==
  /\ \/ /\ replica[s].version \in 1 .. version - 1
        /\ replica' = [replica EXCEPT ![s] = Absent] /\ deleted' = [deleted EXCEPT ![s] = replica[s].version]
     \/ (\E c \in commands : c.to = s /\ Obeys(c, "copy")) /\ UNCHANGED <<replica, deleted>>
  /\ session' = [session EXCEPT ![s] = Closed]
  /\ UNCHANGED <<master, epoch, control, writes>>

\* Each action by a name without parameters, so that a tool can ask which of them allows a given step.
NextPropose     == Propose
NextSend        == Send
NextGrant       == Grant
NextEndRound    == EndRound
NextAdvance     == \E c \in commands : Advance(c)
NextServe       == \E c \in commands, s \in Server : Serve(c, s)
NextCopy        == \E c \in commands : Copy(c)
NextOrder       == \E g \in grants, record \in Records : Order(g, record)
NextApply       == \E s \in Server, last \in 0 .. MaxWrites : Apply(s, last)
NextAcknowledge == \E g \in grants, m \in orders : Acknowledge(g, m)
NextLose        == \E s \in Server : Lose(s)
NextDiscard     == \E s \in Server : Discard(s)
NextRenew       == Renew
NextTick        == Tick
NextReadClock   == \E s \in Server, t \in Readings : ReadClock(s, t)

Next ==
  \/ NextPropose
  \/ NextSend
  \/ NextGrant
  \/ NextEndRound
  \/ NextAdvance
  \/ NextServe
  \/ NextCopy
  \/ NextOrder
  \/ NextApply
  \/ NextAcknowledge
  \/ NextLose
  \/ NextDiscard
  \/ NextRenew
  \/ NextTick
  \/ NextReadClock

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

Has(s, a) == a.offset < Len(replica[s].data) /\ replica[s].data[a.offset + 1] = a.record

OnEveryCurrentReplica == \A a \in acknowledged, s \in Server : replica[s].version >= version => Has(s, a)

OnePrimaryPerVersion == \A g, h \in grants : g.version = h.version => g = h

Primaries == {g.primary : g \in {g \in grants : IsInForce(g)}}

AtMostOnePrimary == Cardinality({p \in Primaries : clock[p] >= now}) <= 1

\* Must be violated: a primary whose clock is behind goes on beside its successor.
OnePrimaryWithAnyClock == Cardinality(Primaries) <= 1

\* Must be violated: a record may be stored twice.
StoredOnce ==
  \A s \in Server : \A i, j \in 1 .. Len(replica[s].data) : i < j => replica[s].data[i] # replica[s].data[j]

=============================================================================
