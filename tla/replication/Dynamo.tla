------------------------------- MODULE Dynamo -------------------------------
(* One key of Dynamo: dotted version vectors, sloppy quorums, hinted handoff, anti-entropy and key transfer.

   The versions of the key are a record [clock, live]: the dots of all known writes, and of those that no known write replaces. A dot is
   <<coordinator, counter>>. The preference list of the key is the members in ascending order.

   Source: Rudder, Distributed Systems (BU CS351, 2025), section 2.12, with dots and the release of transferred keys added.

   Model: asynchronous; all variables are durable. A message that was sent may be received at any later time, repeatedly or never.
   Any node may be suspected at any time. A request is identified by its write instead of a tag, so a read may combine responses of any
   age. Anti-entropy has only its last message, which carries the versions. *)

EXTENDS Naturals, FiniteSets

CONSTANTS
  Processes,   \* how many there are
  Founders,
  N, R, W,
  Sloppy,
  Values,
  Puts,        \* how many puts are coordinated at most; a value that is retried counts again
  Deletes,     \* how many deletes there are at most
  Changes      \* Changes[p + 1]: how often p joins or leaves at most

VARIABLES
  data,       \* data[p]: the versions that p stores
  hints,      \* hints[p][q]: the versions that p holds for replica q
  counter,    \* counter[p]: the last counter of p, where data[p] may not show it
  view,       \* view[p][q]: how often q has joined or left, as far as p knows
  puts,       \* the Coordinated messages: [value, versions]
  deletes,    \* the deletes that were requested, as versions
  acked,      \* the values whose put was acknowledged
  msgs        \* all other messages that were sent

vars == <<data, hints, counter, view, puts, deletes, acked, msgs>>

Process == 0 .. Processes-1
Max(S)  == CHOOSE x \in S : \A y \in S : y <= x

Empty        == [clock |-> {}, live |-> {}]
Replaced(v)  == v.clock \ v.live
MergeAll(S)  == [clock |-> UNION {v.clock : v \in S}, live |-> (UNION {v.live : v \in S}) \ UNION {Replaced(v) : v \in S}]
Merge(v, w)  == MergeAll({v, w})
Covers(v, w) == Merge(v, w) = v

Held(S) == MergeAll({data[p] : p \in S} \cup {hints[p][q] : p \in S, q \in Process})

Sent(type) == {m \in msgs : m.type = type}
Writes     == {put.versions : put \in puts} \cup deletes
Reads      == {MergeAll(S) : S \in SUBSET {m.versions : m \in Sent("Fetched")}}

Joined(v)   == {p \in Process : (p \in Founders) = (v[p] % 2 = 0)}
Departed(v) == {p \in Process \ Joined(v) : v[p] > 0}
\* After concurrent leaves, the last nodes stay.
Members(v)  == Joined(v) \cup {p \in Departed(v) : Cardinality(Joined(v) \cup {q \in Departed(v) : q > p}) < N}
Replicas(v) == {p \in Members(v) : Cardinality({q \in Members(v) : q < p}) < N}
Latest      == [q \in Process |-> Max({view[p][q] : p \in Process})]
Views       == {v \in [Process -> 0 .. Max({Latest[q] : q \in Process})] : \A q \in Process : v[q] <= Latest[q]}
Addressed   == UNION {Replicas(v) : v \in Views}  \* the nodes that a message may address as replicas

Init ==
  /\ data    = [p \in Process |-> Empty]
  /\ hints   = [p \in Process |-> [q \in Process |-> Empty]]
  /\ counter = [p \in Process |-> 0]
  /\ view    = [p \in Process |-> [q \in Process |-> 0]]
  /\ puts    = {}
  /\ deletes = {}
  /\ acked   = {}
  /\ msgs    = {}

-----------------------------------------------------------------------------
(* Messages. One without a field `to` may go to any node that can handle it. *)

\* The pairs <<p, q>> in which p may store a write for replica q. Only under sloppy quorums does a fallback stand in.
Targets == UNION {{t \in Process \X Replicas(v) : t[1] = t[2] \/ (Sloppy /\ t[1] \notin Replicas(v))} : v \in Views}

