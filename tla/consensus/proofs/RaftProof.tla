----------------------------- MODULE RaftProof -----------------------------
(* Raft is safe with any number of servers, terms, entries, snapshots and crashes, if the voters never change. *)
EXTENDS Raft

\* The sets that contain more than half of the voters. The proof uses only that they intersect.
CONSTANT Majorities

VARIABLES
  whole,   \* history: whole[p]: the log of p, including the entries that its snapshot has replaced
  cast,    \* history: cast[p][t]: the vote of p in term t
  winner,  \* history: winner[t]: the leader of term t
  wrote,   \* history: wrote[t]: that leader's whole log
  acked,   \* history: acked[p][t]: the length of the longest prefix of wrote[t] that p has had in term t
  dead,    \* history: the positions that the leader of a later term did not have when it was elected
  stable,  \* history: stable[t]: the furthest position that a leader has committed up to term t
  learnt   \* history: learnt[p]: the term in which the commit index of p last grew

ConstantTypes ==
  /\ N \in Nat \ {0}
  /\ Voters \in SUBSET Process
  /\ Majorities \in SUBSET (SUBSET Process)
  /\ Patience \in [Process -> Nat]
  /\ MaxCrashes \in Nat
  /\ Compacting \in SUBSET Process
  /\ Script \in [Process -> Seq([command : Nat \cup {None}, voters : {None}])]
  /\ Joint \in BOOLEAN
  /\ Piecemeal \in BOOLEAN

Assumptions == \A Q, R \in Majorities : \E q \in Q : q \in R

-----------------------------------------------------------------------------
(* Trusted facts about finite sets. Each replaces an operator that counts or chooses. *)

MinIsLeast(I)    == I # {} => Min(I) \in {i \in I : \A j \in I : i <= j}
MaxIsGreatest(I) == I # {} => Max(I) \in {i \in I : \A j \in I : j <= i}

AscendingIsASequence(I) == Ascending(I) \in Seq(I)

MajoritiesAreListed(S, V) == V = Voters => IsMajority(S, V) = (\E Q \in Majorities : Q \subseteq S)

Pigeonhole(run, first, last) ==
  first <= last /\ (\A e, f \in run : Index(e) \in first .. last /\ (Index(e) = Index(f) => e = f))
    => IsGapless(run, first, last) = (\A i \in first .. last : \E e \in run : Index(e) = i)

\* TLC checks this. The last conjunct says that for any voters, the majorities satisfy Assumptions and the fact above.
FactsHoldForSmallSets ==
  /\ \A I \in SUBSET (0 .. 5) : MinIsLeast(I) /\ MaxIsGreatest(I) /\ AscendingIsASequence(I)
  /\ \A run \in SUBSET [previous : [index : 0 .. 3], term : 1 .. 2], first, last \in 0 .. 5 : Pigeonhole(run, first, last)
  /\ \A S \in SUBSET Process : MajoritiesAreListed(S, Voters)
  /\ \A V \in SUBSET (0 .. 5) : LET M == {Q \in SUBSET V : IsMajority(Q, V)} IN
       /\ \A Q, R \in M : Q \cap R # {}
       /\ \A S \in SUBSET (0 .. 5) : IsMajority(S, V) = (\E Q \in M : Q \subseteq S)

-----------------------------------------------------------------------------
(* Types and history *)

Server == Process \cup {None}
Item   == [term : Nat, command : Nat \cup {None}, voters : {None}]
Place  == [term : Nat, index : Nat]
Image  == [last : Place, configuration : {<<Voters>>}, applied : Seq(Nat)]

Plain(type)  == SUBSET [type : {type}, from : Process, to : Process, term : Nat]
Asking(type) == SUBSET [type : {type}, from : Process, to : Process, term : Nat, last : Place]

