------------------------------- MODULE ReadOne ------------------------------
(* The read-one write-all register: a write waits for every process that has not crashed, so a read is local.

   Model: fail-stop, that is, crash-stop processes, perfect links and a perfect failure detector. Process 0 writes, and
   handles its message to itself within the step that sends it. *)

EXTENDS RegisterClients

CONSTANTS
  MayCrash,  \* the processes that may crash
  Accurate   \* whether the detector suspects only crashed processes: TRUE

VARIABLES
  value,    \* value[p]: the copy of p
  correct,  \* the processes that the writer has never suspected
  acked,    \* the processes that have acknowledged the pending write; empty if there is none
  crashed,
  msgs      \* the messages in flight to processes that are up

vars == <<value, correct, acked, crashed, msgs, history>>

Writer == 0
Up     == Process \ crashed

Store(p, v) == [type |-> "store", from |-> Writer, to |-> p, value |-> v]
Stored(p)   == [type |-> "stored", from |-> p, to |-> Writer]

Init ==
  /\ value = [p \in Process |-> 0] /\ correct = Process /\ acked = {}
  /\ crashed = {} /\ msgs = {} /\ history = <<>>

ReadLocally(p) ==
  /\ p \in Up /\ HasMore(p) /\ Upcoming(p) = Read
  /\ history' = Completed(Invoked(p), p, value[p])
  /\ UNCHANGED <<value, correct, acked, crashed, msgs>>

\* The write that is pending in the history h completes once all correct processes are among those in S.
Await(h, S) ==
  IF correct' \subseteq S THEN acked' = {} /\ history' = Completed(h, Writer, 0) ELSE acked' = S /\ history' = h

Write ==
  /\ Writer \in Up /\ HasMore(Writer) /\ Upcoming(Writer) # Read
  /\ value' = [value EXCEPT ![Writer] = Upcoming(Writer)]
  /\ msgs' = msgs \cup {Store(p, Upcoming(Writer)) : p \in Up \ {Writer}}
  /\ UNCHANGED <<correct, crashed>>
  /\ Await(Invoked(Writer), {Writer})

Update(m) ==
  /\ m.type = "store"
  /\ value' = [value EXCEPT ![m.to] = m.value]
  /\ msgs' = (msgs \ {m}) \cup (IF Writer \in Up THEN {Stored(m.to)} ELSE {})
  /\ UNCHANGED <<correct, acked, crashed, history>>

Progress(S) == IF IsBusy(Writer) THEN Await(history, S) ELSE UNCHANGED <<acked, history>>

Count(m) ==
  /\ m.type = "stored" /\ msgs' = msgs \ {m}
  /\ UNCHANGED <<value, correct, crashed>>
  /\ Progress(acked \cup {m.from})

Suspect(p) ==
  /\ Writer \in Up /\ p \in correct \ {Writer} /\ (Accurate => p \in crashed)
  /\ correct' = correct \ {p}
  /\ UNCHANGED <<value, crashed, msgs>>
  /\ Progress(acked)

\* The process loses its copy, and any of its messages may be lost.
Crash(p) ==
  /\ p \in Up /\ crashed' = crashed \cup {p} /\ value' = [value EXCEPT ![p] = 0]
  /\ \E lost \in SUBSET {m \in msgs : m.from = p} : msgs' = {m \in msgs \ lost : m.to # p}
  /\ UNCHANGED <<correct, acked, history>>

NextRead    == \E p \in Process : ReadLocally(p)
NextWrite   == Write
NextUpdate  == \E m \in msgs : Update(m)
NextCount   == \E m \in msgs : Count(m)
NextSuspect == \E p \in Process : Suspect(p)
NextCrash   == \E p \in MayCrash : Crash(p)

Next ==
  \/ NextRead
  \/ NextWrite
  \/ NextUpdate
  \/ NextCount
  \/ NextSuspect
  \/ NextCrash

Spec == Init /\ [][Next]_vars /\ WF_vars(NextRead \/ NextWrite \/ NextUpdate \/ NextCount \/ NextSuspect)

-----------------------------------------------------------------------------
(* Properties *)

CorrectProcessesTerminate == <>(\A p \in Up : IsDone(p))

=============================================================================
