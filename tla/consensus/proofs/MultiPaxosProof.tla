-------------------------- MODULE MultiPaxosProof --------------------------
(* Multi-Paxos is safe with any number of servers, ballots, slots and crashes, and any read and write quorums that
   intersect. *)
EXTENDS MultiPaxos

\* History: the votes that a ballot's owner cast when no lower ballot could decide another command. Every other vote
\* repeats one of these that was decided in a lower ballot.
VARIABLE roots

ConstantTypes ==
  /\ N \in Nat \ {0}
  /\ Ballots \in SUBSET (Nat \ {0})
  /\ Slots \in Nat
  /\ Commands \in SUBSET Nat  \* commands are only compared, so numbers stand for any commands
  /\ ReadQuorums \in SUBSET (SUBSET Server)
  /\ WriteQuorums \in SUBSET (SUBSET Server)
  /\ Piecemeal \in BOOLEAN

Assumptions == \A W \in WriteQuorums : W # {} /\ \A R \in ReadQuorums : \E q \in R : q \in W

Votes == [ballot : Ballots, slot : 1 .. Slots, command : Commands]

VariableTypes ==
  /\ promised \in [Server -> Nat]
  /\ votes \in [Server -> SUBSET Votes]
  /\ applied \in [Server -> Seq(Commands)]
  /\ msgs \in [prepare  : SUBSET [ballot : Ballots],
               promise  : SUBSET [from : Server, ballot : Ballots],
               report   : SUBSET [from : Server, ballot : Ballots, voted : Ballots, slot : Nat, command : Commands],
               accept   : SUBSET Votes,
               accepted : SUBSET [from : Server, ballot : Ballots, slot : Nat],
               decided  : SUBSET [ballot : Ballots, slot : Nat]]
  /\ roots \in SUBSET Votes

OwnersAreServers == \A b \in Nat : Owner(b) \in Server

\* No lower ballot can ever get a write quorum for another command.
HasNoRival(v) ==
  \A b \in Ballots, c \in Commands, W \in WriteQuorums :
    b < v.ballot /\ c # v.command =>
      \E q \in W : promised[q] > b /\ [v EXCEPT !.ballot = b, !.command = c] \notin votes[q]

HistoryInit == roots = {}

\* Accompanies each Cast(p, new).
HistoryNext(p, new) == roots' = roots \cup {v \in new : p = Owner(v.ballot) /\ HasNoRival(v)}

-----------------------------------------------------------------------------
(* The invariant *)

HasQuorum(v) == \E W \in WriteQuorums : \A q \in W : v \in votes[q]

Repeats(v) == \E r \in roots : r.slot = v.slot /\ r.command = v.command /\ r.ballot < v.ballot /\ HasQuorum(r)

Voting ==
  /\ \A p \in Server : \A v \in votes[p] : v.ballot <= promised[p]
  /\ \A p \in Server : \A v, w \in votes[p] : v.ballot = w.ballot /\ v.slot = w.slot => v.command = w.command
  /\ \A r \in roots : r \in votes[Owner(r.ballot)]

RootsHaveNoRivals == \A r \in roots : HasNoRival(r)

VotesHaveRoots == \A p \in Server : \A v \in votes[p] : v \in roots \/ Repeats(v)

\* The slot is decided in a ballot up to b.
IsDecided(b, s)  == \E r \in roots : r.slot = s /\ r.ballot <= b /\ HasQuorum(r)
Decides(b, s, c) == \E r \in roots : r.slot = s /\ r.command = c /\ r.ballot <= b /\ HasQuorum(r)

AppliedIsDecided == \A p \in Server : \A s \in DOMAIN applied[p] : Decides(promised[p], s, applied[p][s])

\* The prover does not know that a bounded set of numbers has a maximum.
LatestExist ==
  \A p \in Server, b \in Ballots : \A v \in Below(p, b) : \E w \in Latest(Below(p, b)) : w.slot = v.slot

PromisesAreKept == \A m \in msgs.promise : m.ballot <= promised[m.from]

ReportsAreTrue == \A m \in msgs.report : m.voted < m.ballot /\ Vote(m.voted, m.slot, m.command) \in votes[m.from]

ReportsAreComplete ==
  \A m \in msgs.promise : \A v \in votes[m.from] : v.ballot < m.ballot =>
    \E r \in msgs.report : r.from = m.from /\ r.ballot = m.ballot /\ r.slot = v.slot /\ r.voted >= v.ballot

AcceptsAreSafe == \A m \in msgs.accept : m \in votes[Owner(m.ballot)] \/ Decides(m.ballot, m.slot, m.command)

AcceptedAreTrue ==
  \A m \in msgs.accepted :
    IsDecided(m.ballot, m.slot) \/ \E v \in votes[m.from] : v.ballot = m.ballot /\ v.slot = m.slot

DecisionsAreTrue == \A m \in msgs.decided : IsDecided(m.ballot, m.slot)

Inductive ==
  /\ Voting
  /\ RootsHaveNoRivals
  /\ VotesHaveRoots
  /\ AppliedIsDecided
  /\ LatestExist
  /\ PromisesAreKept
  /\ ReportsAreTrue
  /\ ReportsAreComplete
  /\ AcceptsAreSafe
  /\ AcceptedAreTrue
  /\ DecisionsAreTrue

-----------------------------------------------------------------------------
(* Lemmas and theorems *)

DecidedRootsPrevail ==
  \A r, o \in roots : r.slot = o.slot /\ r.ballot <= o.ballot /\ HasQuorum(r) => r.command = o.command

RootsAreAlone ==
  \A r \in roots, p \in Server : \A v \in votes[p] : v.ballot = r.ballot /\ v.slot = r.slot => v.command = r.command

VotesFollowDecisions ==
  \A r \in roots, p \in Server : \A v \in votes[p] :
    HasQuorum(r) /\ v.slot = r.slot /\ r.ballot <= v.ballot => v.command = r.command

Proposes(p, new) ==
  /\ \A v \in new : HasNoRival(v) \/ Repeats(v)
  /\ \A v \in new : v \in roots' \/ Repeats(v)

Accepts(p, new) == \A v \in new : v \in roots \/ Repeats(v)

AppliedAgree == \A p, q \in Server : \A s \in DOMAIN applied[p] \cap DOMAIN applied[q] : applied[p][s] = applied[q][s]
=============================================================================
