------------------------------- MODULE Rounds -------------------------------
(* Total order broadcast from consensus: each round decides a batch of the messages that are not ordered yet.

   Source: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), section 8.5.

   Model: asynchronous; a crashed process takes no more steps. The broadcast and the consensus below are abstract: a
   message that was broadcast may arrive at any time, and a round decides one of its proposals. Messages are numbers,
   and a batch is delivered in ascending order. *)

EXTENDS Naturals, Sequences

CONSTANTS
  Script,  \* Script[p]: the sequence of messages that p broadcasts
  Filters  \* whether a process ignores a message that it has delivered: TRUE

VARIABLES
  sent,       \* sent[p]: the number of its broadcasts
  unordered,  \* unordered[p]: the messages that are received but not delivered
  round,      \* round[p]: the number of rounds that p has delivered
  log,        \* log[p]: the delivered messages
  proposals,  \* records of a round and a batch
  decided     \* the sequence of decided batches

vars == <<sent, unordered, round, log, proposals, decided>>

Process  == DOMAIN Script
Range(s) == {s[i] : i \in DOMAIN s}
Sent     == UNION {{Script[p][i] : i \in 1 .. sent[p]} : p \in Process}

RECURSIVE Sorted(_)
Sorted(S) == IF S = {} THEN <<>> ELSE LET m == CHOOSE x \in S : \A y \in S : x <= y IN <<m>> \o Sorted(S \ {m})

RECURSIVE Batches(_, _)
Batches(first, last) == IF first > last THEN <<>> ELSE Sorted(decided[first]) \o Batches(first + 1, last)

Init ==
  /\ sent = [p \in Process |-> 0] /\ unordered = [p \in Process |-> {}] /\ round = [p \in Process |-> 0]
  /\ log = [p \in Process |-> <<>>] /\ proposals = {} /\ decided = <<>>

Propose(r, S) ==
  IF S = {} THEN UNCHANGED proposals
  ELSE \E batch \in (SUBSET S) \ {{}} : proposals' = proposals \cup {[round |-> r, batch |-> batch]}

\* A process with unordered messages has proposed in its round already.
Receive(p, m) ==
  /\ Filters => m \notin Range(log[p])
  /\ unordered' = [unordered EXCEPT ![p] = @ \cup {m}]
  /\ Propose(round[p], IF unordered[p] = {} THEN {m} ELSE {})
  /\ UNCHANGED <<round, log, decided>>

Broadcast(p) == sent[p] < Len(Script[p]) /\ sent' = [sent EXCEPT ![p] = @ + 1] /\ Receive(p, Script[p][sent[p] + 1])

Decide(proposal) ==
  /\ proposal.round = Len(decided) /\ decided' = Append(decided, proposal.batch)
  /\ UNCHANGED <<sent, unordered, round, log, proposals>>

\* Later decisions may have arrived first, so one step may deliver several rounds.
Deliver(p, last) ==
  LET new == Batches(round[p] + 1, last)
  IN  /\ round' = [round EXCEPT ![p] = last] /\ log' = [log EXCEPT ![p] = @ \o new]
      /\ unordered' = [unordered EXCEPT ![p] = @ \ Range(new)]
      /\ Propose(last, unordered[p] \ Range(new))
      /\ UNCHANGED <<sent, decided>>

NextBroadcast == \E p \in Process : Broadcast(p)
NextReceive   == \E p \in Process : \E m \in Sent : Receive(p, m) /\ UNCHANGED sent
NextDecide    == \E proposal \in proposals : Decide(proposal)
NextDeliver   == \E p \in Process : \E last \in round[p] + 1 .. Len(decided) : Deliver(p, last)

Next ==
  \/ NextBroadcast
  \/ NextReceive
  \/ NextDecide
  \/ NextDeliver

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

FairSpec == Spec /\ WF_vars(NextDecide) /\ WF_vars(NextDeliver)

TotalOrder == \A p, q \in Process : \A i \in (DOMAIN log[p]) \cap (DOMAIN log[q]) : log[p][i] = log[q][i]

NoDuplication == \A p \in Process : \A i, j \in DOMAIN log[p] : log[p][i] = log[p][j] => i = j

Validity == <>[](\A p \in Process : Range(log[p]) = Sent)

=============================================================================
