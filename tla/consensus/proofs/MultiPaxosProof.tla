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

Assumptions == \A W \in WriteQuorums : W # {} /\ \A R \in ReadQuorums : \E q \in R : q \in W

Votes == [ballot : Ballots, slot : 1 .. Slots, command : Commands]

VariableTypes ==
  /\ promised \in [Server -> Nat]
  /\ votes \in [Server -> SUBSET Votes]
  /\ applied \in [Server -> Seq(Commands)]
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

AppliedIsDecided == \A p \in Server : \A s \in DOMAIN applied[p] : s <= Slots /\ applied[p][s] \in Decided(s)

Inductive == Voting /\ RootsHaveNoRivals /\ VotesHaveRoots /\ AppliedIsDecided

-----------------------------------------------------------------------------
(* Lemmas and theorems *)

DecidedRootsPrevail ==
  \A r, o \in roots : r.slot = o.slot /\ r.ballot <= o.ballot /\ HasQuorum(r) => r.command = o.command

RootsAreAlone ==
  \A r \in roots, p \in Server : \A v \in votes[p] : v.ballot = r.ballot /\ v.slot = r.slot => v.command = r.command

Proposes(p, new) ==
  /\ \A v \in new : HasNoRival(v) \/ Repeats(v)
  /\ \A v \in new : v \in roots' \/ Repeats(v)

Accepts(p, new) == \A v \in new : v \in roots \/ Repeats(v)

AppliedAgree == \A p, q \in Server : \A s \in DOMAIN applied[p] \cap DOMAIN applied[q] : applied[p][s] = applied[q][s]
=============================================================================