VariableTypes ==
  /\ term \in [Process -> Nat]
  /\ vote \in [Process -> Server]
  /\ log \in [Process -> Seq(Item)]
  /\ snapshot \in [Process -> Image]
  /\ role \in [Process -> {"follower", "precandidate", "candidate", "leader"}]
  /\ leader \in [Process -> Server]
  /\ commit \in [Process -> Nat]
  /\ waiting \in [Process -> SUBSET Nat]
  /\ msgs \in [prevote : Asking("prevote"), prevotegranted : Plain("prevotegranted"),
               requestvote : Asking("requestvote"), votegranted : Plain("votegranted"), timeoutnow : {{}},
               entry : SUBSET [type : {"entry"}, from : Process, term : Nat, previous : Place, entry : Item],
               snapshot : SUBSET [type : {"snapshot"}, from : Process, term : Nat, snapshot : Image],
               commit : SUBSET [type : {"commit"}, from : Process, term : Nat, commit : Nat],
               appended : SUBSET [type : {"appended"}, from : Process, to : Process, term : Nat, matched : Nat],
               propose : SUBSET [type : {"propose"}, from : Process, to : Process, term : Nat, command : Nat]]
  /\ asked \in [Process -> Nat]
  /\ timeouts \in [Process -> Nat]
  /\ crashes \in Nat
  /\ whole \in [Process -> Seq(Item)]
  /\ cast \in [Process -> [Nat -> Server]]
  /\ winner \in [Nat -> Server]
  /\ wrote \in [Nat -> Seq(Item)]
  /\ acked \in [Process -> [Nat -> Nat]]
  /\ dead \in SUBSET Place
  /\ stable \in [Nat -> Place]
  /\ learnt \in [Process -> Nat]

HistoryInit ==
  /\ whole = [p \in Process |-> <<>>]
  /\ cast = [p \in Process |-> [t \in Nat |-> None]]
  /\ winner = [t \in Nat |-> None]
  /\ wrote = [t \in Nat |-> <<>>]
  /\ acked = [p \in Process |-> [t \in Nat |-> 0]]
  /\ dead = {}
  /\ stable = [t \in Nat |-> [term |-> 0, index |-> 0]]
  /\ learnt = [p \in Process |-> 0]

Prefix(l, m, i) == i <= Len(l) /\ i <= Len(m) /\ \A k \in 1 .. i : l[k] = m[k]
Holds(l, t, i)  == i \in DOMAIN l /\ l[i].term = t
Base(p)         == snapshot[p].last.index

Compacts(p, s) == s.snapshot.last.index # Base(p)
Installs(p, s) == Compacts(p, s) /\ s.commit # commit[p]
Writes(p, s)   == s.role = "leader" /\ ~Compacts(p, s) /\ Len(s.log) # Len(log[p])
Wins(p, s)     == Writes(p, s) /\ s.role # role[p]

Whole(p, s) ==
  IF Installs(p, s) THEN [i \in DOMAIN s.log |-> IF i <= s.commit THEN wrote[s.term][i] ELSE whole[p][i]]
  ELSE IF Compacts(p, s) THEN whole[p]
  ELSE [i \in DOMAIN s.log |-> IF i <= Base(p) THEN whole[p][i] ELSE s.log[i]]

\* Accompanies each Become(p, s).
HistoryNext(p, s) ==
  /\ whole' = IF ~Compacts(p, s) /\ s.log = log[p] THEN whole ELSE [whole EXCEPT ![p] = Whole(p, s)]
  /\ cast' = IF s.vote # vote[p] \/ s.term # term[p] THEN [cast EXCEPT ![p][s.term] = s.vote] ELSE cast
  /\ winner' = IF Wins(p, s) THEN [winner EXCEPT ![s.term] = p] ELSE winner
  /\ dead' = IF Wins(p, s) THEN dead \cup {x \in Place : x.term < s.term /\ ~Holds(whole[p], x.term, x.index)} ELSE dead
  /\ wrote' = IF Writes(p, s) THEN [wrote EXCEPT ![s.term] = Whole(p, s)] ELSE wrote
  /\ acked' = LET A == {m \in s.sent : m.type = "appended"} IN
              IF Writes(p, s) THEN [acked EXCEPT ![p][s.term] = Len(s.log)]
              ELSE IF A = {} THEN acked
              ELSE LET i == (CHOOSE m \in A : TRUE).matched IN [acked EXCEPT ![p][s.term] = IF i > @ THEN i ELSE @]
  /\ learnt' = IF s.commit > commit[p] THEN [learnt EXCEPT ![p] = s.term] ELSE learnt
  /\ stable' = IF s.commit > commit[p] /\ s.role = "leader"
               THEN [t \in Nat |-> IF t >= s.term /\ s.commit > stable[t].index
                                   THEN [term |-> s.term, index |-> s.commit] ELSE stable[t]]
               ELSE stable

-----------------------------------------------------------------------------
(* The invariant *)

