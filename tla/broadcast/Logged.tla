------------------------------- MODULE Logged -------------------------------
(* Crash-recovery causal broadcast with anti-entropy. A process logs each update that it delivers. It sends a new update
   to all peers, which drop it unless they have its causal predecessors, and it asks peers for the updates that it lacks.
   Snapshots let it discard updates. A peer that lacks a discarded update receives a snapshot, one part at a time.

   Source: Kleppmann, Distributed Systems (Cambridge 2021/22), sections 4.3 and 5.1.

   Model: asynchronous; crash-recovery with stable storage; the network loses, duplicates and reorders messages.

   A version is a vector clock that counts the delivered updates of each sender. An update is named <<sender, number>>,
   and a snapshot by its version. In this model a snapshot has one part for each update that it includes.

   Flow control is not specified: a process may ask at any time, and may get an offer instead of any answer. *)

EXTENDS Naturals, FiniteSets

CONSTANTS
  N,           \* the number of processes: 0 .. N-1
  Messages,    \* Messages[p]: the number of updates that p broadcasts
  Batch,       \* the maximum number of updates in an answer
  Offers,      \* whether an offer may replace an answer
  Asks,        \* the pairs <<p, q>> in which p may ask q for updates
  Compactors,  \* the processes whose applications provide snapshots
  MaxCrashes,  \* the maximum number of crashes
  Omitted      \* the rules that are left out, to show that they are needed: a subset of {"causes", "transfer"}

VARIABLES
  version,    \* durable; version[p]: the updates that p has delivered
  forgotten,  \* durable; forgotten[p]: the version of the updates that p has discarded
  log,        \* durable; log[p]: the retained updates, as records of sender, number and depth
  snapshots,  \* durable; snapshots[p]: the snapshots that p keeps
  known,      \* known[p][q]: the version that p knows q to have
  leaving,    \* leaving[p][q]: the snapshot that p is sending to q, or Zero
  arriving,   \* arriving[p][q]: the snapshot that p is receiving from q and its number of parts so far, or Nothing
  msgs,       \* every message ever sent; each carries its sender's version
  delivered,  \* delivered[p]: the updates that the application of p has received since p last started
  before,     \* history: the pairs of updates of which the first happened before the second
  down,       \* the processes that are down
  crashes     \* the number of crashes so far

durable == <<version, forgotten, log, snapshots>>
faults  == <<down, crashes>>
vars    == <<durable, known, leaving, arriving, msgs, delivered, before, faults>>

Process == 0 .. N-1
Up      == Process \ down

Zero       == [s \in Process |-> 0]
Leq(v, w)  == \A s \in Process : v[s] <= w[s]
Join(v, w) == [s \in Process |-> IF v[s] > w[s] THEN v[s] ELSE w[s]]
Updates(v) == UNION {{<<s, n>> : n \in 1 .. v[s]} : s \in Process}
Size(v)    == Cardinality(Updates(v))
Name(u)    == <<u.sender, u.number>>
Nothing    == [of |-> Zero, parts |-> 0]
Each(x)    == [q \in Process |-> x]

\* The version of a set of updates that has no gaps.
VersionOf(names) == [s \in Process |-> Cardinality({name \in names : name[1] = s})]
Covered(p)       == VersionOf(UNION {Updates(v) : v \in snapshots[p]})
IsClosed(names)  == \A pair \in before : pair[2] \in names => pair[1] \in names

Init ==
  /\ version   = Each(Zero)
  /\ forgotten = Each(Zero)
  /\ log       = Each({})
  /\ snapshots = Each({})
  /\ known     = Each(Each(Zero))
  /\ leaving   = Each(Each(Zero))
  /\ arriving  = Each(Each(Nothing))
  /\ msgs      = {}
  /\ delivered = Each({})
  /\ before    = {}
  /\ down      = {}
  /\ crashes   = 0

-----------------------------------------------------------------------------
(* Changes to the log *)

\* Process p reaches version v. Of `transfers`, those that would bring nothing new end.
Advance(p, v, transfers) ==
  /\ version'   = [version EXCEPT ![p] = v]
  /\ delivered' = [delivered EXCEPT ![p] = @ \cup (Updates(v) \ Updates(version[p]))]
  /\ arriving'  = [arriving EXCEPT ![p] = [q \in Process |-> IF Leq(transfers[q].of, v) THEN Nothing ELSE transfers[q]]]

\* Process p logs and delivers those of `updates` that are new and leave no gap in their sender's sequence.
Store(p, updates) ==
  LET has == Updates(version[p])
      all == has \cup {Name(u) : u \in updates}
      new == {u \in updates : Name(u) \notin has /\ \A n \in 1 .. u.number : <<u.sender, n>> \in all}
  IN  /\ Advance(p, VersionOf(has \cup {Name(u) : u \in new}), arriving[p])
      /\ log' = [log EXCEPT ![p] = @ \cup new]
      /\ UNCHANGED <<forgotten, snapshots, leaving>>

