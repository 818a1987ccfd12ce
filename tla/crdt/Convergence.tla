---------------------------- MODULE Convergence ----------------------------
(* What replicated data types guarantee, for any type: a replica contains only elements that the edits it has seen
   have added and not removed, and replicas that have seen the same edits have the same value.

   A value is a set of elements, each of which is added once: the values of a map, or the characters of a text. Their
   order is not specified here.

   Source: Kleppmann, Distributed Systems (Cambridge 2021/22), sections 7.3 and 8.1.

   Model: asynchronous. A process sees each author's edits in order, and may see several at once. *)

EXTENDS Naturals, Sequences

CONSTANTS
  N,         \* how many processes there are: 0 .. N-1
  Elements,
  Edits,     \* how many edits each makes at most
  Lossless   \* whether a copy has all that is added and not removed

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

Edit(p, added, removed) ==
  /\ Len(issued[p]) < Edits
  /\ issued' = [issued EXCEPT ![p] = Append(@, [added |-> added, removed |-> removed])]
  /\ seen'   = [seen EXCEPT ![p][p] = @ + 1]
  /\ value'  = [value EXCEPT ![p] = (@ \ removed) \cup added]

Learn(p, version) ==
  /\ seen' = [seen EXCEPT ![p] = version]
  /\ UNCHANGED issued
  /\ \E new \in IF Lossless THEN {Left(version)} ELSE SUBSET Left(version) : value' = [value EXCEPT ![p] = new]
  /\ \A q \in Process : seen[q] = version => value'[p] = value[q]

Later(p) ==
  {version \in [Process -> UNION {0 .. All[q] : q \in Process}] : \A q \in Process : version[q] \in seen[p][q] .. All[q]} \ {seen[p]}

NextEdit  == \E p \in Process : \E added \in SUBSET (Elements \ Added(All)) : \E removed \in SUBSET value[p] : Edit(p, added, removed)
NextLearn == \E p \in Process : \E version \in Later(p) : Learn(p, version)

Next ==
  \/ NextEdit
  \/ NextLearn

Spec == Init /\ [][Next]_vars /\ WF_vars(NextLearn)

SameValue        == \A p, q \in Process : seen[p] = seen[q] => value[p] = value[q]
NothingComesBack == \A p \in Process : value[p] \subseteq Left(seen[p])
NothingIsLost    == \A p \in Process : Left(seen[p]) \subseteq value[p]
AllEqual         == \A p, q \in Process : value[p] = value[q]
Converges        == <>[]AllEqual

=============================================================================
