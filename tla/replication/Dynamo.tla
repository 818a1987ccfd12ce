------------------------------- MODULE Dynamo -------------------------------
(* One key of Dynamo: dotted version vectors, sloppy quorums, hinted handoff, anti-entropy and key transfer.

   The versions of the key are a record [clock, live]: the dots of all known writes, and of those that no known write replaces. A dot is
   <<coordinator, counter>>. The preference list of the key is the members in ascending order.

   Source: Rudder, Distributed Systems (BU CS351, 2025), section 2.12, with dots and the release of transferred keys added.

   Model: asynchronous; all variables are durable. Messages are not variables: whatever a message can carry, it may deliver at any later
   time, repeatedly or never. Any node may be suspected at any time. *)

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
  puts,       \* the puts that were coordinated: [value, versions]
  deletes,    \* the deletes that were requested, as versions
  acked,      \* the values whose put was acknowledged
  stored,     \* stored[p]: the merge of all that data[p] has been
  hinted,     \* hinted[p]: the merge of all that hints[p] have been
  confirmed   \* confirmed[p]: the view and the data with which p has confirmed releases

vars == <<data, hints, counter, view, puts, deletes, acked, stored, hinted, confirmed>>

Process == 0 .. Processes-1
Max(S)  == CHOOSE x \in S : \A y \in S : y <= x

Empty        == [clock |-> {}, live |-> {}]
Replaced(v)  == v.clock \ v.live
MergeAll(S)  == [clock |-> UNION {v.clock : v \in S}, live |-> (UNION {v.live : v \in S}) \ UNION {Replaced(v) : v \in S}]
Merge(v, w)  == MergeAll({v, w})
Covers(v, w) == Merge(v, w) = v

Writes   == {put.versions : put \in puts} \cup deletes
Possible == {MergeAll(S) : S \in SUBSET Writes}   \* includes all that a node has stored or a client has read

Joined(v)   == {p \in Process : (p \in Founders) = (v[p] % 2 = 0)}
Departed(v) == {p \in Process \ Joined(v) : v[p] > 0}
\* After concurrent leaves, the last nodes stay.
Members(v)  == Joined(v) \cup {p \in Departed(v) : Cardinality(Joined(v) \cup {q \in Departed(v) : q > p}) < N}
Replicas(v) == {p \in Members(v) : Cardinality({q \in Members(v) : q < p}) < N}
Latest      == [q \in Process |-> Max({view[p][q] : p \in Process})]
Views       == {v \in [Process -> 0 .. Max({Latest[q] : q \in Process})] : \A q \in Process : v[q] <= Latest[q]}
Addressed   == UNION {Replicas(v) : v \in Views}  \* the nodes that a message may address as replicas

Init ==
  /\ data      = [p \in Process |-> Empty]
  /\ hints     = [p \in Process |-> [q \in Process |-> Empty]]
  /\ counter   = [p \in Process |-> 0]
  /\ view      = [p \in Process |-> [q \in Process |-> 0]]
  /\ puts      = {}
  /\ deletes   = {}
  /\ acked     = {}
  /\ stored    = [p \in Process |-> Empty]
  /\ hinted    = [p \in Process |-> Empty]
  /\ confirmed = [p \in Process |-> {}]

-----------------------------------------------------------------------------
(* Writes *)

AddData(p, v) ==
  /\ data'   = [data EXCEPT ![p] = Merge(@, v)]
  /\ stored' = [stored EXCEPT ![p] = Merge(@, v)]

\* Node p stores versions for replica q. Only under sloppy quorums does a fallback stand in.
StoreFor(p, q, v) ==
  IF p = q THEN AddData(p, v) /\ UNCHANGED <<hints, hinted>>
  ELSE /\ Sloppy
       /\ \E w \in Views : q \in Replicas(w) /\ p \notin Replicas(w)
       /\ hints'  = [hints EXCEPT ![p][q] = Merge(@, v)]
       /\ hinted' = [hinted EXCEPT ![p] = Merge(@, v)]
       /\ UNCHANGED <<data, stored>>

LastCounter(p) == Max({counter[p]} \cup {dot[2] : dot \in {d \in data[p].clock : d[1] = p}})

Coordinate(p, q, value, context) ==
  LET dot == <<p, LastCounter(p) + 1>>
      new == [clock |-> context \cup {dot}, live |-> {dot}]
  IN /\ Cardinality(puts) < Puts
     /\ puts'    = puts \cup {[value |-> value, versions |-> new]}
     /\ counter' = IF p = q THEN counter ELSE [counter EXCEPT ![p] = dot[2]]
     /\ StoreFor(p, q, new)
     /\ UNCHANGED <<view, deletes, acked, confirmed>>

\* A coordinator other than the contact node stores nothing, so its dot may never be used.
Reserve(p, value, context) ==
  LET dot == <<p, LastCounter(p) + 1>>
  IN /\ Cardinality(puts) < Puts
     /\ puts'    = puts \cup {[value |-> value, versions |-> [clock |-> context \cup {dot}, live |-> {dot}]]}
     /\ counter' = [counter EXCEPT ![p] = dot[2]]
     /\ UNCHANGED <<data, hints, view, deletes, acked, stored, hinted, confirmed>>

Delete(context) ==
  /\ Cardinality(deletes) < Deletes
  /\ context # {}
  /\ deletes' = deletes \cup {[clock |-> context, live |-> {}]}
  /\ UNCHANGED <<data, hints, counter, view, puts, acked, stored, hinted, confirmed>>

Store(p, q, write) == StoreFor(p, q, write) /\ UNCHANGED <<counter, view, puts, deletes, acked, confirmed>>

