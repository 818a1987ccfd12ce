------------------------------- MODULE Masking ------------------------------
(* A safe register on masking quorums: a read returns the latest version that more than F replicas report.

   Source: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), section 6.1.2.

   Model: asynchronous, without crashes; every message that was sent may arrive at any later time, any number of
   times. Process 0 writes the versions 1, 2, ..., and there is one read. The last process is Byzantine, and may send
   any reply. A process handles a message to itself within the step that sends it. *)

EXTENDS Naturals, FiniteSets

CONSTANTS
  N,
  F,       \* the number of Byzantine processes for which the others are configured
  Reader,
  Writes

VARIABLES
  stored,    \* stored[p]: the version at a correct replica, or 0
  holders,   \* the replicas that have acknowledged the pending write; empty if there is none
  answered,  \* the replicas that have answered the pending read; empty if there is none
  reports,   \* reports[v]: how many of them have reported the version v
  replies,   \* the replies of correct replicas; the requests follow from `stored[0]` and `began`
  began,     \* history: the number of complete writes when the read began, as a set
  returned   \* history: the result of the read and the number of writes begun by then, as a set

reader == <<answered, reports, began, returned>>
vars   == <<stored, holders, replies, reader>>

Byzantine   == N - 1
Correct     == 0 .. N - 2
Version     == 1 .. Writes + 1
NoReports   == [v \in Version |-> 0]
IsQuorum(S) == 2 * Cardinality(S) > N + 2 * F
Max(S)      == CHOOSE v \in S : \A w \in S : w <= v

Reply(type, p, v)      == [type |-> type, from |-> p, version |-> v]
HasReplied(type, p, v) == p = Byzantine \/ Reply(type, p, v) \in replies

Init ==
  /\ stored = [p \in Correct |-> 0] /\ holders = {} /\ replies = {}
  /\ answered = {} /\ reports = NoReports /\ began = {} /\ returned = {}

Write ==
  /\ holders = {} /\ stored[0] < Writes
  /\ stored' = [stored EXCEPT ![0] = @ + 1] /\ holders' = {0}
  /\ UNCHANGED <<replies, reader>>

Store(p, v) ==
  /\ stored' = [stored EXCEPT ![p] = Max({@, v})]
  /\ replies' = replies \cup {Reply("stored", p, v)}
  /\ UNCHANGED <<holders, reader>>

Count(p) ==
  /\ holders # {} /\ HasReplied("stored", p, stored[0])
  /\ holders' = IF IsQuorum(holders \cup {p}) THEN {} ELSE holders \cup {p}
  /\ UNCHANGED <<stored, replies, reader>>

Report(p, v) ==
  LET counts == [w \in Version |-> reports[w] + (IF w = v THEN 1 ELSE 0)]
  IN  /\ IF IsQuorum(answered \cup {p})
         THEN /\ returned' = {[value |-> Max({0} \cup {w \in Version : counts[w] > F}), writes |-> stored[0]]}
              /\ answered' = {} /\ reports' = NoReports
         ELSE answered' = answered \cup {p} /\ reports' = counts /\ UNCHANGED returned
      /\ UNCHANGED <<stored, holders, replies>>

Read == began = {} /\ began' = {IF holders = {} THEN stored[0] ELSE stored[0] - 1} /\ Report(Reader, stored[Reader])

Answer(p) ==
  /\ began # {} /\ replies' = replies \cup {Reply("answer", p, stored[p])}
  /\ UNCHANGED <<stored, holders, reader>>

Collect(p, v) == answered # {} /\ p \notin answered /\ HasReplied("answer", p, v) /\ Report(p, v) /\ UNCHANGED began

NextWrite   == Write
NextStore   == \E p \in Correct \ {0} : \E v \in 1 .. stored[0] : Store(p, v)
NextCount   == \E p \in 0 .. N - 1 : Count(p)
NextRead    == Read
NextAnswer  == \E p \in Correct \ {Reader} : Answer(p)
NextCollect == \E p \in 0 .. N - 1 : \E v \in Version \cup {0} : Collect(p, v)

Next ==
  \/ NextWrite
  \/ NextStore
  \/ NextCount
  \/ NextRead
  \/ NextAnswer
  \/ NextCollect

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

Safeness == \A r \in returned : r.writes \in began => r.value = r.writes

NoCreation == \A r \in returned : r.value <= r.writes

\* Must be violated: during a write, no version may have enough reports.
Regularity == \A r \in returned : \A complete \in began : r.value >= complete

=============================================================================
