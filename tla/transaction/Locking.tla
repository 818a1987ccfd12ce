------------------------------ MODULE Locking ------------------------------
(* Strict two-phase locking across shards. Each shard fetches its part of a transaction from the coordinator, queues
   it until it conflicts with no earlier part, reads, and holds its keys until it learns the outcome. With Waits and
   InOrder both FALSE, this is optimistic concurrency control.

   Source: Rudder, Distributed Systems (BU CS351, 2025), definition 6.9.

   Model: asynchronous; crash-recovery; messages can be lost, duplicated and reordered. A crash and the recovery are
   one step. Durable: the values, the held parts, the stage "done", and the outcome.

   Atomic commit is abstract here: a transaction has one outcome, which its shards learn later. TwoPhase.tla specifies
   that protocol. Each transaction has its own coordinator, which is not a shard. LockingHistory.tla checks that this
   specification refines Transactions.tla. *)

EXTENDS Naturals, Sequences

CONSTANTS
  Shards,     \* the number of shards: key k is on shard k % Shards
  Keys,
  Program,    \* Program[t]: `reads` has keys; `expects` and `writes` have pairs of key and value. 0 means absent
  InOrder,    \* whether a coordinator locks its shards in the order of their IDs
  Waits,      \* whether a conflicting part waits; under optimistic concurrency control, it is refused
  ReadLocks,  \* whether reads take locks: TRUE
  Faults      \* whether processes may time out and restart

VARIABLES
  outcome,  \* outcome[t]: "none", "open", "committed" or "aborted"
  pending,  \* pending[t]: the shards that have not replied to the coordinator
  ready,    \* ready[t]: those of them that have asked for their part, and wait for their turn
  found,    \* found[t]: the values read so far
  stage,    \* stage[s][t]: "none", "fetching", "arrived" or "done"
  queue,    \* queue[s]: the parts that wait for their keys, in the order of arrival
  held,     \* held[s]: the parts that hold their keys
  store,    \* the committed values of all shards, as pairs of key and value
  msgs      \* every message ever sent

coordinator == <<outcome, pending, ready, found>>
shard       == <<stage, queue, held, store>>
vars        == <<coordinator, shard, msgs>>

Shard       == 0 .. Shards - 1
Transaction == DOMAIN Program

Range(sequence) == {sequence[i] : i \in DOMAIN sequence}
KeysOf(pairs)   == {pair[1] : pair \in pairs}
ShardsOf(t)     == {k % Shards : k \in Program[t].reads \cup KeysOf(Program[t].writes)}

Part(t, s) ==
  [type |-> "part", about |-> t, shard |-> s,
   does |-> [reads   |-> {k \in Program[t].reads : k % Shards = s},
             expects |-> {pair \in Program[t].expects : pair[1] % Shards = s},
             writes  |-> {pair \in Program[t].writes : pair[1] % Shards = s}]]

Fetch(t, s)         == [type |-> "fetch", about |-> t, shard |-> s]
Found(t, s, values) == [type |-> "found", about |-> t, shard |-> s, values |-> values]
Refusal(t, s)       == [type |-> "refusal", about |-> t, shard |-> s]

Locked(part)   == KeysOf(part.does.writes) \cup (IF ReadLocks THEN part.does.reads ELSE {})
Conflict(a, b) == KeysOf(a.does.writes) \cap Locked(b) # {} \/ KeysOf(b.does.writes) \cap Locked(a) # {}

Init ==
  /\ outcome = [t \in Transaction |-> "none"]
  /\ pending = [t \in Transaction |-> {}]
  /\ ready   = [t \in Transaction |-> {}]
  /\ found   = [t \in Transaction |-> {}]
  /\ stage   = [s \in Shard |-> [t \in Transaction |-> "none"]]
  /\ queue   = [s \in Shard |-> <<>>]
  /\ held    = [s \in Shard |-> {}]
  /\ store   = {<<k, 0>> : k \in Keys}
  /\ msgs    = {}

-----------------------------------------------------------------------------
(* A coordinator *)

