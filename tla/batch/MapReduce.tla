----------------------------- MODULE MapReduce -----------------------------
(* MapReduce, for one job: the coordinator's task table, re-execution, backup tasks and the commit of each partition.

   Source: Rudder, Distributed Systems (BU CS351, 2025), section 2.10.

   Model: process 0 is the coordinator. Processes crash and recover. Every message that was sent may arrive at any later
   time, any number of times. A file holds one number: the map of split s writes 3^s, and a reduce adds its inputs, so
   the sum shows how often each split was counted. An optional value is a set of at most one element. *)

EXTENDS Naturals, FiniteSets

CONSTANTS
  N,            \* the number of workers: 1 .. N
  M,            \* the number of splits: 0 .. M-1
  R,            \* the number of partitions: 0 .. R-1
  MaxAttempts,  \* the number of failed attempts of a task at which the job fails
  Panics,       \* whether every map fails
  Backups,      \* whether tasks may be slow enough for backups
  MaxSuspicions,
  MaxFailedFetches,
  MaxCrashes

VARIABLES
  job,          \* saved: "none", "current" or "acknowledged"
  committed,    \* saved: the committed partitions, each with its file
  failed,       \* saved: whether the job has failed
  mapped,       \* the splits that have map output, each with its file
  failures,     \* counted: <<task, n>> for the nth counted failure of a task; at: <<task, w, n>> for its nth failure
                \* at worker w; strikes[w]: the consecutive failures of w, which is excluded at 2
  slot,         \* slot[w]: what the coordinator knows about worker w
  worker,       \* worker[w]: its last attempt (saved), and the assignment that it runs or the outcome that it reports
  assigns,      \* the assignments that were sent
  reports,      \* the reports of idle workers that were sent
  down, suspicions, fetches, crashes

saved == <<job, committed, failed>>
table == <<mapped, failures, slot>>
vars  == <<job, committed, failed, mapped, failures, slot, worker, assigns, reports, down,
           suspicions, fetches, crashes>>

Worker == 1 .. N
Min(S) == CHOOSE x \in S : \A y \in S : x <= y
Only(S) == CHOOSE x \in S : TRUE
Weight(s) == 3^s

Free(status, attempt) == [status |-> status, attempt |-> attempt, assignment |-> {}]
Resting(attempt, finished) == [attempt |-> attempt, running |-> {}, finished |-> finished]
NoFailures == [counted |-> {}, at |-> {}, strikes |-> [w \in Worker |-> 0]]
Report(w, state) == [from |-> w, attempt |-> state.attempt, finished |-> state.finished]

Init ==
  /\ job = "none" /\ committed = {} /\ failed = FALSE
  /\ mapped = {} /\ failures = NoFailures
  /\ slot = [w \in Worker |-> Free("unavailable", 0)]
  /\ worker = [w \in Worker |-> Resting(0, {})]
  /\ assigns = {}
  /\ reports = {Report(w, Resting(0, {})) : w \in Worker}
  /\ down = {} /\ suspicions = 0 /\ fetches = 0 /\ crashes = 0

-----------------------------------------------------------------------------
(* The coordinator *)

Without(all, done) == {i \in all : \A d \in done : d.index # i}
IsRunning(j, c, f) == j = "current" /\ ~f /\ Without(0 .. R-1, c) # {}

FailuresAt(h, t, w) == Cardinality({x \in h.at : x[1] = t /\ x[2] = w})
Penalty(h, t, w) == 2 * FailuresAt(h, t, w) + (IF h.strikes[w] = 2 THEN 1 ELSE 0)
HasBetter(h, s, t, w, statuses) == \E v \in Worker : s[v].status \in statuses /\ Penalty(h, t, v) < Penalty(h, t, w)

\* Adds the failure of the optional task at worker w. It is not counted while a live worker has a lower penalty.
Charge(h, s, tasks, w) ==
  IF tasks = {} THEN h
  ELSE LET t == Only(tasks)
           n == Cardinality({x \in h.counted : x[1] = t})
       IN [counted |-> IF HasBetter(h, s, t, w, {"idle", "assigned", "straggling"}) THEN h.counted
                       ELSE h.counted \cup {<<t, n + 1>>},
           at      |-> h.at \cup {<<t, w, Min({MaxAttempts, FailuresAt(h, t, w) + 1})>>},
           strikes |-> [h.strikes EXCEPT ![w] = Min({2, @ + 1})]]

\* If worker w is idle, it gets an open task that no worker has, or else one that only stragglers have. It gets none
\* that a timely worker is better for.
Offer(s, h, w, phase, open, inputs) ==
  LET Task(i)   == [phase |-> phase, index |-> i]
      Copies(i) == {v \in Worker : \E a \in s[v].assignment : a.task = Task(i)}
      suitable  == {i \in open : ~HasBetter(h, s, Task(i), w, {"idle", "assigned"})}
      fresh     == {i \in suitable : Copies(i) = {}}
      late      == {i \in suitable : \A v \in Copies(i) : s[v].status = "straggling"}
      task      == Task(Min(IF fresh = {} THEN late ELSE fresh))
      attempt   == s[w].attempt + 1
  IN IF s[w].status # "idle" \/ late = {} THEN s
     ELSE [s EXCEPT ![w] = [status |-> "assigned", attempt |-> attempt,
                            assignment |-> {[to |-> w, attempt |-> attempt, task |-> task, inputs |-> inputs]}]]

RECURSIVE OfferFrom(_, _, _, _, _, _)
OfferFrom(s, h, w, phase, open, inputs) ==
  IF w > N THEN s ELSE OfferFrom(Offer(s, h, w, phase, open, inputs), h, w + 1, phase, open, inputs)

\* Ends a step with the given job, commits, failures, map output and slots, and assigns tasks. Reduces wait for all maps.
Schedule(j, c, h, m, slots) ==
  LET f == failed \/ \E x \in h.counted : x[2] = MaxAttempts
  IN /\ job' = j /\ committed' = c /\ failed' = f
     /\ mapped' = IF IsRunning(j, c, f) THEN m ELSE {}
     /\ failures' = IF IsRunning(j, c, f) THEN h ELSE NoFailures
     /\ slot' = IF ~IsRunning(j, c, f) THEN slots
                ELSE IF Without(0 .. M-1, m) # {} THEN OfferFrom(slots, h, 1, "map", Without(0 .. M-1, m), {})
                ELSE OfferFrom(slots, h, 1, "reduce", Without(0 .. R-1, c), {d.file : d \in m})
     /\ assigns' = assigns \cup UNION {slot'[v].assignment : v \in Worker}

