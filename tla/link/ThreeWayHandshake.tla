------------------------- MODULE ThreeWayHandshake --------------------------
(* The three-way handshake between one initiator and one responder. A connection <<a, b>> has a fresh number from each
   end. The initiator asks with a (SYN), the responder agrees with b (SYN-ACK), and the initiator confirms (ACK) or, if
   the request is stale, refuses (RST).

   Model: asynchronous crash-recovery processes, each of which saves only its counter. Every message that was sent may
   arrive at any later time, any number of times, or never. Sending is a step of its own, which may be repeated. *)

EXTENDS Naturals, FiniteSets

CONSTANTS
  Requests,  \* the initiator's largest number
  Numbers,   \* the responder's largest number; each duplicate of a request can take one
  ThreeWay,  \* whether the responder waits for the confirmation: TRUE
  Saves      \* whether the responder's counter survives a restart: TRUE

VARIABLES
  asking,    \* the initiator's counter
  current,   \* its last request <<a, 0>>, or its open connection <<a, b>>; <<0, 0>> if there is neither
  agreeing,  \* the responder's counter
  agreed,    \* the connections that it has agreed to, and that are neither confirmed nor refused
  msgs,      \* every message that was ever sent
  opened,    \* history: the connections that the initiator has opened
  accepted   \* history: the connections that the responder has accepted

initiator == <<asking, current, opened>>
responder == <<agreeing, agreed, accepted>>
vars      == <<initiator, responder, msgs>>

Message(type, c) == [type |-> type, connection |-> c]
Received(type)   == {m.connection : m \in {m \in msgs : m.type = type}}
Send(type, c)    == msgs' = msgs \cup {Message(type, c)} /\ UNCHANGED <<initiator, responder>>

Init == asking = 0 /\ current = <<0, 0>> /\ agreeing = 0 /\ agreed = {} /\ msgs = {} /\ opened = {} /\ accepted = {}

-----------------------------------------------------------------------------
(* The initiator *)

Request ==
  /\ asking < Requests /\ asking' = asking + 1 /\ current' = <<asking + 1, 0>>
  /\ UNCHANGED <<opened, responder, msgs>>

SendAsk == current[1] > 0 /\ current[2] = 0 /\ Send("ask", current)

IsAwaited(c) == current = <<c[1], 0>>

Open(c) == IsAwaited(c) /\ current' = c /\ opened' = opened \cup {c} /\ UNCHANGED <<asking, responder, msgs>>

Reply(c) == ~IsAwaited(c) /\ Send(IF current = c THEN "confirm" ELSE "refuse", c)

RestartInitiator == current' = <<0, 0>> /\ UNCHANGED <<asking, opened, responder, msgs>>

-----------------------------------------------------------------------------
(* The responder *)

Agree(a) ==
  /\ agreeing < Numbers /\ \A c \in agreed : c[1] # a
  /\ agreeing' = agreeing + 1 /\ agreed' = agreed \cup {<<a, agreeing + 1>>}
  /\ accepted' = IF ThreeWay THEN accepted ELSE accepted \cup {<<a, agreeing + 1>>}
  /\ UNCHANGED <<initiator, msgs>>

Accept(c) ==
  /\ c \in agreed /\ agreed' = agreed \ {c} /\ accepted' = accepted \cup {c}
  /\ UNCHANGED <<agreeing, initiator, msgs>>

Abandon(c) == agreed' = agreed \ {c} /\ UNCHANGED <<agreeing, accepted, initiator, msgs>>

RestartResponder ==
  /\ agreed' = {} /\ agreeing' = IF Saves THEN agreeing ELSE 0
  /\ UNCHANGED <<accepted, initiator, msgs>>

-----------------------------------------------------------------------------

NextRequest   == Request
NextSendAsk   == SendAsk
NextAgree     == \E c \in Received("ask") : Agree(c[1])
NextSendAgree == \E c \in agreed : Send("agree", c)
NextOpen      == \E c \in Received("agree") : Open(c)
NextReply     == \E c \in Received("agree") : Reply(c)
NextAccept    == \E c \in Received("confirm") : Accept(c)
NextAbandon   == \E c \in Received("refuse") : Abandon(c)
NextRestart   == RestartInitiator \/ RestartResponder

Next ==
  \/ NextRequest
  \/ NextSendAsk
  \/ NextAgree
  \/ NextSendAgree
  \/ NextOpen
  \/ NextReply
  \/ NextAccept
  \/ NextAbandon
  \/ NextRestart

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

AcceptedWasOpened == accepted \subseteq opened

\* Only a connection in `agreed` can be accepted.
AcceptedAtMostOnce == accepted \cap agreed = {}

\* The initiator opens connections in the order of its numbers.
Rank(c) == Cardinality({d \in opened : d[1] <= c[1]})

Problem ==
  INSTANCE Handshake WITH asked <- asking, opened <- Cardinality(opened), accepted <- {Rank(c) : c \in accepted}

Refinement == Problem!Spec

=============================================================================
