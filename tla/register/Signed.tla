-------------------------------- MODULE Signed ------------------------------
(* A regular register on Byzantine quorums: the writer signs each version, and a read returns the latest version with a
   valid signature that a quorum reports.

   Model: asynchronous, without crashes; every message that was sent may arrive at any later time, any number of times.
   Process 0 writes the values 1, 2, ..., so a value is also its timestamp. The last process is Byzantine: it may send
   any message, but can sign none in the writer's name. A process handles a message to itself within the step that
   sends it, and a quorum has at least two processes. *)

EXTENDS RegisterClients

CONSTANTS
  F,        \* the number of Byzantine processes for which the others are configured
  Verifies  \* whether signatures are verified: TRUE

VARIABLES
  stored,   \* stored[p]: the version at a correct replica, or 0
  replied,  \* replied[p]: the replicas that have replied to the pending operation of p
  latest,   \* latest[p]: the latest version that they have reported, if it is a read
  replies   \* the replies among correct processes; the requests follow from `stored[Writer]` and `history`

vars == <<stored, replied, latest, replies, history>>

Writer      == 0
Byzantine   == N - 1
Correct     == Process \ {Byzantine}
IsQuorum(S) == 2 * Cardinality(S) > N + F
Max(a, b)   == IF a < b THEN b ELSE a

Written  == 1 .. stored[Writer]
Accepted == IF Verifies THEN Written ELSE 1 .. Values  \* the versions that a correct process does not ignore
Reads(p) == Cardinality({i \in Calls(p) : history[i].cell = 0})

Ack(r, v)              == [type |-> "stored", from |-> r, to |-> Writer, version |-> v]
Report(r, p, query, v) == [type |-> "answer", from |-> r, to |-> p, query |-> query, version |-> v]
MayArrive(m)           == m.from = Byzantine \/ m \in replies

Init ==
  /\ stored = [p \in Correct |-> 0] /\ replied = [p \in Correct |-> {}] /\ latest = [p \in Correct |-> 0]
  /\ replies = {} /\ history = <<>>

Begin(p) ==
  /\ Invoke(p) /\ replied' = [replied EXCEPT ![p] = {p}]
  /\ IF Upcoming(p) = Read THEN latest' = [latest EXCEPT ![p] = stored[p]] /\ UNCHANGED stored
                           ELSE stored' = [stored EXCEPT ![p] = Upcoming(p)] /\ UNCHANGED latest
  /\ UNCHANGED replies

Keep(r, v) == stored' = [stored EXCEPT ![r] = Max(@, v)] /\ UNCHANGED <<replied, latest, history>>

Store(r, v) == Keep(r, v) /\ replies' = replies \cup {Ack(r, v)}

\* The Byzantine process asks a replica to store a version, and gets the acknowledgment itself.
Relay(r, v) == Keep(r, v) /\ UNCHANGED replies

Answer(r, p, query) ==
  /\ replies' = replies \cup {Report(r, p, query, stored[r])}
  /\ UNCHANGED <<stored, replied, latest, history>>

\* The pending operation of p counts the reply of r, and completes if it then has a quorum.
Collect(p, r, v) ==
  /\ IF IsQuorum(replied[p] \cup {r})
     THEN Respond(p, v) /\ replied' = [replied EXCEPT ![p] = {}] /\ latest' = [latest EXCEPT ![p] = 0]
     ELSE UNCHANGED history /\ replied' = [replied EXCEPT ![p] = @ \cup {r}] /\ latest' = [latest EXCEPT ![p] = v]
  /\ UNCHANGED <<stored, replies>>

CountAck(r) == IsBusy(Writer) /\ Pending(Writer) # Read /\ MayArrive(Ack(r, Pending(Writer))) /\ Collect(Writer, r, 0)

CountReport(p, r, v) ==
  /\ IsBusy(p) /\ Pending(p) = Read /\ MayArrive(Report(r, p, Reads(p), v))
  /\ Collect(p, r, Max(latest[p], v))

NextBegin       == \E p \in Correct : Begin(p)
NextStore       == \E r \in Correct \ {Writer} : \E v \in Written : Store(r, v)
NextRelay       == \E r \in Correct \ {Writer} : \E v \in Accepted : Relay(r, v)
NextAnswer      == \E p \in Correct : \E r \in Correct \ {p} : \E query \in 1 .. Reads(p) : Answer(r, p, query)
NextCountAck    == \E r \in Process : CountAck(r)
NextCountReport == \E p \in Correct : \E r \in Process : \E v \in Accepted \cup {0} : CountReport(p, r, v)

Next ==
  \/ NextBegin
  \/ NextStore
  \/ NextRelay
  \/ NextAnswer
  \/ NextCountAck
  \/ NextCountReport

\* The Byzantine process may stay silent.
Progress ==
  \/ NextBegin \/ NextStore \/ NextAnswer
  \/ \E r \in Correct : CountAck(r) \/ \E p \in Correct : \E v \in Accepted \cup {0} : CountReport(p, r, v)

Spec == Init /\ [][Next]_vars /\ WF_vars(Progress)

=============================================================================
