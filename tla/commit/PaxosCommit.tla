---------------------------- MODULE PaxosCommit ----------------------------
(* Paxos Commit of one transaction. One consensus instance decides the vote of each participant. The participant
   proposes its own vote, and any process that times out proposes "no". The coordinator discards the transaction when
   everyone has applied the decision.

   Source: Kleppmann, Distributed Systems (Cambridge 2021/22), section 7.1.

   Model: asynchronous. Messages are never removed, so each may be lost, duplicated or reordered. A message to the
   sender itself is handled in the same step. Consensus is abstract: it chooses one proposal for each instance.
   A process that restarts keeps its log, and must learn the chosen votes again. *)

EXTENDS Naturals

CONSTANTS
  N,             \* the processes are 1 .. N, and process 1 is the coordinator
  Participants,  \* the processes that vote
  Restarts,      \* whether processes restart
  OnTimeout      \* "propose"; or "abort", which is wrong

VARIABLES
  log,       \* log[p]: the durable state of p
  learned,   \* learned[p]: the part of chosen that p knows
  chosen,    \* the pairs <<participant, vote>> that consensus has chosen
  messages   \* all messages that were sent

vars == <<log, learned, chosen, messages>>

Process     == 1 .. N
Coordinator == 1
Votes       == {"yes", "no"}
Decisions   == {"commit", "abort"}

\* The voter is "unasked", a vote that the application gave before it was asked, "asked", "voted", or a decision.
Blank     == [voter |-> "unasked", prepared |-> FALSE, applied |-> FALSE, appliedBy |-> {}, over |-> FALSE]
Discarded == [Blank EXCEPT !.over = TRUE]

Init ==
  /\ log      = [p \in Process |-> Blank]
  /\ learned  = [p \in Process |-> {}]
  /\ chosen   = {}
  /\ messages = {}

Message(type, from, to) == [type |-> type, from |-> from, to |-> to]
Proposal(p, q, vote)    == [type |-> "propose", from |-> p, instance |-> q, vote |-> vote]

Has(votes, q)       == \E vote \in Votes : <<q, vote>> \in votes
Propose(p, q, vote) == IF Has(learned[p], q) THEN {} ELSE {Proposal(p, q, vote)}

\* The record r, with the decision that follows from these votes.
Decide(r, votes) ==
  IF ~r.prepared THEN r
  ELSE IF \E q \in Participants : <<q, "no">> \in votes THEN [r EXCEPT !.voter = "abort"]
  ELSE IF \A q \in Participants : <<q, "yes">> \in votes THEN [r EXCEPT !.voter = "commit"]
  ELSE r

Update(p, r, sent) ==
  /\ ~log[p].over
  /\ log' = [log EXCEPT ![p] = Decide(r, learned[p])]
  /\ messages' = messages \cup sent
  /\ UNCHANGED <<learned, chosen>>

Discard(p, sent) ==
  /\ ~log[p].over
  /\ log' = [log EXCEPT ![p] = Discarded]
  /\ learned' = [learned EXCEPT ![p] = {}]
  /\ messages' = messages \cup sent
  /\ UNCHANGED chosen

\* A participant that has aborted before it is asked proposes "no".
Prepare(p, sent) ==
  LET r      == log[p]
      asked  == ~r.prepared /\ p \in Participants
      voter  == IF ~asked \/ r.voter \in Decisions THEN r.voter ELSE IF r.voter \in Votes THEN "voted" ELSE "asked"
      vote   == IF asked /\ voter # "asked" THEN Propose(p, p, IF r.voter = "yes" THEN "yes" ELSE "no") ELSE {}
  IN Update(p, [r EXCEPT !.prepared = TRUE, !.voter = voter], sent \cup vote)

Vote(p, vote) ==
  \/ log[p].voter = "unasked" /\ p # Coordinator /\ Update(p, [log[p] EXCEPT !.voter = vote], {})
  \/ log[p].voter = "asked" /\ Update(p, [log[p] EXCEPT !.voter = "voted"], Propose(p, p, vote))

\* No other process knows of an early vote.
Withdraw(p) == log[p].voter \in Votes /\ Update(p, [log[p] EXCEPT !.voter = "abort"], {})

