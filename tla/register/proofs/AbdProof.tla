------------------------------ MODULE AbdProof ------------------------------
(* The ABD register is atomic, or regular without write-back, with two or more processes, one writer or many, any number
   of operations and crashes, and any read and write quorums that intersect. *)
EXTENDS Abd

VARIABLES
  written,  \* history: the versions that writers have created
  start     \* history: start[p][q]: the timestamp of q when p took its last request

ConstantTypes ==
  /\ N \in Nat \ {0, 1}  \* a single process sends no messages, so StampOf would not find old values
  /\ ReadQuorums \in SUBSET (SUBSET Process)
  /\ WriteQuorums \in SUBSET (SUBSET Process)
  /\ Owner \in Process \cup {None}
  /\ Reads \in {"atomic", "regular"}
  /\ Script \in [Process -> Seq(Nat \cup {Read})]  \* values are only compared, so numbers stand for any values
  /\ MaxCrashes \in Nat

Assumptions ==
  /\ \A R \in ReadQuorums, W \in WriteQuorums : \E q \in R : q \in W
  /\ \A p \in Process : \A i \in DOMAIN Script[p] : Script[p][i] # Read => Owner \in {p, None}
  /\ \A p, q \in Process : \A i \in DOMAIN Script[p], j \in DOMAIN Script[q] :
       Script[p][i] # Read /\ Script[p][i] = Script[q][j] => p = q /\ i = j

Version == [stamp : Nat, value : Nat \cup {None}]
Written == [stamp : Nat \ {0}, value : Nat]
Endings == SUBSET ({"read", "write"} \X Nat)

VariableTypes ==
  /\ version \in [Process -> Version]
  /\ incarnation \in [Process -> Nat]
  /\ queries \in [Process -> Nat]
  /\ operation \in [Process -> [phase : {"none", "asking", "storing"}, request : Nat \cup {Read, None},
                                from : SUBSET Process, latest : Version, holders : SUBSET Process]]
  /\ msgs \in SUBSET ([type : {"ask"}, from : Process, to : Process, query : Nat \X Nat]
                 \cup [type : {"answer"}, from : Process, to : Process, query : Nat \X Nat, version : Version]
                 \cup [type : {"store"}, from : Process, to : Process, version : Written]
                 \cup [type : {"stored"}, from : Process, to : Process, stamp : Nat])
  /\ asked \in [Process -> Nat]
  /\ crashes \in Nat
  /\ ended \in Endings
  /\ floor \in [Process -> Endings]
  /\ result \in [Process -> Seq(Nat \cup {None})]
  /\ written \in SUBSET Written
  /\ start \in [Process -> [Process -> Nat]]

\* A process other than the writer, and the message that the writer sends to it.
Peer(stamp)   == IF Writer(stamp) = 0 THEN 1 ELSE 0
FirstStore(v) == [type |-> "store", from |-> Writer(v.stamp), to |-> Peer(v.stamp), version |-> v]

\* All that the proof uses of the arithmetic of timestamps.
StampsGrow ==
  /\ \A s \in Nat : Number(s) \in Nat
  /\ \A s \in Nat \ {0} : Writer(s) \in Process /\ Peer(s) \in Process \ {Writer(s)}
  /\ \A p \in Process, s, n \in Nat : n = Number(s) + 1 => Stamp(p, n) > s
  /\ \A p \in Process, n \in Nat \ {0} : Writer(Stamp(p, n)) = p

HistoryInit == written = {} /\ start = [p \in Process |-> [q \in Process |-> 0]]

