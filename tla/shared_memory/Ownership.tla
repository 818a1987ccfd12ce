----------------------------- MODULE Ownership -----------------------------
(* Page-based distributed shared memory: a page has one writer or many readers, and only diffs are sent.

   A process that lacks the access right sends a page fault to the manager, which serves one fault at a time. Before a
   write, the manager invalidates the other readers. It then forwards the fault to the owner (the last writer), which
   sends the access right and a diff to the faulting process.

   Source: Rudder, Distributed Systems (BU CS351, 2025), definitions 8.2 and 8.3.

   Model: asynchronous processes that do not crash; reliable links that reorder. A message from a process to itself is
   an ordinary message. A process may request an access before its earlier ones have completed. *)

EXTENDS Naturals, Sequences

CONSTANTS
  N,                  \* the number of processes: 0 .. N-1
  Manager,
  Variables,          \* the variables of the page
  Values,             \* 1 .. Values can be written; a variable begins with 0
  Program,            \* Program[p]: a sequence of accesses <<variable, value>>; the value 0 stands for a read
  AwaitsInvalidation  \* TRUE in the protocol; FALSE lets a write begin while invalidations are in flight

VARIABLES
  issued,    \* issued[p]: the number of accesses that p has requested
  accesses,  \* accesses[p]: those that have not completed. The first has caused a page fault
  page,      \* page[p]: the local copy
  right,     \* right[p]: the access right to it
  owner,     \* at the manager: the last writer
  holders,   \* at the manager: the processes that may have an access right
  faults,    \* at the manager: the queued page faults. The first is being served
  msgs,      \* the messages in flight
  history    \* history[v]: the accesses to v, as in Histories; the protocol does not read it

manager == <<owner, holders, faults>>
vars    == <<issued, accesses, page, right, manager, msgs, history>>

Process == 0 .. N-1

Invalid   == 0
ReadOnly  == 1
ReadWrite == 2

Needs(access) == IF access[2] = 0 THEN ReadOnly ELSE ReadWrite

Message(type, from, to, body) == [type |-> type, from |-> from, to |-> to, body |-> body]

-----------------------------------------------------------------------------
(* Pages. Each variable has the page version of its last write, and its value. A diff omits the older variables. *)

Absent == <<0, 0>>

Written(g, access) ==
  [version |-> g.version + 1, variables |-> [g.variables EXCEPT ![access[1]] = <<g.version + 1, access[2]>>]]

Diff(g, since) ==
  [version |-> g.version, variables |-> [v \in Variables |-> IF g.variables[v][1] > since THEN g.variables[v] ELSE Absent]]

Applied(g, diff) ==
  [version |-> diff.version, variables |-> [v \in Variables |-> IF diff.variables[v] = Absent THEN g.variables[v] ELSE diff.variables[v]]]

Init ==
  /\ issued = [p \in Process |-> 0] /\ accesses = [p \in Process |-> <<>>]
  /\ page = [p \in Process |-> [version |-> 0, variables |-> [v \in Variables |-> Absent]]]
  /\ right = [p \in Process |-> ReadOnly]
  /\ owner = Manager /\ holders = Process /\ faults = <<>>
  /\ msgs = {} /\ history = [v \in Variables |-> <<>>]

-----------------------------------------------------------------------------
(* Accesses. *)

Called(h, p, value) ==
  Append(h, [process |-> p, cell |-> IF value = 0 THEN 0 ELSE 1, value |-> value,
             after |-> {i \in DOMAIN h : ~h[i].open}, open |-> TRUE, found |-> <<>>])

Answered(h, p, value) ==
  LET open  == {i \in DOMAIN h : h[i].process = p /\ h[i].open}
      first == CHOOSE i \in open : \A j \in open : i <= j
  IN  [h EXCEPT ![first].open = FALSE, ![first].found = IF h[first].cell = 0 THEN <<value>> ELSE <<>>]

\* The result of performing the accesses in `queue` on the copy g, up to the first that needs more than the right r.
RECURSIVE Performed(_, _, _, _, _)
Performed(p, r, queue, g, h) ==
  IF queue = <<>> THEN [queue |-> queue, page |-> g, history |-> h]
  ELSE IF r < Needs(Head(queue)) THEN [queue |-> queue, page |-> g, history |-> h]
  ELSE LET v == Head(queue)[1]
       IN  Performed(p, r, Tail(queue), IF Needs(Head(queue)) = ReadWrite THEN Written(g, Head(queue)) ELSE g,
                     [h EXCEPT ![v] = Answered(h[v], p, g.variables[v][2])])

\* Process p performs what it can, and sends a page fault for the rest. `sent` has the other messages in flight.
Perform(p, r, queue, g, h, sent) ==
  LET new == Performed(p, r, queue, g, h)
  IN  /\ accesses' = [accesses EXCEPT ![p] = new.queue]
      /\ page'     = [page EXCEPT ![p] = new.page]
      /\ history'  = new.history
      /\ msgs'     = IF new.queue = <<>> THEN sent
                     ELSE sent \cup {Message("Fault", p, Manager,
                                             [process |-> p, needs |-> Needs(Head(new.queue)), version |-> new.page.version])}

