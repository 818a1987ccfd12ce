----------------------------- MODULE CommitWait -----------------------------
(* Commit wait. A transaction's timestamp is no earlier than the true time. A shard executes its part on arrival, at
   that timestamp, but holds the reply until every version that the part has read or written is certainly in the past.

   Source: Kleppmann, Distributed Systems (Cambridge 2021/22), section 8.2.

   Model: asynchronous; perfect links. A process that crashes takes no more steps, so there is no action for that. The
   coordinators are not shards. A transaction that writes stays on one shard.

   There is no variable for the true time. It is at least every lower bound that a shard has read, so the clocks are
   right exactly if no transaction begins with an upper bound below one of those. *)

EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  Shards,       \* the number of shards: key k is on shard k % Shards
  Keys,
  Program,      \* a set of distinct transactions (`does`), each with the upper bound of its clock reading (`latest`)
  Readings,     \* the lower bounds that the clock of a shard may show
  Retention,    \* how long a shard keeps an overwritten version
  RightClocks,  \* whether readings contain the true time: TRUE
  Waits         \* whether a reply waits: TRUE

VARIABLES
  history,   \* as in Transactions. A transaction is identified by its place in it
  open,      \* at the coordinators: each pending transaction, the number of missing replies, and the values read
  earliest,  \* earliest[s]: the shard's lower bound on the true time
  closed,    \* closed[s]: the largest timestamp of any read or write
  versions,  \* the versions of all shards: a key, a timestamp and a value, where 0 means absent
  held,      \* the delayed replies, each with the timestamp that must pass
  msgs       \* the messages in flight

vars == <<history, open, earliest, closed, versions, held, msgs>>

Shard == 0 .. Shards - 1

Max(numbers)   == CHOOSE n \in numbers : \A other \in numbers : n >= other
KeysOf(pairs)  == {pair[1] : pair \in pairs}
ShardsOf(does) == {k % Shards : k \in does.reads \cup KeysOf(does.writes)}

Part(t, s, stamp, does) ==
  [type |-> "part", about |-> t, shard |-> s, stamp |-> stamp,
   does |-> [reads   |-> {k \in does.reads : k % Shards = s},
             expects |-> {pair \in does.expects : pair[1] % Shards = s},
             writes  |-> {pair \in does.writes : pair[1] % Shards = s}]]

Reply(part, type, stamp, values) ==
  [type |-> type, about |-> part.about, shard |-> part.shard, stamp |-> stamp, values |-> values]

\* The newest version of each key at a time, if it has one.
Visible(all, keys, time) ==
  {v \in all : /\ v.key \in keys
               /\ v.since <= time
               /\ \A w \in all : w.key = v.key /\ w.since <= time => w.since <= v.since}

Horizon(s) == IF earliest[s] > Retention THEN earliest[s] - Retention ELSE 0

Init ==
  /\ history  = <<>>
  /\ open     = {}
  /\ earliest = [s \in Shard |-> 0]
  /\ closed   = [s \in Shard |-> 0]
  /\ versions = {}
  /\ held     = {}
  /\ msgs     = {}

-----------------------------------------------------------------------------
(* A coordinator *)

Begin(p) ==
  LET t     == Len(history) + 1
      ended == {i \in DOMAIN history : history[i].status # "open"}
  IN  /\ \A i \in DOMAIN history : history[i].does # p.does
      /\ RightClocks => \A s \in Shard : earliest[s] <= p.latest
      /\ history' = Append(history, [does |-> p.does, after |-> ended, status |-> "open", found |-> {}])
      /\ open'    = open \cup {[about |-> t, missing |-> Cardinality(ShardsOf(p.does)), found |-> {}]}
      /\ msgs'    = msgs \cup {Part(t, s, p.latest, p.does) : s \in ShardsOf(p.does)}
      /\ UNCHANGED <<earliest, closed, versions, held>>

\* After one refusal, the other replies are ignored.
Collect(m, o) ==
  /\ m.type # "part"
  /\ o.about = m.about
  /\ msgs' = msgs \ {m}
  /\ CASE m.type = "refusal" ->
            /\ history' = [history EXCEPT ![m.about].status = "aborted"]
            /\ open'    = open \ {o}
       [] m.type = "found" /\ o.missing = 1 ->
            /\ history' = [history EXCEPT ![m.about].status = "committed", ![m.about].found = o.found \cup m.values]
            /\ open'    = open \ {o}
       [] OTHER ->
            /\ open' = (open \ {o}) \cup {[o EXCEPT !.missing = @ - 1, !.found = @ \cup m.values]}
            /\ UNCHANGED history
  /\ UNCHANGED <<earliest, closed, versions, held>>

-----------------------------------------------------------------------------
(* A shard *)

\* A write gets a timestamp above all that the shard has used. A read from before the horizon is refused.
Execute(m) ==
  /\ m.type = "part"
  /\ LET s       == m.shard
         stamp   == IF m.does.writes = {} THEN m.stamp ELSE Max({m.stamp, Horizon(s), closed[s] + 1})
         read    == Visible(versions, m.does.reads, stamp)
         values  == {<<v.key, v.value>> : v \in read} \cup {<<k, 0>> : k \in m.does.reads \ {v.key : v \in read}}
         isOk    == stamp >= Horizon(s) /\ m.does.expects \subseteq values
         written == IF isOk THEN {[key |-> w[1], since |-> stamp, value |-> w[2]] : w \in m.does.writes} ELSE {}
         all     == versions \cup written
         oldest  == Visible(all, {v.key : v \in written}, Horizon(s))
         shown   == {v.since : v \in read \cup written}
         reply   == IF isOk THEN Reply(m, "found", stamp, values) ELSE Reply(m, "refusal", stamp, {})
     IN  /\ closed'   = [closed EXCEPT ![s] = Max({@, stamp})]
         /\ versions' = {v \in all : \A kept \in oldest : kept.key = v.key => kept.since <= v.since}
         /\ IF Waits /\ \E since \in shown : since >= earliest[s]
            THEN held' = held \cup {[until |-> Max(shown), reply |-> reply]} /\ msgs' = msgs \ {m}
            ELSE held' = held /\ msgs' = (msgs \ {m}) \cup {reply}
  /\ UNCHANGED <<history, open, earliest>>

ReadClock(s, time) ==
  LET due == {h \in held : h.reply.shard = s /\ h.until < time}
  IN  /\ time > earliest[s]
      /\ earliest' = [earliest EXCEPT ![s] = time]
      /\ held'     = held \ due
      /\ msgs'     = msgs \cup {h.reply : h \in due}
      /\ UNCHANGED <<history, open, closed, versions>>

-----------------------------------------------------------------------------

NextBegin     == \E p \in Program : Begin(p)
NextCollect   == \E m \in msgs : \E o \in open : Collect(m, o)
NextExecute   == \E m \in msgs : Execute(m)
NextReadClock == \E s \in Shard : \E time \in Readings : ReadClock(s, time)

Next ==
  \/ NextBegin
  \/ NextCollect
  \/ NextExecute
  \/ NextReadClock

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

Problem == INSTANCE Transactions WITH Values <- 2, Offered <- {p.does : p \in Program}, Limit <- Cardinality(Program)

Refinement == Problem!Spec

StrictlySerializable == Problem!StrictlySerializable(history)

\* A write is reported only after its timestamp, so a transaction that begins later gets a larger one.
ExternalConsistency ==
  \A m \in msgs : m.type = "found" /\ history[m.about].does.writes # {} => m.stamp < earliest[m.shard]

VersionsAreClosed == \A v \in versions : v.since <= closed[v.key % Shards]

=============================================================================
