---------------------------- MODULE RaftHistory ----------------------------
(* The types, trusted facts and history variables of RaftProof. *)
EXTENDS Raft

(* The prover cannot count, so it sees configurations only through a table, of which it assumes two laws.
   FactsHoldForSmallSets checks these laws for the table that the definitions in Raft.tla give. *)
CONSTANTS VoterSets, Configurations, Table, SimpleOf

ConstantTypes ==
  /\ N \in Nat \ {0}
  /\ IsFiniteSet(VoterSets)
  /\ IsFiniteSet(Configurations)
  /\ Table \in [Configurations -> [quorums : SUBSET (SUBSET Process), family : SUBSET Configurations,
                                   isJoint : BOOLEAN]]
  /\ SimpleOf \in [VoterSets -> Configurations]
  /\ Voters \in VoterSets
  /\ Patience \in [Process -> Nat]
  /\ MaxCrashes \in Nat
  /\ Compacting \in SUBSET Process
  /\ Script \in [Process -> Seq([command : Nat \cup {None}, voters : VoterSets \cup {None}])]
  /\ Readers \in SUBSET Process
  /\ CheckQuorum \in BOOLEAN
  /\ SendsEarly \in BOOLEAN
  /\ Joint \in {TRUE}
  /\ Piecemeal \in BOOLEAN

\* A configuration's family contains it and its possible successors, and all quorums within a family intersect.
Laws(T) ==
  /\ \A c \in DOMAIN T : c \in T[c].family
  /\ \A c \in DOMAIN T : \A d, e \in T[c].family : \A Q \in T[d].quorums, R \in T[e].quorums : \E q \in Q : q \in R

Assumptions == None \notin Configurations /\ Laws(Table)

-----------------------------------------------------------------------------
(* Trusted facts. Each replaces an operator that counts, chooses, or looks inside a configuration. *)

MinIsLeast(I)    == I # {} => Min(I) \in {i \in I : \A j \in I : i <= j}
MaxIsGreatest(I) == I # {} => Max(I) \in {i \in I : \A j \in I : j <= i}

AscendingIsASequence(I) == Ascending(I) \in Seq(I)

Pigeonhole(run, first, last) ==
  first <= last /\ (\A e, f \in run : Index(e) \in first .. last /\ (Index(e) = Index(f) => e = f))
    => IsGapless(run, first, last) = (\A i \in first .. last : \E e \in run : Index(e) = i)

QuorumInTable(S, c)   == IsQuorum(S, c) = (\E Q \in Table[c].quorums : Q \subseteq S)
IsJointInTable(c)     == IsJoint(c) = Table[c].isJoint
SimpleInTable(V)      == Simple(V) = SimpleOf[V]
JointlyInFamily(c, V) == ~Table[c].isJoint /\ V \in VoterSets => Jointly(c, V) \in Table[c].family
FinalInFamily(c)      == Table[c].isJoint => Final(c) \in Table[c].family
VotersAreProcesses(c) == c \in Configurations => Electorate(c) \in SUBSET Process

\* The real configurations over some sets of voters, and their table.
ConfigurationsOver(sets) == {<<V>> : V \in sets} \cup {<<V, W>> : V \in sets, W \in sets}

TableOver(sets) ==
  [c \in ConfigurationsOver(sets) |->
     [quorums |-> {Q \in SUBSET Electorate(c) : IsQuorum(Q, c)},
      family  |-> {d \in ConfigurationsOver(sets) : \E i \in DOMAIN d : d[i] = c[Len(c)]},
      isJoint |-> IsJoint(c)]]

FactsHoldForSmallSets ==
  /\ \A I \in SUBSET (0 .. 5) : MinIsLeast(I) /\ MaxIsGreatest(I) /\ AscendingIsASequence(I)
  /\ \A run \in SUBSET [previous : [index : 0 .. 3], term : 1 .. 2], first, last \in 0 .. 5 :
       Pigeonhole(run, first, last)
  /\ \A c \in Configurations, V \in VoterSets, S \in SUBSET Process :
       /\ QuorumInTable(S, c) /\ IsJointInTable(c) /\ FinalInFamily(c)
       /\ JointlyInFamily(c, V) /\ SimpleInTable(V) /\ VotersAreProcesses(c)
  /\ Laws(TableOver(SUBSET (0 .. 2)))
  /\ Laws(TableOver({0 .. 4, 1 .. 4}))

-----------------------------------------------------------------------------
(* History *)

