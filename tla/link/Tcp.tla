--------------------------------- MODULE Tcp --------------------------------
(* One TCP connection: a sliding window with cumulative acknowledgements and slow start, and a FIN from each end.

   Source: Rudder, Distributed Systems (BU CS351, 2025), section 1.2.1, definition 2.7.

   Model: asynchronous, without crashes; messages can be lost, duplicated and reordered. End 0 is the client. The
   handshake is one step at each end here; Handshake.tla specifies it. A segment is known by its sequence number, and
   the last one of an end that has closed is its FIN. *)

EXTENDS Naturals

CONSTANTS
  Messages,  \* Messages[e + 1]: the largest number of messages that end e sends
  Window,
  Lingers    \* whether an end is released only once its own segments are acknowledged: TRUE

VARIABLES
  phase,    \* phase[e]: "new", "open" or "released"
  written,  \* written[e]: the number of segments from the application
  closed,   \* the ends that have written their FIN
  window,   \* window[e]: the segments below `base` are acknowledged, and the next `flight` of at most `size` are sent
  arrived,  \* arrived[e]: the peer's segments that have arrived
  msgs      \* the messages in flight

vars == <<phase, written, closed, window, arrived, msgs>>

End       == {0, 1}
Peer(e)   == 1 - e
Min(a, b) == IF a < b THEN a ELSE b
Unused    == [base |-> 0, flight |-> 0, size |-> Window]

\* The number of segments that the application has received.
Prefix(S) == CHOOSE n \in {0} \cup {s + 1 : s \in S} : n \notin S /\ 0 .. n - 1 \subseteq S

HasFin(e, S) == Peer(e) \in closed /\ Prefix(S) = written[Peer(e)]

Init ==
  /\ phase = [e \in End |-> "new"] /\ written = [e \in End |-> 0] /\ closed = {}
  /\ window = [e \in End |-> Unused] /\ arrived = [e \in End |-> {}] /\ msgs = {}

Open(e) ==
  /\ phase[e] = "new" /\ (e = 1 => phase[0] # "new")
  /\ phase' = [phase EXCEPT ![e] = "open"]
  /\ UNCHANGED <<written, closed, window, arrived, msgs>>

\* End e fills the window w from its `total` segments, and adds them to `network`.
Fill(e, w, total, network) ==
  LET flight == Min(w.size, total - w.base)
      new    == (w.base + w.flight) .. (w.base + flight - 1)
  IN  /\ window' = [window EXCEPT ![e] = [w EXCEPT !.flight = flight]]
      /\ msgs' = network \cup {[type |-> "segment", to |-> Peer(e), number |-> n] : n \in new}
      /\ phase' = [phase EXCEPT ![e] = "open"]

Write(e) ==
  /\ phase[e] = "open" /\ e \notin closed
  /\ written' = [written EXCEPT ![e] = @ + 1]
  /\ Fill(e, window[e], written[e] + 1, msgs)
  /\ UNCHANGED arrived

Timeout(e) ==
  /\ phase[e] = "open" /\ window[e].base < written[e]
  /\ Fill(e, [window[e] EXCEPT !.flight = 0, !.size = 1], written[e], msgs)
  /\ UNCHANGED <<written, closed, arrived>>

\* End e has the window w and the segments S after a message. It is released if both directions are complete.
Continue(e, w, S, network) ==
  /\ arrived' = [arrived EXCEPT ![e] = S]
  /\ IF phase[e] = "released" \/ (e \in closed /\ HasFin(e, S) /\ (Lingers => w.base = written[e]))
     THEN phase' = [phase EXCEPT ![e] = "released"] /\ window' = [window EXCEPT ![e] = Unused] /\ msgs' = network
     ELSE Fill(e, w, written[e], network)
  /\ UNCHANGED <<written, closed>>

\* A segment also completes the server's handshake. A released end acknowledges whatever arrives.
Segment(m, network) ==
  LET S    == arrived[m.to] \cup {m.number}
      next == IF phase[m.to] = "released" THEN m.number + 1 ELSE Prefix(S)
  IN  /\ m.type = "segment"
      /\ Continue(m.to, window[m.to], S, network \cup {[type |-> "ack", to |-> Peer(m.to), number |-> next]})

Ack(m, network) ==
  LET w     == window[m.to]
      count == m.number - w.base
  IN  /\ m.type = "ack" /\ phase[m.to] = "open" /\ m.number > w.base
      /\ Continue(m.to, [base |-> m.number, flight |-> w.flight - Min(count, w.flight), size |-> Min(Window, w.size + count)],
                  arrived[m.to], network)

NextOpen    == \E e \in End : Open(e)
NextSend    == \E e \in End : written[e] < Messages[e + 1] /\ Write(e) /\ UNCHANGED closed
NextClose   == \E e \in End : Write(e) /\ closed' = closed \cup {e}
NextTimeout == \E e \in End : Timeout(e)
NextSegment == \E m \in msgs : \E network \in {msgs, msgs \ {m}} : Segment(m, network)
NextAck     == \E m \in msgs : \E network \in {msgs, msgs \ {m}} : Ack(m, network)
NextLose    == \E m \in msgs : msgs' = msgs \ {m} /\ UNCHANGED <<phase, written, closed, window, arrived>>

Next ==
  \/ NextOpen
  \/ NextSend
  \/ NextClose
  \/ NextTimeout
  \/ NextSegment
  \/ NextAck
  \/ NextLose

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

AcknowledgedHasArrived == \A e \in End : window[e].base <= Prefix(arrived[Peer(e)])

BoundedBuffer == \A e \in End : \A n \in arrived[e] : n < written[Peer(e)] /\ n < Prefix(arrived[e]) + Window

NothingIsLost == \A e \in End : phase[e] = "released" => \A f \in End : HasFin(f, arrived[f])

=============================================================================
