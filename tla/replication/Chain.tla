------------------------------- MODULE Chain -------------------------------
(* Chain replication. A replica's state is its sequence of commands. Each view starts with the head's state, which is
   passed down the chain in parts; new commands follow it. A client may have been told of anything that a tail has.

   Source: Rudder, Distributed Systems (BU CS351, 2025), section 2.2, with state transfer added.

   Model: asynchronous, FIFO channels. A crashed process takes no more steps. Clients are not specified: a head may
   receive any command at any time, including a duplicate. *)

EXTENDS Naturals, Sequences

CONSTANTS
  N,         \* how many processes there are: 0 .. N-1
  Views,     \* Views[v]: the members of view v, from head to tail
  Commands,
  Capacity   \* how many messages a channel holds

VARIABLES
  view,     \* view[p]: the latest view that p knows
  joined,   \* joined[p]: whether p has its copy in that view
  copy,     \* copy[p]: the commands that p has applied
  parts,    \* parts[p]: what has come of its next copy
  channel   \* channel[p][q]: the messages from p to q

vars == <<view, joined, copy, parts, channel>>

Process == 0 .. N-1

Range(s)        == {s[i] : i \in DOMAIN s}
Follows(q, p, v) == \E i \in 2 .. Len(Views[v]) : Views[v][i-1] = p /\ Views[v][i] = q

Init ==
  /\ view    = [p \in Process |-> 1]
  /\ joined  = [p \in Process |-> p \in Range(Views[1])]
  /\ copy    = [p \in Process |-> <<>>]
  /\ parts   = [p \in Process |-> <<>>]
  /\ channel = [p \in Process |-> [q \in Process |-> <<>>]]

-----------------------------------------------------------------------------
(* A process within a step: its variables, and what it sends to its successor *)

Message(v, kind, commands) == [view |-> v, kind |-> kind, commands |-> commands]

RECURSIVE Transfer(_, _)
Transfer(v, commands) ==
  IF Len(commands) <= 1 THEN <<Message(v, "install", commands)>>
  ELSE <<Message(v, "part", <<Head(commands)>>)>> \o Transfer(v, Tail(commands))

Joined(v, commands) == [view |-> v, joined |-> TRUE, copy |-> commands, parts |-> <<>>, sends |-> Transfer(v, commands)]

\* Process p, once it has heard of view v.
Knowing(p, v) ==
  IF v <= view[p] THEN [view |-> view[p], joined |-> joined[p], copy |-> copy[p], parts |-> parts[p], sends |-> <<>>]
  ELSE IF p = Head(Views[v]) THEN Joined(v, copy[p])
  ELSE [view |-> v, joined |-> FALSE, copy |-> IF p \in Range(Views[v]) THEN copy[p] ELSE <<>>, parts |-> <<>>, sends |-> <<>>]

Handling(s, m) ==
  IF m.view < s.view THEN s
  ELSE IF m.kind = "part" THEN [s EXCEPT !.parts = @ \o m.commands]
  ELSE IF m.kind = "install" THEN Joined(s.view, s.parts \o m.commands)
  ELSE [s EXCEPT !.copy = IF m.commands[1] \in Range(@) THEN @ ELSE @ \o m.commands, !.sends = Append(@, m)]

Become(p, s, rest) ==
  /\ view'    = [view EXCEPT ![p] = s.view]
  /\ joined'  = [joined EXCEPT ![p] = s.joined]
  /\ copy'    = [copy EXCEPT ![p] = s.copy]
  /\ parts'   = [parts EXCEPT ![p] = s.parts]
  /\ channel' = [rest EXCEPT ![p] = [q \in Process |-> IF Follows(q, p, s.view) THEN rest[p][q] \o s.sends ELSE rest[p][q]]]
  /\ \A q \in Process : Len(channel'[p][q]) <= Capacity

-----------------------------------------------------------------------------
(* The actions *)

Hear(p, v) == v > view[p] /\ Become(p, Knowing(p, v), channel)

Order(p, v, c) == p = Head(Views[v]) /\ Become(p, Handling(Knowing(p, v), Message(v, "apply", <<c>>)), channel)

Receive(p, from) ==
  LET m == Head(channel[from][p]) IN Become(p, Handling(Knowing(p, m.view), m), [channel EXCEPT ![from][p] = Tail(@)])

NextHear    == \E p \in Process : \E v \in DOMAIN Views : Hear(p, v)
NextOrder   == \E p \in Process : \E v \in DOMAIN Views : \E c \in Commands : Order(p, v, c)
NextReceive == \E p \in Process : \E from \in {q \in Process : channel[q][p] # <<>>} : Receive(p, from)

Next ==
  \/ NextHear
  \/ NextOrder
  \/ NextReceive

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

IsPrefix(s, t) == Len(s) <= Len(t) /\ s = SubSeq(t, 1, Len(s))

Tails == {p \in Process : joined[p] /\ p = Views[view[p]][Len(Views[view[p]])]}

\* What a tail has, the members of its view and of all later ones have.
Propagation == \A tail \in Tails : \A p \in Process : joined[p] /\ view[p] >= view[tail] => IsPrefix(copy[tail], copy[p])

\* Reads are fresh. It does not hold where a tail is left out while it is up.
TailsAgree == \A p, q \in Tails : copy[p] = copy[q]

=============================================================================