TimeOut(p) ==
  /\ log[p].prepared /\ log[p].voter \notin Decisions
  /\ IF OnTimeout = "propose"
     THEN Update(p, log[p], UNION {Propose(p, q, "no") : q \in Participants})
     ELSE Update(p, [log[p] EXCEPT !.voter = "abort"], {})

Choose(q, vote) ==
  /\ ~Has(chosen, q)
  /\ \E p \in Process : Proposal(p, q, vote) \in messages
  /\ chosen' = chosen \cup {<<q, vote>>}
  /\ UNCHANGED <<log, learned, messages>>

Learn(p, vote) ==
  /\ ~log[p].over
  /\ learned' = [learned EXCEPT ![p] = @ \cup {vote}]
  /\ log' = [log EXCEPT ![p] = Decide(@, learned'[p])]
  /\ UNCHANGED <<chosen, messages>>

\* The coordinator, whose record is r, counts that q has applied the decision.
Collect(r, q) ==
  IF r.applied /\ Participants \subseteq r.appliedBy \cup {q}
  THEN Discard(Coordinator, {Message("over", Coordinator, p) : p \in Process \ {Coordinator}})
  ELSE Update(Coordinator, [r EXCEPT !.appliedBy = @ \cup {q}], {})

Apply(p) ==
  /\ log[p].voter \in Decisions
  /\ IF p = Coordinator
     THEN Collect([log[p] EXCEPT !.applied = TRUE], p)
     ELSE Update(p, [log[p] EXCEPT !.applied = TRUE], {Message("applied", p, Coordinator)})

Restart(p) == learned' = [learned EXCEPT ![p] = {}] /\ UNCHANGED <<log, chosen, messages>>

Receives(p, type) == Message(type, Coordinator, p) \in messages

NextBegin    == Prepare(Coordinator, {Message("prepare", Coordinator, p) : p \in Participants \ {Coordinator}})
NextPrepare  == \E p \in Process : Receives(p, "prepare") /\ Prepare(p, {})
NextVote     == \E p \in Participants : \E vote \in Votes : Vote(p, vote)
NextWithdraw == \E p \in Process : Withdraw(p)
NextTimeOut  == \E p \in Process : TimeOut(p)
NextChoose   == \E q \in Participants : \E vote \in Votes : Choose(q, vote)
NextLearn    == \E p \in Process : \E vote \in chosen : Learn(p, vote)
NextApply    == \E p \in Process : Apply(p)
NextCollect  == \E q \in Process : Message("applied", q, Coordinator) \in messages /\ Collect(log[Coordinator], q)
NextDiscard  == \E p \in Process : Receives(p, "over") /\ Discard(p, {})
NextRestart  == Restarts /\ \E p \in Process : Restart(p)

Next ==
  \/ NextBegin
  \/ NextPrepare
  \/ NextVote
  \/ NextWithdraw
  \/ NextTimeOut
  \/ NextChoose
  \/ NextLearn
  \/ NextApply
  \/ NextCollect
  \/ NextDiscard
  \/ NextRestart

Spec == Init /\ [][Next]_vars

\* Only consensus and the last process need take steps.
FairSpec == Spec /\ WF_vars(NextChoose) /\ WF_vars(TimeOut(N)) /\ WF_vars(\E vote \in chosen : Learn(N, vote))

Decided(decision) == \E p \in Process : log[p].voter = decision

Atomicity == ~(Decided("commit") /\ Decided("abort"))

\* A commit needs the "yes" of every participant, which only that participant proposes.
Validity == Decided("commit") => \A q \in Participants : <<q, "yes">> \in chosen /\ Proposal(q, q, "yes") \in messages

DiscardedLast == \A p \in Process : log[p].over => \A q \in Participants : log[q].applied \/ log[q].over

Stability == [][\A p \in Process : log[p].voter \in Decisions => log'[p].voter = log[p].voter \/ log'[p].over]_vars

NonBlocking == log[N].prepared ~> (log[N].voter \in Decisions)

\* These must be violated, or the properties above would say nothing.
NobodyCommits  == ~Decided("commit")
NobodyDiscards == ~log[N].over

=============================================================================