Forget(p, v) ==
  /\ forgotten' = [forgotten EXCEPT ![p] = Join(@, v)]
  /\ log'       = [log EXCEPT ![p] = {u \in @ : u.number > v[u.sender]}]

Keep(p, v) == snapshots' = [snapshots EXCEPT ![p] = {kept \in @ : ~Leq(kept, v)} \cup {v}]

\* The update that brought s to version v. Its depth exceeds that of its causal predecessors.
Last(s, v) == [sender |-> s, number |-> v[s], depth |-> Size(v)]

-----------------------------------------------------------------------------
(* Actions *)

Broadcast(p) ==
  LET v == [version[p] EXCEPT ![p] = @ + 1]
  IN  /\ v[p] <= Messages[p]
      /\ Store(p, {Last(p, v)})
      /\ msgs'   = msgs \cup {[type |-> "new", from |-> p, to |-> q, version |-> v] : q \in Process \ {p}}
      /\ before' = before \cup {<<earlier, <<p, v[p]>>>> : earlier \in delivered[p]}
      /\ UNCHANGED <<known, faults>>

Ask(p, peers) ==
  /\ msgs' = msgs \cup
       {[type |-> "ask", from |-> p, to |-> q, version |-> version[p], arrived |-> arriving[p][q]] : q \in peers}
  /\ UNCHANGED <<durable, known, leaving, arriving, delivered, before, faults>>

Hear(m, type) ==
  /\ m.type = type
  /\ m.to \in Up
  /\ known' = [known EXCEPT ![m.to][m.from] = Join(@, m.version)]
  /\ UNCHANGED <<before, faults>>

ReceiveNew(m) ==
  /\ Hear(m, "new")
  /\ LET hasCauses == \A s \in Process \ {m.from} : m.version[s] <= version[m.to][s]
     IN  Store(m.to, IF hasCauses \/ "causes" \in Omitted THEN {Last(m.from, m.version)} ELSE {})
  /\ UNCHANGED msgs

ReceiveUpdates(m) == Hear(m, "updates") /\ Store(m.to, m.updates) /\ UNCHANGED msgs

ReceiveOffer(m) == Hear(m, "offer") /\ UNCHANGED <<durable, leaving, arriving, msgs, delivered>>

\* The first updates in the log of p that a process with version `has` lacks, in an order that extends the causal one.
Oldest(p, has) ==
  LET lacking == {u \in log[p] : u.number > has[u.sender]}
      Earlier(u) == {e \in lacking : e.depth < u.depth \/ (e.depth = u.depth /\ e.sender < u.sender)}
  IN  {u \in lacking : Cardinality(Earlier(u)) < Batch}

Reply(m, answer, isOffer) ==
  msgs' = msgs \cup {IF isOffer THEN [type |-> "offer", from |-> m.to, to |-> m.from, version |-> version[m.to]] ELSE answer}

\* A process first discards the updates that a snapshot includes and that all peers have. It keeps sending the same
\* snapshot until the peer has it, because a slow peer would otherwise never receive a last part.
Answer(m, isOffer) ==
  LET p        == m.to
      q        == m.from
      has      == Join(known[p][q], m.version)
      Has(r)   == IF r = q THEN has ELSE known[p][r]
      common   == VersionOf({name \in Updates(Covered(p)) : \A r \in Process \ {p} : name[2] <= Has(r)[name[1]]})
      begun    == IF Leq(leaving[p][q], has) THEN Zero ELSE leaving[p][q]
  IN  /\ Hear(m, "ask")
      /\ Forget(p, common)
      /\ IF Leq(forgotten[p], has) \/ "transfer" \in Omitted
           THEN /\ leaving' = [leaving EXCEPT ![p][q] = begun]
                /\ IF Oldest(p, has) = {}
                     THEN UNCHANGED msgs
                     ELSE Reply(m, [type |-> "updates", from |-> p, to |-> q, version |-> version[p],
                                    updates |-> Oldest(p, has)], isOffer)
           ELSE \E v \in (IF begun = Zero THEN {kept \in snapshots[p] : ~Leq(kept, has)} ELSE {begun}) :
                  /\ leaving' = [leaving EXCEPT ![p][q] = v]
                  /\ Reply(m, [type |-> "part", from |-> p, to |-> q, version |-> version[p], of |-> v,
                               number |-> IF m.arrived.of = v THEN m.arrived.parts ELSE 0], isOffer)
      /\ UNCHANGED <<version, snapshots, arriving, delivered>>

\* A part of another snapshot ends the current transfer. The last part installs the snapshot.
ReceivePart(m) ==
  /\ Hear(m, "part")
  /\ LET p     == m.to
         had   == IF arriving[p][m.from].of = m.of THEN arriving[p][m.from].parts ELSE 0
         parts == IF m.number = had THEN had + 1 ELSE had
         now   == [arriving[p] EXCEPT ![m.from] = IF parts = 0 THEN Nothing ELSE [of |-> m.of, parts |-> parts]]
     IN  IF Leq(m.of, version[p]) THEN UNCHANGED <<durable, arriving, delivered>>
         ELSE IF parts < Size(m.of) THEN Advance(p, version[p], now) /\ UNCHANGED <<forgotten, log, snapshots>>
         ELSE Advance(p, Join(version[p], m.of), now) /\ Forget(p, m.of) /\ Keep(p, m.of)
  /\ UNCHANGED <<leaving, msgs>>

