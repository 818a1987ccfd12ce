----------------------------- MODULE PaxosProof -----------------------------
(* Paxos is safe with any number of processes, ballots and crashes, and any read and write quorums that intersect. *)
EXTENDS Paxos

VARIABLES
  given,  \* history: the ballots that were given a value, with that value
  cast    \* history: which process has voted for which ballot

ConstantTypes ==
  /\ N \in Nat \ {0}
  /\ ReadQuorums \in SUBSET (SUBSET Process)
  /\ WriteQuorums \in SUBSET (SUBSET Process)
  /\ Script \in [Process -> Seq(Nat)]  \* values are only compared, so numbers stand for any values
  /\ MaxCrashes \in Nat

Assumptions == \A R \in ReadQuorums, W \in WriteQuorums : \E q \in R : q \in W

Optional == Nat \cup {None}
Votes    == [ballot : Nat, value : Optional]

VariableTypes ==
  /\ promised \in [Process -> Nat]
  /\ vote \in [Process -> Votes]
  /\ proposal \in [Process -> [ballot : Nat, value : Optional, promises : SUBSET [from : Process, vote : Votes],
                               chosen : Optional, votes : SUBSET Process]]
  /\ decided \in [Process -> Optional]
  /\ msgs \in SUBSET ([type : {"prepare"}, from : Process, to : Process, ballot : Nat]
                 \cup [type : {"promise"}, from : Process, to : Process, ballot : Nat, vote : Votes]
                 \cup [type : {"accept"}, from : Process, to : Process, ballot : Nat, value : Nat]
                 \cup [type : {"accepted"}, from : Process, to : Process, ballot : Nat]
                 \cup [type : {"decided"}, from : Process, to : Process, value : Nat])
  /\ asked \in [Process -> Nat]
  /\ crashes \in Nat
  /\ given \in SUBSET [ballot : Nat, value : Nat]
  /\ cast \in SUBSET [by : Process, ballot : Nat]

HistoryInit == given = {} /\ cast = {}

HistoryNext ==
  /\ given' = given \cup Assigned'
  /\ cast' = cast \cup {[by |-> p, ballot |-> vote'[p].ballot] : p \in {q \in Process : vote'[q] # NoVote}}

\* All that the proof uses of the arithmetic of ballots.
BallotsGrow ==
  /\ \A b \in Nat : Round(b) \in Nat
  /\ \A p \in Process, b, r \in Nat : r = Round(b) + 1 => Ballot(p, r) > b
  /\ \A p \in Process, r \in Nat \ {0} : Proposer(Ballot(p, r)) = p

-----------------------------------------------------------------------------
(* The invariant *)

Given(b, v)  == [ballot |-> b, value |-> v] \in given
Cast(q, b)   == [by |-> q, ballot |-> b] \in cast
Requested(v) == \E p \in Process : \E i \in 1 .. asked[p] : Script[p][i] = v

HistoryIsComplete ==
  /\ Assigned \subseteq given
  /\ \A a \in given : a.ballot > 0 /\ \A p \in Process : Proposer(a.ballot) = p => a.ballot <= promised[p]
  /\ \A c \in cast : 0 < c.ballot /\ c.ballot <= vote[c.by].ballot
  /\ \A m \in Sent("accepted") : Cast(m.from, m.ballot)
  /\ \A p \in Process : vote[p].ballot <= promised[p] /\ (vote[p] # NoVote => Cast(p, vote[p].ballot))
  /\ \A p \in Process : asked[p] <= Len(Script[p])

Proposals ==
  \A p \in Process : LET pr == proposal[p] IN
    /\ pr.ballot > 0 => Proposer(pr.ballot) = p /\ pr.ballot <= promised[p] /\ pr.value # None
    /\ \A a \in given : a.ballot = pr.ballot => pr.chosen # None
    /\ \A q \in pr.votes : Cast(q, pr.ballot)

\* Acceptor q has promised ballot b, and `last` is its last vote below b.
IsTruthful(q, b, last) ==
  /\ last.ballot < b /\ b <= promised[q]
  /\ last.ballot > 0 => last \in given
  /\ \A c \in cast : c.by = q /\ c.ballot < b => c.ballot <= last.ballot

Promises ==
  /\ \A m \in Sent("promise") : IsTruthful(m.from, m.ballot, m.vote)
  /\ \A p \in Process : \A a \in proposal[p].promises : IsTruthful(a.from, proposal[p].ballot, a.vote)

\* The CHOOSE in Choice finds a promise.
LatestExists ==
  \A p \in Process : LET P == proposal[p].promises IN
    P = {} \/ \E a \in P : \A c \in P : c.vote.ballot <= a.vote.ballot

Unique == \A a, c \in given : a.ballot = c.ballot => a.value = c.value

\* A lower ballot has the same value, or can never get a write quorum.
ValuesAreSafe ==
  \A a \in given : \A b \in 1 .. a.ballot - 1 : \A W \in WriteQuorums :
    Given(b, a.value) \/ \E q \in W : promised[q] > b /\ ~Cast(q, b)

DecisionsHaveQuorums ==
  \A v \in Decisions : \E a \in given, W \in WriteQuorums : a.value = v /\ \A q \in W : Cast(q, a.ballot)

ValuesAreRequested ==
  /\ \A a \in given : Requested(a.value)
  /\ \A p \in Process : proposal[p].ballot > 0 => Requested(proposal[p].value)

Inductive ==
  /\ HistoryIsComplete
  /\ Proposals
  /\ Promises
  /\ LatestExists
  /\ Unique
  /\ ValuesAreSafe
  /\ DecisionsHaveQuorums
  /\ ValuesAreRequested

RivalsFail ==
  \A a, c \in given, W \in WriteQuorums :
    c.ballot < a.ballot => Given(c.ballot, a.value) \/ \E q \in W : ~Cast(q, c.ballot)
=============================================================================
