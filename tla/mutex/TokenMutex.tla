----------------------------- MODULE TokenMutex -----------------------------
(* Token ring mutual exclusion, as src/mutex/token.rs implements it: a token circulates in the order of the process IDs,
   and only its holder may enter. It refines Mutex.

   Model: asynchronous and crash-stop. Links do not lose or duplicate messages. A crash destroys the token if the
   process holds it, or if it is sent to that process.

   A token is a record: `at` is its holder or receiver, and `entries` counts the entries into the critical section,
   which gives the fencing tokens. *)

EXTENDS Naturals, FiniteSets

CONSTANTS
  N,          \* the number of processes: 0 .. N-1
  Requests    \* the number of requests that each process may make

VARIABLES
  place,      \* place[p]: the status of p's application: "outside", "waiting" or "inside"
  requests,   \* requests[p]: the number of requests that p has made
  held,       \* the tokens that processes hold
  sent,       \* the tokens in flight
  crashed     \* the processes that have crashed

vars == <<place, requests, held, sent, crashed>>

Process      == 0 .. N-1
Live         == Process \ crashed
Successor(p) == (p + 1) % N

Init ==
  /\ place    = [p \in Process |-> "outside"]
  /\ requests = [p \in Process |-> 0]
  /\ held     = {[at |-> 0, entries |-> 0]}
  /\ sent     = {}
  /\ crashed  = {}

-----------------------------------------------------------------------------
(* The actions *)

HeldBy(p) == {t \in held : t.at = p}

EnterWith(t) ==
  /\ place' = [place EXCEPT ![t.at] = "inside"]
  /\ held'  = (held \ {t}) \cup {[t EXCEPT !.entries = @ + 1]}

PassOn(t) ==
  /\ held' = held \ {t}
  /\ sent' = IF Successor(t.at) \in crashed THEN sent ELSE sent \cup {[t EXCEPT !.at = Successor(@)]}

Request(p) ==
  /\ place[p] = "outside" /\ requests[p] < Requests
  /\ requests' = [requests EXCEPT ![p] = @ + 1]
  /\ IF HeldBy(p) = {}
       THEN place' = [place EXCEPT ![p] = "waiting"] /\ UNCHANGED held
       ELSE \E t \in HeldBy(p) : EnterWith(t)
  /\ UNCHANGED <<sent, crashed>>

Receive(t) ==
  /\ sent' = sent \ {t}
  /\ IF place[t.at] = "waiting" THEN EnterWith(t) ELSE held' = held \cup {t} /\ UNCHANGED place
  /\ UNCHANGED <<requests, crashed>>

Forward(t) ==
  /\ place[t.at] = "outside"
  /\ PassOn(t)
  /\ UNCHANGED <<place, requests, crashed>>

\* The token moves on before its holder can request the lock again, so no process starves.
Leave(t) ==
  /\ place[t.at] = "inside"
  /\ place' = [place EXCEPT ![t.at] = "outside"]
  /\ PassOn(t)
  /\ UNCHANGED <<requests, crashed>>

Crash(p) ==
  /\ crashed'  = crashed \cup {p}
  /\ place'    = [place EXCEPT ![p] = "outside"]
  /\ requests' = [requests EXCEPT ![p] = 0]
  /\ held'     = held \ HeldBy(p)
  /\ sent'     = {t \in sent : t.at # p}

NextRequest == \E p \in Live : Request(p)
NextReceive == \E t \in sent : Receive(t)
NextForward == \E t \in held : Forward(t)
NextLeave   == \E t \in held : Leave(t)
NextCrash   == \E p \in Live : Crash(p)

Next ==
  \/ NextRequest
  \/ NextReceive
  \/ NextForward
  \/ NextLeave
  \/ NextCrash

\* There is at most one token, so one fairness condition keeps it moving.
Spec == Init /\ [][Next]_vars /\ WF_vars(NextReceive \/ NextForward \/ NextLeave)

-----------------------------------------------------------------------------
(* Properties *)

Problem == INSTANCE Mutex

SolvesTheProblem == Problem!Spec
MutualExclusion  == Problem!MutualExclusion

OneToken == Cardinality(held) + Cardinality(sent) \in IF crashed = {} THEN {1} ELSE {0, 1}

HolderHasToken == \A p \in Process : place[p] = "inside" => HeldBy(p) # {}

EventualEntry == \A p \in Process : place[p] = "waiting" ~> (place[p] = "inside" \/ crashed # {})

\* Must be violated: any crash eventually destroys the token.
EntryDespiteCrashes == Problem!EventualEntry

=============================================================================