HistoryNext ==
  /\ written' = IF asked' = asked /\ operation' = operation THEN written
                ELSE written \cup {v \in Written : FirstStore(v) \in msgs'}
  /\ start' = [p \in Process |-> [q \in Process |-> IF asked'[p] # asked[p] THEN version[q].stamp ELSE start[p][q]]]

-----------------------------------------------------------------------------
(* The invariant *)

IsKnown(v)   == v = NoVersion \/ v \in written
IsAsking(p)  == operation[p].phase = "asking"
IsStoring(p) == operation[p].phase = "storing"
Latest(p)    == operation[p].latest

VersionsAreWritten ==
  /\ \A v \in written : FirstStore(v) \in msgs
  /\ \A m \in Sent("store") : m.version \in written
  /\ \A m \in Sent("answer") : IsKnown(m.version)
  /\ \A p \in Process : IsKnown(version[p]) /\ IsKnown(Latest(p)) /\ (IsStoring(p) => Latest(p) \in written)

Operations ==
  \A p \in Process :
    /\ asked[p] <= Len(Script[p])
    /\ IsAsking(p) \/ IsStoring(p) => asked[p] > 0 /\ operation[p].request = LastOf(p) /\ ~HasEnded(p)
    /\ IsAsking(p) /\ operation[p].request # Read => Owner = None
    /\ HasEnded(p) => asked[p] > 0

Replicas ==
  /\ NothingIsForgotten
  /\ \A p \in Process : \A q \in operation[p].holders : version[q].stamp >= Latest(p).stamp
  /\ \A p, q \in Process : start[p][q] <= version[q].stamp

\* A writer knows of all its timestamps, so its next one is new.
Writers ==
  \A v \in written : LET p == Writer(v.stamp) IN
    /\ v.stamp <= version[p].stamp /\ Owner \in {p, None}
    /\ IsAsking(p) => v.stamp <= Latest(p).stamp

Requested(value) == \E p \in Process : \E i \in 1 .. asked[p] : Script[p][i] = value

Values ==
  /\ \A v \in written : Requested(v.value)
  /\ \A v \in written, p \in Process : IsAsking(p) => v.value # operation[p].request

Unique == \A v, w \in written : (v.stamp = w.stamp) <=> (v.value = w.value)

IsUsed(p, query) == query[1] < incarnation[p] \/ (query[1] = incarnation[p] /\ query[2] <= queries[p])

QueriesAreUsed == (\A m \in Sent("ask") : IsUsed(m.from, m.query)) /\ \A m \in Sent("answer") : IsUsed(m.to, m.query)

AnswersAreRecent ==
  /\ \A m \in Sent("answer") : IsAnswered(m.to, m) => m.version.stamp >= start[m.to][m.from]
  /\ \A p \in Process : IsAsking(p) => \A q \in operation[p].from : Latest(p).stamp >= start[p][q]

EndedAreWritten ==
  /\ \A e \in ended : \E v \in written : v.value = e[2]
  /\ \A p \in Process : floor[p] \subseteq ended
  /\ \A p \in Process : HasEnded(p) /\ result[p][1] # None => \E v \in written : v.value = result[p][1]

\* Among these operations is one that no later operation may miss, and it found or wrote v.
Fixes(operations, v) == <<"write", v.value>> \in operations \/ (Reads = "atomic" /\ <<"read", v.value>> \in operations)

EndedAreHeld == \A v \in written : Fixes(ended, v) => \E W \in WriteQuorums : Holds(W, v.stamp)

FloorsWereHeld ==
  \A p \in Process, v \in written :
    IsAsking(p) /\ Fixes(floor[p], v) => \E W \in WriteQuorums : \A q \in W : start[p][q] >= v.stamp

Precedes(p, v, w) == IF LastOf(p) = Read THEN v.stamp <= w.stamp ELSE v.stamp < w.stamp

StoresAreOrdered == \A p \in Process, v \in written : IsStoring(p) /\ Fixes(floor[p], v) => Precedes(p, v, Latest(p))

ResultsAreOrdered ==
  \A p \in Process, v \in written : HasEnded(p) /\ Fixes(floor[p], v) =>
    result[p][1] # None /\ \A w \in written : w.value = result[p][1] => Precedes(p, v, w)

Inductive ==
  /\ VersionsAreWritten
  /\ Operations
  /\ Replicas
  /\ Writers
  /\ Values
  /\ Unique
  /\ QueriesAreUsed
  /\ AnswersAreRecent
  /\ EndedAreWritten
  /\ EndedAreHeld
  /\ FloorsWereHeld
  /\ StoresAreOrdered
  /\ ResultsAreOrdered

AtomicityWithWriteBack == Reads = "atomic" => Atomicity
=============================================================================
