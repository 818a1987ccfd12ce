------------------------------- MODULE Group -------------------------------
(* A replicated group: the replicas run one actor by putting its inputs into a log. The leader runs the actor's timer
   and sends its messages. The actor has one timer, which requests set and cancel, and it answers each ping of a client.

   Model: asynchronous. The log is the interface of a consensus protocol, such as Raft.tla or MultiPaxos.tla: it orders
   the proposals and names the leaders, and each replica learns both at its own pace. So a former leader may go on
   proposing. A crashed replica takes no more steps. Random choices are numbered like timeouts, and are not specified;
   nor are snapshots. *)

EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  N,         \* the number of replicas: 0 .. N-1
  Kinds,     \* the requests that may be made: a subset of {"set", "cancel"}
  Requests,  \* the number of requests
  Pings,     \* the number of pings
  Changes    \* the number of leader changes

VARIABLES
  log,        \* the committed entries
  proposed,   \* proposed[r]: the entries that r has proposed and that are not committed yet
  applied,    \* applied[r]: the number of entries that r has applied
  leader,     \* leader[r]: the replica that r regards as the leader
  inputs,     \* inputs[r]: the inputs that r's copy of the actor has handled
  armed,      \* armed[r]: whether r's own timer is running
  pings,      \* pings[r]: the number of pings in flight to r
  pongs,      \* pongs[r]: the number of pongs in flight from r
  requested,  \* the number of requests so far
  pinged      \* the number of pings so far

vars == <<log, proposed, applied, leader, inputs, armed, pings, pongs, requested, pinged>>

Replica == 0 .. N-1

Entry(kind, value) == [kind |-> kind, value |-> value]

Init ==
  /\ log       = <<>>
  /\ proposed  = [r \in Replica |-> <<>>]
  /\ applied   = [r \in Replica |-> 0]
  /\ leader    = [r \in Replica |-> 0]
  /\ inputs    = [r \in Replica |-> <<>>]
  /\ armed     = [r \in Replica |-> FALSE]
  /\ pings     = [r \in Replica |-> 0]
  /\ pongs     = [r \in Replica |-> 0]
  /\ requested = 0
  /\ pinged    = 0

-----------------------------------------------------------------------------
(* The actor, as a function of its inputs *)

\* The serial number of the timer's latest setting.
Serial(s) == Cardinality({i \in DOMAIN s : s[i] = "set"})

IsSet(s) == \E i \in DOMAIN s : s[i] = "set" /\ \A j \in i+1 .. Len(s) : s[j] = "ping"

\* A timeout counts only for the setting that it names.
Admits(s, e) == e.kind # "leader" /\ (e.kind = "timeout" => IsSet(s) /\ Serial(s) = e.value)

-----------------------------------------------------------------------------
(* The actions *)

Leads(r) == leader[r] = r

Propose(r, e) == proposed' = [proposed EXCEPT ![r] = Append(@, e)]

Request(r, kind) ==
  /\ requested < Requests
  /\ requested' = requested + 1
  /\ Propose(r, Entry(kind, 0))
  /\ UNCHANGED <<log, applied, leader, inputs, armed, pings, pongs, pinged>>

\* The client does not know the leader.
Ping ==
  /\ pinged < Pings
  /\ pinged' = pinged + 1
  /\ pings' = [r \in Replica |-> pings[r] + 1]
  /\ UNCHANGED <<log, proposed, applied, leader, inputs, armed, pongs, requested>>

Receive(r) ==
  /\ pings[r] > 0
  /\ pings' = [pings EXCEPT ![r] = @ - 1]
  /\ IF Leads(r) THEN Propose(r, Entry("ping", 0)) ELSE UNCHANGED proposed
  /\ UNCHANGED <<log, applied, leader, inputs, armed, pongs, requested, pinged>>

Pong(r) ==
  /\ pongs[r] > 0
  /\ pongs' = [pongs EXCEPT ![r] = @ - 1]
  /\ UNCHANGED <<log, proposed, applied, leader, inputs, armed, pings, requested, pinged>>