\* The application provides a snapshot of a state that it may have had. The updates of the earlier snapshots are discarded.
TakeSnapshot(p, v) ==
  /\ v # Zero /\ Leq(v, version[p]) /\ IsClosed(Updates(v))
  /\ \A kept \in snapshots[p] : ~Leq(v, kept)
  /\ Forget(p, Covered(p))
  /\ Keep(p, v)
  /\ UNCHANGED <<version, known, leaving, arriving, msgs, delivered, before, faults>>

Crash(p) ==
  /\ crashes < MaxCrashes
  /\ crashes'   = crashes + 1
  /\ down'      = down \cup {p}
  /\ known'     = [known EXCEPT ![p] = Each(Zero)]
  /\ leaving'   = [leaving EXCEPT ![p] = Each(Zero)]
  /\ arriving'  = [arriving EXCEPT ![p] = Each(Nothing)]
  /\ delivered' = [delivered EXCEPT ![p] = {}]
  /\ UNCHANGED <<durable, msgs, before>>

\* The application receives the snapshots and the logged updates.
Recover(p) ==
  /\ p \in down
  /\ down'      = down \ {p}
  /\ delivered' = [delivered EXCEPT ![p] = Updates(Covered(p)) \cup {Name(u) : u \in log[p]}]
  /\ UNCHANGED <<durable, known, leaving, arriving, msgs, before, crashes>>

\* Each action has a name without parameters, so that a tool can ask which of them allows a given step.
NextBroadcast      == \E p \in Up : Broadcast(p)
NextAsk            == \E p \in Up : \E peers \in (SUBSET {q \in Process : <<p, q>> \in Asks}) \ {{}} : Ask(p, peers)
NextAnswer         == \E m \in msgs : \E isOffer \in {FALSE, Offers} : Answer(m, isOffer)
NextReceiveNew     == \E m \in msgs : ReceiveNew(m)
NextReceiveUpdates == \E m \in msgs : ReceiveUpdates(m)
NextReceiveOffer   == \E m \in msgs : ReceiveOffer(m)
NextReceivePart    == \E m \in msgs : ReceivePart(m)
NextTakeSnapshot   == \E p \in Compactors \ down : \E names \in SUBSET delivered[p] : TakeSnapshot(p, VersionOf(names))
NextCrash          == \E p \in Up : Crash(p)
NextRecover        == \E p \in Process : Recover(p)

Next ==
  \/ NextBroadcast
  \/ NextAsk
  \/ NextAnswer
  \/ NextReceiveNew
  \/ NextReceiveUpdates
  \/ NextReceiveOffer
  \/ NextReceivePart
  \/ NextTakeSnapshot
  \/ NextCrash
  \/ NextRecover

Spec == Init /\ [][Next]_vars

\* A new update is sent only once, so its arrival is not fair. The other messages are repeated.
FairSpec ==
  /\ Spec
  /\ WF_vars(NextAsk) /\ WF_vars(\E m \in msgs : Answer(m, FALSE))
  /\ WF_vars(NextReceiveUpdates) /\ WF_vars(NextReceivePart) /\ WF_vars(NextRecover)

-----------------------------------------------------------------------------
(* Safety *)

CausalOrder == \A p \in Process : IsClosed(delivered[p])

RestartLosesNothing == \A p \in Up : delivered[p] = Updates(version[p])

KnownVersionsAreTrue == \A p, q \in Process : Leq(known[p][q], version[q])

LogIsComplete ==
  \A p \in Process :
    /\ {Name(u) : u \in log[p]} = Updates(version[p]) \ Updates(forgotten[p])
    /\ Leq(forgotten[p], Covered(p)) /\ Leq(Covered(p), version[p])

DepthsAreCausal == \A p \in Process : \A u, w \in log[p] : <<Name(u), Name(w)>> \in before => u.depth < w.depth

\* Must be violated, or no snapshot would be transferred in several parts.
NoLargeSnapshotIsInstalled == \A p \in Process \ Compactors : \A v \in snapshots[p] : Size(v) < 2

-----------------------------------------------------------------------------
(* Liveness *)

EventualAgreement == <>[](\A pair \in Asks : Updates(version[pair[2]]) \subseteq delivered[pair[1]])

-----------------------------------------------------------------------------
(* The protocol refines causal broadcast without crashes, because a restart redelivers exactly the saved updates. *)

Problem == INSTANCE Delivery WITH
  Receivers <- {Process},
  Order     <- "causal",
  Recovery  <- FALSE,
  sent      <- [p \in Process |-> [i \in 1 .. version[p][p] |-> Process]],
  delivered <- [p \in Process |-> Updates(version[p])],
  crashed   <- {}

SolvesTheProblem == Problem!Spec

=============================================================================
