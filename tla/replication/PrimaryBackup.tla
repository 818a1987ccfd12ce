--------------------------- MODULE PrimaryBackup ---------------------------
(* Primary-backup replication. A replica's state is its sequence of commands, and the output of a read is the last of
   them. The first member of a view is its primary. It sends its state to the backups in parts, and then each new
   command. It holds a response until every backup has acknowledged the state and the commands that precede it.

   Source: Rudder, Distributed Systems (BU CS351, 2025), section 2.2, with numbered views and state transfer added.

   Model: asynchronous, FIFO channels. A crashed process takes no more steps; restarts are not specified. Neither are
   clients: a primary may receive any request at any time, including a duplicate. *)

EXTENDS Integers, Sequences, FiniteSets

CONSTANTS
  N,         \* the number of processes: 0 .. N-1
  Views,     \* Views[v]: the members of view v, the primary first
  Commands,  \* positive numbers
  Capacity   \* the most messages in a channel, and the most responses that are held or in flight

VARIABLES
  view,      \* view[p]: the latest view that p knows
  joined,    \* joined[p]: whether p has its replica in that view
  copy,      \* copy[p]: the commands that p has applied
  parts,     \* parts[p]: the parts of its next replica that p has received
  count,     \* count[p]: the number of commands that p has received in its view, including duplicates
  acked,     \* acked[p][q]: the count that backup q has acknowledged to primary p, or -1 until it has the state
  held,      \* held[p]: the responses that p holds, each with the count that it depends on
  channel,   \* channel[p][q]: the messages from p to q
  responses  \* the responses in flight to clients

vars == <<view, joined, copy, parts, count, acked, held, channel, responses>>

Process == 0 .. N-1

Range(s)   == {s[i] : i \in DOMAIN s}
Primary(v) == Head(Views[v])
Backups(v) == Range(Tail(Views[v]))
Last(s)    == IF s = <<>> THEN 0 ELSE s[Len(s)]

Init ==
  /\ view      = [p \in Process |-> 1]
  /\ joined    = [p \in Process |-> p \in Range(Views[1])]
  /\ copy      = [p \in Process |-> <<>>]
  /\ parts     = [p \in Process |-> <<>>]
  /\ count     = [p \in Process |-> 0]
  /\ acked     = [p \in Process |-> [q \in Process |-> 0]]
  /\ held      = [p \in Process |-> <<>>]
  /\ channel   = [p \in Process |-> [q \in Process |-> <<>>]]
  /\ responses = {}

-----------------------------------------------------------------------------
(* A process within a step: its variables, and what it sends. A primary sends to its backups, and they send to it. *)

Message(v, kind, content) == [view |-> v, kind |-> kind, content |-> content]

RECURSIVE Transfer(_, _)
Transfer(v, commands) ==
  IF Len(commands) <= 1 THEN <<Message(v, "install", commands)>>
  ELSE <<Message(v, "part", <<Head(commands)>>)>> \o Transfer(v, Tail(commands))

\* Process p, once it has heard of view v. The responses that it held are dropped, and their clients retry.
Knowing(p, v) ==
  IF v <= view[p]
  THEN [view |-> view[p], joined |-> joined[p], copy |-> copy[p], parts |-> parts[p], count |-> count[p],
        acked |-> acked[p], held |-> held[p], sends |-> <<>>]
  ELSE [view |-> v, joined |-> p = Primary(v), copy |-> IF p \in Range(Views[v]) THEN copy[p] ELSE <<>>,
        parts |-> <<>>, count |-> 0,
        acked |-> [q \in Process |-> IF p = Primary(v) /\ q \in Backups(v) THEN -1 ELSE 0],
        held |-> <<>>, sends |-> IF p = Primary(v) THEN Transfer(v, copy[p]) ELSE <<>>]

Applying(s, c) == [s EXCEPT !.copy = IF c \in Range(@) THEN @ ELSE Append(@, c), !.count = @ + 1]
Holding(s, o)  == [s EXCEPT !.held = Append(@, [count |-> s.count, output |-> o])]
Sending(s, kind, content) == [s EXCEPT !.sends = Append(@, Message(s.view, kind, content))]

