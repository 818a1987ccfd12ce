-------------------------------- MODULE Ring --------------------------------
(* Leader election on a ring, as src/election/ring.rs implements it. It refines an orderly Election.

   Source: Cambridge lecture slides on elections, commit and replication.

   Model: asynchronous and crash-stop, with a failure detector. Links reorder messages, but do not lose or duplicate
   them. A crash erases the state of the process and the messages to it. A process that suspects all others is its own
   successor, and completes its election in one step. *)

EXTENDS Naturals

CONSTANTS
  N,          \* the number of processes, at least 2: 0 .. N-1
  Perfect     \* whether the detector suspects only crashed processes, as the algorithm requires

VARIABLES
  suspected,  \* suspected[p]: the processes that the detector has reported to p
  leader,     \* leader[p]: the leader of p, as a set of at most one process
  msgs,       \* msgs[m]: the number of copies of m in flight, for each m that has any
  crashed     \* the processes that have crashed

vars == <<suspected, leader, msgs, crashed>>

Process == 0 .. N-1
Live    == Process \ crashed

Min(S) == CHOOSE x \in S : \A y \in S : x <= y
Max(S) == CHOOSE x \in S : \A y \in S : x >= y

Successor(p, skipped) ==
  LET higher == (p + 1 .. N-1) \ skipped IN Min(IF higher # {} THEN higher ELSE Process \ skipped)

Collect(p, q, visited)      == [type |-> "election", from |-> p, to |-> q, visited |-> visited]
Result(p, q, winner, told)  == [type |-> "elected", from |-> p, to |-> q, visited |-> told, leader |-> winner]

Init ==
  /\ suspected = [p \in Process |-> {}]
  /\ leader    = [p \in Process |-> {}]
  /\ msgs      = [m \in {Collect(0, 1, {0})} |-> 1]
  /\ crashed   = {}

-----------------------------------------------------------------------------
(* The actions *)

Without(m) == [n \in {n \in DOMAIN msgs : n # m \/ msgs[n] > 1} |-> IF n = m THEN msgs[n] - 1 ELSE msgs[n]]

With(bag, m) ==
  IF m.to \in crashed \cup {m.from} THEN bag
  ELSE [n \in DOMAIN bag \cup {m} |-> (IF n \in DOMAIN bag THEN bag[n] ELSE 0) + (IF n = m THEN 1 ELSE 0)]

\* Leaders succeed each other in descending order, so a result above the current leader is stale.
Adopt(p, winner) == leader' = [leader EXCEPT ![p] = {Min(@ \cup {winner})}]

\* A message may have been lost with the successor, so its predecessor starts an election.
Detect(p, q) ==
  LET skipped == suspected[p] \cup {q}
      next    == Successor(p, skipped)
  IN /\ Perfect => q \in crashed
     /\ suspected' = [suspected EXCEPT ![p] = skipped]
     /\ msgs' = IF q = Successor(p, suspected[p]) THEN With(msgs, Collect(p, next, {p})) ELSE msgs
     /\ IF next = p THEN Adopt(p, p) ELSE UNCHANGED leader
     /\ UNCHANGED crashed

After(m) == Successor(m.to, suspected[m.to])

Join(m) ==
  /\ m.type = "election" /\ m.to \notin m.visited
  /\ msgs' = With(Without(m), Collect(m.to, After(m), m.visited \cup {m.to}))
  /\ UNCHANGED <<suspected, leader, crashed>>

Elect(m) ==
  /\ m.type = "election" /\ m.to \in m.visited
  /\ Adopt(m.to, Max(m.visited \ suspected[m.to]))
  /\ msgs' = With(Without(m), Result(m.to, After(m), Max(m.visited \ suspected[m.to]), {m.to}))
  /\ UNCHANGED <<suspected, crashed>>

Follow(m) ==
  /\ m.type = "elected" /\ m.to \notin m.visited
  /\ Adopt(m.to, m.leader)
  /\ msgs' = With(Without(m), Result(m.to, After(m), m.leader, m.visited \cup {m.to}))
  /\ UNCHANGED <<suspected, crashed>>

Finish(m) ==
  /\ m.type = "elected" /\ m.to \in m.visited
  /\ msgs' = Without(m)
  /\ UNCHANGED <<suspected, leader, crashed>>

Crash(p) ==
  /\ crashed'   = crashed \cup {p}
  /\ suspected' = [suspected EXCEPT ![p] = {}]
  /\ leader'    = [leader EXCEPT ![p] = {}]
  /\ msgs'      = [m \in {m \in DOMAIN msgs : m.to # p} |-> msgs[m]]

NextDetect == \E p \in Live : \E q \in Process \ (suspected[p] \cup {p}) : Detect(p, q)
NextJoin   == \E m \in DOMAIN msgs : Join(m)
NextElect  == \E m \in DOMAIN msgs : Elect(m)
NextFollow == \E m \in DOMAIN msgs : Follow(m)
NextFinish == \E m \in DOMAIN msgs : Finish(m)
NextCrash  == \E p \in Live : Crash(p)

Next ==
  \/ NextDetect
  \/ NextJoin
  \/ NextElect
  \/ NextFollow
  \/ NextFinish
  \/ NextCrash

\* Every behavior has finitely many steps, so one fairness condition suffices. A crashed sender's messages may be lost.
Spec ==
  /\ Init /\ [][Next]_vars
  /\ WF_vars(NextDetect \/ \E m \in DOMAIN msgs : m.from \in Live /\ (Join(m) \/ Elect(m) \/ Follow(m) \/ Finish(m)))

-----------------------------------------------------------------------------
(* Properties *)

Problem == INSTANCE Election WITH Orderly <- TRUE

SolvesTheProblem == Problem!Spec
OneLeaderAtATime == Problem!OneLeaderAtATime
HighestLeads     == Problem!HighestLeads

EventualLeadership == <>[]Problem!Settled

=============================================================================
