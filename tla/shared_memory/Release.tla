------------------------------ MODULE Release ------------------------------
(* Eager and lazy release consistency: a distributed shared memory with twins, diffs and distributed queue locks.

   The eager protocol sends the diffs of a release to all processes, and passes the lock on when all have acknowledged them. The
   lazy protocol logs them; a grant carries the granter's vector clock, and the acquirer fetches diffs until it has reached that
   clock. To collect garbage, a process makes all others fetch its diffs, and then all discard them.

   Source: Rudder, Distributed Systems (BU CS351, 2025), definitions 5.7 and 8.3 to 8.6.

   Model: at least two asynchronous processes that do not crash; reliable links that reorder. A process handles a message to itself
   in the step that sends it. Programs are valid: they release only locks that they hold, and acquire only others. *)

EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  N,          \* the number of processes: 0 .. N-1
  Locks,
  Addresses,
  PageWords,
  Program,    \* Program[p]: a sequence of <<"acquire", l>>, <<"release", l>>, <<"read", a>> and <<"write", a, v>>, where v > 0
  Lazy,
  Split,      \* whether a message carries one word, rather than any number
  Collects    \* whether the lazy protocol collects garbage after each diff, rather than never

VARIABLES
  pc,         \* pc[p]: the number of operations that p has begun
  blocked,    \* blocked[p]: whether the last of them is in progress
  memory,     \* memory[p][a]: the local copy of a word
  twin,       \* twin[p][a]: the word without the writes of p since its last release
  status,     \* status[p][l]: "held", "free" or "elsewhere"
  successor,  \* successor[p][l]: the request that p grants next, as a set of at most one
  tail,       \* tail[l]: the last process that has requested l from its manager
  clock,      \* lazy: clock[p][q] is the number of diffs of q that p has applied
  log,        \* lazy: log[p] has those that p has not discarded
  stamp,      \* lazy: stamp[p][a] is the largest timestamp of an applied diff that contains a
  collected,  \* lazy: collected[p] is the last diff of p in its latest collection
  awaited,    \* awaited[p]: the number of acknowledgements that p needs for a release (eager) or a collection (lazy)
  acks,       \* acks[p]: the number of acknowledgements in flight to p
  msgs,       \* the other messages in flight
  holders, writes, seen, passed, read  \* the history, as in ReleaseConsistency; the protocol does not read it

program == <<pc, blocked>>
pages   == <<memory, twin>>
locks   == <<status, successor, tail>>
diffs   == <<clock, log, stamp>>
history == <<holders, writes, seen, passed, read>>
vars    == <<program, pages, locks, diffs, collected, awaited, acks, msgs, history>>

Process    == 0 .. N-1
Others(p)  == Process \ {p}
Manager(l) == l % N
Zero(S)    == [x \in S |-> 0]
Max(S)     == CHOOSE x \in S : \A y \in S : y <= x

Init ==
  /\ pc = Zero(Process) /\ blocked = [p \in Process |-> FALSE]
  /\ memory = [p \in Process |-> Zero(Addresses)] /\ twin = [p \in Process |-> Zero(Addresses)]
  /\ status = [p \in Process |-> [l \in Locks |-> IF p = Manager(l) THEN "free" ELSE "elsewhere"]]
  /\ successor = [p \in Process |-> [l \in Locks |-> {}]] /\ tail = [l \in Locks |-> Manager(l)]
  /\ clock = [p \in Process |-> Zero(Process)] /\ log = [p \in Process |-> {}] /\ stamp = [p \in Process |-> Zero(Addresses)]
  /\ collected = Zero(Process) /\ awaited = Zero(Process) /\ acks = Zero(Process) /\ msgs = {}
  /\ holders = [l \in Locks |-> {}] /\ writes = [p \in Process |-> <<>>] /\ read = <<>>
  /\ seen = [p \in Process |-> {}] /\ passed = [l \in Locks |-> {}]

Message(type, from, to, body) == [type |-> type, from |-> from, to |-> to, body |-> body]
ToOthers(type, p, body)       == {Message(type, p, q, body) : q \in Others(p)}

Operation(p) == Program[p][pc[p] + 1]
IsNext(p, kind) == ~blocked[p] /\ pc[p] < Len(Program[p]) /\ Operation(p)[1] = kind
Begin(p, blocks) == pc' = [pc EXCEPT ![p] = @ + 1] /\ blocked' = [blocked EXCEPT ![p] = blocks]

-----------------------------------------------------------------------------
(* Pages. A word is <<address, value>>. *)

