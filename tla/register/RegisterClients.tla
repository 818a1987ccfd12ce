-------------------------- MODULE RegisterClients ---------------------------
(* The clients of a register, which the protocol specifications of this directory extend. Each process runs its script,
   one operation at a time. `history` records the invocations and responses as Histories.tla does, so a protocol refines
   that module by hiding its other variables. *)

EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  Read,
  Script  \* Script[p]: the operations of process p, each of which is Read or the positive number to write

VARIABLE history

Process == DOMAIN Script
N       == Cardinality(Process)

Calls(p)    == {i \in DOMAIN history : history[i].process = p}
IsBusy(p)   == \E i \in Calls(p) : history[i].open
HasMore(p)  == ~IsBusy(p) /\ Cardinality(Calls(p)) < Len(Script[p])
Upcoming(p) == Script[p][Cardinality(Calls(p)) + 1]
Pending(p)  == Script[p][Cardinality(Calls(p))]

\* The history after p invokes its next operation.
Invoked(p) ==
  Append(history, [process |-> p,
                   cell    |-> IF Upcoming(p) = Read THEN 0 ELSE 1,
                   value   |-> IF Upcoming(p) = Read THEN 0 ELSE Upcoming(p),
                   after   |-> {i \in DOMAIN history : ~history[i].open},
                   open    |-> TRUE,
                   found   |-> <<>>])

\* The history h after the pending operation of p completes. A write ignores the value.
Completed(h, p, value) ==
  LET i == CHOOSE i \in DOMAIN h : h[i].process = p /\ h[i].open
  IN  [h EXCEPT ![i].open = FALSE, ![i].found = IF h[i].cell = 0 THEN <<value>> ELSE <<>>]

Invoke(p)         == HasMore(p) /\ history' = Invoked(p)
Respond(p, value) == history' = Completed(history, p, value)

IsDone(p)   == ~IsBusy(p) /\ ~HasMore(p)
Termination == <>(\A p \in Process : IsDone(p))

-----------------------------------------------------------------------------
(* Versions: values that are ordered by a sequence number, and then by their writer *)

Initial                  == [number |-> 0, writer |-> 0, value |-> 0]
Successor(old, p, value) == [number |-> old.number + 1, writer |-> p, value |-> value]

Latest(a, b) == IF a.number < b.number \/ (a.number = b.number /\ a.writer < b.writer) THEN b ELSE a

-----------------------------------------------------------------------------
(* The problem *)

Operations == 255  \* no bound: the scripts are shorter
Cells      == 1
Values     == 3    \* the largest number that a script may write
Writers    == Process

AtomicRegister  == INSTANCE Histories WITH Promise <- "atomic"
RegularRegister == INSTANCE Histories WITH Promise <- "regular"

RefinesAtomic  == AtomicRegister!Spec
RefinesRegular == RegularRegister!Spec

Atomicity  == AtomicRegister!IsAtomic
Regularity == AtomicRegister!IsRegular

\* The clients without a protocol: every read returns the initial value.
Forgetful == history = <<>> /\ [][\E p \in Process : Invoke(p) \/ (IsBusy(p) /\ Respond(p, 0))]_history

=============================================================================