Request(p) ==
  /\ issued[p] < Len(Program[p])
  /\ issued' = [issued EXCEPT ![p] = @ + 1]
  /\ LET access == Program[p][issued[p] + 1]
         called == [history EXCEPT ![access[1]] = Called(@, p, access[2])]
     IN  IF accesses[p] = <<>> THEN Perform(p, right[p], <<access>>, page[p], called, msgs)
         ELSE accesses' = [accesses EXCEPT ![p] = Append(@, access)] /\ history' = called /\ UNCHANGED <<page, msgs>>
  /\ UNCHANGED <<right, manager>>

OnGrant(m) ==
  /\ m.type = "Grant"
  /\ right' = [right EXCEPT ![m.to] = m.body.right]
  /\ Perform(m.to, m.body.right, accesses[m.to], Applied(page[m.to], m.body.diff), history,
             (msgs \ {m}) \cup {Message("Done", m.to, Manager, <<>>)})
  /\ UNCHANGED <<issued, manager>>

OnInvalidate(m) ==
  /\ m.type = "Invalidate"
  /\ right' = [right EXCEPT ![m.to] = Invalid]
  /\ msgs'  = (msgs \ {m}) \cup {Message("Invalidated", m.to, Manager, <<>>)}
  /\ UNCHANGED <<issued, accesses, page, manager, history>>

OnForward(m) ==
  /\ m.type = "Forward"
  /\ right' = [right EXCEPT ![m.to] = IF m.body.needs = ReadWrite THEN Invalid ELSE ReadOnly]
  /\ msgs'  = (msgs \ {m}) \cup {Message("Grant", m.to, m.body.process, [right |-> m.body.needs, diff |-> Diff(page[m.to], m.body.version)])}
  /\ UNCHANGED <<issued, accesses, page, manager, history>>

-----------------------------------------------------------------------------
(* The manager. *)

\* The readers that must be invalidated before the fault f is served, given the owner o and the holders hs.
Readers(f, o, hs) == IF f.needs = ReadWrite THEN hs \ {f.process, o} ELSE {}

\* The messages with which the manager begins to serve f.
Serve(f, o, hs) ==
  {Message("Invalidate", Manager, q, <<>>) : q \in Readers(f, o, hs)}
    \cup (IF Readers(f, o, hs) = {} \/ ~AwaitsInvalidation THEN {Message("Forward", Manager, o, f)} ELSE {})

OnFault(m) ==
  /\ m.type = "Fault"
  /\ faults' = Append(faults, m.body)
  /\ msgs'   = (msgs \ {m}) \cup (IF faults = <<>> THEN Serve(m.body, owner, holders) ELSE {})
  /\ UNCHANGED <<issued, accesses, page, right, owner, holders, history>>

OnInvalidated(m) ==
  /\ m.type = "Invalidated"
  /\ holders' = holders \ {m.from}
  /\ msgs'    = IF AwaitsInvalidation /\ Readers(Head(faults), owner, holders \ {m.from}) = {}
                THEN (msgs \ {m}) \cup {Message("Forward", Manager, owner, Head(faults))} ELSE msgs \ {m}
  /\ UNCHANGED <<issued, accesses, page, right, owner, faults, history>>

OnDone(m) ==
  /\ m.type = "Done"
  /\ LET wrote == Head(faults).needs = ReadWrite
         o     == IF wrote THEN m.from ELSE owner
         hs    == IF wrote THEN {m.from} ELSE holders \cup {m.from}
     IN  /\ owner' = o /\ holders' = hs /\ faults' = Tail(faults)
         /\ msgs'  = (msgs \ {m}) \cup (IF Len(faults) > 1 THEN Serve(faults[2], o, hs) ELSE {})
  /\ UNCHANGED <<issued, accesses, page, right, history>>

NextRequest     == \E p \in Process : Request(p)
NextFault       == \E m \in msgs : OnFault(m)
NextInvalidate  == \E m \in msgs : OnInvalidate(m)
NextInvalidated == \E m \in msgs : OnInvalidated(m)
NextForward     == \E m \in msgs : OnForward(m)
NextGrant       == \E m \in msgs : OnGrant(m)
NextDone        == \E m \in msgs : OnDone(m)

Next ==
  \/ NextRequest
  \/ NextFault
  \/ NextInvalidate
  \/ NextInvalidated
  \/ NextForward
  \/ NextGrant
  \/ NextDone

Spec == Init /\ [][Next]_vars /\ WF_vars(Next)

-----------------------------------------------------------------------------

\* One step may complete several accesses, and a step of Histories only one. So its invariant is checked, not its steps.
Problem == INSTANCE Histories WITH Writers <- Process, Cells <- 1, Operations <- 0, Promise <- "atomic", history <- <<>>

IsAtomic == \A v \in Variables : Problem!Atomic(history[v])

OneWriterOrManyReaders == \A p, q \in Process : right[p] = ReadWrite /\ q # p => right[q] = Invalid

IsCurrent(p) == \A q \in Process : \A v \in Variables :
  page[q].variables[v] = page[p].variables[v] \/ page[q].variables[v][1] < page[p].variables[v][1]

ValidCopiesAreCurrent == \A p \in Process : right[p] # Invalid => IsCurrent(p)

HoldersAreKnown == \A p \in Process \ holders : right[p] # Invalid => faults # <<>> /\ Head(faults).process = p

Terminates == <>(\A p \in Process : issued[p] = Len(Program[p]) /\ accesses[p] = <<>>)

\* Not guaranteed: an invalid copy stays stale until its next page fault.
AllCopiesAreCurrent == msgs = {} => \A p \in Process : IsCurrent(p)

=============================================================================
