----------------------------- MODULE Viewstamped ----------------------------
(* Viewstamped Replication, with a saved view number and a state transfer that replaces a log atomically.

   Source: Liskov and Cowling, Viewstamped Replication Revisited (2012), sections 4.1 to 4.3 and 5.2.

   Model: asynchronous; crash-recovery; any message may be lost or duplicated. An entry is the view that created it,
   which identifies it together with its index. StartViewChange and the recovery nonce appear only through their
   effects. *)

EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS N, MaxView, MaxLength

VARIABLES
  view,       \* view[p]: the view number, which survives a crash
  normal,     \* normal[p]: the last view in which p was normal
  log,
  delivered,  \* delivered[p]: the commit-number
  failed,     \* the replicas that are down or recovering
  announced,  \* for each view, the longest log in its StartView and Prepare messages
  acks,       \* for each backup and view, the highest PrepareOk
  reports     \* the DoViewChange messages to other replicas

vars == <<view, normal, log, delivered, failed, announced, acks, reports>>

Process == 0 .. N-1
Quorums == {Q \in SUBSET Process : 2 * Cardinality(Q) > N}

HasStarted(t)     == \E a \in announced : a.term = t
LogOf(t)          == (CHOOSE a \in announced : a.term = t).log
Prefix(s, n)      == SubSeq(s, 1, n)
Extended(s, t, n) == s \o SubSeq([i \in 1 .. MaxLength |-> t], 1, n)
Initial(t)        == Cardinality({i \in DOMAIN LogOf(t) : LogOf(t)[i] < t})
Announce(t, s)    == announced' = {a \in announced : a.term # t} \cup {[term |-> t, log |-> s]}
HasAcked(p, t, n) == \E a \in acks : a.by = p /\ a.term = t /\ a.index >= n
Ack(p, t, n)      == acks' = {a \in acks : a.by # p \/ a.term # t} \cup {[by |-> p, term |-> t, index |-> n]}

Live              == Process \ failed
Primary(v)        == v % N
IsCommitted(v, n) == \E Q \in Quorums : \A q \in Q : q = Primary(v) \/ HasAcked(q, v, n)
ReportOf(p)       == [by |-> p, term |-> view[p], normal |-> normal[p], index |-> Len(log[p])]

Init ==
  /\ view = [p \in Process |-> 0] /\ normal = [p \in Process |-> 0] /\ delivered = [p \in Process |-> 0]
  /\ log = [p \in Process |-> <<>>]
  /\ announced = {[term |-> 0, log |-> <<>>]}
  /\ failed = {} /\ acks = {} /\ reports = {}

Install(p, s) == log' = [log EXCEPT ![p] = s] /\ normal' = [normal EXCEPT ![p] = view[p]]

AdvanceView(p) ==
  /\ \E v \in view[p] + 1 .. MaxView : view' = [view EXCEPT ![p] = v]
  /\ UNCHANGED <<normal, log, delivered, failed, announced, acks, reports>>

DoViewChange(p) ==
  /\ normal[p] < view[p] /\ p # Primary(view[p])
  /\ reports' = reports \cup {ReportOf(p)}
  /\ UNCHANGED <<view, normal, log, delivered, failed, announced, acks>>

\* The primary appends n entries to the log s.
Lead(p, s, n) ==
  /\ p = Primary(view[p]) /\ Len(s) + n <= MaxLength
  /\ Install(p, Extended(s, view[p], n)) /\ Announce(view[p], Extended(s, view[p], n))
  /\ UNCHANGED <<view, delivered, failed, acks, reports>>

StartView(p) ==
  LET known == {r \in reports : r.term = view[p]} \cup {ReportOf(p)} IN
  /\ normal[p] < view[p]
  /\ \E best \in known :
       /\ {r.by : r \in {r \in known : r.normal < best.normal \/ (r.normal = best.normal /\ r.index <= best.index)}}
            \in Quorums
       /\ \E n \in 0 .. MaxLength : Lead(p, Prefix(LogOf(best.normal), best.index), n)

Prepare(p) == normal[p] = view[p] /\ \E n \in 1 .. MaxLength : Lead(p, log[p], n)

\* A backup takes a prefix of its primary's log, with the view's initial log and all that it has acknowledged.
Copy(p) ==
  /\ p # Primary(view[p]) /\ HasStarted(view[p])
  /\ \E n \in Initial(view[p]) .. Len(LogOf(view[p])) :
       ~HasAcked(p, view[p], n + 1) /\ Install(p, Prefix(LogOf(view[p]), n)) /\ Ack(p, view[p], n)
  /\ failed' = failed \ {p}
  /\ UNCHANGED <<view, delivered, announced, reports>>

Deliver(p) ==
  /\ \E n \in delivered[p] + 1 .. Len(log[p]) :
       /\ \E a \in announced : a.term <= normal[p] /\ IsCommitted(a.term, n)
       /\ delivered' = [delivered EXCEPT ![p] = n]
  /\ UNCHANGED <<view, normal, log, failed, announced, acks, reports>>

Crash(p) ==
  /\ failed' = failed \cup {p}
  /\ log' = [log EXCEPT ![p] = <<>>] /\ normal' = [normal EXCEPT ![p] = 0]
  /\ delivered' = [delivered EXCEPT ![p] = 0]
  /\ UNCHANGED <<view, announced, acks, reports>>

NextAdvanceView  == \E p \in Process : AdvanceView(p)
NextDoViewChange == \E p \in Live : DoViewChange(p)
NextStartView    == \E p \in Live : StartView(p)
NextPrepare      == \E p \in Live : Prepare(p)
NextCopy         == \E p \in Live : Copy(p)
NextDeliver      == \E p \in Live : Deliver(p)
NextCrash        == \E p \in Live : Crash(p)
NextRecover      == \E p \in failed : Copy(p)

Next ==
  \/ NextAdvanceView
  \/ NextDoViewChange
  \/ NextStartView
  \/ NextPrepare
  \/ NextCopy
  \/ NextDeliver
  \/ NextCrash
  \/ NextRecover

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

\* What a majority has acknowledged is in the log of every later view, at the same position.
CommittedSurvives ==
  \A a, later \in announced : \A n \in DOMAIN a.log :
    a.term < later.term /\ IsCommitted(a.term, n) => n <= Len(later.log) /\ Prefix(later.log, n) = Prefix(a.log, n)

TotalOrder ==
  \A p, q \in Live : delivered[p] <= delivered[q] => Prefix(log[p], delivered[p]) = Prefix(log[q], delivered[p])

\* Must be violated, or no entry would cross a change of view.
NothingIsInherited == \A p \in Live : delivered[p] > 0 => log[p][1] = normal[p]

=============================================================================
