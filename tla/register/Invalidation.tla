---------------------------- MODULE Invalidation ----------------------------
(* Write-invalidate caching: a primary holds the value and knows which clients cache it. Before a write takes effect,
   the primary invalidates every cached copy, and all requests wait for the acknowledgments.

   Model: asynchronous; a FIFO link in each direction between a client and the primary, which runs no script. A process
   that crashes takes no further step, so a crash needs no action; termination assumes that none does. *)

EXTENDS RegisterClients

CONSTANT AwaitsAcks  \* whether requests wait until all invalidations are acknowledged: TRUE

VARIABLES
  cache,      \* cache[p]: the cached value of p, as a set
  primary,    \* its value, the `holders` of copies, the clients that it is `invalidating`, and the `waiting` requests
  toPrimary,  \* toPrimary[p]: the messages in flight from p, in order
  toClient    \* toClient[p]: the messages in flight to p, in order

vars == <<cache, primary, toPrimary, toClient, history>>

Init ==
  /\ cache = [p \in Process |-> {}]
  /\ primary = [value |-> 0, holders |-> {}, invalidating |-> {}, waiting |-> <<>>]
  /\ toPrimary = [p \in Process |-> <<>>] /\ toClient = [p \in Process |-> <<>>]
  /\ history = <<>>

Send(links, S, m)       == [p \in Process |-> IF p \in S THEN Append(links[p], m) ELSE links[p]]
IsNext(links, p, types) == links[p] # <<>> /\ Head(links[p]).type \in types
Received(links, p)      == [links EXCEPT ![p] = Tail(@)]

-----------------------------------------------------------------------------
(* A client *)

IsHit(p) == Upcoming(p) = Read /\ cache[p] # {}

Hit(p) ==
  /\ HasMore(p) /\ IsHit(p)
  /\ \E value \in cache[p] : history' = Completed(Invoked(p), p, value)
  /\ UNCHANGED <<cache, primary, toPrimary, toClient>>

Ask(p) ==
  /\ Invoke(p) /\ ~IsHit(p)
  /\ toPrimary' = Send(toPrimary, {p}, [type |-> "ask", operation |-> Upcoming(p)])
  /\ UNCHANGED <<cache, primary, toClient>>

Return(p) ==
  /\ IsNext(toClient, p, {"value", "written"}) /\ toClient' = Received(toClient, p)
  /\ LET m == Head(toClient[p])
     IN  IF m.type = "value" THEN Respond(p, m.value) /\ cache' = [cache EXCEPT ![p] = {m.value}]
                             ELSE Respond(p, 0) /\ UNCHANGED cache
  /\ UNCHANGED <<primary, toPrimary>>

Discard(p) ==
  /\ IsNext(toClient, p, {"invalidate"}) /\ toClient' = Received(toClient, p)
  /\ cache' = [cache EXCEPT ![p] = {}]
  /\ toPrimary' = Send(toPrimary, {p}, [type |-> "invalidated"])
  /\ UNCHANGED <<primary, history>>

-----------------------------------------------------------------------------
(* The primary *)

\* The state s of the primary and its outgoing links, after it has served as many waiting requests as it can.
RECURSIVE Served(_, _)
Served(s, links) ==
  IF s.waiting = <<>> \/ (AwaitsAcks /\ s.invalidating # {}) THEN <<s, links>>
  ELSE LET p         == Head(s.waiting).client
           operation == Head(s.waiting).operation
       IN  CASE operation = Read ->
                  Served([s EXCEPT !.holders = @ \cup {p}, !.waiting = Tail(@)],
                         Send(links, {p}, [type |-> "value", value |-> s.value]))
             [] operation # Read /\ s.holders # {} ->
                  Served([s EXCEPT !.holders = {}, !.invalidating = s.holders],
                         Send(links, s.holders, [type |-> "invalidate"]))
             [] OTHER ->
                  Served([s EXCEPT !.value = operation, !.waiting = Tail(@)], Send(links, {p}, [type |-> "written"]))

Serve(p, s) ==
  /\ LET served == Served(s, toClient) IN primary' = served[1] /\ toClient' = served[2]
  /\ toPrimary' = Received(toPrimary, p)
  /\ UNCHANGED <<cache, history>>

Enqueue(p) ==
  /\ IsNext(toPrimary, p, {"ask"})
  /\ Serve(p, [primary EXCEPT !.waiting = Append(@, [client |-> p, operation |-> Head(toPrimary[p]).operation])])

Count(p) == IsNext(toPrimary, p, {"invalidated"}) /\ Serve(p, [primary EXCEPT !.invalidating = @ \ {p}])

-----------------------------------------------------------------------------

NextHit     == \E p \in Process : Hit(p)
NextAsk     == \E p \in Process : Ask(p)
NextReturn  == \E p \in Process : Return(p)
NextDiscard == \E p \in Process : Discard(p)
NextEnqueue == \E p \in Process : Enqueue(p)
NextCount   == \E p \in Process : Count(p)

Next ==
  \/ NextHit
  \/ NextAsk
  \/ NextReturn
  \/ NextDiscard
  \/ NextEnqueue
  \/ NextCount

Spec == Init /\ [][Next]_vars /\ WF_vars(Next)

-----------------------------------------------------------------------------
(* Properties *)

Coherence == \A p \in Process : cache[p] \subseteq {primary.value}

CopiesAreKnown == \A p \in Process : cache[p] # {} => p \in primary.holders \cup primary.invalidating

=============================================================================
