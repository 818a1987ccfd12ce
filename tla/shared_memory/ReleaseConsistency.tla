------------------------- MODULE ReleaseConsistency -------------------------
(* What a release-consistent memory promises: a lock has one holder, and a read returns no value that a write which happens before
   the read has overwritten. A write happens before the later operations of its process, and a release before the later acquires of
   its lock. Without data races this leaves one value for each read, the latest.

   Source: Rudder, Distributed Systems (BU CS351, 2025), definitions 5.7, 8.4 and 8.5.

   Model: operations are atomic. A crashed process takes no more steps, and keeps its locks. *)

EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  N,          \* the number of processes: 0 .. N-1
  Locks,
  Addresses,
  Values,     \* the values that may be written; 0 stands for an empty word
  MaxWrites   \* the largest number of writes of one process

VARIABLES
  holders,  \* holders[l]: the processes that hold lock l
  writes,   \* writes[p]: the writes of p in order, each with the writes that happen before it; <<p, i>> identifies one
  seen,     \* seen[p]: the writes that happen before the next operation of p
  passed,   \* passed[l]: the writes that happen before the last release of l
  read      \* <<process, address, value>> if the last operation was a read, and <<>> otherwise

vars == <<holders, writes, seen, passed, read>>

Process == 0 .. N-1

Init ==
  /\ holders = [l \in Locks |-> {}]
  /\ writes  = [p \in Process |-> <<>>]
  /\ seen    = [p \in Process |-> {}]
  /\ passed  = [l \in Locks |-> {}]
  /\ read    = <<>>

At(w)       == writes[w[1]][w[2]]
WritesTo(a) == {w \in UNION {{<<p, i>> : i \in 1 .. Len(writes[p])} : p \in Process} : At(w).address = a}

Readable(p, a) ==
  LET before == WritesTo(a) \cap seen[p]
      live   == {w \in WritesTo(a) : \A later \in before : w \notin At(later).after}
  IN  {At(w).value : w \in live} \cup (IF before = {} THEN {0} ELSE {})

Acquire(p, l) ==
  /\ holders[l] = {}
  /\ holders' = [holders EXCEPT ![l] = {p}]
  /\ seen'    = [seen EXCEPT ![p] = @ \cup passed[l]]
  /\ read'    = <<>>
  /\ UNCHANGED <<writes, passed>>

Release(p, l) ==
  /\ holders[l] = {p}
  /\ holders' = [holders EXCEPT ![l] = {}]
  /\ passed'  = [passed EXCEPT ![l] = seen[p]]
  /\ read'    = <<>>
  /\ UNCHANGED <<writes, seen>>

Write(p, a, v) ==
  /\ Len(writes[p]) < MaxWrites
  /\ writes' = [writes EXCEPT ![p] = Append(@, [address |-> a, value |-> v, after |-> seen[p]])]
  /\ seen'   = [seen EXCEPT ![p] = @ \cup {<<p, Len(writes[p]) + 1>>}]
  /\ read'   = <<>>
  /\ UNCHANGED <<holders, passed>>

Read(p, a) ==
  /\ \E v \in Readable(p, a) : read' = <<p, a, v>>
  /\ UNCHANGED <<holders, writes, seen, passed>>

NextAcquire == \E p \in Process : \E l \in Locks : Acquire(p, l)
NextRelease == \E p \in Process : \E l \in Locks : Release(p, l)
NextWrite   == \E p \in Process : \E a \in Addresses : \E v \in Values : Write(p, a, v)
NextRead    == \E p \in Process : \E a \in Addresses : Read(p, a)

Next ==
  \/ NextAcquire
  \/ NextRelease
  \/ NextWrite
  \/ NextRead

Spec == Init /\ [][Next]_vars

MutualExclusion == \A l \in Locks : Cardinality(holders[l]) <= 1

\* The writes to a are ordered, and all happen before the next operation of p.
IsRaceFree(p, a) ==
  /\ WritesTo(a) \subseteq seen[p]
  /\ \A v, w \in WritesTo(a) : v = w \/ v \in At(w).after \/ w \in At(v).after

OneValue(p, a)       == Cardinality(Readable(p, a)) = 1
OneValueWithoutRaces == \A p \in Process : \A a \in Addresses : IsRaceFree(p, a) => OneValue(p, a)
AlwaysOneValue       == \A p \in Process : \A a \in Addresses : OneValue(p, a)

=============================================================================
