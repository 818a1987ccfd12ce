---------------------------- MODULE LamportMutex ----------------------------
(* Lamport's algorithm for mutual exclusion, as src/mutex/lamport.rs implements it. It refines Mutex.

   Source: Cambridge lecture slides on elections, commit and replication.

   Model: asynchronous and crash-stop. Links do not lose or duplicate messages. A crash erases the state of the process
   and the messages to it. *)

EXTENDS Naturals, Sequences

CONSTANTS
  N,          \* the number of processes: 0 .. N-1
  Requests,   \* the number of requests that each process may make
  Fifo        \* whether links deliver in order, as the algorithm requires

VARIABLES
  place,      \* place[p]: the status of p's application: "outside", "waiting" or "inside"
  requests,   \* requests[p]: the number of requests that p has made
  clock,      \* clock[p]: the latest time of a request in the causal past of p
  queue,      \* queue[p]: the unreleased requests that p knows, as pairs <<time, process>>
  acks,       \* acks[p]: the number of acknowledgments of p's latest request
  link,       \* link[p][q]: the messages in flight from p to q, the oldest first
  crashed     \* the processes that have crashed

vars == <<place, requests, clock, queue, acks, link, crashed>>

Process == 0 .. N-1
Live    == Process \ crashed

Init ==
  /\ place    = [p \in Process |-> "outside"]
  /\ requests = [p \in Process |-> 0]
  /\ clock    = [p \in Process |-> 0]
  /\ queue    = [p \in Process |-> {}]
  /\ acks     = [p \in Process |-> 0]
  /\ link     = [p \in Process |-> [q \in Process |-> <<>>]]
  /\ crashed  = {}

-----------------------------------------------------------------------------
(* The actions. A receiver p takes the message with index i from the link from q. *)

Send(links, p, to, m) ==
  [links EXCEPT ![p] = [q \in Process |-> IF q \in to \ crashed THEN Append(links[p][q], m) ELSE links[p][q]]]

Taken(p, q, i) == [link EXCEPT ![q][p] = SubSeq(@, 1, i - 1) \o SubSeq(@, i + 1, Len(@))]

\* Every message carries a time, so that a request is later than all requests that happened before it.
ClockAfter(p, q, i) == IF link[q][p][i].time > clock[p] THEN link[q][p][i].time ELSE clock[p]
Witness(p, q, i)    == clock' = [clock EXCEPT ![p] = ClockAfter(p, q, i)]

Of(p, known) == {r \in known : r[2] = p}

IsFirst(p, known) == \E r \in Of(p, known) : \A s \in known : r[1] < s[1] \/ (r[1] = s[1] /\ p <= s[2])

\* Sets the queue and the acknowledgments of p, which enters if they permit it.
Update(p, known, count, otherwise) ==
  /\ queue' = [queue EXCEPT ![p] = known]
  /\ acks'  = [acks EXCEPT ![p] = count]
  /\ place' = [place EXCEPT ![p] = IF count = N - 1 /\ IsFirst(p, known) THEN "inside" ELSE otherwise]

Request(p) ==
  /\ place[p] = "outside" /\ requests[p] < Requests
  /\ requests' = [requests EXCEPT ![p] = @ + 1]
  /\ clock'    = [clock EXCEPT ![p] = @ + 1]
  /\ link'     = Send(link, p, Process \ {p}, [type |-> "ask", time |-> clock[p] + 1])
  /\ Update(p, queue[p] \cup {<<clock[p] + 1, p>>}, 0, "waiting")
  /\ UNCHANGED crashed

Enqueue(p, q, i) ==
  /\ link[q][p][i].type = "ask"
  /\ Witness(p, q, i)
  /\ queue' = [queue EXCEPT ![p] = @ \cup {<<link[q][p][i].time, q>>}]
  /\ link'  = Send(Taken(p, q, i), p, {q}, [type |-> "acknowledge", time |-> ClockAfter(p, q, i)])
  /\ UNCHANGED <<place, requests, acks, crashed>>

Count(p, q, i) ==
  /\ link[q][p][i].type = "acknowledge"
  /\ Witness(p, q, i)
  /\ link' = Taken(p, q, i)
  /\ Update(p, queue[p], acks[p] + 1, place[p])
  /\ UNCHANGED <<requests, crashed>>

Dequeue(p, q, i) ==
  /\ link[q][p][i].type = "release"
  /\ Witness(p, q, i)
  /\ link' = Taken(p, q, i)
  /\ Update(p, queue[p] \ Of(q, queue[p]), acks[p], place[p])
  /\ UNCHANGED <<requests, crashed>>

Leave(p) ==
  /\ place[p] = "inside"
  /\ place' = [place EXCEPT ![p] = "outside"]
  /\ queue' = [queue EXCEPT ![p] = @ \ Of(p, @)]
  /\ link'  = Send(link, p, Process \ {p}, [type |-> "release", time |-> clock[p]])
  /\ UNCHANGED <<requests, clock, acks, crashed>>

Crash(p) ==
  /\ crashed'  = crashed \cup {p}
  /\ place'    = [place EXCEPT ![p] = "outside"]
  /\ requests' = [requests EXCEPT ![p] = 0]
  /\ clock'    = [clock EXCEPT ![p] = 0]
  /\ queue'    = [queue EXCEPT ![p] = {}]
  /\ acks'     = [acks EXCEPT ![p] = 0]
  /\ link'     = [q \in Process |-> [link[q] EXCEPT ![p] = <<>>]]

Deliverable(p, q) == {i \in 1 .. Len(link[q][p]) : Fifo => i = 1}

NextRequest == \E p \in Live : Request(p)
NextEnqueue == \E p, q \in Process : \E i \in Deliverable(p, q) : Enqueue(p, q, i)
NextCount   == \E p, q \in Process : \E i \in Deliverable(p, q) : Count(p, q, i)
NextDequeue == \E p, q \in Process : \E i \in Deliverable(p, q) : Dequeue(p, q, i)
NextLeave   == \E p \in Live : Leave(p)
NextCrash   == \E p \in Live : Crash(p)

Next ==
  \/ NextRequest
  \/ NextEnqueue
  \/ NextCount
  \/ NextDequeue
  \/ NextLeave
  \/ NextCrash

\* Every behavior has finitely many steps, so one fairness condition delivers every message and ends every visit.
Spec == Init /\ [][Next]_vars /\ WF_vars(NextEnqueue \/ NextCount \/ NextDequeue \/ NextLeave)

-----------------------------------------------------------------------------
(* Properties *)

Problem == INSTANCE Mutex

SolvesTheProblem == Problem!Spec
MutualExclusion  == Problem!MutualExclusion

\* The holder's request precedes all others, so the fencing tokens, which encode the timestamps, increase.
TimestampOrder == \A p \in Process : place[p] = "inside" => IsFirst(p, UNION {Of(q, queue[q]) : q \in Process})

EventualEntry == \A p \in Process : place[p] = "waiting" ~> (place[p] = "inside" \/ crashed # {})

=============================================================================
