---------------------------- MODULE AbdFastReads ----------------------------
(* ABD with one writer and fast reads: a process announces each version that it has stored at a majority, and a read
   that finds an announced version skips the write-back. Abd.tla has several writers, other quorums and recovery.

   Model: asynchronous, without crashes; every message that was sent may arrive at any later time, any number of times.
   Process 0 writes the values 1, 2, ..., so a value is also its timestamp. There are at least two processes, and each
   handles a message to itself within the step that sends it. *)

EXTENDS RegisterClients

CONSTANT AnnouncesEarly  \* whether a version is announced before a majority has acknowledged it: FALSE

VARIABLES
  stored,     \* stored[p]: the version at replica p, or 0
  announced,  \* announced[p]: the latest version that was announced to p, or 0
  operation,  \* operation[p]: its `phase`, its `version`, the `holders` of that version, and who has `answered`
  msgs        \* every message that was ever sent

vars == <<stored, announced, operation, msgs, history>>

IsQuorum(S) == 2 * Cardinality(S) > N
Max(a, b)   == IF a < b THEN b ELSE a
Reads(p)    == Cardinality({i \in Calls(p) : history[i].cell = 0})

Idle                         == [phase |-> "idle", version |-> 0, holders |-> {}, answered |-> {}]
Asking(v, holders, answered) == [phase |-> "asking", version |-> v, holders |-> holders, answered |-> answered]
Storing(v, holders)          == [phase |-> "storing", version |-> v, holders |-> holders, answered |-> {}]

Message(type, p, q, query, v) == [type |-> type, from |-> p, to |-> q, query |-> query, version |-> v]
Announcements(p, v)           == {Message("complete", p, q, 0, v) : q \in Process \ {p}}

Init ==
  /\ stored = [p \in Process |-> 0] /\ announced = [p \in Process |-> 0] /\ operation = [p \in Process |-> Idle]
  /\ msgs = {} /\ history = <<>>

Continue(p, next) == operation' = [operation EXCEPT ![p] = next]

\* Phase 2 ends, and p announces v, once a majority holds v. The operation is pending in the history h.
Await(p, v, holders, h, sent) ==
  IF IsQuorum(holders)
  THEN /\ Continue(p, Idle) /\ history' = Completed(h, p, v)
       /\ announced' = [announced EXCEPT ![p] = Max(@, v)] /\ msgs' = msgs \cup sent \cup Announcements(p, v)
  ELSE Continue(p, Storing(v, holders)) /\ history' = h /\ msgs' = msgs \cup sent /\ UNCHANGED announced

\* Phase 2 begins: p stores v, and sends it to the replicas that may lack it.
Spread(p, v, holders, h) ==
  /\ stored' = [stored EXCEPT ![p] = Max(@, v)]
  /\ LET stores == {Message("store", p, q, 0, v) : q \in Process \ (holders \cup {p})}
     IN  Await(p, v, holders \cup {p}, h, stores \cup (IF AnnouncesEarly THEN Announcements(p, v) ELSE {}))

BeginWrite(p) == HasMore(p) /\ Upcoming(p) # Read /\ Spread(p, Upcoming(p), {}, Invoked(p))

BeginRead(p) ==
  /\ Invoke(p) /\ Upcoming(p) = Read /\ Continue(p, Asking(stored[p], {p}, {p}))
  /\ msgs' = msgs \cup {Message("ask", p, q, Reads(p) + 1, 0) : q \in Process \ {p}}
  /\ UNCHANGED <<stored, announced>>

Answer(m) ==
  /\ m.type = "ask" /\ msgs' = msgs \cup {Message("answer", m.to, m.from, m.query, stored[m.to])}
  /\ UNCHANGED <<stored, announced, operation, history>>

Collect(m) ==
  LET p        == m.to
      old      == operation[p]
      v        == Max(old.version, m.version)
      holders  == (IF old.version = v THEN old.holders ELSE {}) \cup (IF m.version = v THEN {m.from} ELSE {})
      answered == old.answered \cup {m.from}
  IN  /\ m.type = "answer" /\ old.phase = "asking" /\ m.query = Reads(p)
      /\ IF ~IsQuorum(answered)
         THEN Continue(p, Asking(v, holders, answered)) /\ UNCHANGED <<stored, announced, msgs, history>>
         ELSE IF IsQuorum(holders) \/ v <= announced[p]  \* the second case is the fast read
         THEN Continue(p, Idle) /\ Respond(p, v) /\ UNCHANGED <<stored, announced, msgs>>
         ELSE Spread(p, v, holders, history)

Store(m) ==
  /\ m.type = "store" /\ stored' = [stored EXCEPT ![m.to] = Max(@, m.version)]
  /\ msgs' = msgs \cup {Message("stored", m.to, m.from, 0, m.version)}
  /\ UNCHANGED <<announced, operation, history>>

Count(m) ==
  /\ m.type = "stored" /\ operation[m.to].phase = "storing" /\ m.version = operation[m.to].version
  /\ Await(m.to, m.version, operation[m.to].holders \cup {m.from}, history, {})
  /\ UNCHANGED stored

Learn(m) ==
  /\ m.type = "complete" /\ announced' = [announced EXCEPT ![m.to] = Max(@, m.version)]
  /\ UNCHANGED <<stored, operation, msgs, history>>

NextBeginWrite == \E p \in Process : BeginWrite(p)
NextBeginRead  == \E p \in Process : BeginRead(p)
NextAnswer     == \E m \in msgs : Answer(m)
NextCollect    == \E m \in msgs : Collect(m)
NextStore      == \E m \in msgs : Store(m)
NextCount      == \E m \in msgs : Count(m)
NextLearn      == \E m \in msgs : Learn(m)

Next ==
  \/ NextBeginWrite
  \/ NextBeginRead
  \/ NextAnswer
  \/ NextCollect
  \/ NextStore
  \/ NextCount
  \/ NextLearn

Spec == Init /\ [][Next]_vars /\ WF_vars(Next)

-----------------------------------------------------------------------------
(* Properties *)

AnnouncementsAreTrue == \A p \in Process : IsQuorum({r \in Process : stored[r] >= announced[p]})

=============================================================================
