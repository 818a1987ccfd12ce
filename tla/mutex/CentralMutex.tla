---------------------------- MODULE CentralMutex ----------------------------
(* Centralized mutual exclusion, as src/mutex/central.rs implements it: a server queues the requests of its clients, and
   admits one at a time. It refines Mutex.

   Model: asynchronous and crash-stop. Links reorder messages, but do not lose or duplicate them. A crash erases the
   state of the process and the messages to it. No two messages in flight are equal, so they form a set. *)

EXTENDS Naturals, Sequences

CONSTANTS
  N,          \* the number of processes: the server 0, and the clients 1 .. N-1
  Requests    \* the number of requests that each client may make

VARIABLES
  place,      \* place[p]: the status of p's application: "outside", "waiting" or "inside"
  requests,   \* requests[p]: the number of requests that p has made
  queue,      \* at the server: the holder, followed by the waiting clients in the order of their requests' arrival
  entries,    \* at the server: the number of grants, which is the next fencing token
  msgs,       \* the messages in flight
  crashed     \* the processes that have crashed

vars == <<place, requests, queue, entries, msgs, crashed>>

Process == 0 .. N-1
Server  == 0
Client  == Process \ {Server}

Init ==
  /\ place    = [p \in Process |-> "outside"]
  /\ requests = [p \in Process |-> 0]
  /\ queue    = <<>>
  /\ entries  = 0
  /\ msgs     = {}
  /\ crashed  = {}

-----------------------------------------------------------------------------
(* The actions of a client *)

Sent(m) == IF m.to \in crashed THEN {} ELSE {m}

Request(p) ==
  /\ place[p] = "outside" /\ requests[p] < Requests
  /\ requests' = [requests EXCEPT ![p] = @ + 1]
  /\ place'    = [place EXCEPT ![p] = "waiting"]
  /\ msgs'     = msgs \cup Sent([type |-> "ask", from |-> p, to |-> Server])
  /\ UNCHANGED <<queue, entries, crashed>>

Enter(m) ==
  /\ place' = [place EXCEPT ![m.to] = "inside"]
  /\ msgs'  = msgs \ {m}
  /\ UNCHANGED <<requests, queue, entries, crashed>>

Leave(p) ==
  /\ place[p] = "inside"
  /\ place' = [place EXCEPT ![p] = "outside"]
  /\ msgs'  = msgs \cup Sent([type |-> "release", from |-> p, to |-> Server])
  /\ UNCHANGED <<requests, queue, entries, crashed>>

-----------------------------------------------------------------------------
(* The actions of the server, which receives m *)

Admit(m, p) ==
  /\ msgs'    = (msgs \ {m}) \cup Sent([type |-> "admit", from |-> Server, to |-> p, number |-> entries])
  /\ entries' = entries + 1

AdmitNone(m) == msgs' = msgs \ {m} /\ UNCHANGED entries

Enqueue(m) ==
  /\ queue' = Append(queue, m.from)
  /\ IF queue = <<>> THEN Admit(m, m.from) ELSE AdmitNone(m)
  /\ UNCHANGED <<place, requests, crashed>>

Dequeue(m) ==
  /\ queue' = Tail(queue)
  /\ IF Len(queue) > 1 THEN Admit(m, queue[2]) ELSE AdmitNone(m)
  /\ UNCHANGED <<place, requests, crashed>>

-----------------------------------------------------------------------------

Crash(p) ==
  /\ crashed'  = crashed \cup {p}
  /\ place'    = [place EXCEPT ![p] = "outside"]
  /\ requests' = [requests EXCEPT ![p] = 0]
  /\ queue'    = IF p = Server THEN <<>> ELSE queue
  /\ entries'  = IF p = Server THEN 0 ELSE entries
  /\ msgs'     = {m \in msgs : m.to # p}

InFlight(type) == {m \in msgs : m.type = type}

NextRequest == \E p \in Client \ crashed : Request(p)
NextEnqueue == \E m \in InFlight("ask") : Enqueue(m)
NextEnter   == \E m \in InFlight("admit") : Enter(m)
NextLeave   == \E p \in Client \ crashed : Leave(p)
NextDequeue == \E m \in InFlight("release") : Dequeue(m)
NextCrash   == \E p \in Process \ crashed : Crash(p)

Next ==
  \/ NextRequest
  \/ NextEnqueue
  \/ NextEnter
  \/ NextLeave
  \/ NextDequeue
  \/ NextCrash

\* Every behavior has finitely many steps, so one fairness condition delivers every message and ends every visit.
Spec == Init /\ [][Next]_vars /\ WF_vars(NextEnqueue \/ NextEnter \/ NextLeave \/ NextDequeue)

-----------------------------------------------------------------------------
(* Properties *)

Problem == INSTANCE Mutex

SolvesTheProblem == Problem!Spec
MutualExclusion  == Problem!MutualExclusion

\* So requests are granted in the order in which they reach the server.
HolderIsFirst == \A p \in Client : place[p] = "inside" /\ Server \notin crashed => queue # <<>> /\ Head(queue) = p

EventualEntry == \A p \in Client : place[p] = "waiting" ~> (place[p] = "inside" \/ crashed # {})

\* Must be violated: the crash of the server or of the holder blocks the others.
EntryDespiteCrashes == Problem!EventualEntry

=============================================================================
