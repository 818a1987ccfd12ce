------------------------------ MODULE FirstVote -----------------------------
(* Atomic commit by total order broadcast, as src/commit/first_vote.rs implements it. The coordinator broadcasts a
   prepare request, and each participant its vote. A process that suspects a participant broadcasts a no on its behalf.
   Only the first vote for each participant counts, and all processes deliver the same one first. It refines Commit.

   Model: one transaction; asynchronous and crash-stop. A crash erases the state of the process, but its vote and its
   decision still count. The FIFO-total order broadcast is abstract: it orders the oldest pending message of any
   process, and appends it to the inbox of every live process. The failure detector is abstract too: it eventually
   suspects every crashed process, and may suspect given live ones once. *)

EXTENDS Naturals, Sequences

CONSTANTS
  N,             \* the number of processes: 0 .. N-1
  Coordinator,   \* the process that is asked to commit
  Participants,  \* the processes that vote
  MayCrash,      \* the processes that may crash
  Mistakes       \* the pairs <<p, q>> such that p may falsely suspect q

VARIABLES
  asked,      \* whether the coordinator was asked to commit
  votes,      \* votes[p]: the vote of p's application, "yes" or "no", as a set
  decided,    \* decided[p]: the decision of p, "commit" or "abort", as a set
  prepared,   \* the processes that have delivered the prepare request
  missing,    \* missing[p]: the participants whose first vote p awaits; empty before the request and after the outcome
  suspected,  \* suspected[p]: the processes that p suspects
  mistakes,   \* the false suspicions that are still possible
  pending,    \* pending[p]: the messages that p has broadcast, and that are not ordered yet
  inbox,      \* inbox[p]: the ordered messages that p has not delivered yet
  crashed     \* the processes that have crashed

vars == <<asked, votes, decided, prepared, missing, suspected, mistakes, pending, inbox, crashed>>

Process   == 0 .. N-1
Correct   == Process \ crashed
Concerned == Participants \cup {Coordinator}

ASSUME Participants # {} /\ Concerned \subseteq Process

Init ==
  /\ asked     = FALSE
  /\ votes     = [p \in Process |-> {}]
  /\ decided   = [p \in Process |-> {}]
  /\ prepared  = {}
  /\ missing   = [p \in Process |-> {}]
  /\ suspected = [p \in Process |-> {}]
  /\ mistakes  = Mistakes
  /\ pending   = [p \in Process |-> <<>>]
  /\ inbox     = [p \in Process |-> <<>>]
  /\ crashed   = {}

VoteFor(q, vote) == [type |-> "vote", participant |-> q, vote |-> vote]

\* A no for each of these participants, in ascending order.
NoVotes(participants) ==
  LET IsChosen(m) == m.participant \in participants IN SelectSeq([i \in 1 .. N |-> VoteFor(i - 1, "no")], IsChosen)

Broadcast(p, messages) == pending' = [pending EXCEPT ![p] = @ \o messages]

-----------------------------------------------------------------------------
(* The protocol *)

Begin ==
  /\ ~asked /\ asked' = TRUE
  /\ Broadcast(Coordinator, <<[type |-> "prepare"]>>)
  /\ UNCHANGED <<votes, decided, prepared, missing, suspected, mistakes, inbox, crashed>>