NotAt(w) == {d \in mapped : d.file.worker # w}

IsOpen(t, m) ==
  IsRunning(job, committed, failed) /\ \A d \in (IF t.phase = "map" THEN m ELSE committed) : d.index # t.index

Submit ==
  /\ 0 \notin down /\ job = "none"
  /\ Schedule("current", committed, failures, mapped, slot)
  /\ UNCHANGED <<worker, reports, down, suspicions, fetches, crashes>>

\* A report that is older than the worker's assignment causes only a retransmission, which changes nothing here. One
\* without an outcome shows that the worker has restarted.
Receive(r) ==
  LET w      == r.from
      lapsed == {[task |-> a.task, kind |-> "failed", file |-> {}, holder |-> {}] : a \in slot[w].assignment}
      ours   == IF r.finished = {} THEN lapsed ELSE {o \in r.finished : \E a \in slot[w].assignment : a.task = o.task}
      needed == {o \in ours : IsOpen(o.task, mapped)}
      Done(phase) == {[index |-> o.task.index, file |-> Only(o.file)] :
                        o \in {p \in needed : p.kind = "done" /\ p.task.phase = phase}}
      lost   == (UNION {o.holder : o \in needed}) \cap {d.file.worker : d \in mapped}
      status == IF \E o \in ours : o.kind = "failed" THEN "unavailable" ELSE "idle"
      latest == IF r.attempt > slot[w].attempt THEN r.attempt ELSE slot[w].attempt
      slots  == [slot EXCEPT ![w] = Free(status, latest)]
      h      == Charge(failures, slots, {o.task : o \in {p \in needed : p.kind = "failed" \/ lost # {}}}, w)
      Strikes(v) == IF v \in lost THEN 2 ELSE IF v = w /\ \E o \in needed : o.kind = "done" THEN 0 ELSE h.strikes[v]
  IN /\ 0 \notin down
     /\ \A a \in slot[w].assignment : r.attempt >= a.attempt
     /\ Schedule(job, committed \cup Done("reduce"), [h EXCEPT !.strikes = [v \in Worker |-> Strikes(v)]],
                 {d \in mapped : d.file.worker \notin lost} \cup Done("map"), slots)
     /\ UNCHANGED <<worker, reports, down, suspicions, fetches, crashes>>

Suspect(w) ==
  LET slots == [slot EXCEPT ![w] = Free("unavailable", slot[w].attempt)]
      tasks == {t \in {a.task : a \in slot[w].assignment} : IsOpen(t, NotAt(w))}
  IN /\ 0 \notin down /\ suspicions < MaxSuspicions /\ suspicions' = suspicions + 1
     /\ Schedule(job, committed, Charge(failures, slots, tasks, w), NotAt(w), slots)
     /\ UNCHANGED <<worker, reports, down, fetches, crashes>>

Straggle(w) ==
  /\ Backups /\ slot[w].status = "assigned"
  /\ Schedule(job, committed, failures, mapped, [slot EXCEPT ![w].status = "straggling"])
  /\ UNCHANGED <<worker, reports, down, suspicions, fetches, crashes>>

Acknowledge ==
  /\ 0 \notin down /\ job = "current" /\ ~IsRunning(job, committed, failed)
  /\ job' = "acknowledged" /\ committed' = {} /\ failed' = FALSE
  /\ UNCHANGED <<table, worker, assigns, reports, down, suspicions, fetches, crashes>>

-----------------------------------------------------------------------------
(* The workers *)

Start(a) ==
  /\ a.to \notin down /\ worker[a.to].running = {} /\ a.attempt > worker[a.to].attempt
  /\ worker' = [worker EXCEPT ![a.to] = [attempt |-> a.attempt, running |-> {a}, finished |-> {}]]
  /\ UNCHANGED <<saved, table, assigns, reports, down, suspicions, fetches, crashes>>

End(a, kind, file, holder) ==
  LET state == Resting(a.attempt, {[task |-> a.task, kind |-> kind, file |-> file, holder |-> holder]})
  IN /\ worker'  = [worker EXCEPT ![a.to] = state]
     /\ reports' = reports \cup {Report(a.to, state)}

RECURSIVE Sum(_)
Sum(files) == IF files = {} THEN 0 ELSE Only(files).sum + Sum(files \ {Only(files)})

Finish(w) ==
  /\ \E a \in worker[w].running :
       LET sum == IF a.task.phase = "map" THEN Weight(a.task.index) ELSE Sum(a.inputs)
       IN IF Panics THEN End(a, "failed", {}, {})
          ELSE End(a, "done", {[sum |-> sum, worker |-> w, attempt |-> a.attempt]}, {})
  /\ UNCHANGED <<saved, table, assigns, down, suspicions, fetches, crashes>>

\* The connection from w to the holder times out, which matters only if w runs a reduce.
FetchFails(w, holder) ==
  /\ w \notin down /\ fetches < MaxFailedFetches /\ fetches' = fetches + 1
  /\ IF \E a \in worker[w].running : a.task.phase = "reduce"
     THEN End(Only(worker[w].running), "unreachable", {}, {holder})
     ELSE UNCHANGED <<worker, reports>>
  /\ UNCHANGED <<saved, table, assigns, down, suspicions, crashes>>

-----------------------------------------------------------------------------
(* Crashes *)

Crash(p) ==
  /\ p \notin down /\ crashes < MaxCrashes /\ crashes' = crashes + 1
  /\ down' = down \cup {p}
  /\ IF p = 0
     THEN /\ mapped' = {} /\ failures' = NoFailures /\ slot' = [w \in Worker |-> Free("unavailable", 0)]
          /\ UNCHANGED worker
     ELSE worker' = [worker EXCEPT ![p] = Resting(worker[p].attempt, {})] /\ UNCHANGED table
  /\ UNCHANGED <<saved, assigns, reports, suspicions, fetches>>

Recover(p) ==
  /\ p \in down /\ down' = down \ {p}
  /\ reports' = IF p = 0 THEN reports ELSE reports \cup {Report(p, worker[p])}
  /\ UNCHANGED <<saved, table, worker, assigns, suspicions, fetches, crashes>>

\* Each action by a name without parameters, so that a tool can ask which of them allows a given step.
NextSubmit      == Submit
NextReceive     == \E r \in reports : Receive(r)
NextSuspect     == \E w \in Worker : Suspect(w)
NextStraggle    == \E w \in Worker : Straggle(w)
NextAcknowledge == Acknowledge
NextStart       == \E a \in assigns : Start(a)
NextFinish      == \E w \in Worker : Finish(w)
NextFetchFails  == \E w, holder \in Worker : FetchFails(w, holder)
NextCrash       == \E p \in 0 .. N : Crash(p)
NextRecover     == \E p \in 0 .. N : Recover(p)

Next ==
  \/ NextSubmit
  \/ NextReceive
  \/ NextSuspect
  \/ NextStraggle
  \/ NextAcknowledge
  \/ NextStart
  \/ NextFinish
  \/ NextFetchFails
  \/ NextCrash
  \/ NextRecover

Spec == Init /\ [][Next]_vars

\* An idle worker repeats its latest report, so that one eventually arrives.
Heartbeat(w) == w \notin down /\ worker[w].running = {} /\ Receive(Report(w, worker[w]))

FairSpec ==
  /\ Spec
  /\ WF_vars(Submit) /\ WF_vars(Acknowledge) /\ WF_vars(NextStart) /\ WF_vars(NextRecover)
  /\ \A w \in Worker : WF_vars(Finish(w)) /\ WF_vars(Heartbeat(w))

-----------------------------------------------------------------------------
(* Properties *)

\* 3^0 + ... + 3^(M-1): each split counts once.
Sequential == \A d \in committed : 2 * d.file.sum + 1 = Weight(M)

OneFilePerPartition == \A d, e \in committed : d.index = e.index => d = e

CommitsStay == [][job' = "current" => committed \subseteq committed']_vars

FailsOnlyIfMapPanics == failed => Panics \/ suspicions + fetches + crashes >= MaxAttempts

Termination == <>(job = "acknowledged")

\* Must be violated: a task runs more than once.
MapsRunOnce == \A a, b \in assigns : a.task = b.task /\ a.task.phase = "map" => a = b

=============================================================================
