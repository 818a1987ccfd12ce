------------------------------- MODULE Lease -------------------------------
(* Leases: a grantor gives one process at a time a lock that expires, with a fencing token.

   Source: Rudder, Distributed Systems (BU CS351, 2025), definitions 11.6 and 11.8.

   Model: process 0 is the grantor, and 1 .. N are holders. True time advances in ticks. The grantor uses only the lower
   bound of its clock, and a holder only the upper bound, which is true until its next reading. Messages take any time,
   and may be lost. A crash clears a process's volatile state. An optional value is a set of at most one element. *)

EXTENDS Integers, Sequences

CONSTANTS
  N,
  Term,
  Lags,      \* how far the grantor's lower bound may be behind the true time; if negative, its clock is wrong
  Leads,     \* how far a holder's upper bound may be ahead of it
  Horizon,   \* the last tick
  Crashing   \* the processes that may crash

VARIABLES
  now,
  granted,   \* saved: the last grant
  waiting,   \* the processes that have asked, in order
  received,  \* received[p]: the newest grant that p has received
  held,      \* held[p]: the token of the grant that was valid at p's last reading, and that reading's upper bound
  asks, grants

vars == <<now, granted, waiting, received, held, asks, grants>>

Holder == 1 .. N
Max(x, y) == IF x < y THEN y ELSE x
IsWaiting(p) == \E i \in 1 .. Len(waiting) : waiting[i] = p

Init ==
  /\ now = 0 /\ granted = {} /\ waiting = <<>>
  /\ received = [p \in Holder |-> {}] /\ held = [p \in Holder |-> {}]
  /\ asks \in SUBSET Holder /\ grants = {}

\* A holder reads its clock again before the true time passes the last upper bound.
Tick ==
  /\ now < Horizon /\ now' = now + 1
  /\ \A p \in Holder : \A h \in held[p] : now < h.latest
  /\ UNCHANGED <<granted, waiting, received, held, asks, grants>>

\* The process may also give up the lease, and may ask for it.
Read ==
  /\ \E p \in Holder, lead \in Leads :
       LET valid == {[token |-> g.token, latest |-> now + lead] : g \in {r \in received[p] : now + lead < r.expires}}
       IN  /\ \E h \in {valid, {}} : held' = [held EXCEPT ![p] = h]
           /\ asks' \in {asks, asks \cup {p}}
  /\ UNCHANGED <<now, granted, waiting, received, grants>>

ReceiveAsk ==
  /\ \E p \in asks : asks' \in {asks, asks \ {p}} /\ waiting' = IF IsWaiting(p) THEN waiting ELSE Append(waiting, p)
  /\ UNCHANGED <<now, granted, received, held, grants>>

Issue(g) ==
  /\ \E i \in 1 .. Len(waiting) :
       waiting[i] = g.to /\ waiting' = SubSeq(waiting, 1, i - 1) \o SubSeq(waiting, i + 1, Len(waiting))
  /\ granted' = {g} /\ grants' = grants \cup {g}
  /\ UNCHANGED <<now, received, held, asks>>

GrantAnew(earliest) ==
  /\ earliest >= 0 /\ waiting # <<>>
  /\ \A g \in granted : g.expires <= earliest
  /\ Issue([to      |-> Head(waiting),
            token   |-> IF granted = {} THEN 1 ELSE (CHOOSE g \in granted : TRUE).token + 1,
            expires |-> earliest + Term])

Grant == \E lag \in Lags : GrantAnew(now - lag)

Renew ==
  \E lag \in Lags, g \in granted :
    /\ lag <= now /\ now - lag < g.expires
    /\ Issue([g EXCEPT !.expires = Max(g.expires, now - lag + Term)])

ReceiveGrant ==
  /\ \E g \in grants :
       /\ grants' = grants \ {g}
       /\ received' = IF \E r \in received[g.to] : r.expires > g.expires THEN received
                      ELSE [received EXCEPT ![g.to] = {g}]
  /\ UNCHANGED <<now, granted, waiting, held, asks>>

Lose ==
  /\ asks' \in SUBSET asks /\ grants' \in SUBSET grants
  /\ UNCHANGED <<now, granted, waiting, received, held>>

Crash ==
  /\ \E p \in Crashing :
       IF p = 0 THEN waiting' = <<>> /\ UNCHANGED <<received, held>>
       ELSE received' = [received EXCEPT ![p] = {}] /\ held' = [held EXCEPT ![p] = {}] /\ UNCHANGED waiting
  /\ UNCHANGED <<now, granted, asks, grants>>

Next ==
  \/ Tick
  \/ Read
  \/ ReceiveAsk
  \/ Grant
  \/ Renew
  \/ ReceiveGrant
  \/ Lose
  \/ Crash

Spec == Init /\ [][Next]_vars

MutualExclusion == \A p, q \in Holder : held[p] # {} /\ held[q] # {} => p = q

\* A token that is held is the newest, so tokens increase from holder to holder.
NewestToken == \A p \in Holder : \A h \in held[p] : \E g \in granted : g.to = p /\ g.token = h.token

=============================================================================
