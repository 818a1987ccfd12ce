--------------------------- MODULE RicartAgrawala ---------------------------
(* The Ricart-Agrawala algorithm for mutual exclusion, as src/mutex/ricart_agrawala.rs implements it. It refines Mutex.

   Source: Cambridge lecture slides on elections, commit and replication.

   Model: asynchronous and crash-stop. Links reorder messages, but do not lose or duplicate them. A crash erases the
   state of the process and the messages to it. No two messages in flight are equal, so they form a set. *)

EXTENDS Naturals

CONSTANTS
  N,          \* the number of processes: 0 .. N-1
  Requests,   \* the number of requests that each process may make
  BreaksTies  \* whether the process ID orders requests with equal times

VARIABLES
  place,      \* place[p]: the status of p's application: "outside", "waiting" or "inside"
  requests,   \* requests[p]: the number of requests that p has made
  clock,      \* clock[p]: the latest time of a request in the causal past of p
  asked,      \* asked[p]: the time of p's latest request
  agreed,     \* agreed[p]: the number of replies to that request
  deferred,   \* deferred[p]: the processes to which p replies when it leaves
  msgs,       \* the messages in flight
  crashed     \* the processes that have crashed

vars == <<place, requests, clock, asked, agreed, deferred, msgs, crashed>>

Process == 0 .. N-1
Live    == Process \ crashed

Init ==
  /\ place    = [p \in Process |-> "outside"]
  /\ requests = [p \in Process |-> 0]
  /\ clock    = [p \in Process |-> 0]
  /\ asked    = [p \in Process |-> 0]
  /\ agreed   = [p \in Process |-> 0]
  /\ deferred = [p \in Process |-> {}]
  /\ msgs     = {}
  /\ crashed  = {}

-----------------------------------------------------------------------------
(* The actions *)

Asks(p, time)       == {[type |-> "ask", from |-> p, to |-> q, time |-> time] : q \in Live \ {p}}
Agrees(p, to, time) == {[type |-> "agree", from |-> p, to |-> q, time |-> time] : q \in to \ crashed}

\* Whether p has a request that precedes the request of q with this time.
Precedes(p, time, q) == place[p] # "outside" /\ (asked[p] < time \/ (BreaksTies /\ asked[p] = time /\ p < q))

PlaceWith(replies) == IF replies = N - 1 THEN "inside" ELSE "waiting"

Request(p) ==
  /\ place[p] = "outside" /\ requests[p] < Requests
  /\ requests' = [requests EXCEPT ![p] = @ + 1]
  /\ clock'    = [clock EXCEPT ![p] = @ + 1]
  /\ asked'    = [asked EXCEPT ![p] = clock[p] + 1]
  /\ agreed'   = [agreed EXCEPT ![p] = 0]
  /\ place'    = [place EXCEPT ![p] = PlaceWith(0)]
  /\ msgs'     = msgs \cup Asks(p, clock[p] + 1)
  /\ UNCHANGED <<deferred, crashed>>

\* Every message carries a time, so that a request is later than all requests that happened before it.
ClockAfter(m) == IF m.time > clock[m.to] THEN m.time ELSE clock[m.to]
Witness(m)    == clock' = [clock EXCEPT ![m.to] = ClockAfter(m)]

Reply(m) ==
  /\ ~Precedes(m.to, m.time, m.from)
  /\ Witness(m)
  /\ msgs' = (msgs \ {m}) \cup Agrees(m.to, {m.from}, ClockAfter(m))
  /\ UNCHANGED <<place, requests, asked, agreed, deferred, crashed>>

Defer(m) ==
  /\ Precedes(m.to, m.time, m.from)
  /\ Witness(m)
  /\ deferred' = [deferred EXCEPT ![m.to] = @ \cup {m.from}]
  /\ msgs'     = msgs \ {m}
  /\ UNCHANGED <<place, requests, asked, agreed, crashed>>

Count(m) ==
  /\ Witness(m)
  /\ agreed' = [agreed EXCEPT ![m.to] = @ + 1]
  /\ place'  = [place EXCEPT ![m.to] = PlaceWith(agreed[m.to] + 1)]
  /\ msgs'   = msgs \ {m}
  /\ UNCHANGED <<requests, asked, deferred, crashed>>

Leave(p) ==
  /\ place[p] = "inside"
  /\ place'    = [place EXCEPT ![p] = "outside"]
  /\ deferred' = [deferred EXCEPT ![p] = {}]
  /\ msgs'     = msgs \cup Agrees(p, deferred[p], clock[p])
  /\ UNCHANGED <<requests, clock, asked, agreed, crashed>>

Crash(p) ==
  /\ crashed'  = crashed \cup {p}
  /\ place'    = [place EXCEPT ![p] = "outside"]
  /\ requests' = [requests EXCEPT ![p] = 0]
  /\ clock'    = [clock EXCEPT ![p] = 0]
  /\ asked'    = [asked EXCEPT ![p] = 0]
  /\ agreed'   = [agreed EXCEPT ![p] = 0]
  /\ deferred' = [deferred EXCEPT ![p] = {}]
  /\ msgs'     = {m \in msgs : m.to # p}

InFlight(type) == {m \in msgs : m.type = type}

NextRequest == \E p \in Live : Request(p)
NextReply   == \E m \in InFlight("ask") : Reply(m)
NextDefer   == \E m \in InFlight("ask") : Defer(m)
NextCount   == \E m \in InFlight("agree") : Count(m)
NextLeave   == \E p \in Live : Leave(p)
NextCrash   == \E p \in Live : Crash(p)

Next ==
  \/ NextRequest
  \/ NextReply
  \/ NextDefer
  \/ NextCount
  \/ NextLeave
  \/ NextCrash

\* Every behavior has finitely many steps, so one fairness condition delivers every message and ends every visit.
Spec == Init /\ [][Next]_vars /\ WF_vars(NextReply \/ NextDefer \/ NextCount \/ NextLeave)

-----------------------------------------------------------------------------
(* Properties *)

Problem == INSTANCE Mutex

SolvesTheProblem == Problem!Spec
MutualExclusion  == Problem!MutualExclusion

\* The holder's request precedes all others, so the fencing tokens, which encode the timestamps, increase.
TimestampOrder ==
  \A p, q \in Process : p # q /\ place[p] = "inside" /\ place[q] # "outside" => Precedes(p, asked[q], q)

EventualEntry == \A p \in Process : place[p] = "waiting" ~> (place[p] = "inside" \/ crashed # {})

=============================================================================