\* An early vote waits for the prepare request, and a vote after the outcome is dropped.
Vote(p, vote) ==
  /\ votes[p] = {}
  /\ votes' = [votes EXCEPT ![p] = {vote}]
  /\ Broadcast(p, IF missing[p] # {} THEN <<VoteFor(p, vote)>> ELSE <<>>)
  /\ UNCHANGED <<asked, decided, prepared, missing, suspected, mistakes, inbox, crashed>>

\* No other process knows of an early vote, so its participant may abort alone. It votes no if the request still comes.
Withdraw(p) ==
  /\ p \notin prepared /\ votes[p] # {} /\ decided[p] = {}
  /\ Coordinator \in suspected[p]
  /\ decided' = [decided EXCEPT ![p] = {"abort"}]
  /\ UNCHANGED <<asked, votes, prepared, missing, suspected, mistakes, pending, inbox, crashed>>

\* Process p delivers the prepare request.
Prepare(p) ==
  LET early == IF votes[p] = {} THEN <<>>
               ELSE <<VoteFor(p, IF votes[p] = {"yes"} /\ decided[p] = {} THEN "yes" ELSE "no")>>
  IN  /\ inbox'    = [inbox EXCEPT ![p] = Tail(@)]
      /\ prepared' = prepared \cup {p}
      /\ missing'  = [missing EXCEPT ![p] = IF p \in Concerned THEN Participants ELSE {}]
      /\ Broadcast(p, early \o NoVotes(missing'[p] \cap suspected[p]))
      /\ UNCHANGED <<asked, votes, decided, suspected, mistakes, crashed>>

\* Process p delivers the vote m. It counts only if it is the first for its participant.
Count(p, m) ==
  LET counts   == m.participant \in missing[p]
      awaited  == IF counts /\ m.vote = "no" THEN {} ELSE missing[p] \ {m.participant}
      decision == IF m.vote = "no" THEN "abort" ELSE "commit"
  IN  /\ inbox'   = [inbox EXCEPT ![p] = Tail(@)]
      /\ missing' = [missing EXCEPT ![p] = awaited]
      /\ decided' = IF counts /\ awaited = {} THEN [decided EXCEPT ![p] = {decision}] ELSE decided
      /\ UNCHANGED <<asked, votes, prepared, suspected, mistakes, pending, crashed>>

Suspect(p, q) ==
  /\ q \in crashed \/ <<p, q>> \in mistakes
  /\ suspected' = [suspected EXCEPT ![p] = @ \cup {q}]
  /\ mistakes'  = mistakes \ {<<p, q>>}
  /\ Broadcast(p, NoVotes(missing[p] \cap {q}))
  /\ UNCHANGED <<asked, votes, decided, prepared, missing, inbox, crashed>>

-----------------------------------------------------------------------------
(* The environment *)

Restore(p, q) ==
  /\ suspected' = [suspected EXCEPT ![p] = @ \ {q}]
  /\ UNCHANGED <<asked, votes, decided, prepared, missing, mistakes, pending, inbox, crashed>>

Order(p) ==
  /\ pending[p] # <<>>
  /\ pending' = [pending EXCEPT ![p] = Tail(@)]
  /\ inbox'   = [q \in Process |-> IF q \in crashed THEN <<>> ELSE Append(inbox[q], Head(pending[p]))]
  /\ UNCHANGED <<asked, votes, decided, prepared, missing, suspected, mistakes, crashed>>

Crash(p) ==
  /\ crashed'   = crashed \cup {p}
  /\ prepared'  = prepared \ {p}
  /\ missing'   = [missing EXCEPT ![p] = {}]
  /\ suspected' = [suspected EXCEPT ![p] = {}]
  /\ mistakes'  = {pair \in mistakes : pair[1] # p}
  /\ inbox'     = [inbox EXCEPT ![p] = <<>>]
  /\ UNCHANGED <<asked, votes, decided, pending>>

-----------------------------------------------------------------------------

Receiving(type) == {p \in Correct : inbox[p] # <<>> /\ Head(inbox[p]).type = type}

NextBegin    == Coordinator \in Correct /\ Begin
NextVote     == \E p \in Participants \ crashed, vote \in {"yes", "no"} : Vote(p, vote)
NextWithdraw == \E p \in Correct : Withdraw(p)
NextPrepare  == \E p \in Receiving("prepare") : Prepare(p)
NextCount    == \E p \in Receiving("vote") : Count(p, Head(inbox[p]))
NextSuspect  == \E p \in Correct : \E q \in Process \ suspected[p] : Suspect(p, q)
NextRestore  == \E p \in Correct : \E q \in suspected[p] \ crashed : Restore(p, q)
NextOrder    == \E p \in Process : Order(p)
NextCrash    == \E p \in MayCrash \ crashed : Crash(p)

Next ==
  \/ NextBegin
  \/ NextVote
  \/ NextWithdraw
  \/ NextPrepare
  \/ NextCount
  \/ NextSuspect
  \/ NextRestore
  \/ NextOrder
  \/ NextCrash

\* Every behavior has finitely many steps, so one fairness condition is enough. A message of a crashed process need not
\* be ordered.
Progress ==
  \/ NextBegin \/ NextVote \/ NextWithdraw \/ NextPrepare \/ NextCount
  \/ \E p \in Correct : Order(p) \/ \E q \in crashed \ suspected[p] : Suspect(p, q)

Spec == Init /\ [][Next]_vars /\ WF_vars(Progress)

-----------------------------------------------------------------------------
(* Properties *)

Problem == INSTANCE Commit

\* These hold despite false suspicions.
SolvesTheProblem == Problem!Spec
Atomicity        == Problem!Atomicity
Validity         == Problem!Validity

NobodyVotesNo == \A p \in Participants : votes[p] # {"no"}

\* Only a no, a crash or a false suspicion aborts the transaction.
NonTriviality == NobodyVotesNo /\ crashed = {} /\ mistakes = Mistakes => "abort" \notin Problem!Decisions

Termination == \A p \in Concerned : <>(decided[p] # {} \/ p \in crashed)

\* Must be violated: a no on behalf of a participant comes too late, and the transaction commits.
EveryNoAborts ==
  \A p \in Process, q \in Participants :
    inbox[p] # <<>> /\ Head(inbox[p]) = VoteFor(q, "no") => "commit" \notin Problem!Decisions

=============================================================================
