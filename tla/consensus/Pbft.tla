-------------------------------- MODULE Pbft --------------------------------
(* PBFT for one sequence number: the three phases and view changes. Checkpoints and clients are left out.

   Source: Castro and Liskov, Practical Byzantine Fault Tolerance (1999), sections 4.2 and 4.4.

   Model: asynchronous; any message may be lost or duplicated. A Byzantine replica counts as having signed every
   message, so the variables hold only those of correct replicas. A pre-prepare is the primary's prepare. *)

EXTENDS Naturals, FiniteSets

CONSTANTS N, Byzantine, Quorums, Values, MaxView

VARIABLES
  prepares, commits,
  changes,  \* view changes; `prepared` is the view of the sender's certificate plus 1, or 0 if it has none
  decided   \* the values that correct replicas know to be committed

vars == <<prepares, commits, changes, decided>>

Correct    == (0 .. N-1) \ Byzantine
Views      == 0 .. MaxView
Primary(v) == v % N

Init == prepares = {} /\ commits = {} /\ changes = {} /\ decided = {}

Vote(p, v, x)            == [by |-> p, view |-> v, value |-> x]
IsCertified(votes, v, x) == \E Q \in Quorums : \A q \in Q : q \in Byzantine \/ Vote(q, v, x) \in votes
HasReached(p, v)         == \E m \in prepares \cup changes : m.by = p /\ m.view >= v

\* Some new-view message for v has no certificate, or its highest one is for x.
IsAllowed(v, x) ==
  \E highest \in 0 .. v :
    /\ highest > 0 => IsCertified(prepares, highest - 1, x)
    /\ \E Q \in Quorums : \A q \in Q \ Byzantine : \E m \in changes : m.by = q /\ m.view = v /\ m.prepared <= highest

Prepare(p, v, x) ==
  /\ ~HasReached(p, v + 1) /\ \A y \in Values : Vote(p, v, y) \notin prepares
  /\ Primary(v) \in Byzantine \cup {p} \/ Vote(Primary(v), v, x) \in prepares
  /\ v > 0 => IsAllowed(v, x)
  /\ prepares' = prepares \cup {Vote(p, v, x)} /\ UNCHANGED <<commits, changes, decided>>

Commit(p, v, x) ==
  /\ ~HasReached(p, v + 1) /\ Vote(p, v, x) \in prepares /\ IsCertified(prepares, v, x)
  /\ commits' = commits \cup {Vote(p, v, x)} /\ UNCHANGED <<prepares, changes, decided>>

Decide(v, x) == IsCertified(commits, v, x) /\ decided' = decided \cup {x} /\ UNCHANGED <<prepares, commits, changes>>

ViewChange(p, v) ==
  LET prepared == {0} \cup {m.view + 1 : m \in {m \in commits : m.by = p}} IN
  /\ v > 0 /\ ~HasReached(p, v)
  /\ changes' = changes \cup {[by |-> p, view |-> v, prepared |-> CHOOSE w \in prepared : \A u \in prepared : u <= w]}
  /\ UNCHANGED <<prepares, commits, decided>>

NextPrepare    == \E p \in Correct, v \in Views, x \in Values : Prepare(p, v, x)
NextCommit     == \E p \in Correct, v \in Views, x \in Values : Commit(p, v, x)
NextDecide     == \E v \in Views, x \in Values : Decide(v, x)
NextViewChange == \E p \in Correct, v \in Views : ViewChange(p, v)

Next ==
  \/ NextPrepare
  \/ NextCommit
  \/ NextDecide
  \/ NextViewChange

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

Agreement       == \A x, y \in decided : x = y
OneValuePerView == \A a, b \in commits : a.view = b.view => a.value = b.value

\* Must be violated: a prepared value can be abandoned, which is why the commit phase is needed.
PreparedIsFinal == \A m \in commits : \A x \in decided : m.value = x

=============================================================================
