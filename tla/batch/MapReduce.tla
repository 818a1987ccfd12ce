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
  failures,     \* <<task, n>> for the nth failed attempt of a task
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
Report(w, state) == [from |-> w, attempt |-> state.attempt, finished |-> state.finished]

Init ==
  /\ job = "none" /\ committed = {} /\ failed = FALSE
  /\ mapped = {} /\ failures = {}
  /\ slot = [w \in Worker |-> Free("unavailable", 0)]
  /\ worker = [w \in Worker |-> Resting(0, {})]
  /\ assigns = {}
  /\ reports = {Report(w, Resting(0, {})) : w \in Worker}
  /\ down = {} /\ suspicions = 0 /\ fetches = 0 /\ crashes = 0

-----------------------------------------------------------------------------
(* The coordinator *)

Without(all, done) == {i \in all : \A d \in done : d.index # i}
IsRunning(j, c, f) == j = "current" /\ ~f /\ Without(0 .. R-1, c) # {}

\* If worker w is idle, it gets an open task that no worker has, or else one that only stragglers have.
Offer(s, w, phase, open, inputs) ==
  LET Copies(i) == {v \in Worker : \E a \in s[v].assignment : a.task = [phase |-> phase, index |-> i]}
      fresh     == {i \in open : Copies(i) = {}}
      late      == {i \in open : \A v \in Copies(i) : s[v].status = "straggling"}
      task      == [phase |-> phase, index |-> Min(IF fresh = {} THEN late ELSE fresh)]
      attempt   == s[w].attempt + 1
  IN IF s[w].status # "idle" \/ late = {} THEN s
     ELSE [s EXCEPT ![w] = [status |-> "assigned", attempt |-> attempt,
                            assignment |-> {[to |-> w, attempt |-> attempt, task |-> task, inputs |-> inputs]}]]

RECURSIVE OfferFrom(_, _, _, _, _)
OfferFrom(s, w, phase, open, inputs) ==
  IF w > N THEN s ELSE OfferFrom(Offer(s, w, phase, open, inputs), w + 1, phase, open, inputs)

\* Ends a step with the given job, commits, failure, map output and slots, and assigns tasks. Reduces wait for all maps.
Schedule(j, c, f, m, slots) ==
  /\ job' = j /\ committed' = c /\ failed' = f
  /\ mapped' = IF IsRunning(j, c, f) THEN m ELSE {}
  /\ slot' = IF ~IsRunning(j, c, f) THEN slots
             ELSE IF Without(0 .. M-1, m) # {} THEN OfferFrom(slots, 1, "map", Without(0 .. M-1, m), {})
             ELSE OfferFrom(slots, 1, "reduce", Without(0 .. R-1, c), {d.file : d \in m})
  /\ assigns' = assigns \cup UNION {slot'[v].assignment : v \in Worker}

NotAt(w) == {d \in mapped : d.file.worker # w}

Submit ==
  /\ 0 \notin down /\ job = "none"
  /\ Schedule("current", committed, failed, mapped, slot)
  /\ UNCHANGED <<failures, worker, reports, down, suspicions, fetches, crashes>>

\* A report that is older than the worker's assignment causes only a retransmission, which changes nothing here.
Receive(r) ==
  LET w      == r.from
      ours   == {o \in r.finished : \E a \in slot[w].assignment : a.task = o.task}
      needed == {o \in ours : /\ IsRunning(job, committed, failed)
                              /\ \A d \in (IF o.task.phase = "map" THEN mapped ELSE committed) : d.index # o.task.index}
      Done(phase) == {[index |-> o.task.index, file |-> Only(o.file)] :
                        o \in {p \in needed : p.kind = "done" /\ p.task.phase = phase}}
      lost   == UNION {o.holder : o \in needed}
      again  == {o.task : o \in {p \in needed : p.kind = "failed"}}
      counts == failures \cup {<<t, 1 + Cardinality({x \in failures : x[1] = t})>> : t \in again}
      c      == committed \cup Done("reduce")
      f      == failed \/ \E x \in counts : x[2] = MaxAttempts
      status == IF \E o \in ours : o.kind = "failed" THEN "unavailable" ELSE "idle"
      latest == IF r.attempt > slot[w].attempt THEN r.attempt ELSE slot[w].attempt
  IN /\ 0 \notin down
     /\ \A a \in slot[w].assignment : r.attempt >= a.attempt
     /\ failures' = IF IsRunning(job, c, f) THEN counts ELSE {}
     /\ Schedule(job, c, f, {d \in mapped : d.file.worker \notin lost} \cup Done("map"),
                 [slot EXCEPT ![w] = Free(status, latest)])
     /\ UNCHANGED <<worker, reports, down, suspicions, fetches, crashes>>

Suspect(w) ==
  /\ 0 \notin down /\ suspicions < MaxSuspicions /\ suspicions' = suspicions + 1
  /\ Schedule(job, committed, failed, NotAt(w), [slot EXCEPT ![w] = Free("unavailable", slot[w].attempt)])
  /\ UNCHANGED <<failures, worker, reports, down, fetches, crashes>>

Straggle(w) ==
  /\ Backups /\ slot[w].status = "assigned"
  /\ Schedule(job, committed, failed, mapped, [slot EXCEPT ![w].status = "straggling"])
  /\ UNCHANGED <<failures, worker, reports, down, suspicions, fetches, crashes>>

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
     THEN mapped' = {} /\ failures' = {} /\ slot' = [w \in Worker |-> Free("unavailable", 0)] /\ UNCHANGED worker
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

FailsOnlyIfMapPanics == failed => Panics

Termination == <>(job = "acknowledged")

\* Must be violated: a task runs more than once.
MapsRunOnce == \A a, b \in assigns : a.task = b.task /\ a.task.phase = "map" => a = b

=============================================================================
