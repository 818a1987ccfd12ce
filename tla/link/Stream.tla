-------------------------------- MODULE Stream --------------------------------
(* What a connection promises, whatever the protocol: each end receives the other's messages in order, then its FIN, and releases the
   connection only when both directions are complete.

   Source: Rudder, Distributed Systems (BU CS351, 2025), section 1.2.1, definition 2.7.

   Model: asynchronous, one connection, no crashes. End 0 is the client and end 1 the server. Messages are numbered in the order of
   sending, so a count describes a prefix. *)

EXTENDS Naturals

CONSTANT Messages  \* the largest number of messages that an end sends

VARIABLES
  opened,    \* the ends that have opened
  sent,      \* sent[e]: the number of messages that end e has sent
  closed,    \* the ends whose application has closed them
  received,  \* received[e]: the number of messages that end e has received
  fin,       \* the ends that have received the FIN
  released   \* the ends that have released the connection

vars == <<opened, sent, closed, received, fin, released>>

End     == {0, 1}
Peer(e) == 1 - e

Init ==
  /\ opened = {} /\ closed = {} /\ fin = {} /\ released = {}
  /\ sent = [e \in End |-> 0] /\ received = [e \in End |-> 0]

Open(e) ==
  /\ e \notin opened
  /\ e = 1 => 0 \in opened
  /\ opened' = opened \cup {e}
  /\ UNCHANGED <<sent, closed, received, fin, released>>

Send(e) ==
  /\ e \in opened \ closed /\ sent[e] < Messages
  /\ sent' = [sent EXCEPT ![e] = @ + 1]
  /\ UNCHANGED <<opened, closed, received, fin, released>>

Close(e) ==
  /\ e \in opened \ closed
  /\ closed' = closed \cup {e}
  /\ UNCHANGED <<opened, sent, received, fin, released>>

\* A segment that fills a gap releases several messages at once.
Receive(e) ==
  /\ e \in opened
  /\ \E count \in (received[e] + 1) .. sent[Peer(e)] : received' = [received EXCEPT ![e] = count]
  /\ UNCHANGED <<opened, sent, closed, fin, released>>

Fin(e) ==
  /\ e \in opened \ fin /\ Peer(e) \in closed /\ received[e] = sent[Peer(e)]
  /\ fin' = fin \cup {e}
  /\ UNCHANGED <<opened, sent, closed, received, released>>

Release(e) ==
  /\ e \notin released /\ fin = End
  /\ released' = released \cup {e}
  /\ UNCHANGED <<opened, sent, closed, received, fin>>

NextOpen    == \E e \in End : Open(e)
NextSend    == \E e \in End : Send(e)
NextClose   == \E e \in End : Close(e)
NextReceive == \E e \in End : Receive(e)
NextFin     == \E e \in End : Fin(e)
NextRelease == \E e \in End : Release(e)

Next ==
  \/ NextOpen
  \/ NextSend
  \/ NextClose
  \/ NextReceive
  \/ NextFin
  \/ NextRelease

Spec == Init /\ [][Next]_vars

FairSpec == Spec /\ WF_vars(NextOpen) /\ WF_vars(NextReceive) /\ WF_vars(NextFin) /\ WF_vars(NextRelease)

-----------------------------------------------------------------------------
(* Properties *)

NoCreation == \A e \in End : received[e] <= sent[Peer(e)]

NothingIsLost == released # {} => closed = End /\ \A e \in End : received[e] = sent[Peer(e)]

\* Must be violated: the two ends cannot release the connection at the same time.
ReleasedTogether == released \in {{}, End}

EventualRelease == closed = End ~> released = End

=============================================================================