Acknowledge(put) ==
  /\ Cardinality({p \in Process : Covers(Merge(stored[p], hinted[p]), put.versions)}) >= W
  /\ acked' = acked \cup {put.value}
  /\ UNCHANGED <<data, hints, counter, view, puts, deletes, stored, hinted, confirmed>>

-----------------------------------------------------------------------------
(* Repair *)

\* Read repair, handoff and anti-entropy deliver versions that some node has had.
Repair(p, v) == AddData(p, v) /\ UNCHANGED <<hints, counter, view, puts, deletes, acked, hinted, confirmed>>

DropHint(p, q) ==
  /\ Covers(stored[q], hints[p][q])
  /\ hints' = [hints EXCEPT ![p][q] = Empty]
  /\ UNCHANGED <<data, counter, view, puts, deletes, acked, stored, hinted, confirmed>>

AdoptHint(p, q) ==
  /\ q \notin Members(view[p])
  /\ AddData(p, hints[p][q])
  /\ hints' = [hints EXCEPT ![p][q] = Empty]
  /\ UNCHANGED <<counter, view, puts, deletes, acked, hinted, confirmed>>

-----------------------------------------------------------------------------
(* Membership and key transfer *)

SetView(p, v) ==
  /\ view' = [view EXCEPT ![p] = v]
  /\ UNCHANGED <<data, hints, counter, puts, deletes, acked, stored, hinted, confirmed>>

Change(p, q) ==
  /\ view[p][q] < Changes[q + 1]
  /\ q \in Joined(view[p]) => Cardinality(Members(view[p])) > N
  /\ SetView(p, [view[p] EXCEPT ![q] = @ + 1])

Learn(p, v) == (\A q \in Process : v[q] >= view[p][q]) /\ SetView(p, v)

Confirm(p) ==
  /\ p \in Replicas(view[p]) /\ data[p] # Empty
  /\ \E q \in Process \ Replicas(view[p]) : stored[q] # Empty
  /\ confirmed' = [confirmed EXCEPT ![p] = @ \cup {[view |-> view[p], versions |-> data[p]]}]
  /\ UNCHANGED <<data, hints, counter, view, puts, deletes, acked, stored, hinted>>

Release(p) ==
  /\ Replicas(view[p]) # {} /\ p \notin Replicas(view[p])
  /\ \A q \in Replicas(view[p]) : \E c \in confirmed[q] : c.view = view[p] /\ Covers(c.versions, data[p])
  /\ data'    = [data EXCEPT ![p] = Empty]
  /\ counter' = [counter EXCEPT ![p] = LastCounter(p)]
  /\ UNCHANGED <<hints, view, puts, deletes, acked, stored, hinted, confirmed>>

-----------------------------------------------------------------------------

NextCoordinate  == \E p \in Process : \E q \in Addressed : \E value \in Values : \E read \in Possible : Coordinate(p, q, value, read.clock)
NextReserve     == \E p \in IF Sloppy THEN Process ELSE Addressed : \E value \in Values : \E read \in Possible : Reserve(p, value, read.clock)
NextDelete      == \E read \in Possible : Delete(read.clock)
NextStore       == \E p \in Process : \E q \in Addressed : \E write \in Writes : Store(p, q, write)
NextAcknowledge == \E put \in puts : Acknowledge(put)
NextRepair      == \E p \in Addressed : \E v \in Possible : Repair(p, v)
NextDropHint    == \E p \in Process : \E q \in Process : DropHint(p, q)
NextAdoptHint   == \E p \in Process : \E q \in Process : AdoptHint(p, q)
NextChange      == \E p \in Process : \E q \in Process : Change(p, q)
NextLearn       == \E p \in Process : \E v \in Views : Learn(p, v)
NextConfirm     == \E p \in Process : Confirm(p)
NextRelease     == \E p \in Process : Release(p)

Next ==
  \/ NextCoordinate
  \/ NextReserve
  \/ NextDelete
  \/ NextStore
  \/ NextAcknowledge
  \/ NextRepair
  \/ NextDropHint
  \/ NextAdoptHint
  \/ NextChange
  \/ NextLearn
  \/ NextConfirm
  \/ NextRelease

Spec == Init /\ [][Next]_vars

Pull    == \E p \in Process : \E q \in Process : p \in Replicas(view[p]) /\ Repair(p, data[q])
HandOff == \E p \in Process : \E q \in Process : ~Covers(stored[q], hints[p][q]) /\ Repair(q, hints[p][q])

FairSpec == Spec /\ WF_vars(Pull) /\ WF_vars(HandOff) /\ WF_vars(NextLearn)

-----------------------------------------------------------------------------
(* Properties *)

Held(S)     == MergeAll({data[p] : p \in S} \cup {hints[p][q] : p \in S, q \in Process})
HasAcked(v) == \A value \in acked : \E put \in puts : put.value = value /\ Covers(v, put.versions)
Has(S)      == HasAcked(Held(S))

UniqueDots == \A a, b \in puts : a.versions.live = b.versions.live => a = b

\* A put that was ever stored is live somewhere, unless the context of some write has it.
NothingIsLost == UNION {stored[p].clock \cup hinted[p].clock : p \in Process} \subseteq Held(Process).live \cup UNION {Replaced(w) : w \in Writes}

\* Any R nodes that may serve a read have every acknowledged write. It needs strict quorums and a fixed membership.
FreshReads == \A S \in SUBSET (IF Sloppy THEN Members(Latest) ELSE Replicas(Latest)) : Cardinality(S) = R => Has(S)

\* No acknowledged write depends on the hints of one node. It needs W > 1.
SurvivesAFallback == \A p \in Process \ Addressed : Has(Process \ {p})

Converges == <>[](\A p, q \in Replicas(Latest) : data[p] = data[q] /\ HasAcked(data[p]))

=============================================================================