Compaction ==
  /\ \A p \in Process : Len(whole[p]) = Len(log[p]) /\ Base(p) <= commit[p] /\ commit[p] <= Len(log[p])
  /\ \A p \in Process : \A i \in DOMAIN log[p] : i >= Base(p) => log[p][i].term = whole[p][i].term
  /\ \A p \in Process : \A i \in DOMAIN log[p] : i > Base(p) => log[p][i].command = whole[p][i].command
  /\ \A p \in Process : Base(p) > 0 => snapshot[p].last.term = whole[p][Base(p)].term

Voting ==
  /\ \A p \in Process : cast[p][term[p]] = vote[p] /\ (role[p] = "candidate" => vote[p] = p /\ winner[term[p]] # p)
  /\ \A p \in Process, t \in Nat : cast[p][t] # None => t <= term[p] /\ t <= term[cast[p][t]]
  /\ \A m \in msgs.votegranted : cast[m.from][m.term] = m.to
  /\ \A m \in msgs.requestvote : m.term <= term[m.from]
  /\ \A t \in Nat : winner[t] # None => t <= term[winner[t]]
  /\ \A p \in Leading : winner[term[p]] = p /\ vote[p] = p
  /\ \A p \in Process : (leader[p] = p => role[p] = "leader") /\ asked[p] <= Len(Script[p])
  /\ \A m \in msgs.commit : winner[m.term] = m.from
  /\ \A p \in Process : role[p] # "follower" => p \in Voters

WinnersHaveQuorums == \A t \in Nat : winner[t] # None => \E Q \in Majorities : \A q \in Q : cast[q][t] = winner[t]

Written ==
  /\ \A p \in Leading : whole[p] = wrote[term[p]] /\ acked[p][term[p]] = Len(whole[p])
  /\ \A t \in Nat : winner[t] = None => Len(wrote[t]) = 0
  /\ \A p \in Process, t \in Nat : acked[p][t] <= Len(wrote[t]) /\ (t > term[p] => acked[p][t] = 0)
  /\ \A m \in msgs.appended : m.matched <= acked[m.from][m.term]
  /\ \A m \in msgs.requestvote : role[m.from] = "candidate" /\ term[m.from] = m.term => m.last = Last(whole[m.from])

Messages ==
  /\ \A m \in msgs.entry :
       /\ winner[m.term] = m.from /\ Index(m) <= Len(wrote[m.term])
       /\ m.entry = wrote[m.term][Index(m)] /\ m.previous = Position(wrote[m.term], m.previous.index)
  /\ \A m \in msgs.snapshot :
       winner[m.term] = m.from /\ Holds(wrote[m.term], m.snapshot.last.term, m.snapshot.last.index)

TermsAreBounded ==
  /\ \A p \in Process : \A i \in DOMAIN whole[p] : whole[p][i].term <= term[p]
  /\ \A t \in Nat : \A i \in DOMAIN wrote[t] : wrote[t][i].term <= t

\* Up to each entry, a log equals that of the leader which created the entry.
IsCopy(l)       == \A i \in DOMAIN l : Prefix(l, wrote[l[i].term], i)
LogsAreCopies   == \A p \in Process : IsCopy(whole[p])
WroteAreCopies  == \A t \in Nat : IsCopy(wrote[t])

AckedIsPresent == \A p \in Process : Prefix(whole[p], wrote[term[p]], acked[p][term[p]])

Dead(t, i)      == [term |-> t, index |-> i] \in dead
Stored(p, t, i) == Holds(wrote[t], t, i) /\ i <= acked[p][t]

\* Leaders, followers and candidates have each earlier entry that they should have, unless it is dead.
LeadersInherit == \A t, u, i \in Nat : t < u /\ winner[u] # None => Holds(wrote[u], t, i) \/ Dead(t, i)

FollowersKeep == \A t, i \in Nat, p \in Process : Stored(p, t, i) => Holds(whole[p], t, i) \/ Dead(t, i)

CandidatesHave ==
  \A t, i \in Nat, p, r \in Process :
    role[p] = "candidate" /\ cast[r][term[p]] = p /\ t < term[p] /\ Stored(r, t, i) => Holds(whole[p], t, i) \/ Dead(t, i)

\* A dead entry can never be committed in its term, and a committed one is on a majority.
DeadHaveNoQuorum == \A x \in dead, Q \in Majorities : \E q \in Q : term[q] > x.term /\ ~Stored(q, x.term, x.index)

StableHaveQuorums ==
  \A t \in Nat : stable[t].index > 0 => \E Q \in Majorities : \A q \in Q : Stored(q, stable[t].term, stable[t].index)

Commits ==
  /\ \A t \in Nat : stable[t].term <= t
  /\ \A t, u \in Nat : t <= u => stable[t].index <= stable[u].index
  /\ \A p \in Process : learnt[p] <= term[p] /\ commit[p] <= stable[learnt[p]].index
  /\ \A p \in Process : Prefix(whole[p], wrote[learnt[p]], commit[p])
  /\ \A m \in msgs.commit : m.commit <= stable[m.term].index
  /\ \A m \in msgs.snapshot : m.snapshot.last.index <= stable[m.term].index

Inductive ==
  /\ Compaction
  /\ Voting
  /\ WinnersHaveQuorums
  /\ Written
  /\ Messages
  /\ TermsAreBounded
  /\ AckedIsPresent
  /\ WroteAreCopies
  /\ LogsAreCopies
  /\ LeadersInherit
  /\ FollowersKeep
  /\ CandidatesHave
  /\ DeadHaveNoQuorum
  /\ StableHaveQuorums
  /\ Commits

-----------------------------------------------------------------------------
(* Lemmas *)

OneWinner ==
  \A p \in Process : role[p] = "candidate" /\ IsMajority(For(p, "votegranted"), Voters) => winner[term[p]] = None

Matching ==
  \A p \in Process, t \in Nat : \A i \in DOMAIN whole[p] :
    Holds(wrote[t], whole[p][i].term, i) => Prefix(whole[p], wrote[t], i)

Sorted == \A t \in Nat : \A i, k \in DOMAIN wrote[t] : k <= i => wrote[t][k].term <= wrote[t][i].term

UpToDateHasAll ==
  \A p, r \in Process : \A i \in DOMAIN whole[r] :
    UpToDate(Last(whole[p]), Last(whole[r])) => Holds(whole[p], whole[r][i].term, i) \/ Dead(whole[r][i].term, i)

StableAreAlive ==
  \A t \in Nat : LET x == stable[t] IN x.index > 0 => x \notin dead /\ Holds(wrote[x.term], x.term, x.index)

StableAreInherited ==
  \A t, u \in Nat : t <= u /\ winner[u] # None => Prefix(wrote[u], wrote[stable[t].term], stable[t].index)

Replaces(p, s) == Last(s.log) # Last(log[p])

\* A follower that takes entries or a snapshot keeps its log, or replaces it by a prefix of the leader's.
Follows(p, s) ==
  /\ winner[s.term] # None /\ s.term >= term[p] /\ Len(whole'[p]) = Len(s.log)
  /\ Prefix(whole[p], wrote[s.term], commit[p])
  /\ Replaces(p, s) => Len(s.log) <= Len(wrote[s.term])
  /\ ~Replaces(p, s) => whole'[p] = whole[p]
  /\ \A k \in DOMAIN s.log : Replaces(p, s) => whole'[p][k].term = wrote[s.term][k].term
  /\ \A k \in DOMAIN s.log : Replaces(p, s) => whole'[p][k].command = wrote[s.term][k].command
  /\ \A i \in DOMAIN whole[p] : Holds(wrote[s.term], whole[p][i].term, i) => Holds(whole'[p], whole[p][i].term, i)
  /\ \A m \in s.sent : m.matched \in DOMAIN wrote[s.term] /\ Holds(whole'[p], wrote[s.term][m.matched].term, m.matched)
  /\ acked[p][s.term] <= Len(whole'[p])

-----------------------------------------------------------------------------
(* Theorems besides those of Raft.tla, which cannot speak of compacted entries *)

\* The leader of each later term has what a server has committed.
WholeLeaderCompleteness ==
  \A p \in Process, u \in Nat : term[p] <= u /\ winner[u] # None => Prefix(whole[p], wrote[u], commit[p])

WholeLogsAgree == \A p, q \in Process : commit[p] <= commit[q] => Prefix(whole[p], whole[q], commit[p])

\* The first half of StateMachineSafety.
CommittedAgree == \A p, q \in Process : commit[p] <= commit[q] => Agree(p, q, commit[p])
=============================================================================
