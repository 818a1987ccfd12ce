----------------------------- MODULE ManyWriters ----------------------------
(* An (N,N) atomic register from (1,N) atomic registers. Every operation reads the cells of all writers. A read returns
   the latest version, and a write stores the next version in the writer's own cell.

   Model: asynchronous shared memory. A process that crashes takes no further step, so a crash needs no action. *)

EXTENDS RegisterClients

CONSTANTS
  Owners,         \* the processes that have a cell, and may write
  WritersCollect  \* whether a write reads the cells of the other writers too: TRUE

VARIABLES
  cell,    \* cell[w]: the last version of the writer w
  unread,  \* unread[p]: the cells that the pending operation of p has yet to read
  latest,  \* latest[p]: the latest version that it has read
  written  \* the processes whose pending write has stored its version

vars == <<cell, unread, latest, written, history>>

Init ==
  /\ cell = [w \in Owners |-> Initial]
  /\ unread = [p \in Process |-> {}] /\ latest = [p \in Process |-> Initial] /\ written = {}
  /\ history = <<>>

Begin(p) ==
  /\ Invoke(p)
  /\ unread' = [unread EXCEPT ![p] = IF Upcoming(p) = Read \/ WritersCollect THEN Owners ELSE {p}]
  /\ UNCHANGED <<cell, latest, written>>

ReadCell(p, w) ==
  /\ w \in unread[p] /\ unread' = [unread EXCEPT ![p] = @ \ {w}]
  /\ latest' = [latest EXCEPT ![p] = Latest(@, cell[w])]
  /\ UNCHANGED <<cell, written, history>>

HasCollected(p) == IsBusy(p) /\ unread[p] = {}

WriteCell(p) ==
  /\ HasCollected(p) /\ Pending(p) # Read /\ p \notin written
  /\ cell' = [cell EXCEPT ![p] = Successor(latest[p], p, Pending(p))] /\ written' = written \cup {p}
  /\ UNCHANGED <<unread, latest, history>>

Return(p) ==
  /\ HasCollected(p) /\ (Pending(p) # Read => p \in written)
  /\ Respond(p, latest[p].value)
  /\ latest' = [latest EXCEPT ![p] = Initial] /\ written' = written \ {p}
  /\ UNCHANGED <<cell, unread>>

NextBegin     == \E p \in Process : Begin(p)
NextReadCell  == \E p \in Process : \E w \in Owners : ReadCell(p, w)
NextWriteCell == \E p \in Owners : WriteCell(p)
NextReturn    == \E p \in Process : Return(p)

Next ==
  \/ NextBegin
  \/ NextReadCell
  \/ NextWriteCell
  \/ NextReturn

Spec == Init /\ [][Next]_vars /\ WF_vars(Next)

-----------------------------------------------------------------------------
(* Properties *)

\* No operation waits for another process.
WaitFreedom == \A p \in Process : IsBusy(p) => ENABLED (WriteCell(p) \/ Return(p) \/ \E w \in Owners : ReadCell(p, w))

=============================================================================
