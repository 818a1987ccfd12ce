----------------------------- MODULE QueueMutex -----------------------------
(* Mutual exclusion by total order broadcast, as src/mutex/queue.rs implements it: all processes deliver the same
   requests in the same order, so all keep the same queue, and the process at its head holds the lock. It refines Mutex.

   Model: asynchronous and crash-stop. A crash erases the state of the process. The broadcast is abstract: it orders the
   pending messages one at a time, in any order, and appends each to the inbox of every live process. *)

EXTENDS Naturals, Sequences

CONSTANTS
  N,          \* the number of processes: 0 .. N-1
  Requests    \* the number of requests that each process may make

VARIABLES
  place,      \* place[p]: the status of p's application: "outside", "waiting" or "inside"
  requests,   \* requests[p]: the number of requests that p has made
  queue,      \* queue[p]: the holder and then the waiting processes, each with its fencing token
  delivered,  \* delivered[p]: the number of messages that p has delivered
  pending,    \* the messages that were broadcast, and are not ordered yet
  inbox,      \* inbox[p]: the ordered messages that p has not delivered yet
  crashed     \* the processes that have crashed

vars == <<place, requests, queue, delivered, pending, inbox, crashed>>

Process == 0 .. N-1
Correct == Process \ crashed

Init ==
  /\ place     = [p \in Process |-> "outside"]
  /\ requests  = [p \in Process |-> 0]
  /\ queue     = [p \in Process |-> <<>>]
  /\ delivered = [p \in Process |-> 0]
  /\ pending   = {}
  /\ inbox     = [p \in Process |-> <<>>]
  /\ crashed   = {}

-----------------------------------------------------------------------------
(* The actions *)

Request(p) ==
  /\ place[p] = "outside" /\ requests[p] < Requests
  /\ requests' = [requests EXCEPT ![p] = @ + 1]
  /\ place'    = [place EXCEPT ![p] = "waiting"]
  /\ pending'  = pending \cup {[type |-> "enter", from |-> p]}
  /\ UNCHANGED <<queue, delivered, inbox, crashed>>

Leave(p) ==
  /\ place[p] = "inside"
  /\ place'   = [place EXCEPT ![p] = "outside"]
  /\ pending' = pending \cup {[type |-> "leave", from |-> p]}
  /\ UNCHANGED <<requests, queue, delivered, inbox, crashed>>

Order(m) ==
  /\ pending' = pending \ {m}
  /\ inbox'   = [p \in Process |-> IF p \in crashed THEN <<>> ELSE Append(inbox[p], m)]
  /\ UNCHANGED <<place, requests, queue, delivered, crashed>>

\* A request's token is its position in the total order. A process enters when its request becomes the head.
Deliver(p) ==
  LET m      == Head(inbox[p])
      next   == IF m.type = "enter" THEN Append(queue[p], [process |-> m.from, token |-> delivered[p]])
                                    ELSE Tail(queue[p])
      enters == next # <<>> /\ Head(next).process = p /\ (queue[p] = <<>> \/ m.type = "leave")
  IN  /\ inbox'     = [inbox EXCEPT ![p] = Tail(@)]
      /\ delivered' = [delivered EXCEPT ![p] = @ + 1]
      /\ queue'     = [queue EXCEPT ![p] = next]
      /\ place'     = IF enters THEN [place EXCEPT ![p] = "inside"] ELSE place
      /\ UNCHANGED <<requests, pending, crashed>>

Crash(p) ==
  /\ crashed'   = crashed \cup {p}
  /\ place'     = [place EXCEPT ![p] = "outside"]
  /\ requests'  = [requests EXCEPT ![p] = 0]
  /\ queue'     = [queue EXCEPT ![p] = <<>>]
  /\ delivered' = [delivered EXCEPT ![p] = 0]
  /\ inbox'     = [inbox EXCEPT ![p] = <<>>]
  /\ UNCHANGED pending

NextRequest == \E p \in Correct : Request(p)
NextLeave   == \E p \in Correct : Leave(p)
NextOrder   == \E m \in pending : Order(m)
NextDeliver == \E p \in {q \in Correct : inbox[q] # <<>>} : Deliver(p)
NextCrash   == \E p \in Correct : Crash(p)

Next ==
  \/ NextRequest
  \/ NextLeave
  \/ NextOrder
  \/ NextDeliver
  \/ NextCrash

\* Every behavior has finitely many steps, so one fairness condition delivers every message and ends every visit. A
\* message of a crashed process need not be ordered.
Spec == Init /\ [][Next]_vars /\ WF_vars(NextLeave \/ NextDeliver \/ \E m \in pending : m.from \in Correct /\ Order(m))

-----------------------------------------------------------------------------
(* Properties *)

Problem == INSTANCE Mutex

SolvesTheProblem == Problem!Spec
MutualExclusion  == Problem!MutualExclusion

QueuesAgree == \A p, q \in Correct : delivered[p] = delivered[q] => queue[p] = queue[q]

\* Together these say that requests are granted in the total order, with increasing tokens.
HolderIsFirst  == \A p \in Correct : place[p] = "inside" => queue[p] # <<>> /\ Head(queue[p]).process = p
TokensIncrease == \A p \in Correct : \A i \in 2 .. Len(queue[p]) : queue[p][i - 1].token < queue[p][i].token

EventualEntry == \A p \in Process : place[p] = "waiting" ~> (place[p] = "inside" \/ crashed # {})

\* Must be violated: a process that crashes in the queue blocks the others.
EntryDespiteCrashes == Problem!EventualEntry

=============================================================================
