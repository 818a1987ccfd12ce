------------------------------ MODULE Handshake ------------------------------
(* What connection setup guarantees, for any protocol: no request leads to more than one connection, and the
   responder accepts only connections that the initiator has opened, each at most once.

   Source: Rudder, Distributed Systems (BU CS351, 2025), section 1.2.1, definition 2.7.

   Model: asynchronous. Connections are numbered in the order in which their initiators open them. The fate of a
   connection whose endpoints have crashed is not specified. *)

EXTENDS Naturals

CONSTANT Requests  \* how many connections are asked for at most

VARIABLES
  asked,      \* how many connections were asked for
  opened,     \* how many of these the processes that asked have opened
  accepted    \* those that the processes that were asked have accepted

vars == <<asked, opened, accepted>>

Init ==
  /\ asked    = 0
  /\ opened   = 0
  /\ accepted = {}

Ask ==
  /\ asked < Requests
  /\ asked' = asked + 1
  /\ UNCHANGED <<opened, accepted>>

Open ==
  /\ opened < asked
  /\ opened' = opened + 1
  /\ UNCHANGED <<asked, accepted>>

Accept(c) ==
  /\ c \in 1 .. opened
  /\ c \notin accepted
  /\ accepted' = accepted \cup {c}
  /\ UNCHANGED <<asked, opened>>

\* Each action by a name without parameters, so that a tool can ask which of them allows a given step.
NextAsk    == Ask
NextOpen   == Open
NextAccept == \E c \in 1 .. Requests : Accept(c)

Next ==
  \/ NextAsk
  \/ NextOpen
  \/ NextAccept

Spec == Init /\ [][Next]_vars

FairSpec == Spec /\ WF_vars(Open) /\ WF_vars(NextAccept)

-----------------------------------------------------------------------------
(* Properties *)

TypeOK ==
  /\ asked \in 0 .. Requests
  /\ opened \in 0 .. asked
  /\ accepted \subseteq 1 .. opened

\* Must be violated: whoever has asked is alone in the connection until the other hears of it.
NobodyIsAlone == accepted = 1 .. opened

EventualConnection == \A c \in 1 .. Requests : asked >= c ~> c \in accepted

=============================================================================
