------------------------- MODULE EvictingQueueMutex -------------------------
(* Fault-tolerant mutual exclusion by total order broadcast, as src/mutex/evicting_queue.rs implements it. As in
   QueueMutex, the head of a replicated queue holds the lock. But any process may end a request of a process that it
   suspects, so a release names the request by its token. With a perfect failure detector, it refines Mutex.

   Model: asynchronous and crash-stop. A crash erases the state of the process. The broadcast is abstract: it orders the
   pending messages one at a time, in any order, and appends each to the inbox of every live process. The failure
   detector is abstract too, and may suspect live processes until a given number of messages have been ordered. *)

EXTENDS Naturals, Sequences

CONSTANTS
  N,          \* the number of processes: 0 .. N-1
  Requests,   \* the number of requests that each process may make
  Unstable    \* the number of ordered messages from which there are no new false suspicions; 0 for a perfect detector

VARIABLES
  place,      \* place[p]: the status of p's application: "outside", "waiting" or "inside"
  requests,   \* requests[p]: the number of requests that p has made
  queue,      \* queue[p]: the holder and then the waiting processes, each with its fencing token
  delivered,  \* delivered[p]: the number of messages that p has delivered
  released,   \* released[p]: the token that p has released and that is still in its queue, as a set
  suspected,  \* suspected[p]: the processes that p suspects
  pending,    \* the messages that were broadcast, and are not ordered yet
  inbox,      \* inbox[p]: the ordered messages that p has not delivered yet
  crashed     \* the processes that have crashed

vars == <<place, requests, queue, delivered, released, suspected, pending, inbox, crashed>>

Process == 0 .. N-1
Correct == Process \ crashed

Init ==
  /\ place     = [p \in Process |-> "outside"]
  /\ requests  = [p \in Process |-> 0]
  /\ queue     = [p \in Process |-> <<>>]
  /\ delivered = [p \in Process |-> 0]
  /\ released  = [p \in Process |-> {}]
  /\ suspected = [p \in Process |-> {}]
  /\ pending   = {}
  /\ inbox     = [p \in Process |-> <<>>]
  /\ crashed   = {}

\* The tokens of q's requests in p's queue. There may be two, because a request can overtake the preceding release.
Tokens(p, q) == {queue[p][i].token : i \in {j \in 1 .. Len(queue[p]) : queue[p][j].process = q}}

End(p, tokens) == pending' = pending \cup {[type |-> "over", from |-> p, token |-> token] : token \in tokens}

-----------------------------------------------------------------------------
(* The actions of the application, the broadcast and the failure detector *)

Request(p) ==
  /\ place[p] = "outside" /\ requests[p] < Requests
  /\ requests' = [requests EXCEPT ![p] = @ + 1]
  /\ place'    = [place EXCEPT ![p] = "waiting"]
  /\ pending'  = pending \cup {[type |-> "enter", from |-> p]}
  /\ UNCHANGED <<queue, delivered, released, suspected, inbox, crashed>>

