----------------------------- MODULE RaftProof -----------------------------
(* Raft is safe with any number of servers, terms, entries, snapshots, membership changes, reads and crashes.

   The argument for fixed voters is that an election and a commit always share a server. With membership changes it
   also needs that their configurations belong to one family: all but the last configuration in a log are committed, so
   two logs that contain the same committed entries are at most one change apart. *)
EXTENDS RaftHistory

Prefix(l, m, i) == i <= Len(l) /\ i <= Len(m) /\ \A k \in 1 .. i : l[k] = m[k]
Reach(t)        == stable[t].index
Dead(t, i)      == killer[t][i] > 0
Stored(p, t, i) == Holds(wrote[t], t, i) /\ i <= acked[p][t]
Quorums(c)      == Table[c].quorums
Family(c)       == Table[c].family

-----------------------------------------------------------------------------
(* The invariant: elections and logs *)

Compaction ==
  /\ \A p \in Process : Len(whole[p]) = Len(log[p]) /\ Base(p) <= commit[p] /\ commit[p] <= Len(log[p])
  /\ \A p \in Process : \A i \in DOMAIN log[p] : i >= Base(p) => log[p][i].term = whole[p][i].term
  /\ \A p \in Process : \A i \in DOMAIN log[p] : i > Base(p) => log[p][i].command = whole[p][i].command
  /\ \A p \in Process : \A i \in DOMAIN log[p] : log[p][i].voters = IF i > Base(p) THEN whole[p][i].voters ELSE None
  /\ \A p \in Process : snapshot[p].last = Position(whole[p], Base(p))

Newest == \A p \in Process : End(p) = Last(whole[p])