Write(p) ==
  /\ IsNext(p, "write") /\ Begin(p, FALSE)
  /\ memory' = [memory EXCEPT ![p][Operation(p)[2]] = Operation(p)[3]]
  /\ writes' = [writes EXCEPT ![p] = Append(@, [address |-> Operation(p)[2], value |-> Operation(p)[3], after |-> seen[p]])]
  /\ seen'   = [seen EXCEPT ![p] = @ \cup {<<p, Len(writes[p]) + 1>>}]
  /\ read'   = <<>>
  /\ UNCHANGED <<twin, locks, diffs, collected, awaited, acks, msgs, holders, passed>>

Read(p) ==
  /\ IsNext(p, "read") /\ Begin(p, FALSE)
  /\ read' = <<p, Operation(p)[2], memory[p][Operation(p)[2]]>>
  /\ UNCHANGED <<pages, locks, diffs, collected, awaited, acks, msgs, holders, writes, seen, passed>>

Changed(p) == {<<a, memory[p][a]>> : a \in {b \in Addresses : memory[p][b] # twin[p][b]}}

\* A remote word replaces that of the twin, and that of the page unless p has changed it.
Apply(p, words) ==
  LET new == [a \in Addresses |-> IF \E w \in words : w[1] = a THEN (CHOOSE w \in words : w[1] = a)[2] ELSE twin[p][a]]
  IN  /\ twin'   = [twin EXCEPT ![p] = new]
      /\ memory' = [memory EXCEPT ![p] = [a \in Addresses |-> IF memory[p][a] = twin[p][a] THEN new[a] ELSE memory[p][a]]]

-----------------------------------------------------------------------------
(* The log of the lazy protocol. *)

Sum(c) == Cardinality(UNION {{<<q, i>> : i \in 1 .. c[q]} : q \in Process})

\* One diff for each changed page, in the order of the pages.
NewEntries(p) ==
  LET Page(w) == IF Split THEN w[1] ELSE w[1] \div PageWords
      changed == {Page(w) : w \in Changed(p)}
      Rank(g) == Cardinality({h \in changed : h <= g})
  IN  {[author |-> p, number |-> clock[p][p] + Rank(g), stamp |-> (Sum(clock[p]) + Rank(g)) * N + p,
        words |-> {w \in Changed(p) : Page(w) = g}] : g \in changed}

ClockWith(p, entries) == [q \in Process |-> Max({clock[p][q]} \cup {e.number : e \in {f \in entries : f.author = q}})]
StampWith(p, entries) == [a \in Addresses |-> Max({stamp[p][a]} \cup {e.stamp : e \in {f \in entries : \E w \in f.words : w[1] = a}})]

Log(p, entries) ==
  /\ clock' = [clock EXCEPT ![p] = ClockWith(p, entries)]
  /\ stamp' = [stamp EXCEPT ![p] = StampWith(p, entries)]
  /\ log'   = [log EXCEPT ![p] = @ \cup entries]

\* `lock` is {l} in a grant of l, and {} in a collection.
Diffs(p, q, lock, target, known, entries) ==
  LET lacking == {e \in entries : known[e.author] < e.number /\ e.number <= target[e.author]}
      first   == {e \in lacking : \A f \in lacking : e.author < f.author \/ (e.author = f.author /\ e.number <= f.number)}
  IN  Message("Diffs", p, q, [lock |-> lock, target |-> target, entries |-> IF Split THEN first ELSE lacking])

\* Sends `sent`, and starts a collection up to the diff `last` of p if p waits for no other one.
Collect(p, last, waiting, sent) ==
  IF Collects /\ waiting = 0 /\ last > collected[p]
  THEN /\ collected' = [collected EXCEPT ![p] = last]
       /\ awaited'   = [awaited EXCEPT ![p] = N - 1]
       /\ msgs'      = sent \cup ToOthers("Diffs", p, [lock |-> {}, target |-> [Zero(Process) EXCEPT ![p] = last], entries |-> {}])
  ELSE awaited' = [awaited EXCEPT ![p] = waiting] /\ msgs' = sent /\ UNCHANGED collected

Without(entries, author, last) == {e \in entries : e.author # author \/ e.number > last}

-----------------------------------------------------------------------------
(* Locks. *)

\* The grant of the request w by a process p that has this clock and this log.
Grant(p, w, c, entries) ==
  IF Lazy THEN Diffs(p, w.process, {w.lock}, c, w.known, entries) ELSE Message("Grant", p, w.process, [granted |-> w.lock])

Hold(p, l) ==
  /\ status'  = [status EXCEPT ![p][l] = "held"]
  /\ holders' = [holders EXCEPT ![l] = @ \cup {p}]
  /\ seen'    = [seen EXCEPT ![p] = @ \cup passed[l]]
  /\ read'    = <<>>
  /\ UNCHANGED <<successor, tail, writes, passed>>

Unlock(p, l) ==
  /\ status'    = [status EXCEPT ![p][l] = IF successor[p][l] = {} THEN "free" ELSE "elsewhere"]
  /\ successor' = [successor EXCEPT ![p][l] = {}]
  /\ UNCHANGED tail

Forwarded(p, w, rest) ==
  IF status[p][w.lock] = "free"
  THEN status' = [status EXCEPT ![p][w.lock] = "elsewhere"] /\ msgs' = rest \cup {Grant(p, w, clock[p], log[p])} /\ UNCHANGED successor
  ELSE successor' = [successor EXCEPT ![p][w.lock] = {w}] /\ msgs' = rest /\ UNCHANGED status

Enqueue(p, w, rest) ==
  /\ tail' = [tail EXCEPT ![w.lock] = w.process]
  /\ IF tail[w.lock] = p
     THEN Forwarded(p, w, rest)
     ELSE msgs' = rest \cup {Message("Forward", p, tail[w.lock], w)} /\ UNCHANGED <<status, successor>>

Acquire(p) ==
  /\ IsNext(p, "acquire")
  /\ LET l == Operation(p)[2]
         w == [lock |-> l, process |-> p, known |-> clock[p]]
     IN  IF status[p][l] = "free" THEN Begin(p, FALSE) /\ Hold(p, l) /\ UNCHANGED msgs
         ELSE /\ Begin(p, TRUE) /\ UNCHANGED history
              /\ IF p = Manager(l) THEN Enqueue(p, w, msgs)
                 ELSE msgs' = msgs \cup {Message("Request", p, Manager(l), w)} /\ UNCHANGED locks
  /\ UNCHANGED <<pages, diffs, collected, awaited, acks>>

OnRequest(m) == m.type = "Request" /\ Enqueue(m.to, m.body, msgs \ {m}) /\ UNCHANGED <<program, pages, diffs, collected, awaited, acks, history>>
OnForward(m) == m.type = "Forward" /\ Forwarded(m.to, m.body, msgs \ {m}) /\ UNCHANGED <<program, pages, tail, diffs, collected, awaited, acks, history>>

-----------------------------------------------------------------------------
(* Releases, and the transfer of their diffs. *)

\* Also an eager release without changes.
ReleaseAtOnce(p, l) ==
  LET new == NewEntries(p)
      c   == ClockWith(p, new)
  IN  /\ Begin(p, FALSE) /\ Log(p, new) /\ Unlock(p, l)
      /\ Collect(p, c[p], awaited[p], msgs \cup {Grant(p, w, c, log[p] \cup new) : w \in successor[p][l]})

ReleaseAndPush(p) ==
  LET updates == UNION {ToOthers("Update", p, [words |-> words]) : words \in IF Split THEN {{w} : w \in Changed(p)} ELSE {Changed(p)}}
  IN  /\ Begin(p, TRUE)
      /\ msgs'    = msgs \cup updates
      /\ awaited' = [awaited EXCEPT ![p] = Cardinality(updates)]
      /\ UNCHANGED <<locks, diffs, collected>>

Release(p) ==
  /\ IsNext(p, "release")
  /\ IF Lazy \/ Changed(p) = {} THEN ReleaseAtOnce(p, Operation(p)[2]) ELSE ReleaseAndPush(p)
  /\ twin'    = [twin EXCEPT ![p] = memory[p]]
  /\ holders' = [holders EXCEPT ![Operation(p)[2]] = @ \ {p}]
  /\ passed'  = [passed EXCEPT ![Operation(p)[2]] = seen[p]]
  /\ read'    = <<>>
  /\ UNCHANGED <<memory, acks, writes, seen>>

Acquired(p, l) == blocked' = [blocked EXCEPT ![p] = FALSE] /\ Hold(p, l) /\ UNCHANGED <<pc, acks>>
Acknowledge(m) == acks' = [acks EXCEPT ![m.from] = @ + 1] /\ UNCHANGED <<program, locks, history>>

OnGrant(m)  == m.type = "Grant" /\ Acquired(m.to, m.body.granted) /\ msgs' = msgs \ {m} /\ UNCHANGED <<pages, diffs>>
OnUpdate(m) == m.type = "Update" /\ Apply(m.to, m.body.words) /\ Acknowledge(m) /\ msgs' = msgs \ {m} /\ UNCHANGED diffs

OnDiffs(m) ==
  /\ m.type = "Diffs"
  /\ LET p   == m.to
         new == {e \in m.body.entries : e.number > clock[p][e.author]}
         c   == ClockWith(p, new)
     IN  /\ Log(p, new)
         /\ Apply(p, UNION {{w \in e.words : StampWith(p, new)[w[1]] = e.stamp} : e \in new})
         /\ IF \A q \in Process : m.body.target[q] <= c[q]
            THEN /\ msgs' = msgs \ {m}
                 /\ IF m.body.lock = {} THEN Acknowledge(m) ELSE \E l \in m.body.lock : Acquired(p, l)
            ELSE /\ msgs' = (msgs \ {m}) \cup {Message("Fetch", p, m.from, [lock |-> m.body.lock, target |-> m.body.target, known |-> c])}
                 /\ UNCHANGED <<program, locks, acks, history>>

OnFetch(m) ==
  /\ m.type = "Fetch"
  /\ msgs' = (msgs \ {m}) \cup {Diffs(m.to, m.from, m.body.lock, m.body.target, m.body.known, log[m.to])}
  /\ UNCHANGED <<program, pages, locks, diffs, acks, history>>

OnDiscard(m) ==
  /\ m.type = "Discard"
  /\ log'  = [log EXCEPT ![m.to] = Without(@, m.from, m.body.last)]
  /\ msgs' = msgs \ {m}
  /\ UNCHANGED <<program, pages, locks, clock, stamp, acks, history>>

Transfer(m) == (OnGrant(m) \/ OnUpdate(m) \/ OnDiffs(m) \/ OnFetch(m) \/ OnDiscard(m)) /\ UNCHANGED <<collected, awaited>>

FinishCollection(p) ==
  /\ log' = [log EXCEPT ![p] = Without(@, p, collected[p])]
  /\ Collect(p, clock[p][p], 0, msgs \cup ToOthers("Discard", p, [last |-> collected[p]]))
  /\ UNCHANGED <<blocked, locks>>

FinishRelease(p, l) ==
  /\ Unlock(p, l)
  /\ blocked' = [blocked EXCEPT ![p] = FALSE]
  /\ awaited' = [awaited EXCEPT ![p] = 0]
  /\ msgs'    = msgs \cup {Grant(p, w, clock[p], log[p]) : w \in successor[p][l]}
  /\ UNCHANGED <<log, collected>>

OnAcknowledgement(p) ==
  /\ acks[p] > 0
  /\ acks' = [acks EXCEPT ![p] = @ - 1]
  /\ IF awaited[p] > 1 THEN awaited' = [awaited EXCEPT ![p] = @ - 1] /\ UNCHANGED <<blocked, locks, log, collected, msgs>>
     ELSE IF Lazy THEN FinishCollection(p) ELSE FinishRelease(p, Program[p][pc[p]][2])
  /\ UNCHANGED <<pc, pages, clock, stamp, history>>

NextAccess      == \E p \in Process : Read(p) \/ Write(p)
NextAcquire     == \E p \in Process : Acquire(p)
NextRelease     == \E p \in Process : Release(p)
NextRequest     == \E m \in msgs : OnRequest(m)
NextForward     == \E m \in msgs : OnForward(m)
NextTransfer    == \E m \in msgs : Transfer(m)
NextAcknowledge == \E p \in Process : OnAcknowledgement(p)

Next ==
  \/ NextAccess
  \/ NextAcquire
  \/ NextRelease
  \/ NextRequest
  \/ NextForward
  \/ NextTransfer
  \/ NextAcknowledge

Spec == Init /\ [][Next]_vars /\ WF_vars(Next)

-----------------------------------------------------------------------------

Operations == UNION {{Program[p][i] : i \in 1 .. Len(Program[p])} : p \in Process}

Problem == INSTANCE ReleaseConsistency WITH
  Values    <- {operation[3] : operation \in {o \in Operations : o[1] = "write"}},
  MaxWrites <- Max({Len(Program[p]) : p \in Process})

IsReleaseConsistent == Problem!Spec
OneCopyOfEachLock   == \A l \in Locks : Cardinality({p \in Process : status[p][l] # "elsewhere"}) <= 1
Terminates          == <>(\A p \in Process : pc[p] = Len(Program[p]) /\ ~blocked[p])
DiscardsAllDiffs    == <>[](Collects => \A p \in Process : log[p] = {})

NoNeededDiffIsDiscarded ==
  \A p, q, author \in Process : \A i \in clock[q][author] + 1 .. clock[p][author] : \E e \in log[p] : e.author = author /\ e.number = i

ReleasedWritesAreEverywhere == (\A p \in Process : ~blocked[p]) => \A p, q \in Process : twin[p] = twin[q]

=============================================================================
