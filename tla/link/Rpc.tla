--------------------------------- MODULE Rpc --------------------------------
(* Remote procedure calls from one caller to one callee: sequence numbers, a window, retransmission and a reply
   cache.

   Source: Kleppmann, Distributed Systems (Cambridge 2021/22), section 5.1, slides 88 to 90.

   Model: asynchronous; every message that was sent may arrive at any later time, any number of times. A crash and
   the recovery are one step. Durable: `incarnation`, `saved` and `applied`. A call is known by its incarnation and
   sequence number. *)

EXTENDS Naturals, FiniteSets

CONSTANTS
  Calls,     \* the number of calls of one incarnation
  Restarts,  \* the number of the caller's restarts
  Window,
  Retries,   \* whether a call is retransmitted; otherwise it is abandoned
  Caches     \* whether the callee caches its replies

VARIABLES
  incarnation,
  issued,   \* the number of calls of this incarnation
  open,     \* the pending calls
  parked,   \* those whose retransmission waits for a reply
  cache,    \* at the callee: the caller's incarnation and oldest pending call, and the calls with a cached reply
  saved,    \* the cache at the last execution
  applied,  \* applied[i][s]: how often a call was executed, up to 2
  msgs

caller == <<incarnation, issued, open, parked>>
callee == <<cache, saved, applied>>
vars   == <<caller, callee, msgs>>

Min(S)      == CHOOSE s \in S : \A t \in S : s <= t
InWindow(S) == {s \in S : Cardinality({t \in S : t < s}) < Window}
Empty(i)    == [incarnation |-> i, base |-> 0, replies |-> {}]
Reply(i, s) == [type |-> "return", incarnation |-> i, sequence |-> s]

Init ==
  /\ incarnation = 0 /\ issued = 0 /\ open = {} /\ parked = {}
  /\ cache = Empty(0) /\ saved = Empty(0)
  /\ applied = [i \in 0 .. Restarts |-> [s \in 0 .. Calls - 1 |-> 0]]
  /\ msgs = {}

\* The pending calls become `pending`. The caller sends those that enter the window, and repeats `again`.
Send(pending, again) ==
  /\ open' = pending
  /\ msgs' = msgs \cup {[type |-> "call", incarnation |-> incarnation, base |-> Min(pending), sequence |-> s] :
                          s \in again \cup (InWindow(pending) \ InWindow(open))}
  /\ UNCHANGED <<incarnation, callee>>

Issue == issued < Calls /\ issued' = issued + 1 /\ Send(open \cup {issued}, {}) /\ UNCHANGED parked

Return(s) ==
  /\ Reply(incarnation, s) \in msgs
  /\ parked' = {} /\ Send(open \ {s}, parked \ {s}) /\ UNCHANGED issued

Timeout(s) ==
  /\ IF ~Retries THEN Send(open \ {s}, {}) /\ UNCHANGED parked
     ELSE IF s = Min(open) THEN Send(open, {s}) /\ UNCHANGED parked
     ELSE Send(open, {}) /\ parked' = parked \cup {s}
  /\ UNCHANGED issued

Known(m) == IF m.incarnation > cache.incarnation THEN Empty(m.incarnation) ELSE cache
Base(m)  == IF m.base > Known(m).base THEN m.base ELSE Known(m).base

Serve(m) ==
  /\ m.incarnation = Known(m).incarnation /\ m.sequence >= Base(m)
  /\ cache' = IF Caches THEN [Known(m) EXCEPT !.base = Base(m), !.replies = {s \in @ : s >= Base(m)} \cup {m.sequence}]
              ELSE cache
  /\ IF m.sequence \in Known(m).replies THEN UNCHANGED <<saved, applied>>
     ELSE applied' = [applied EXCEPT ![m.incarnation][m.sequence] = Min({@ + 1, 2})] /\ saved' = cache'
  /\ msgs' = msgs \cup {Reply(m.incarnation, m.sequence)}
  /\ UNCHANGED caller

RestartCaller ==
  /\ incarnation < Restarts /\ incarnation' = incarnation + 1
  /\ issued' = 0 /\ open' = {} /\ parked' = {}
  /\ UNCHANGED <<callee, msgs>>

RestartCallee == cache' = saved /\ UNCHANGED <<caller, saved, applied, msgs>>

NextIssue         == Issue
NextReturn        == \E s \in open : Return(s)
NextTimeout       == \E s \in InWindow(open) : Timeout(s)
NextServe         == \E m \in {m \in msgs : m.type = "call"} : Serve(m)
NextRestartCaller == RestartCaller
NextRestartCallee == RestartCallee

Next ==
  \/ NextIssue
  \/ NextReturn
  \/ NextTimeout
  \/ NextServe
  \/ NextRestartCaller
  \/ NextRestartCallee

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

FairSpec == Spec /\ WF_vars(NextReturn) /\ WF_vars(NextServe /\ msgs' # msgs)

AtMostOnce == \A i \in 0 .. Restarts : \A s \in 0 .. Calls - 1 : applied[i][s] <= 1

AtLeastOnce == \A s \in (0 .. issued - 1) \ open : applied[incarnation][s] >= 1

OldestIsRetransmitted == open # {} => Min(open) \notin parked

Termination == <>[](open = {})

=============================================================================
