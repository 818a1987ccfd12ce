---------------------------- MODULE Convergence ----------------------------
(* What replicated data types guarantee, for any type: a replica contains only elements that the edits it has seen
   have added and not removed, and replicas that have seen the same edits have the same value.

   A value is a set of elements, each of which is added once: the values of a map, or the characters of a text. Their
   order is not specified here.

   A type that is not lossless is a map with one value per key. Of the writes to a key that a replica has seen, it
   keeps one that none of the others has overwritten. So a write is lost only to a concurrent write to the same key.

   Source: Kleppmann, Distributed Systems (Cambridge 2021/22), sections 7.3 and 8.1.

   Model: asynchronous. A process sees each author's edits in order, and may see several at once. *)

EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  N,         \* how many processes there are: 0 .. N-1
  Elements,
  Edits,     \* how many edits each makes at most
  Lossless,  \* whether a copy has all that is added and not removed
  Keys       \* the keys of the map, if it is not lossless

VARIABLES
  issued,  \* issued[p]: the edits of p, in order
  seen,    \* seen[p][q]: how many edits of q the copy of p has had
  value    \* value[p]: the copy of p

vars == <<issued, seen, value>>

Process == 0 .. N-1

Init ==
  /\ issued = [p \in Process |-> <<>>]
  /\ seen   = [p \in Process |-> [q \in Process |-> 0]]
  /\ value  = [p \in Process |-> {}]

All            == [q \in Process |-> Len(issued[q])]
Had(version)   == UNION {{issued[q][i] : i \in 1 .. version[q]} : q \in Process}
Added(version) == UNION {edit.added : edit \in Had(version)}
Left(version)  == Added(version) \ UNION {edit.removed : edit \in Had(version)}

\* The writes to a key, as pairs <<author, number>>. A write overwrites those that its author had seen.
Writes(version, key) == UNION {{<<q, i>> : i \in {i \in 1 .. version[q] : issued[q][i].key = key}} : q \in Process}
Write(w)             == issued[w[1]][w[2]]
Values(version, key) == UNION {Write(w).added : w \in Writes(version, key)}

KeepsALatestWrite(version, key, copy) ==
  LET writes == Writes(version, key)
      kept   == copy \cap Values(version, key)
  IN writes # {} => \E w \in writes : kept = Write(w).added /\ \A other \in writes : Write(other).after[w[1]] < w[2]

IsAllowed(version, copy) ==
  IF Lossless THEN copy = Left(version)
  ELSE copy \subseteq Left(version) /\ \A key \in Keys : KeepsALatestWrite(version, key, copy)

\* The records that may describe an edit by p.
Described(p, added, removed) ==
  IF Lossless THEN {[added |-> added, removed |-> removed]}
  ELSE {[added |-> added, removed |-> removed, key |-> key, after |-> seen[p]] :
          key \in {key \in Keys : Cardinality(added) <= 1 /\ removed = value[p] \cap Values(seen[p], key)}}

Edit(p, added, removed) ==
  /\ Len(issued[p]) < Edits
  /\ \E edit \in Described(p, added, removed) : issued' = [issued EXCEPT ![p] = Append(@, edit)]
  /\ seen'   = [seen EXCEPT ![p][p] = @ + 1]
  /\ value'  = [value EXCEPT ![p] = (@ \ removed) \cup added]

Learn(p, version, copy) ==
  /\ seen' = [seen EXCEPT ![p] = version]
  /\ UNCHANGED issued
  /\ value' = [value EXCEPT ![p] = copy]
  /\ IsAllowed(version, copy)
  /\ \A q \in Process : seen[q] = version => copy = value[q]

Candidates(version) == IF Lossless THEN {Left(version)} ELSE SUBSET Left(version)

Later(p) ==
  {version \in [Process -> UNION {0 .. All[q] : q \in Process}] : \A q \in Process : version[q] \in seen[p][q] .. All[q]} \ {seen[p]}

NextEdit  == \E p \in Process : \E added \in SUBSET (Elements \ Added(All)) : \E removed \in SUBSET value[p] : Edit(p, added, removed)
NextLearn == \E p \in Process : \E version \in Later(p) : \E copy \in Candidates(version) : Learn(p, version, copy)

Next ==
  \/ NextEdit
  \/ NextLearn

Spec == Init /\ [][Next]_vars /\ WF_vars(NextLearn)

SameValue        == \A p, q \in Process : seen[p] = seen[q] => value[p] = value[q]
NothingComesBack == \A p \in Process : value[p] \subseteq Left(seen[p])
NothingIsLost    == \A p \in Process : Left(seen[p]) \subseteq value[p]
LatestWriteWins  == \A p \in Process : IsAllowed(seen[p], value[p])
AllEqual         == \A p, q \in Process : value[p] = value[q]
Converges        == <>[]AllEqual

=============================================================================