Expire(r) ==
  /\ armed[r]
  /\ armed' = [armed EXCEPT ![r] = FALSE]
  /\ IF Leads(r) /\ IsSet(inputs[r]) THEN Propose(r, Entry("timeout", Serial(inputs[r]))) ELSE UNCHANGED proposed
  /\ UNCHANGED <<log, applied, leader, inputs, pings, pongs, requested, pinged>>

Commit(r) ==
  /\ proposed[r] # <<>>
  /\ log' = Append(log, Head(proposed[r]))
  /\ proposed' = [proposed EXCEPT ![r] = Tail(@)]
  /\ UNCHANGED <<applied, leader, inputs, armed, pings, pongs, requested, pinged>>

Elect(r) ==
  /\ Cardinality({i \in DOMAIN log : log[i].kind = "leader"}) < Changes
  /\ log' = Append(log, Entry("leader", r))
  /\ UNCHANGED <<proposed, applied, leader, inputs, armed, pings, pongs, requested, pinged>>

Apply(r) ==
  /\ applied[r] < Len(log)
  /\ LET e         == log[applied[r] + 1]
         handled   == Admits(inputs[r], e)
         takesOver == e.kind = "leader" /\ e.value = r /\ ~Leads(r)
     IN /\ applied' = [applied EXCEPT ![r] = @ + 1]
        /\ leader'  = [leader EXCEPT ![r] = IF e.kind = "leader" THEN e.value ELSE @]
        /\ inputs'  = [inputs EXCEPT ![r] = IF handled THEN Append(@, e.kind) ELSE @]
        /\ armed'   = [armed EXCEPT ![r] = IF takesOver THEN @ \/ IsSet(inputs[r])
                                           ELSE IF handled /\ Leads(r) /\ e.kind # "ping" THEN e.kind = "set"
                                           ELSE @]
        /\ pongs'   = [pongs EXCEPT ![r] = IF e.kind = "ping" /\ Leads(r) THEN @ + 1 ELSE @]
  /\ UNCHANGED <<log, proposed, pings, requested, pinged>>

NextRequest == \E r \in Replica : \E kind \in Kinds : Request(r, kind)
NextReceive == \E r \in Replica : Receive(r)
NextPong    == \E r \in Replica : Pong(r)
NextExpire  == \E r \in Replica : Expire(r)
NextCommit  == \E r \in Replica : Commit(r)
NextElect   == \E r \in Replica : Elect(r)
NextApply   == \E r \in Replica : Apply(r)

Next ==
  \/ NextRequest
  \/ Ping
  \/ NextReceive
  \/ NextPong
  \/ NextExpire
  \/ NextCommit
  \/ NextElect
  \/ NextApply

Spec == Init /\ [][Next]_vars

FairSpec == Spec /\ \A r \in Replica : WF_vars(Expire(r)) /\ WF_vars(Commit(r)) /\ WF_vars(Apply(r))

-----------------------------------------------------------------------------
(* Properties *)

IsPrefix(s, t) == Len(s) <= Len(t) /\ s = SubSeq(t, 1, Len(s))

\* All copies follow one run of the actor.
Agreement == \A r, q \in Replica : IsPrefix(inputs[r], inputs[q]) \/ IsPrefix(inputs[q], inputs[r])

\* In that run, the timer fires only while it is set, as it does in a single process.
TimeoutsAreDue ==
  \A r \in Replica : \A i \in DOMAIN inputs[r] : inputs[r][i] = "timeout" => IsSet(SubSeq(inputs[r], 1, i - 1))

\* A timer that is not cancelled fires, also if the leader changes.
TimersFire == <>[](\A r \in Replica : ~IsSet(inputs[r]))

\* Does not hold: two leaders may each propose the same message.
NoDuplication == \A r \in Replica : Cardinality({i \in DOMAIN inputs[r] : inputs[r][i] = "ping"}) <= pinged

=============================================================================