Leave(p) ==
  /\ place[p] = "inside"
  /\ place'    = [place EXCEPT ![p] = "outside"]
  /\ released' = [released EXCEPT ![p] = {Head(queue[p]).token}]
  /\ End(p, released'[p])
  /\ UNCHANGED <<requests, queue, delivered, suspected, inbox, crashed>>

Order(m) ==
  /\ pending' = pending \ {m}
  /\ inbox'   = [p \in Process |-> IF p \in crashed THEN <<>> ELSE Append(inbox[p], m)]
  /\ UNCHANGED <<place, requests, queue, delivered, released, suspected, crashed>>

Suspect(p, q) ==
  /\ q \notin crashed => delivered[p] + Len(inbox[p]) < Unstable
  /\ suspected' = [suspected EXCEPT ![p] = @ \cup {q}]
  /\ End(p, Tokens(p, q))
  /\ UNCHANGED <<place, requests, queue, delivered, released, inbox, crashed>>

Restore(p, q) ==
  /\ suspected' = [suspected EXCEPT ![p] = @ \ {q}]
  /\ UNCHANGED <<place, requests, queue, delivered, released, pending, inbox, crashed>>

Crash(p) ==
  /\ crashed'   = crashed \cup {p}
  /\ place'     = [place EXCEPT ![p] = "outside"]
  /\ requests'  = [requests EXCEPT ![p] = 0]
  /\ queue'     = [queue EXCEPT ![p] = <<>>]
  /\ delivered' = [delivered EXCEPT ![p] = 0]
  /\ released'  = [released EXCEPT ![p] = {}]
  /\ suspected' = [suspected EXCEPT ![p] = {}]
  /\ inbox'     = [inbox EXCEPT ![p] = <<>>]
  /\ UNCHANGED pending

-----------------------------------------------------------------------------
(* Process p delivers m, the first message of its inbox *)

\* The queue becomes `next`. The process enters if one of its requests has just become the head.
Advance(p, next, isEvicted) ==
  LET enters == next # <<>> /\ Head(next).process = p /\ (queue[p] # <<>> => Head(queue[p]) # Head(next)) IN
  /\ inbox'     = [inbox EXCEPT ![p] = Tail(@)]
  /\ delivered' = [delivered EXCEPT ![p] = @ + 1]
  /\ queue'     = [queue EXCEPT ![p] = next]
  /\ place'     = [place EXCEPT ![p] = IF enters THEN "inside" ELSE IF isEvicted THEN "outside" ELSE @]
  /\ UNCHANGED <<requests, suspected, crashed>>

\* A request's token is its position in the total order. The request may arrive after its process was suspected.
Enqueue(p, m) ==
  /\ Advance(p, Append(queue[p], [process |-> m.from, token |-> delivered[p]]), FALSE)
  /\ End(p, IF m.from \in suspected[p] THEN {delivered[p]} ELSE {})
  /\ UNCHANGED released

\* Several processes may end the same request. Only the first such message has an effect.
Remove(p, m) ==
  LET Stays(entry) == entry.token # m.token IN
  /\ Advance(p, SelectSeq(queue[p], Stays), m.token \in Tokens(p, p) \ released[p])
  /\ released' = [released EXCEPT ![p] = @ \ {m.token}]
  /\ UNCHANGED pending

-----------------------------------------------------------------------------

Receiving(type) == {p \in Correct : inbox[p] # <<>> /\ Head(inbox[p]).type = type}

NextRequest == \E p \in Correct : Request(p)
NextLeave   == \E p \in Correct : Leave(p)
NextOrder   == \E m \in pending : Order(m)
NextEnqueue == \E p \in Receiving("enter") : Enqueue(p, Head(inbox[p]))
NextRemove  == \E p \in Receiving("over") : Remove(p, Head(inbox[p]))
NextSuspect == \E p \in Correct : \E q \in Process \ (suspected[p] \cup {p}) : Suspect(p, q)
NextRestore == \E p \in Correct : \E q \in suspected[p] \ crashed : Restore(p, q)
NextCrash   == \E p \in Correct : Crash(p)

Next ==
  \/ NextRequest
  \/ NextLeave
  \/ NextOrder
  \/ NextEnqueue
  \/ NextRemove
  \/ NextSuspect
  \/ NextRestore
  \/ NextCrash

\* Every behavior has finitely many of these steps, so one fairness condition is enough. A message of a crashed process
\* need not be ordered.
Progress ==
  \/ NextLeave \/ NextEnqueue \/ NextRemove
  \/ \E m \in pending : m.from \in Correct /\ Order(m)
  \/ \E p \in Correct : \E q \in crashed \ suspected[p] : Suspect(p, q)

Spec == Init /\ [][Next]_vars /\ WF_vars(Progress)

-----------------------------------------------------------------------------
(* Properties *)

Problem == INSTANCE Mutex

\* These three need a perfect detector.
SolvesTheProblem == Problem!Spec
MutualExclusion  == Problem!MutualExclusion
EventualEntry    == Problem!EventualEntry

QueuesAgree == \A p, q \in Correct : delivered[p] = delivered[q] => queue[p] = queue[q]

HolderIsFirst == \A p \in Correct : place[p] = "inside" => queue[p] # <<>> /\ Head(queue[p]).process = p

\* If two processes are inside, the one that has delivered less was evicted, and has the smaller token.
Fencing ==
  \A p, q \in {r \in Correct : place[r] = "inside"} :
    p # q /\ delivered[p] <= delivered[q] => Head(queue[p]).token < Head(queue[q]).token

=============================================================================
