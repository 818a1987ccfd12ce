----------------------------- MODULE SingleCopy -----------------------------
(* The single-copy object, as src/shared_memory/single_copy.rs implements it: a client sends each operation to the
   owner, which applies it to the only copy and sends back the result. That step is the operation's linearization point.
   The object is a register here, so that the protocol refines Histories.

   Model: asynchronous and crash-stop, with perfect links. A client has one pending operation at a time. The owner is a
   client too, and its messages to itself are like all others. *)

EXTENDS RegisterClients

CONSTANT Owner  \* the process that has the object

VARIABLES
  object,   \* the value of the register, at the owner
  msgs,     \* the messages in flight to processes that are up
  crashed   \* the processes that have crashed

vars == <<object, msgs, crashed, history>>

Correct == Process \ crashed

Init ==
  /\ object  = 0
  /\ msgs    = {}
  /\ crashed = {}
  /\ history = <<>>

\* The requests are "read" and "write", and their responses "value" and "written". A message without a value has 0.
Message(type, p, q, value) == IF q \in crashed THEN {} ELSE {[type |-> type, from |-> p, to |-> q, value |-> value]}

Requests  == {m \in msgs : m.type \in {"read", "write"}}
Responses == msgs \ Requests

-----------------------------------------------------------------------------
(* The actions *)

Request(p) ==
  /\ Invoke(p)
  /\ msgs' = msgs \cup IF Upcoming(p) = Read THEN Message("read", p, Owner, 0)
                                             ELSE Message("write", p, Owner, Upcoming(p))
  /\ UNCHANGED <<object, crashed>>

Apply(m) ==
  /\ object' = IF m.type = "write" THEN m.value ELSE object
  /\ msgs'   = (msgs \ {m}) \cup IF m.type = "write" THEN Message("written", Owner, m.from, 0)
                                                     ELSE Message("value", Owner, m.from, object)
  /\ UNCHANGED <<crashed, history>>

Return(m) ==
  /\ Respond(m.to, m.value)
  /\ msgs' = msgs \ {m}
  /\ UNCHANGED <<object, crashed>>

\* The request of a crashed client may still take effect.
Crash(p) ==
  /\ crashed' = crashed \cup {p}
  /\ object'  = IF p = Owner THEN 0 ELSE object
  /\ msgs'    = {m \in msgs : m.to # p}
  /\ UNCHANGED history

NextRequest == \E p \in Correct : Request(p)
NextApply   == \E m \in Requests : Apply(m)
NextReturn  == \E m \in Responses : Return(m)
NextCrash   == \E p \in Correct : Crash(p)

Next ==
  \/ NextRequest
  \/ NextApply
  \/ NextReturn
  \/ NextCrash

\* Every behavior has finitely many steps, so one fairness condition is enough. A message of a crashed process need not
\* arrive.
Spec ==
  /\ Init /\ [][Next]_vars
  /\ WF_vars(NextRequest \/ \E m \in msgs : m.from \in Correct /\ IF m \in Requests THEN Apply(m) ELSE Return(m))

-----------------------------------------------------------------------------
(* Properties, besides RefinesAtomic *)

\* While the owner is up, a client waits exactly if its request or the response is in flight.
OneMessagePerOperation ==
  Owner \in Correct =>
    \A p \in Correct :
      Cardinality({m \in Requests : m.from = p} \cup {m \in Responses : m.to = p}) = IF IsBusy(p) THEN 1 ELSE 0

\* Must be violated: a crash of the owner blocks its clients.
CorrectProcessesTerminate == <>(\A p \in Correct : IsDone(p))

TerminationWhileOwnerIsUp == <>(Owner \in crashed \/ \A p \in Correct : IsDone(p))

=============================================================================
