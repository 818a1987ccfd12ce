------------------------------- MODULE Batch -------------------------------
(* What the application of a batch coordinator may observe: jobs run one after another, each partition is committed
   once, and a job succeeds only when all of its partitions are committed. Recorded runs are checked against this.

   The contents of the output depend on the job's program, so they are not specified here. *)

EXTENDS Naturals

CONSTANTS
  Jobs,        \* the number of jobs
  Sizes,       \* the numbers of partitions that a job may have
  Outputs

VARIABLES
  job,         \* the number of the latest job, or 0
  partitions,  \* its number of partitions
  committed,   \* <<partition, output>> for each of its commits
  status       \* "running", "succeeded" or "failed"

vars == <<job, partitions, committed, status>>

Init == job = 0 /\ partitions = 0 /\ committed = {} /\ status = "succeeded"

Open == {p \in 0 .. partitions - 1 : \A c \in committed : c[1] # p}

Start ==
  /\ status # "running" /\ job < Jobs
  /\ job' = job + 1 /\ partitions' \in Sizes /\ committed' = {} /\ status' = "running"

Commit ==
  /\ status = "running"
  /\ \E p \in Open, output \in Outputs : committed' = committed \cup {<<p, output>>}
  /\ UNCHANGED <<job, partitions, status>>

End ==
  /\ status = "running"
  /\ status' = IF Open = {} THEN "succeeded" ELSE "failed"
  /\ UNCHANGED <<job, partitions, committed>>

Next ==
  \/ Start
  \/ Commit
  \/ End

Spec == Init /\ [][Next]_vars

CommittedOnce == \A c, d \in committed : c[1] = d[1] => c = d

Complete == status = "succeeded" => Open = {}

=============================================================================
