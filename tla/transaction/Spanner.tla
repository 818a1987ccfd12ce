------------------------------- MODULE Spanner -------------------------------
(* Spanner's transactions: two-phase locking, two-phase commit with timestamps, commit wait at the client, and snapshot
   reads at the safe time.

   A shard is one process that never forgets, and has one key. A key's value is the transaction that wrote it, or 0.
   Messages may be lost, duplicated and reordered. A shard may abort any transaction that it has not voted for, which
   covers wound-wait and expiry. Leases and garbage collection are left out: a shard knows which reads it has served.

   There is no global clock. A reading is `right` if it does not end before an earlier reading began.

   Source: Rudder, Distributed Systems (BU CS351, 2025), section 2.13. *)

EXTENDS Naturals, Sequences

CONSTANTS
  Shards,
  Programs,  \* for each transaction its `reads` and `writes`, and its `coordinator`; without writes it is read-only
  Readings,  \* the upper bounds that a transaction's clock can show when it begins
  MaxTime

VARIABLES
  client,    \* for each transaction, the state of its client
  at,        \* for each transaction and shard, a status and a timestamp
  msgs       \* for each transaction, the messages sent

vars == <<client, at, msgs>>

T     == DOMAIN Programs
Times == 1 .. MaxTime

Max(S) == IF S = {} THEN 0 ELSE CHOOSE x \in S : \A y \in S : y <= x

Reads(t)        == Programs[t].reads
Writes(t)       == Programs[t].writes
Participants(t) == Reads(t) \cup Writes(t)
Coordinator(t)  == Programs[t].coordinator
IsReadOnly(t)   == Writes(t) = {}

Message(type, s, value) == [type |-> type, shard |-> s, value |-> value]
Sent(t, type, s)        == {m.value : m \in {n \in msgs[t] : n.type = type /\ n.shard = s}}
Send(t, new)            == msgs' = [msgs EXCEPT ![t] = @ \cup new]
Set(t, s, status, time) == at' = [at EXCEPT ![t][s] = [status |-> status, time |-> time]]

\* The commit timestamp, or 0 if there is none yet.
Timestamp(t) == Max(Sent(t, "Decision", 0))

With(s, status)    == {t \in T : at[t][s].status = status}
Writers(s, status) == {t \in With(s, status) : s \in Writes(t)}

\* The newest of these transactions' versions up to a time.
Newest(writers, time) ==
  LET visible == {t \in writers : Timestamp(t) <= time}
  IN  IF visible = {} THEN 0 ELSE CHOOSE t \in visible : \A u \in visible : Timestamp(u) <= Timestamp(t)

