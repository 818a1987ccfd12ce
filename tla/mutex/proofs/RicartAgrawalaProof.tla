------------------------ MODULE RicartAgrawalaProof ------------------------
(* The Ricart-Agrawala algorithm guarantees mutual exclusion with any number of processes, requests and crashes.

   A process only counts its replies, and the prover cannot count. So the proof keeps a permutation of all processes
   for each of them, in which those that have replied come first. N - 1 replies then cover every position. *)
EXTENDS RicartAgrawala

VARIABLE rank  \* history: rank[p][q] is the position of q in the permutation of p, which begins with p itself

ConstantTypes == N \in Nat \ {0} /\ Requests \in Nat /\ BreaksTies \in BOOLEAN
Assumptions   == BreaksTies

VariableTypes ==
  /\ place \in [Process -> {"outside", "waiting", "inside"}]
  /\ requests \in [Process -> Nat]
  /\ clock \in [Process -> Nat]
  /\ asked \in [Process -> Nat]
  /\ agreed \in [Process -> Nat]
  /\ deferred \in [Process -> SUBSET Process]
  /\ msgs \in SUBSET [type : {"ask", "agree"}, from : Process, to : Process, time : Nat]
  /\ crashed \in SUBSET Process
  /\ rank \in [Process -> [Process -> Process]]

Swap(position, a, b) == IF position = a THEN b ELSE IF position = b THEN a ELSE position

HistoryInit == rank = [p \in Process |-> [q \in Process |-> Swap(q, 0, p)]]

\* Applies when the reply m is counted.
HistoryNext(m) ==
  rank' = [rank EXCEPT ![m.to] = [q \in Process |-> Swap(rank[m.to][q], rank[m.to][m.from], agreed[m.to] + 1)]]

-----------------------------------------------------------------------------
(* The invariant *)

\* The stages of the latest request of p at q.
IsSent(p, q)     == [type |-> "ask", from |-> p, to |-> q, time |-> asked[p]] \in msgs
IsDeferred(p, q) == p \in deferred[q]
IsGranted(p, q)  == \E m \in InFlight("agree") : m.from = q /\ m.to = p
IsCounted(p, q)  == rank[p][q] <= agreed[p]

Permutations ==
  /\ \A p \in Process : rank[p][p] = 0
  /\ \A p, q, r \in Process : rank[p][q] = rank[p][r] => q = r

Places ==
  /\ \A p \in crashed : place[p] = "outside"
  /\ \A p \in Process : place[p] = "inside" => agreed[p] = N - 1

Messages ==
  /\ \A m \in msgs : m.to \in Live
  /\ \A m \in InFlight("ask") : m.from \in Live => m.time = asked[m.from]
  /\ \A m, other \in InFlight("agree") : m.from = other.from /\ m.to = other.to => m.time = other.time

OneStageAtATime ==
  \A p \in Live, q \in Process :
    /\ IsSent(p, q) \/ IsDeferred(p, q) \/ IsGranted(p, q) => place[p] = "waiting" /\ ~IsCounted(p, q)
    /\ IsSent(p, q) => ~IsDeferred(p, q) /\ ~IsGranted(p, q)
    /\ IsDeferred(p, q) => ~IsGranted(p, q) /\ asked[p] <= clock[q]

\* Once q has replied to p, its present request and all its later ones follow that of p.
RepliesYield ==
  \A p, q \in Live : p # q /\ place[p] # "outside" /\ (IsGranted(p, q) \/ IsCounted(p, q)) =>
    asked[p] <= clock[q] /\ (place[q] # "outside" => Precedes(p, asked[q], q))

Inductive == Permutations /\ Places /\ Messages /\ OneStageAtATime /\ RepliesYield

-----------------------------------------------------------------------------
(* Theorems *)

\* MutualExclusion, without Cardinality.
AtMostOneInside == \A p, q \in Process : place[p] = "inside" /\ place[q] = "inside" => p = q

\* Must be violated, or there would be nothing to exclude.
NoEntryUnderContention == \A p, q \in Process : ~(place[p] = "inside" /\ place[q] = "waiting")
=============================================================================
