-------------------------------- MODULE Ntp --------------------------------
(* NTP: a client asks several servers for the time, and intersects the intervals that their responses imply.

   Source: Kleppmann, Distributed Systems (Cambridge 2021/22), section 3.2; RFC 5905, sections 9.2 to 11.2.

   Model: true time advances in ticks of 100 ms. The client's clock begins at 0 at each start, and advances by Rate in a
   tick. Each server's clock is off by a fixed amount. Messages take any time, and may be lost. The client polls once
   after each start, and may crash. Its disciplined clock and the strata are left out. An optional value is a set of at
   most one element. *)

EXTENDS Integers, FiniteSets

CONSTANTS
  N,           \* the number of servers: 1 .. N
  Offset,      \* Offset[s]: how far the clock of server s is ahead
  Radius,      \* the error that each server states
  Rate,
  Drift,       \* the rate error that the client allows for, in percent
  Horizon,     \* the last tick
  MaxCrashes

VARIABLES
  now,         \* the true time, in ticks
  client,      \* while it is up: the tick of its start, and that of its last reading
  incarnation, \* saved
  waiting,     \* waiting[s]: the queries that wait for the next reading of server s
  arrived,     \* the responses that wait for the client's next reading
  sample,      \* sample[s]: the bounds on the true time at local time 0, before drift
  report,      \* the interval that the client reported at its last reading
  queries, responses

vars == <<now, client, incarnation, waiting, arrived, sample, report, queries, responses>>

Server == 1 .. N
Unit == 100
Nothing == [s \in Server |-> {}]
Min(S) == CHOOSE x \in S : \A y \in S : x <= y
Max(S) == CHOOSE x \in S : \A y \in S : x >= y
Poll(i) == {[server |-> s, incarnation |-> i] : s \in Server}

Init ==
  /\ now = 0 /\ client = {[started |-> 0, read |-> 0]} /\ incarnation = 0
  /\ waiting = Nothing /\ arrived = {} /\ sample = Nothing /\ report = {}
  /\ queries = Poll(0) /\ responses = {}

\* The true time was at most time + Radius at local time 0, and at least time - Radius when the response was heard.
Sample(time, heard) == [earliest |-> time - Radius - heard, latest |-> time + Radius]

Aged(x, local) ==
  LET drifted == (local * Drift) \div 100
  IN  [earliest |-> x.earliest + local - drifted, latest |-> x.latest + local + drifted]

\* If a majority agrees on some time: all times on which a majority may agree, counting the silent servers.
Select(samples, local) ==
  LET bounds    == [s \in Server |-> {Aged(x, local) : x \in samples[s]}]
      ends      == UNION {{b.earliest, b.latest} : b \in UNION {bounds[s] : s \in Server}}
      Has(b, t) == b.earliest <= t /\ t <= b.latest
      agreed    == {t \in ends : 2 * Cardinality({s \in Server : \E b \in bounds[s] : Has(b, t)}) > N}
      possible  == {t \in ends : 2 * Cardinality({s \in Server : \A b \in bounds[s] : Has(b, t)}) > N}
  IN  IF agreed = {} THEN {} ELSE {[earliest |-> Min(possible), latest |-> Max(possible)]}

Tick ==
  /\ now < Horizon /\ now' = now + 1
  /\ UNCHANGED <<client, incarnation, waiting, arrived, sample, report, queries, responses>>

ReceiveQuery ==
  /\ \E q \in queries : waiting' = [waiting EXCEPT ![q.server] = @ \cup {q.incarnation}] /\ queries' = queries \ {q}
  /\ UNCHANGED <<now, client, incarnation, arrived, sample, report, responses>>

Respond ==
  /\ \E s \in Server :
       /\ waiting[s] # {}
       /\ responses' =
            responses \cup {[server |-> s, incarnation |-> i, time |-> Unit * now + Offset[s]] : i \in waiting[s]}
       /\ waiting' = [waiting EXCEPT ![s] = {}]
  /\ UNCHANGED <<now, client, incarnation, arrived, sample, report, queries>>

ReceiveResponse ==
  /\ client # {}
  /\ \E r \in responses : arrived' = arrived \cup {r} /\ responses' = responses \ {r}
  /\ UNCHANGED <<now, client, incarnation, waiting, sample, report, queries>>

Local(c) == Rate * (now - c.started)
Current(s) == {r \in arrived : r.server = s /\ r.incarnation = incarnation}

Timestamp(c) ==
  /\ c.read < now
  /\ client' = {[c EXCEPT !.read = now]}
  /\ sample' = [s \in Server |-> sample[s] \cup {Sample(r.time, Local(c)) : r \in Current(s)}]
  /\ arrived' = {}
  /\ report' = Select(sample', Local(c))
  /\ UNCHANGED <<now, incarnation, waiting, queries, responses>>

Read == \E c \in client : Timestamp(c)

Lose ==
  /\ queries' \in SUBSET queries /\ responses' \in SUBSET responses
  /\ UNCHANGED <<now, client, incarnation, waiting, arrived, sample, report>>

Crash ==
  /\ client # {} /\ incarnation < MaxCrashes
  /\ client' = {} /\ arrived' = {} /\ sample' = Nothing /\ report' = {}
  /\ UNCHANGED <<now, incarnation, waiting, queries, responses>>

Recover ==
  /\ client = {} /\ client' = {[started |-> now, read |-> now]}
  /\ incarnation' = incarnation + 1 /\ queries' = queries \cup Poll(incarnation + 1)
  /\ UNCHANGED <<now, waiting, arrived, sample, report, responses>>

Next ==
  \/ Tick
  \/ ReceiveQuery
  \/ Respond
  \/ ReceiveResponse
  \/ Read
  \/ Lose
  \/ Crash
  \/ Recover

Spec == Init /\ [][Next]_vars

ContainsTrueTime == \A c \in client, r \in report : r.earliest <= Unit * c.read /\ Unit * c.read <= r.latest

=============================================================================