\* The largest timestamp that the shard has committed or read at.
Closed(s) == Max({at[t][s].time : t \in With(s, "committed")} \cup {client[t].begun : t \in {u \in T : Sent(u, "Snapshot", s) # {}}})

Init ==
  /\ client = [t \in T |-> [phase |-> "idle", begun |-> 0, right |-> TRUE, floor |-> 0, earliest |-> 0]]
  /\ at = [t \in T |-> [s \in Shards |-> [status |-> "none", time |-> 0]]]
  /\ msgs = [t \in T |-> {}]

-----------------------------------------------------------------------------
(* Clients *)

Prepares(t) == {Message("Prepare", s, 0) : s \in Participants(t)}

Begin(t, latest) ==
  /\ client[t].phase = "idle"
  /\ client' = [client EXCEPT ![t] = [
       phase |-> "open", begun |-> latest, earliest |-> 0,
       right |-> \A u \in T : client[u].earliest <= latest,
       floor |-> Max({Timestamp(u) : u \in {v \in T : client[v].phase = "done"}})]]
  /\ Send(t, IF IsReadOnly(t) THEN {Message("ReadAt", s, latest) : s \in Reads(t)}
             ELSE IF Reads(t) = {} THEN Prepares(t)
             ELSE {Message("Read", s, 0) : s \in Reads(t)})
  /\ UNCHANGED at

RequestCommit(t) ==
  /\ client[t].phase = "open" /\ ~IsReadOnly(t)
  /\ \A s \in Reads(t) : Sent(t, "Value", s) # {}
  /\ Send(t, Prepares(t))
  /\ UNCHANGED <<client, at>>

\* Commit wait: the response is given once the clock's lower bound is past the timestamp, if there is one.
Respond(t, time) == client' = [client EXCEPT ![t].phase = "done", ![t].earliest = IF time = 0 THEN 0 ELSE time + 1]

Finish(t) ==
  /\ client[t].phase = "open"
  /\ \/ Timestamp(t) > 0 /\ Respond(t, Timestamp(t))
     \/ 0 \in Sent(t, "Decision", 0) /\ client' = [client EXCEPT ![t].phase = "aborted"]
     \/ /\ IsReadOnly(t) /\ \A s \in Reads(t) : Sent(t, "Snapshot", s) # {}
        /\ Respond(t, Max({Timestamp(u) : u \in {v \in T : \E s \in Reads(t) : v \in Sent(t, "Snapshot", s)}}))
  /\ UNCHANGED <<at, msgs>>

-----------------------------------------------------------------------------
(* Shards. A transaction has its read lock from "reading" on, and its write lock while it is "prepared". *)

Lock(t, s) ==
  /\ Sent(t, "Read", s) # {} /\ at[t][s].status = "none"
  /\ Writers(s, "prepared") = {}
  /\ Set(t, s, "reading", 0)
  /\ Send(t, {Message("Value", s, Newest(Writers(s, "committed"), MaxTime))})
  /\ UNCHANGED client

CanPrepare(t, s, time) ==
  /\ Sent(t, "Prepare", s) # {} /\ at[t][s].status \in {"none", "reading"}
  /\ s \in Writes(t) => (With(s, "reading") \cup With(s, "prepared")) \subseteq {t}
  /\ time >= client[t].begun /\ time > Closed(s)

Prepare(t, s, time) ==
  /\ CanPrepare(t, s, time)
  /\ Set(t, s, "prepared", time)
  /\ Send(t, IF s = Coordinator(t) THEN {} ELSE {Message("Vote", s, time)})
  /\ UNCHANGED client

Commit(t, time) ==
  LET c == Coordinator(t) IN
  /\ CanPrepare(t, c, time) \/ (at[t][c].status = "prepared" /\ time >= at[t][c].time)
  /\ \A s \in Participants(t) \ {c} : \E vote \in Sent(t, "Vote", s) : time >= vote
  /\ Set(t, c, "committed", time)
  /\ Send(t, {Message("Decision", 0, time)})
  /\ UNCHANGED client

Abort(t, s) ==
  /\ client[t].phase # "idle" /\ ~IsReadOnly(t) /\ s \in Participants(t)
  /\ at[t][s].status \in {"none", "reading"} \/ (at[t][s].status = "prepared" /\ s = Coordinator(t))
  /\ Set(t, s, "aborted", 0)
  /\ Send(t, {Message("Decision", 0, 0)})
  /\ UNCHANGED client

Learn(t, s) ==
  /\ at[t][s].status = "prepared"
  /\ \E time \in Sent(t, "Decision", 0) : Set(t, s, IF time = 0 THEN "aborted" ELSE "committed", time)
  /\ UNCHANGED <<client, msgs>>

\* Safe time: no prepared writer can still commit at or before the timestamp. Closed(s) keeps out later ones.
ReadAt(t, s) ==
  /\ \E time \in Sent(t, "ReadAt", s) :
       /\ \A u \in Writers(s, "prepared") : at[u][s].time > time
       /\ Send(t, {Message("Snapshot", s, Newest(Writers(s, "committed"), time))})
  /\ UNCHANGED <<client, at>>

NextBegin   == \E t \in T, latest \in Readings : Begin(t, latest)
NextRequest == \E t \in T : RequestCommit(t)
NextFinish  == \E t \in T : Finish(t)
NextLock    == \E t \in T, s \in Shards : Lock(t, s)
NextPrepare == \E t \in T, s \in Shards, time \in Times : Prepare(t, s, time)
NextCommit  == \E t \in T, time \in Times : Commit(t, time)
NextAbort   == \E t \in T, s \in Shards : Abort(t, s)
NextLearn   == \E t \in T, s \in Shards : Learn(t, s)
NextReadAt  == \E t \in T, s \in Shards : ReadAt(t, s)

Next ==
  \/ NextBegin
  \/ NextRequest
  \/ NextFinish
  \/ NextLock
  \/ NextPrepare
  \/ NextCommit
  \/ NextAbort
  \/ NextLearn
  \/ NextReadAt

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

Committed     == {t \in T : Timestamp(t) > 0}
AllWriters(s) == {t \in Committed : s \in Writes(t)}

Atomicity == \A t \in T : \A x, y \in Sent(t, "Decision", 0) : x = y

\* The transactions have the results of running one at a time, in timestamp order.
Serializable ==
  \A s \in Shards :
    /\ \A t, u \in AllWriters(s) : t # u => Timestamp(t) # Timestamp(u)
    /\ \A t \in Committed : Sent(t, "Value", s) \subseteq {Newest(AllWriters(s) \ {t}, Timestamp(t))}
    /\ \A t \in T : Sent(t, "Snapshot", s) \subseteq {Newest(AllWriters(s), client[t].begun)}

FollowsEarlierCommits(t) ==
  IF IsReadOnly(t) THEN client[t].phase # "idle" => client[t].begun > client[t].floor
  ELSE t \in Committed => Timestamp(t) > client[t].floor

ExternalConsistency == \A t \in T : client[t].right => FollowsEarlierCommits(t)

\* Must be violated: a wrong clock breaks external consistency.
WhateverTheClocks == \A t \in T : FollowsEarlierCommits(t)

=============================================================================
