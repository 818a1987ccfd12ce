----------------------------- MODULE ManyReaders ----------------------------
(* A (1,N) atomic register from (1,1) atomic registers. There is a cell from each process to every other. A read takes
   the latest version of its incoming cells, and every operation writes its version to all outgoing cells.

   Model: asynchronous shared memory. Process 0 writes. A process that crashes takes no further step, so a crash needs
   no action. *)

EXTENDS RegisterClients

CONSTANT WritesBack  \* whether a read passes its version on to the other readers: TRUE

VARIABLES
  cell,    \* cell[p][q]: the cell that p writes and q reads
  latest,  \* latest[p]: the latest version that p knows, which replaces cell[p][p]
  phase,   \* phase[p]: "idle", "reading" or "writing"
  todo     \* todo[p]: the processes whose cell p has yet to access in this phase

vars == <<cell, latest, phase, todo, history>>

Init ==
  /\ cell = [p \in Process |-> [q \in Process |-> Initial]] /\ latest = [p \in Process |-> Initial]
  /\ phase = [p \in Process |-> "idle"] /\ todo = [p \in Process |-> {}]
  /\ history = <<>>

Enter(p, next) == phase' = [phase EXCEPT ![p] = next] /\ todo' = [todo EXCEPT ![p] = Process \ {p}]
Access(p, q)   == q \in todo[p] /\ todo' = [todo EXCEPT ![p] = @ \ {q}]

BeginWrite(p) ==
  /\ Invoke(p) /\ Upcoming(p) # Read /\ Enter(p, "writing")
  /\ latest' = [latest EXCEPT ![p] = Successor(@, p, Upcoming(p))]
  /\ UNCHANGED cell

BeginRead(p) == Invoke(p) /\ Upcoming(p) = Read /\ Enter(p, "reading") /\ UNCHANGED <<cell, latest>>

ReadCell(p, q) ==
  /\ phase[p] = "reading" /\ Access(p, q)
  /\ latest' = [latest EXCEPT ![p] = Latest(@, cell[q][p])]
  /\ UNCHANGED <<cell, phase, history>>

MustWriteBack(p) == WritesBack /\ phase[p] = "reading" /\ latest[p] # Initial

WriteBack(p) == todo[p] = {} /\ MustWriteBack(p) /\ Enter(p, "writing") /\ UNCHANGED <<cell, latest, history>>

WriteCell(p, q) ==
  /\ phase[p] = "writing" /\ Access(p, q)
  /\ cell' = [cell EXCEPT ![p][q] = latest[p]]
  /\ UNCHANGED <<latest, phase, history>>

Return(p) ==
  /\ IsBusy(p) /\ todo[p] = {} /\ ~MustWriteBack(p)
  /\ Respond(p, latest[p].value) /\ phase' = [phase EXCEPT ![p] = "idle"]
  /\ UNCHANGED <<cell, latest, todo>>

NextBeginWrite == \E p \in Process : BeginWrite(p)
NextBeginRead  == \E p \in Process : BeginRead(p)
NextReadCell   == \E p, q \in Process : ReadCell(p, q)
NextWriteBack  == \E p \in Process : WriteBack(p)
NextWriteCell  == \E p, q \in Process : WriteCell(p, q)
NextReturn     == \E p \in Process : Return(p)

Next ==
  \/ NextBeginWrite
  \/ NextBeginRead
  \/ NextReadCell
  \/ NextWriteBack
  \/ NextWriteCell
  \/ NextReturn

Spec == Init /\ [][Next]_vars /\ WF_vars(Next)

-----------------------------------------------------------------------------
(* Properties *)

\* No operation waits for another process.
WaitFreedom ==
  \A p \in Process :
    IsBusy(p) => ENABLED (WriteBack(p) \/ Return(p) \/ \E q \in Process : ReadCell(p, q) \/ WriteCell(p, q))

=============================================================================