Handling(s, from, m) ==
  IF m.view < s.view THEN s
  ELSE IF m.kind = "part" THEN [s EXCEPT !.parts = @ \o m.content]
  ELSE IF m.kind = "install"
       THEN Sending([s EXCEPT !.joined = TRUE, !.copy = s.parts \o m.content, !.parts = <<>>], "has", <<0>>)
  ELSE IF m.kind = "apply" THEN Sending(Applying(s, m.content[1]), "has", <<s.count + 1>>)
  ELSE [s EXCEPT !.acked = [@ EXCEPT ![from] = m.content[1]]]

\* Ends the step of p, and releases the responses that every backup has acknowledged.
Become(p, s, rest) ==
  LET released  == {i \in DOMAIN s.held : \A q \in Backups(s.view) : s.acked[q] >= s.held[i].count}
      receivers == IF p = Primary(s.view) THEN Backups(s.view) ELSE {Primary(s.view)}
  IN /\ view'      = [view EXCEPT ![p] = s.view]
     /\ joined'    = [joined EXCEPT ![p] = s.joined]
     /\ copy'      = [copy EXCEPT ![p] = s.copy]
     /\ parts'     = [parts EXCEPT ![p] = s.parts]
     /\ count'     = [count EXCEPT ![p] = s.count]
     /\ acked'     = [acked EXCEPT ![p] = s.acked]
     /\ held'      = [held EXCEPT ![p] = SubSeq(s.held, Cardinality(released) + 1, Len(s.held))]
     /\ responses' = responses \cup {[view |-> s.view, output |-> s.held[i].output] : i \in released}
     /\ channel'   = [rest EXCEPT ![p] = [q \in Process |-> IF q \in receivers THEN rest[p][q] \o s.sends ELSE rest[p][q]]]
     /\ \A q \in Process : Len(channel'[p][q]) <= Capacity
     /\ Len(held'[p]) + Cardinality(responses') <= Capacity

-----------------------------------------------------------------------------
(* The actions *)

Hear(p, v) == v > view[p] /\ Become(p, Knowing(p, v), channel)

\* The limit on the count keeps the state space finite.
Order(v, c) ==
  LET s == Knowing(Primary(v), v)
  IN /\ s.view = v /\ s.count < Cardinality(Commands)
     /\ Become(Primary(v), Holding(Sending(Applying(s, c), "apply", <<c>>), c), channel)

Read(v) == LET s == Knowing(Primary(v), v) IN s.view = v /\ Become(Primary(v), Holding(s, Last(s.copy)), channel)

Receive(p, from) ==
  LET m == Head(channel[from][p])
  IN Become(p, Handling(Knowing(p, m.view), from, m), [channel EXCEPT ![from][p] = Tail(@)])

Return(r) == responses' = responses \ {r} /\ UNCHANGED <<view, joined, copy, parts, count, acked, held, channel>>

NextHear    == \E p \in Process : \E v \in DOMAIN Views : Hear(p, v)
NextOrder   == \E v \in DOMAIN Views : \E c \in Commands : Order(v, c)
NextRead    == \E v \in DOMAIN Views : Read(v)
NextReceive == \E p \in Process : \E from \in {q \in Process : channel[q][p] # <<>>} : Receive(p, from)
NextReturn  == \E r \in responses : Return(r)

Next ==
  \/ NextHear
  \/ NextOrder
  \/ NextRead
  \/ NextReceive
  \/ NextReturn

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

IsPrefix(s, t) == Len(s) <= Len(t) /\ s = SubSeq(t, 1, Len(s))

Primaries == {p \in Process : p = Primary(view[p])}
Has(p, r) == r.output = 0 \/ r.output \in Range(copy[p])

\* A backup has a prefix of its primary's commands, and at least those that it has acknowledged.
BackupsFollow ==
  \A p \in Primaries : \A q \in Backups(view[p]) :
    /\ view[q] = view[p] /\ joined[q] => IsPrefix(copy[q], copy[p]) /\ acked[p][q] <= count[q]
    /\ acked[p][q] >= 0 => view[q] > view[p] \/ (view[q] = view[p] /\ joined[q])

\* No view change takes back a response.
Durability == \A r \in responses : \A p \in Process : joined[p] /\ view[p] >= r.view => Has(p, r)

\* A primary that would answer a read at once has the command of every response, whatever its view.
FreshReads ==
  \A p \in Primaries : (\A q \in Backups(view[p]) : acked[p][q] = count[p]) => \A r \in responses : Has(p, r)

=============================================================================