VARIABLES
  whole,    \* whole[p]: the log of p, including the entries that its snapshot has replaced
  newest,   \* newest[p]: the term of its last entry, or 0. Unlike Last, this can occur in a pattern
  cast,     \* cast[p][t]: the vote of p in term t
  winner,   \* winner[t]: the leader of term t
  won,      \* won[t]: the last position in that leader's log when it was elected
  wrote,    \* wrote[t]: that leader's whole log
  regime,   \* regime[t][i]: the last two configurations, with their indexes, in a log that ends at position (t, i)
  acked,    \* acked[p][t]: the length of the longest prefix of wrote[t] that p has had in term t, and saved
  killer,   \* killer[t][i]: the term of the first leader after term t that lacked position (t, i), or 0
  chosen,   \* the committed log
  top,      \* the term in which it last grew
  stable,   \* stable[t]: the furthest position that a leader has committed up to term t
  witness,  \* witness[t][j]: the last commit that advanced stable[t] with at most one configuration after index j
  required, \* required[p][n]: the length of the committed log when p accepted read n of its current incarnation
  ahead,    \* ahead[t]: the servers that were past term t when the first leader after it was elected
  late      \* late[p]: whether a later leader had been elected when p began its last ReadIndex round

Server == Process \cup {None}
Item   == [term : Nat, command : Nat \cup {None}, voters : Configurations \cup {None}]
Place  == [term : Nat, index : Nat]
Image  == [last : Place, configuration : Configurations, applied : Seq(Nat)]
Read   == [reader : Process, incarnation : Nat, serial : Nat]

Plain(type)  == SUBSET [type : {type}, from : Process, to : Process, term : Nat]
Asking(type) == SUBSET [type : {type}, from : Process, to : Process, term : Nat, last : Place]
Beat(type)   == SUBSET [type : {type}, from : Process, term : Nat, round : Nat]

VariableTypes ==
  /\ term \in [Process -> Nat]
  /\ vote \in [Process -> Server]
  /\ log \in [Process -> Seq(Item)]
  /\ snapshot \in [Process -> Image]
  /\ role \in [Process -> {"follower", "precandidate", "candidate", "leader"}]
  /\ leader \in [Process -> Server]
  /\ commit \in [Process -> Nat]
  /\ waiting \in [Process -> SUBSET Nat]
  /\ reading \in [Process -> [incarnation : Nat, last : Nat, served : Nat]]
  /\ round \in [Process -> [number : Nat, reads : SUBSET Read]]
  /\ msgs \in [prevote : Asking("prevote"), prevotegranted : Plain("prevotegranted"),
               requestvote : Asking("requestvote"), votegranted : Plain("votegranted"),
               timeoutnow : Plain("timeoutnow"),
               entry : SUBSET [type : {"entry"}, from : Process, term : Nat, previous : Place, entry : Item],
               snapshot : SUBSET [type : {"snapshot"}, from : Process, term : Nat, snapshot : Image],
               commit : SUBSET [type : {"commit"}, from : Process, term : Nat, commit : Nat],
               appended : SUBSET [type : {"appended"}, from : Process, to : Process, term : Nat, matched : Nat],
               propose : SUBSET [type : {"propose"}, from : Process, to : Process, term : Nat, command : Nat],
               read : SUBSET [type : {"read"}, from : Process, term : Nat, read : Read],
               confirm : Beat("confirm"), confirmed : Beat("confirmed"),
               mayread : SUBSET [type : {"mayread"}, from : Process, term : Nat, read : Read, index : Nat]]
  /\ asked \in [Process -> Nat]
  /\ timeouts \in [Process -> Nat]
  /\ crashes \in Nat
  /\ whole \in [Process -> Seq(Item)]
  /\ newest \in [Process -> Nat]
  /\ cast \in [Process -> [Nat -> Server]]
  /\ winner \in [Nat -> Server]
  /\ won \in [Nat -> Place]
  /\ wrote \in [Nat -> Seq(Item)]
  /\ regime \in [Nat -> [Nat -> [at : Nat, current : Configurations, before : Nat, previous : Configurations]]]
  /\ acked \in [Process -> [Nat -> Nat]]
  /\ killer \in [Nat -> [Nat -> Nat]]
  /\ chosen \in Seq(Item)
  /\ top \in Nat
  /\ stable \in [Nat -> Place]
  /\ witness \in [Nat -> [Nat -> [term : Nat, index : Nat, configuration : Configurations]]]
  /\ required \in [Process -> [Nat -> Nat]]
  /\ ahead \in [Nat -> SUBSET Process]
  /\ late \in [Process -> BOOLEAN]

Origin      == [term |-> 0, index |-> 0]
Initial     == Simple(Voters)
FirstRegime == [at |-> 0, current |-> Initial, before |-> 0, previous |-> Initial]

HistoryInit ==
  /\ whole = [p \in Process |-> <<>>]
  /\ newest = [p \in Process |-> 0]
  /\ cast = [p \in Process |-> [t \in Nat |-> None]]
  /\ winner = [t \in Nat |-> None]
  /\ won = [t \in Nat |-> Origin]
  /\ wrote = [t \in Nat |-> <<>>]
  /\ regime = [t \in Nat |-> [i \in Nat |-> FirstRegime]]
  /\ acked = [p \in Process |-> [t \in Nat |-> 0]]
  /\ killer = [t \in Nat |-> [i \in Nat |-> 0]]
  /\ chosen = <<>>
  /\ top = 0
  /\ stable = [t \in Nat |-> Origin]
  /\ witness = [t \in Nat |-> [j \in Nat |-> [term |-> 0, index |-> 0, configuration |-> Initial]]]
  /\ required = [p \in Process |-> [n \in Nat |-> 0]]
  /\ ahead = [t \in Nat |-> {}]
  /\ late = [p \in Process |-> FALSE]