Voting ==
  /\ \A p \in Process : cast[p][term[p]] = vote[p] /\ (role[p] = "candidate" => vote[p] = p /\ winner[term[p]] # p)
  /\ \A p \in Process, t \in Nat : cast[p][t] # None => t <= term[p]
  /\ \A p, q \in Process, t \in Nat : cast[p][t] = q => t <= term[q]
  /\ \A m \in msgs.votegranted : cast[m.from][m.term] = m.to
  /\ \A m \in msgs.requestvote : m.term <= term[m.from]
  /\ \A p \in Process, t \in Nat : winner[t] = p => t <= term[p]
  /\ \A p \in Leading : winner[term[p]] = p /\ vote[p] = p
  /\ \A p \in Process : (leader[p] = p => role[p] = "leader") /\ asked[p] <= Len(Script[p])
  /\ \A m \in msgs.commit : winner[m.term] = m.from

Written ==
  /\ \A p \in Leading : whole[p] = wrote[term[p]] /\ acked[p][term[p]] = Len(whole[p])
  /\ \A t \in Nat : winner[t] = None => Len(wrote[t]) = 0
  /\ \A p \in Process, t \in Nat : acked[p][t] <= Len(wrote[t]) /\ (t > term[p] => acked[p][t] = 0)
  /\ \A m \in msgs.appended : m.matched <= acked[m.from][m.term]
  /\ \A m \in msgs.requestvote : role[m.from] = "candidate" /\ term[m.from] = m.term => m.last = End(m.from)

Messages ==
  /\ \A m \in msgs.entry :
       /\ winner[m.term] = m.from /\ Index(m) <= Len(wrote[m.term])
       /\ m.entry = wrote[m.term][Index(m)] /\ m.previous = Position(wrote[m.term], m.previous.index)
  /\ \A m \in msgs.snapshot :
       winner[m.term] = m.from /\ Holds(wrote[m.term], m.snapshot.last.term, m.snapshot.last.index)

OnlyFollowersAcknowledge == \A m \in msgs.appended : winner[m.term] # None /\ winner[m.term] # m.from

TermsAreBounded ==
  /\ \A p \in Process : \A i \in DOMAIN whole[p] : whole[p][i].term <= term[p]
  /\ \A p \in Process : role[p] = "candidate" => newest[p] < term[p]
  /\ \A p \in Process : \A i \in DOMAIN whole[p] : role[p] = "candidate" => whole[p][i].term < term[p]
  /\ \A t \in Nat : \A i \in DOMAIN wrote[t] : wrote[t][i].term <= t

AckedIsPresent == \A p \in Process : Prefix(whole[p], wrote[term[p]], acked[p][term[p]])

\* Up to each entry, a log equals that of the leader which created the entry.
IsCopy(l)      == \A i \in DOMAIN l : Prefix(l, wrote[l[i].term], i)
LogsAreCopies  == \A p \in Process : IsCopy(whole[p])
WroteAreCopies == \A t \in Nat : IsCopy(wrote[t])

\* Leaders, followers and candidates have each earlier entry that they should have, unless it is dead.
LeadersInherit == \A t, u, i \in Nat : t < u /\ winner[u] # None => Holds(wrote[u], t, i) \/ Dead(t, i)

FollowersKeep == \A t, i \in Nat, p \in Process : Stored(p, t, i) => Holds(whole[p], t, i) \/ Dead(t, i)

CandidatesHave ==
  \A t, i \in Nat, p, r \in Process :
    role[p] = "candidate" /\ cast[r][term[p]] = p /\ t < term[p] /\ Stored(r, t, i) =>
      Holds(whole[p], t, i) \/ Dead(t, i)

-----------------------------------------------------------------------------
(* The invariant: configurations *)

IsAt(l, j, c) == IF j = 0 THEN c = Initial ELSE j \in DOMAIN l /\ l[j].voters = c

\* The regime of position x has the last two configurations of l up to x, and the earlier one is committed.
Describes(l, x) ==
  LET r == RegimeAt(x) IN
    /\ r.before <= r.at /\ r.at <= x.index /\ r.before <= Reach(x.term)
    /\ IsAt(l, r.at, r.current) /\ IsAt(l, r.before, r.previous) /\ r.current \in Family(r.previous)
    /\ \A k \in 1 .. x.index : l[k].voters # None => k = r.at \/ k <= r.before

Regimes ==
  /\ regime[0][0] = FirstRegime
  /\ \A t, i \in Nat : Holds(wrote[t], t, i) => Describes(wrote[t], [term |-> t, index |-> i])

SnapshotsHaveConfigurations ==
  /\ \A p \in Process : snapshot[p].configuration = RegimeAt(snapshot[p].last).current
  /\ \A m \in msgs.snapshot : m.snapshot.configuration = RegimeAt(m.snapshot.last).current

Elections ==
  \A t \in Nat : winner[t] # None =>
    /\ won[t].term < t /\ won[t].index <= Len(wrote[t]) /\ won[t] = Position(wrote[t], won[t].index)
    /\ \A k \in DOMAIN wrote[t] : k > won[t].index => wrote[t][k].term = t

Electors(t) == Quorums(RegimeAt(won[t]).current)

WinnersHaveQuorums == \A t \in Nat : winner[t] # None => \E Q \in Electors(t) : \A q \in Q : cast[q][t] = winner[t]

\* A quorum that elected its killer will never store a dead entry.
DeadAreRejected ==
  \A t, i \in Nat : LET u == killer[t][i] IN u > 0 =>
    /\ winner[u] # None /\ won[u].term <= t /\ t < u
    /\ \E Q \in Electors(u) : \A q \in Q : term[q] > t /\ ~Stored(q, t, i)

-----------------------------------------------------------------------------
(* The invariant: commits *)

ReachGrows == (\A t, u \in Nat : t <= u => Reach(t) <= Reach(u)) /\ \A t \in Nat : Reach(t) <= Len(chosen)

ReachHasLeader ==
  \A t \in Nat : LET u == stable[t].term IN Reach(t) > 0 => u <= t /\ winner[u] # None /\ stable[u] = stable[t]

ChosenTerms == \A t \in Nat : \A k \in 1 .. Reach(t) : chosen[k].term <= t

Top == Reach(top) = Len(chosen) /\ (Len(chosen) > 0 => winner[top] # None)

LeadersHaveChosen == \A t \in Nat : winner[t] # None => Prefix(wrote[t], chosen, Reach(t))

CommittedIsChosen ==
  /\ \A p \in Process : commit[p] <= Reach(term[p]) /\ Prefix(whole[p], chosen, commit[p])
  /\ \A m \in msgs.commit : m.commit <= Reach(m.term)
  /\ \A m \in msgs.snapshot : m.snapshot.last.index <= Reach(m.term)

IsWitnessed(t, j) == Reach(t) > 0 /\ j <= Reach(t) /\ (j = 0 \/ chosen[j].voters # None)

\* For each committed configuration, a quorum in its family has stored all that is committed, or a later configuration.
WitnessesCover ==
  \A t, j \in Nat : LET w == witness[t][j] IN IsWitnessed(t, j) =>
    /\ w.index > 0 /\ w.configuration \in Family(IF j = 0 THEN Initial ELSE chosen[j].voters)
    /\ w.index = Reach(t) \/ \E k \in j + 1 .. w.index : chosen[k].voters # None

WitnessesAreChosen ==
  \A t, j \in Nat : LET w == witness[t][j] IN w.index > 0 =>
    /\ w.term <= t /\ w.index <= Reach(w.term)
    /\ Holds(chosen, w.term, w.index) /\ ~Dead(w.term, w.index)

WitnessesHaveQuorums ==
  \A t, j \in Nat : LET w == witness[t][j] IN
    w.index > 0 => \E Q \in Quorums(w.configuration) : \A q \in Q : Stored(q, w.term, w.index)

LeadersKnowTheirCommits == \A p \in Leading : stable[term[p]].term = term[p] => Reach(term[p]) <= commit[p]

-----------------------------------------------------------------------------
(* The invariant: reads. No log has index 0, so Dead(t, 0) says that a term after t has a leader. A round that begins
   before that has a commit index that covers its reads. A round that begins later never gets a quorum. *)

IsCurrent(r) == r.incarnation = reading[r.reader].incarnation
IsIssued(r)  == r.incarnation <= reading[r.reader].incarnation /\ (IsCurrent(r) => r.serial <= reading[r.reader].last)
Covers(r, i) == \A n \in 1 .. r.serial : IsCurrent(r) => required[r.reader][n] <= i

ReadsAreIssued ==
  /\ \A p \in Process : reading[p].served <= reading[p].last /\ (p \notin Readers => reading[p].last = 0)
  /\ \A p \in Process : \A n \in 1 .. reading[p].last : required[p][n] <= Len(chosen)
  /\ \A m \in msgs.read : IsIssued(m.read)
  /\ \A p \in Process : \A r \in round[p].reads : IsIssued(r)
  /\ \A m \in msgs.mayread : IsIssued(m.read)

RoundsAreNumbered ==
  /\ \A p \in Process : round[p].number > 0 => role[p] = "leader"
  /\ \A p \in Process : \A r \in round[p].reads : round[p].number > 0
  /\ \A m \in msgs.confirm : winner[m.term] = m.from
  /\ \A m \in msgs.confirm, p \in Leading : term[p] = m.term => m.round <= round[p].number
  /\ \A m \in msgs.confirmed : winner[m.term] # None
  /\ \A m \in msgs.confirmed, p \in Leading : term[p] = m.term => m.round <= round[p].number

AheadHaveLeft == \A t \in Nat : \A q \in ahead[t] : term[q] > t

AheadAreQuorums == \A t \in Nat : Dead(t, 0) => \E Q \in Electors(killer[t][0]) : \A q \in Q : q \in ahead[t]

LateRoundsFail ==
  /\ \A p \in Process : late[p] /\ round[p].number > 0 => Dead(term[p], 0)
  /\ \A p \in Process, m \in msgs.confirmed :
       late[p] /\ round[p].number > 0 /\ m.term = term[p] /\ m.round = round[p].number => m.from \notin ahead[m.term]

TimelyRoundsCover == \A p \in Process : \A r \in round[p].reads : ~late[p] => Covers(r, commit[p])

ReadIndexesCover == \A m \in msgs.mayread : Covers(m.read, m.index)

\* A read is served from a state that includes every entry that was committed when it was requested.
NoStaleReads == \A p \in Process : \A n \in 1 .. reading[p].served : required[p][n] <= commit[p]

Inductive ==
  /\ Compaction
  /\ Newest
  /\ Voting
  /\ Written
  /\ Messages
  /\ OnlyFollowersAcknowledge
  /\ TermsAreBounded
  /\ AckedIsPresent
  /\ WroteAreCopies
  /\ LogsAreCopies
  /\ LeadersInherit
  /\ FollowersKeep
  /\ CandidatesHave
  /\ Regimes
  /\ SnapshotsHaveConfigurations
  /\ Elections
  /\ WinnersHaveQuorums
  /\ DeadAreRejected
  /\ ReachGrows
  /\ ReachHasLeader
  /\ ChosenTerms
  /\ Top
  /\ LeadersHaveChosen
  /\ CommittedIsChosen
  /\ WitnessesCover
  /\ WitnessesAreChosen
  /\ WitnessesHaveQuorums
  /\ LeadersKnowTheirCommits
  /\ ReadsAreIssued
  /\ RoundsAreNumbered
  /\ AheadHaveLeft
  /\ AheadAreQuorums
  /\ LateRoundsFail
  /\ TimelyRoundsCover
  /\ ReadIndexesCover
  /\ NoStaleReads

-----------------------------------------------------------------------------
(* Lemmas about logs *)

Matching ==
  \A p \in Process, t \in Nat : \A i \in DOMAIN whole[p] :
    Holds(wrote[t], whole[p][i].term, i) => Prefix(whole[p], wrote[t], i)

MatchingChosen ==
  \A p \in Process : \A i \in DOMAIN whole[p] : Holds(chosen, whole[p][i].term, i) => Prefix(whole[p], chosen, i)

Sorted == \A t \in Nat : \A i, k \in DOMAIN wrote[t] : k <= i => wrote[t][k].term <= wrote[t][i].term

LogsInherit == \A p \in Process, t, i \in Nat : t < newest[p] => Holds(whole[p], t, i) \/ Dead(t, i)

UpToDateHasAll ==
  \A p, r \in Process : \A i \in DOMAIN whole[r] :
    UpToDate(End(p), End(r)) => Holds(whole[p], whole[r][i].term, i) \/ Dead(whole[r][i].term, i)

\* The positions that elections and snapshots refer to exist, so a leader that appends does not change their regimes.
Exists(x) == x = Origin \/ Holds(wrote[x.term], x.term, x.index)

PositionsExist ==
  /\ \A p \in Process : Exists(snapshot[p].last)
  /\ \A m \in msgs.snapshot : Exists(m.snapshot.last)
  /\ \A t \in Nat : winner[t] # None => Exists(won[t])

EndsAreDescribed      == \A p \in Process : Describes(whole[p], End(p))
SnapshotsAreDescribed == \A p \in Process : Describes(whole[p], snapshot[p].last)
CommitsAreDescribed   == \A p \in Process : Describes(whole[p], Position(whole[p], commit[p]))
ElectionsAreDescribed == \A t \in Nat : winner[t] # None => Describes(wrote[t], won[t])

IsSettled(x) ==
  LET r == RegimeAt(x) IN
    /\ r.before <= Reach(x.term) /\ (r.before > 0 => chosen[r.before].term <= x.term)
    /\ IsAt(chosen, r.before, r.previous) /\ r.current \in Family(r.previous)

PreviousIsChosen    == \A p \in Process : Prefix(whole[p], chosen, Regime(p).before)
EndsAreSettled      == \A p \in Process : IsSettled(End(p))
ElectionsAreSettled == \A t \in Nat : winner[t] # None => IsSettled(won[t])

\* A configuration is in the family of each one that its log has, or must have, from the previous one on.
EndsAreInFamily ==
  \A p \in Process : \A j \in DOMAIN whole[p] :
    j >= Regime(p).before /\ whole[p][j].voters # None => Regime(p).current \in Family(whole[p][j].voters)

ElectionsAreInFamily ==
  \A u \in Nat : \A j \in 1 .. Reach(u) : LET r == RegimeAt(won[u])  e == chosen[j] IN
    winner[u] # None /\ j >= r.before /\ e.term < u /\ e.voters # None => r.current \in Family(e.voters)

-----------------------------------------------------------------------------
(* Lemmas about quorums *)

IsElected(p) == role[p] = "candidate" /\ IsQuorum(For(p, "votegranted"), Regime(p).current)

HasWitness(p, t, j) == IsWitnessed(t, j) /\ Holds(whole[p], witness[t][j].term, witness[t][j].index)
HasChosen(p, t)     == Reach(t) = 0 \/ Holds(whole[p], chosen[Reach(t)].term, Reach(t))

\* A log with a witness has all that is committed, or the next configuration.
AfterPrevious ==
  \A p \in Process, t \in Nat : LET r == Regime(p) IN
    HasWitness(p, t, r.before) => HasChosen(p, t) \/ (IsWitnessed(t, r.at) /\ IsAt(chosen, r.at, r.current))

AfterCurrent == \A p \in Process, t \in Nat : HasWitness(p, t, Regime(p).at) => HasChosen(p, t)

ElectedHaveWitness(p, t, j, c) ==
  IsElected(p) /\ t < term[p] /\ IsWitnessed(t, j) /\ IsAt(chosen, j, c) => HasWitness(p, t, j)

ElectedHavePrevious == \A p \in Process, t \in Nat : ElectedHaveWitness(p, t, Regime(p).before, Regime(p).previous)
ElectedHaveCurrent  == \A p \in Process, t \in Nat : ElectedHaveWitness(p, t, Regime(p).at, Regime(p).current)

ElectedHaveLastChosen == \A p \in Process, t \in Nat : IsElected(p) /\ t < term[p] => HasChosen(p, t)
ElectedHaveChosen     == \A p \in Process, t \in Nat : IsElected(p) /\ t < term[p] => Prefix(whole[p], chosen, Reach(t))

Related(r, o) ==
  \/ r.current \in Family(r.previous) /\ o.current \in Family(r.previous)
  \/ r.current \in Family(o.previous) /\ o.current \in Family(o.previous)

RivalsAreRelated ==
  \A p \in Process : IsElected(p) /\ winner[term[p]] # None => Related(Regime(p), RegimeAt(won[term[p]]))

KillersAreRelated ==
  \A p \in Leading, u \in Nat :
    winner[u] # None /\ won[u].term <= term[p] /\ term[p] < u => Related(Regime(p), RegimeAt(won[u]))

OneWinner == \A p \in Process : IsElected(p) => winner[term[p]] = None

OwnTermIsKnown ==
  \A p \in Leading : \A k \in 1 .. Reach(term[p]) : chosen[k].term = term[p] => Reach(term[p]) <= commit[p]

-----------------------------------------------------------------------------
(* Lemmas about the step Become(p, s) of some actions *)

Leads(p, s) ==
  /\ IsElected(p)
  /\ winner[s.term] = None
  /\ Prefix(whole[p], chosen, Reach(s.term))

Changes(p, s) ==
  /\ Regime(p).at <= commit[p]
  /\ s.log[Len(s.log)].voters \in Family(Regime(p).current)

CommitsOnQuorum(p, s) == \E Q \in Quorums(Regime(p).current) : \A q \in Q : Stored(q, s.term, s.commit)

CommitsNothingDead(p, s) == ~Dead(s.term, s.commit)

ExtendsChosen(p, s) ==
  /\ \A u \in Nat : u >= s.term /\ winner[u] # None => Holds(wrote[u], s.term, s.commit)
  /\ \A u \in Nat : u >= s.term /\ winner[u] # None => Prefix(whole[p], wrote[u], s.commit)
  /\ Prefix(chosen, chosen', Len(chosen))
  /\ Prefix(whole[p], chosen', s.commit)
  /\ newest[p] <= s.term

KnowsAllChosen(p, s) ==
  /\ commit[p] > 0 /\ chosen[commit[p]].term = s.term
  /\ Reach(s.term) <= commit[p]
  /\ ~Dead(s.term, 0) => Len(chosen) <= commit[p]

IsConfirmed(p, s) == \E Q \in Quorums(Regime(p).current) : \A q \in Q : q \in Confirming(p)

IsTimely(p, s) == ~late[p]

KeepsWitnesses(p, s) ==
  \A t, j \in Nat : LET w == witness[t][j] IN w.index > 0 /\ w.term = s.term => w.index <= Len(s.log)

TakesSnapshot(p, s) == s.snapshot.configuration = RegimeAt(s.snapshot.last).current

\* A follower that takes entries or a snapshot keeps its log, or replaces it by a prefix of the leader's.
Follows(p, s) ==
  /\ winner[s.term] # None /\ s.term >= term[p] /\ Len(whole'[p]) = Len(s.log)
  /\ Replaces(p, s) => Len(s.log) <= Len(wrote[s.term])
  /\ Prefix(whole[p], wrote[s.term], commit[p])

KeepsLog(p, s) == ~Replaces(p, s) => whole'[p] = whole[p]

CopiesLog(p, s) == \A k \in DOMAIN s.log : Replaces(p, s) => whole'[p][k] = wrote[s.term][k]

LosesNothing(p, s) ==
  /\ \A i \in DOMAIN whole[p] : Holds(wrote[s.term], whole[p][i].term, i) => Holds(whole'[p], whole[p][i].term, i)
  /\ \A m \in s.sent : m.matched \in DOMAIN wrote[s.term] /\ Holds(whole'[p], wrote[s.term][m.matched].term, m.matched)

KeepsAcked(p, s) ==
  /\ LET i == acked[p][s.term] IN i > 0 => Holds(whole'[p], wrote[s.term][i].term, i)
  /\ Prefix(whole'[p], wrote[s.term], acked'[p][s.term])

LearnsCommit(p, s) ==
  /\ s.commit = commit[p] \/ s.commit <= acked'[p][s.term]
  /\ commit[p] > 0 => Holds(whole'[p], wrote[s.term][commit[p]].term, commit[p])
  /\ Prefix(whole'[p], wrote[s.term], s.commit)

-----------------------------------------------------------------------------
(* Theorems besides those of Raft.tla, which cannot speak of compacted entries *)

\* The leader of each later term has what a server has committed.
WholeLeaderCompleteness ==
  \A p \in Process, u \in Nat : term[p] <= u /\ winner[u] # None => Prefix(whole[p], wrote[u], commit[p])

WholeLogsAgree == \A p, q \in Process : commit[p] <= commit[q] => Prefix(whole[p], whole[q], commit[p])

\* The first half of StateMachineSafety.
CommittedAgree == \A p, q \in Process : commit[p] <= commit[q] => Agree(p, q, commit[p])
=============================================================================