Begin(t) ==
  /\ outcome[t] = "none"
  /\ outcome' = [outcome EXCEPT ![t] = "open"]
  /\ pending' = [pending EXCEPT ![t] = ShardsOf(t)]
  /\ UNCHANGED <<ready, found, shard, msgs>>

\* Sends their parts to the shards that have asked and whose turn it is.
HandOut(t, left, asked) ==
  LET turn == {s \in asked \cap left : InOrder => \A other \in left : s <= other}
  IN  /\ pending' = [pending EXCEPT ![t] = left]
      /\ ready'   = [ready EXCEPT ![t] = (asked \cap left) \ turn]
      /\ msgs'    = msgs \cup {Part(t, s) : s \in turn}
      /\ UNCHANGED <<outcome, shard>>

End(t, result, values) ==
  /\ outcome' = [outcome EXCEPT ![t] = result]
  /\ pending' = [pending EXCEPT ![t] = {}]
  /\ ready'   = [ready EXCEPT ![t] = {}]
  /\ found'   = [found EXCEPT ![t] = values]
  /\ UNCHANGED <<shard, msgs>>

Serve(m) ==
  /\ m.type = "fetch"
  /\ m.shard \in pending[m.about]
  /\ HandOut(m.about, pending[m.about], ready[m.about] \cup {m.shard})
  /\ UNCHANGED found

\* Only a shard's first reply counts. If the votes have overtaken the last reply, the transaction commits at once.
Collect(m) ==
  /\ m.type = "found"
  /\ m.shard \in pending[m.about]
  /\ \/ /\ HandOut(m.about, pending[m.about] \ {m.shard}, ready[m.about])
        /\ found' = [found EXCEPT ![m.about] = @ \cup m.values]
     \/ /\ pending[m.about] = {m.shard}
        /\ End(m.about, "committed", found[m.about] \cup m.values)

Refused(m) ==
  /\ m.type = "refusal"
  /\ m.shard \in pending[m.about]
  /\ End(m.about, "aborted", {})

\* The last vote arrives.
Commit(t) ==
  /\ outcome[t] = "open"
  /\ pending[t] = {}
  /\ End(t, "committed", found[t])

\* The coordinator times out, restarts, or gets a no vote.
Abort(t) ==
  /\ Faults
  /\ outcome[t] = "open"
  /\ End(t, "aborted", {})

-----------------------------------------------------------------------------
(* A shard *)

\* Considers the parts in order: each waits, is granted, or is refused. `at` has the queue, the held parts and replies.
RECURSIVE Consider(_, _, _)
Consider(parts, values, at) ==
  IF parts = <<>> THEN at
  ELSE LET part  == Head(parts)
           reply == Found(part.about, part.shard, {pair \in values : pair[1] \in part.does.reads})
           clash == \E earlier \in at.held \cup Range(at.queue) : Conflict(part, earlier)
           next  == IF clash /\ Waits
                    THEN [at EXCEPT !.queue = Append(@, part)]
                    ELSE IF ~clash /\ part.does.expects \subseteq values
                         THEN [at EXCEPT !.held = @ \cup {part}, !.sent = @ \cup {reply}]
                         ELSE [at EXCEPT !.sent = @ \cup {Refusal(part.about, part.shard)}]
       IN  Consider(Tail(parts), values, next)

Admit(s, parts, values, holding, waiting) ==
  LET at == Consider(parts, values, [held |-> holding, queue |-> waiting, sent |-> {}])
  IN  /\ held'  = [held EXCEPT ![s] = at.held]
      /\ queue' = [queue EXCEPT ![s] = at.queue]
      /\ store' = values
      /\ msgs'  = msgs \cup at.sent
      /\ UNCHANGED coordinator

Holds(s, t) == Part(t, s) \in held[s]

\* The atomic commit asks for the shard's vote, perhaps late or again.
Prepare(s, t) ==
  /\ outcome[t] # "none"
  /\ stage[s][t] = "none"
  /\ stage' = [stage EXCEPT ![s][t] = "fetching"]
  /\ msgs'  = msgs \cup {Fetch(t, s)}
  /\ UNCHANGED <<coordinator, queue, held, store>>