Holds(l, t, i) == i \in DOMAIN l /\ l[i].term = t
Base(p)        == snapshot[p].last.index
RegimeAt(x)    == regime[x.term][x.index]
End(p)         == [term |-> newest[p], index |-> Len(whole[p])]
Regime(p)      == RegimeAt(End(p))

Replaces(p, s) == Last(s.log) # Last(log[p])
Compacts(p, s) == s.snapshot.last.index # Base(p)
Installs(p, s) == Compacts(p, s) /\ s.commit # commit[p]
Writes(p, s)   == s.role = "leader" /\ ~Compacts(p, s) /\ Len(s.log) # Len(log[p])
Wins(p, s)     == Writes(p, s) /\ s.role # role[p]
Commits(p, s)  == s.role = "leader" /\ s.commit > commit[p]
Loses(p, s)    == crashes' # crashes /\ Len(s.log) < Len(log[p])
Advances(s, t) == t >= s.term /\ s.commit > stable[t].index

Whole(p, s) ==
  IF Installs(p, s) THEN [i \in DOMAIN s.log |-> IF i <= s.commit THEN wrote[s.term][i] ELSE whole[p][i]]
  ELSE IF Compacts(p, s) THEN whole[p]
  ELSE [i \in DOMAIN s.log |-> IF i <= Base(p) THEN whole[p][i] ELSE s.log[i]]

NextRegime(p, s) ==
  LET new == s.log[Len(s.log)].voters IN
  IF new = None THEN Regime(p)
  ELSE [at |-> Len(s.log), current |-> new, before |-> Regime(p).at, previous |-> Regime(p).current]

\* Accompanies each Become(p, s).
HistoryNext(p, s) ==
  /\ whole' = IF ~Compacts(p, s) /\ s.log = log[p] THEN whole ELSE [whole EXCEPT ![p] = Whole(p, s)]
  /\ newest' = IF Replaces(p, s) THEN [newest EXCEPT ![p] = Last(s.log).term] ELSE newest
  /\ cast' = IF s.vote # vote[p] \/ s.term # term[p] THEN [cast EXCEPT ![p][s.term] = s.vote] ELSE cast
  /\ winner' = IF Wins(p, s) THEN [winner EXCEPT ![s.term] = p] ELSE winner
  /\ won' = IF Wins(p, s) THEN [won EXCEPT ![s.term] = End(p)] ELSE won
  /\ wrote' = IF Writes(p, s) THEN [wrote EXCEPT ![s.term] = Whole(p, s)] ELSE wrote
  /\ regime' = IF Writes(p, s)
               THEN LET new == NextRegime(p, s)
                    IN  [regime EXCEPT ![s.term] = [i \in Nat |-> IF i <= Len(log[p]) THEN @[i] ELSE new]]
               ELSE regime
  /\ acked' = LET A == {m \in s.sent : m.type = "appended"} IN
              IF Writes(p, s) \/ Loses(p, s) THEN [acked EXCEPT ![p][s.term] = Len(s.log)]
              ELSE IF A = {} THEN acked
              ELSE LET i == (CHOOSE m \in A : TRUE).matched IN [acked EXCEPT ![p][s.term] = IF i > @ THEN i ELSE @]
  /\ killer' = IF Wins(p, s)
               THEN [t \in Nat |-> [i \in Nat |->
                       IF killer[t][i] = 0 /\ t < s.term /\ ~Holds(whole[p], t, i) THEN s.term ELSE killer[t][i]]]
               ELSE killer
  /\ chosen' = IF Commits(p, s) /\ s.commit > Len(chosen) THEN SubSeq(whole[p], 1, s.commit) ELSE chosen
  /\ top' = IF Commits(p, s) /\ s.commit > Len(chosen) THEN s.term ELSE top
  /\ stable' = IF Commits(p, s)
               THEN [t \in Nat |-> IF Advances(s, t) THEN [term |-> s.term, index |-> s.commit] ELSE stable[t]]
               ELSE stable
  /\ witness' = IF Commits(p, s)
                THEN [t \in Nat |-> [j \in Nat |->
                        IF Advances(s, t) /\ j >= Regime(p).before
                        THEN [term |-> s.term, index |-> s.commit, configuration |-> Regime(p).current]
                        ELSE witness[t][j]]]
                ELSE witness
  /\ required' = IF s.reading.last > reading[p].last THEN [required EXCEPT ![p][s.reading.last] = Len(chosen)]
                 ELSE required
  /\ ahead' = IF Wins(p, s)
              THEN [t \in Nat |-> IF killer[t][0] = 0 /\ t < s.term THEN {q \in Process : term[q] > t} ELSE ahead[t]]
              ELSE ahead
  /\ late' = IF s.round.number > round[p].number THEN [late EXCEPT ![p] = killer[s.term][0] > 0] ELSE late
=============================================================================
