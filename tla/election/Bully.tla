------------------------------- MODULE Bully -------------------------------
(* The bully algorithm for leader election, as src/election/bully.rs implements it. It refines an orderly Election.

   Source: Cambridge lecture slides on elections, commit and replication.

   Model: crash-stop. A crash erases the state of the process and the messages to it, and its own messages may be lost.
   There is no clock. Instead, Expired says what each timeout proves in a synchronous system, and the conformance check
   shows that the timers of the code are long enough for that. Equal messages may be in flight; `msgs` has each once,
   so a delivery may leave it there. *)

EXTENDS Naturals

CONSTANTS
  N,            \* the number of processes: 0 .. N-1
  Synchronous   \* whether messages arrive in time, as the algorithm requires

VARIABLES
  role,         \* role[p]: "asking", "waiting", "following", "leading" or "crashed"
  leader,       \* leader[p]: the leader of p, as a set of at most one process
  msgs          \* the messages in flight

vars == <<role, leader, msgs>>

Process   == 0 .. N-1
crashed   == {p \in Process : role[p] = "crashed"}
Higher(p) == p + 1 .. N-1

Messages(type, p, to) == {[type |-> type, from |-> p, to |-> q] : q \in to}

\* The highest process leads at once, and each other one challenges those above it.
Init ==
  /\ role   = [p \in Process |-> IF p = N - 1 THEN "leading" ELSE "asking"]
  /\ leader = [p \in Process |-> IF p = N - 1 THEN {p} ELSE {}]
  /\ msgs   = Messages("leader", N - 1, 0 .. N-2) \cup UNION {Messages("election", p, Higher(p)) : p \in Process}

-----------------------------------------------------------------------------
(* The actions *)

Send(type, p, to) == Messages(type, p, to \ crashed)

Deliver(m, sent) == \E rest \in {msgs, msgs \ {m}} : msgs' = rest \cup sent

Become(p, new) == role' = [role EXCEPT ![p] = new]

Expired(p) ==
  Synchronous =>
    CASE role[p] = "asking"    -> Higher(p) \subseteq crashed
      [] role[p] = "waiting"   -> Higher(p) \cap crashed # {}
      [] role[p] = "following" -> leader[p] \subseteq crashed
      [] OTHER                 -> TRUE

\* The first announcement, or a heartbeat.
Announce(p) ==
  /\ role[p] \in {"asking", "leading"} /\ Expired(p)
  /\ Become(p, "leading")
  /\ leader' = [leader EXCEPT ![p] = {p}]
  /\ msgs'   = msgs \cup Send("leader", p, Process \ {p})

Challenge(p) ==
  /\ role[p] \in {"waiting", "following"} /\ Expired(p)
  /\ Become(p, "asking")
  /\ msgs' = msgs \cup Send("election", p, Higher(p))
  /\ UNCHANGED leader

\* A follower that is challenged starts its own election.
Respond(m) ==
  LET p     == m.to
      reply == Send(IF role[p] = "leading" THEN "leader" ELSE "answer", p, {m.from})
  IN /\ m.type = "election"
     /\ Become(p, IF role[p] = "following" THEN "asking" ELSE role[p])
     /\ Deliver(m, reply \cup (IF role[p] = "following" THEN Send("election", p, Higher(p)) ELSE {}))
     /\ UNCHANGED leader

Wait(m) ==
  /\ m.type = "answer"
  /\ Become(m.to, IF role[m.to] = "asking" THEN "waiting" ELSE role[m.to])
  /\ Deliver(m, {})
  /\ UNCHANGED leader

\* Leaders succeed each other in descending order, so an announcement from above the current leader is stale.
Follow(m) ==
  LET stale == \E current \in leader[m.to] : current < m.from
  IN /\ m.type = "leader"
     /\ Become(m.to, IF stale THEN role[m.to] ELSE "following")
     /\ leader' = [leader EXCEPT ![m.to] = IF stale THEN @ ELSE {m.from}]
     /\ Deliver(m, {})

Crash(p) ==
  /\ Become(p, "crashed")
  /\ leader' = [leader EXCEPT ![p] = {}]
  /\ msgs'   = {m \in msgs : m.to # p}

Orphans == {m \in msgs : role[m.from] = "crashed"}

Lose(lost) == msgs' = msgs \ lost /\ UNCHANGED <<role, leader>>

NextAnnounce  == \E p \in Process : Announce(p)
NextChallenge == \E p \in Process : Challenge(p)
NextRespond   == \E m \in msgs : Respond(m)
NextWait      == \E m \in msgs : Wait(m)
NextFollow    == \E m \in msgs : Follow(m)
NextCrash     == \E p \in Process \ crashed : Crash(p)
NextLose      == \E lost \in (SUBSET Orphans) \ {{}} : Lose(lost)

Next ==
  \/ NextAnnounce
  \/ NextChallenge
  \/ NextRespond
  \/ NextWait
  \/ NextFollow
  \/ NextCrash
  \/ NextLose

Spec == Init /\ [][Next]_vars

\* Timers fire, announcements arrive, and the messages of a crashed process do not stay in flight forever.
FairSpec ==
  /\ Spec
  /\ \A p \in Process : WF_vars(Announce(p) \/ Challenge(p))
  /\ \A p \in 0 .. N-2 : WF_vars(\E m \in msgs \ Orphans : m.to = p /\ Follow(m))
  /\ WF_vars(Lose(Orphans))

-----------------------------------------------------------------------------
(* Properties *)

Problem == INSTANCE Election WITH Orderly <- TRUE

SolvesTheProblem == Problem!Spec
OneLeaderAtATime == Problem!OneLeaderAtATime
HighestLeads     == Problem!HighestLeads

EventualLeadership == <>[]Problem!Settled

=============================================================================