Arrive(m) ==
  /\ m.type = "part"
  /\ stage[m.shard][m.about] = "fetching"
  /\ stage' = [stage EXCEPT ![m.shard][m.about] = "arrived"]
  /\ Admit(m.shard, <<m>>, store, held[m.shard], queue[m.shard])

RECURSIVE Without(_, _)
Without(parts, t) ==
  IF parts = <<>> THEN <<>>
  ELSE (IF Head(parts).about = t THEN <<>> ELSE <<Head(parts)>>) \o Without(Tail(parts), t)

\* Forgets the transaction, and considers all waiting parts again.
Release(s, t, writes) ==
  /\ stage' = [stage EXCEPT ![s][t] = "done"]
  /\ LET values == writes \cup {pair \in store : pair[1] \notin KeysOf(writes)}
     IN  Admit(s, Without(queue[s], t), values, held[s] \ {Part(t, s)}, <<>>)

Learn(s, t) ==
  /\ outcome[t] \in {"committed", "aborted"}
  /\ stage[s][t] # "done"
  /\ Release(s, t, IF outcome[t] = "committed" THEN Part(t, s).does.writes ELSE {})

\* A shard that has not voted times out.
GiveUp(s, t) ==
  /\ Faults
  /\ stage[s][t] \in {"fetching", "arrived"}
  /\ ~Holds(s, t)
  /\ Release(s, t, {})

Restart(s) ==
  /\ Faults
  /\ stage' = [stage EXCEPT ![s] = [t \in Transaction |-> IF @[t] = "done" \/ Holds(s, t) THEN @[t] ELSE "none"]]
  /\ queue' = [queue EXCEPT ![s] = <<>>]
  /\ UNCHANGED <<coordinator, held, store, msgs>>

-----------------------------------------------------------------------------

NextBegin   == \E t \in Transaction : Begin(t)
NextServe   == \E m \in msgs : Serve(m)
NextCollect == \E m \in msgs : Collect(m)
NextRefused == \E m \in msgs : Refused(m)
NextCommit  == \E t \in Transaction : Commit(t)
NextAbort   == \E t \in Transaction : Abort(t)
NextPrepare == \E t \in Transaction : \E s \in ShardsOf(t) : Prepare(s, t)
NextArrive  == \E m \in msgs : Arrive(m)
NextLearn   == \E t \in Transaction : \E s \in ShardsOf(t) : Learn(s, t)
NextGiveUp  == \E t \in Transaction : \E s \in ShardsOf(t) : GiveUp(s, t)
NextRestart == \E s \in Shard : Restart(s)

Next ==
  \/ NextBegin
  \/ NextServe
  \/ NextCollect
  \/ NextRefused
  \/ NextCommit
  \/ NextAbort
  \/ NextPrepare
  \/ NextArrive
  \/ NextLearn
  \/ NextGiveUp
  \/ NextRestart

Spec == Init /\ [][Next]_vars

\* Without faults, every step makes progress, so this is all the fairness that is needed.
FairSpec == Spec /\ WF_vars(Next)

-----------------------------------------------------------------------------
(* Properties *)

MutualExclusion == \A s \in Shard : \A a, b \in held[s] : a # b => ~Conflict(a, b)

WaitsOnlyForConflicts ==
  \A s \in Shard : \A i \in DOMAIN queue[s] :
    \E earlier \in held[s] \cup {queue[s][j] : j \in 1 .. i - 1} : Conflict(queue[s][i], earlier)

\* A shard that has replied keeps the locks until the transaction has an outcome.
Strict ==
  \A t \in Transaction : outcome[t] = "open" => \A s \in ShardsOf(t) \ pending[t] : Holds(s, t)

\* No part gets its keys while an earlier part that conflicts with it still waits.
FirstComeFirstServed ==
  [][\A s \in Shard : \A granted \in held'[s] \ held[s] : \A i \in DOMAIN queue[s] :
       (queue[s][i] \in Range(queue'[s]) /\ Conflict(granted, queue[s][i])) => \E j \in 1 .. i - 1 : queue[s][j] = granted
    ]_vars

\* Without faults there is no deadlock, if shards are locked in order.
Termination == <>[](\A t \in Transaction : \A s \in ShardsOf(t) : stage[s][t] = "done")

=============================================================================