Stores            == {[type |-> "Store", to |-> t[1], replica |-> t[2], versions |-> write] : t \in Targets, write \in Writes}
IsStored(m)       == Covers(IF m.to = m.replica THEN data[m.to] ELSE hints[m.to][m.replica], m.versions)
MayConfirm(p, m)  == m.view = view[p] /\ p \in Replicas(view[p]) /\ Covers(data[p], m.versions)
FormerReplicas    == {p \in Process : data[p] # Empty /\ p \notin Replicas(view[p])}

\* The messages that some node may send now. A node acknowledges only what it holds.
Sendable == UNION {
  {[type |-> "Coordinate", value |-> value, context |-> read.clock] : value \in Values, read \in Reads},
  Stores,
  {[type |-> "Stored", from |-> m.to, versions |-> m.versions] : m \in {s \in Stores : IsStored(s)}},
  {[type |-> "Fetched", versions |-> MergeAll({data[p]} \cup {hints[p][q] : q \in Replicas(view[p])})] : p \in Process},
  {[type |-> "Repair", versions |-> read] : read \in Reads},
  {[type |-> "Pulled", versions |-> data[p]] : p \in Process},
  {[type |-> "Handoff", to |-> q, versions |-> hints[p][q]] : p \in Process, q \in Process},
  {[type |-> "HandedOff", from |-> m.to, versions |-> m.versions] : m \in {h \in Sent("Handoff") : Covers(data[h.to], h.versions)}},
  {[type |-> "Gossip", view |-> view[p]] : p \in Process},
  {[type |-> "Release", view |-> view[p], versions |-> data[p]] : p \in FormerReplicas},
  UNION {{[type |-> "Released", from |-> p, view |-> m.view, versions |-> m.versions] : p \in {q \in Process : MayConfirm(q, m)}}
           : m \in Sent("Release")}
}

NodesUnchanged == UNCHANGED <<data, hints, counter, view, puts, deletes, acked>>

-----------------------------------------------------------------------------
(* Writes *)

AddData(p, v) == data' = [data EXCEPT ![p] = Merge(@, v)]

StoreFor(p, q, v) ==
  IF p = q THEN AddData(p, v) /\ UNCHANGED hints
  ELSE hints' = [hints EXCEPT ![p][q] = Merge(@, v)] /\ UNCHANGED data

LastCounter(p) == Max({counter[p]} \cup {dot[2] : dot \in {d \in data[p].clock : d[1] = p}})
NewVersions(p, m) == LET dot == <<p, LastCounter(p) + 1>> IN [clock |-> m.context \cup {dot}, live |-> {dot}]

Coordinated(p, m) ==
  /\ Cardinality(puts) < Puts
  /\ puts' = puts \cup {[value |-> m.value, versions |-> NewVersions(p, m)]}
  /\ UNCHANGED <<view, deletes, acked, msgs>>

Coordinate(p, q, m) ==
  /\ Coordinated(p, m)
  /\ counter' = IF p = q THEN counter ELSE [counter EXCEPT ![p] = LastCounter(p) + 1]
  /\ StoreFor(p, q, NewVersions(p, m))

\* A coordinator other than the contact node stores nothing, so its dot may never be used.
Reserve(p, m) ==
  /\ Coordinated(p, m)
  /\ counter' = [counter EXCEPT ![p] = LastCounter(p) + 1]
  /\ UNCHANGED <<data, hints>>

Delete(context) ==
  /\ Cardinality(deletes) < Deletes
  /\ context # {}
  /\ deletes' = deletes \cup {[clock |-> context, live |-> {}]}
  /\ UNCHANGED <<data, hints, counter, view, puts, acked, msgs>>

Store(m) == StoreFor(m.to, m.replica, m.versions) /\ UNCHANGED <<counter, view, puts, deletes, acked, msgs>>

Acknowledge(put) ==
  /\ Cardinality({m \in Sent("Stored") : m.versions = put.versions}) >= W
  /\ acked' = acked \cup {put.value}
  /\ UNCHANGED <<data, hints, counter, view, puts, deletes, msgs>>

-----------------------------------------------------------------------------
(* Read repair, anti-entropy and handoff *)

Repair(p, m) == AddData(p, m.versions) /\ UNCHANGED <<hints, counter, view, puts, deletes, acked, msgs>>

DropHint(p, m) ==
  /\ Covers(m.versions, hints[p][m.from])
  /\ hints' = [hints EXCEPT ![p][m.from] = Empty]
  /\ UNCHANGED <<data, counter, view, puts, deletes, acked, msgs>>

AdoptHint(p, q) ==
  /\ q \notin Members(view[p])
  /\ AddData(p, hints[p][q])
  /\ hints' = [hints EXCEPT ![p][q] = Empty]
  /\ UNCHANGED <<counter, view, puts, deletes, acked, msgs>>

-----------------------------------------------------------------------------
(* Membership and key transfer *)

SetView(p, v) ==
  /\ view' = [view EXCEPT ![p] = v]
  /\ UNCHANGED <<data, hints, counter, puts, deletes, acked, msgs>>

Change(p, q) ==
  /\ view[p][q] < Changes[q + 1]
  /\ q \in Joined(view[p]) => Cardinality(Members(view[p])) > N
  /\ SetView(p, [view[p] EXCEPT ![q] = @ + 1])

Learn(p, m) == SetView(p, [q \in Process |-> Max({view[p][q], m.view[q]})])

Release(p) ==
  /\ Replicas(view[p]) # {}
  /\ \A q \in Replicas(view[p]) : \E m \in Sent("Released") : m.from = q /\ m.view = view[p] /\ Covers(m.versions, data[p])
  /\ data'    = [data EXCEPT ![p] = Empty]
  /\ counter' = [counter EXCEPT ![p] = LastCounter(p)]
  /\ UNCHANGED <<hints, view, puts, deletes, acked, msgs>>

-----------------------------------------------------------------------------

NextSend        == NodesUnchanged /\ msgs \subseteq msgs' /\ msgs' \subseteq msgs \cup Sendable
NextCoordinate  == \E t \in Targets : \E m \in Sent("Coordinate") : Coordinate(t[1], t[2], m)
NextReserve     == \E t \in Targets : \E m \in Sent("Coordinate") : Reserve(t[1], m)
NextDelete      == \E read \in Reads : Delete(read.clock)
NextStore       == \E m \in Sent("Store") : Store(m)
NextAcknowledge == \E put \in puts : Acknowledge(put)
NextRepair      == \E p \in Addressed : \E m \in Sent("Repair") \cup Sent("Pulled") : Repair(p, m)
NextHandOff     == \E m \in Sent("Handoff") : Repair(m.to, m)
NextDropHint    == \E p \in Process : \E m \in Sent("HandedOff") : DropHint(p, m)
NextAdoptHint   == \E p \in Process : \E q \in Process : AdoptHint(p, q)
NextChange      == \E p \in Process : \E q \in Process : Change(p, q)
NextLearn       == \E p \in Process : \E m \in Sent("Gossip") : Learn(p, m)
NextRelease     == \E p \in FormerReplicas : Release(p)

Next ==
  \/ NextSend
  \/ NextCoordinate
  \/ NextReserve
  \/ NextDelete
  \/ NextStore
  \/ NextAcknowledge
  \/ NextRepair
  \/ NextHandOff
  \/ NextDropHint
  \/ NextAdoptHint
  \/ NextChange
  \/ NextLearn
  \/ NextRelease

Spec == Init /\ [][Next]_vars

\* What TLC checks: each message is sent as soon as possible. No message disables a step or helps to satisfy an invariant, so the
\* invariants of EagerSpec are those of Spec.
Flush     == NodesUnchanged /\ msgs' = msgs \cup Sendable
EagerSpec == Init /\ [][IF Sendable \subseteq msgs THEN UNCHANGED msgs /\ Next ELSE Flush]_vars

Pull    == \E p \in Process : \E m \in Sent("Pulled") : p \in Replicas(view[p]) /\ Repair(p, m)
HandOff == \E m \in Sent("Handoff") : [type |-> "HandedOff", from |-> m.to, versions |-> m.versions] \notin msgs /\ Repair(m.to, m)

FairSpec == EagerSpec /\ WF_vars(Flush) /\ WF_vars(Pull) /\ WF_vars(HandOff) /\ WF_vars(NextLearn)

-----------------------------------------------------------------------------
(* Properties *)

HasAcked(v) == \A value \in acked : \E put \in puts : put.value = value /\ Covers(v, put.versions)
Has(S)      == HasAcked(Held(S))

UniqueDots == \A a, b \in puts : a.versions.live = b.versions.live => a = b

\* A put that was ever stored is live somewhere, unless the context of some write has it.
NothingIsLost == UNION {m.versions.clock : m \in Sent("Stored")} \subseteq Held(Process).live \cup UNION {Replaced(w) : w \in Writes}

\* Any R nodes that may serve a read have every acknowledged write. It needs strict quorums and a fixed membership.
FreshReads == \A S \in SUBSET (IF Sloppy THEN Members(Latest) ELSE Replicas(Latest)) : Cardinality(S) = R => Has(S)

\* No acknowledged write depends on the hints of one node. It needs W > 1.
SurvivesAFallback == \A p \in Process \ Addressed : Has(Process \ {p})

Converges == <>[](\A p, q \in Replicas(Latest) : data[p] = data[q] /\ HasAcked(data[p]))

=============================================================================
