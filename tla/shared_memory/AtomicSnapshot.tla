--------------------------- MODULE AtomicSnapshot ---------------------------
(* The wait-free atomic snapshot: a scan collects all cells until two collects are equal, or borrows the view of a
   writer that has updated twice.

   Source: Afek, Attiya, Dolev, Gafni, Merritt and Shavit, as named in Lynch, MIT 6.852 (2009), class 23.

   Model: asynchronous processes and atomic cells. An access takes effect in one step, and its process continues in
   another. The k-th update of a writer has the value k. AtomicSnapshotHistory.tla checks that scans are atomic. *)

EXTENDS Naturals, Sequences

CONSTANTS
  Writers,  \* the processes 1 .. Writers have a cell
  Script,   \* Script[p]: a sequence of "update" and "scan"
  Moves     \* the number of updates after which a scan borrows a writer's view: 2

VARIABLES
  cell,     \* cell[w]: the value, and the view that its update has scanned
  begun,    \* begun[p]: the number of operations that p has begun
  scan,     \* scan[p]: the values of the first and the last collect, and the cells of the current one
  access,   \* access[p]: the pending access or its result
  returned  \* returned[p]: the result of the last operation, if that was a scan

vars == <<cell, begun, scan, access, returned>>

Process       == DOMAIN Script
Values(cells) == [w \in 1 .. Writers |-> cells[w].value]
NoScan        == [first |-> <<>>, last |-> <<>>, collect |-> <<>>]
Idle          == [type |-> "none"]

Init ==
  /\ cell = [w \in 1 .. Writers |-> [value |-> 0, view |-> <<>>]]
  /\ begun = [p \in Process |-> 0] /\ scan = [p \in Process |-> NoScan]
  /\ access = [p \in Process |-> Idle] /\ returned = [p \in Process |-> <<>>]

Become(p, s, a, result) ==
  /\ scan' = [scan EXCEPT ![p] = s] /\ access' = [access EXCEPT ![p] = a]
  /\ returned' = [returned EXCEPT ![p] = result]

ReadNext(p, s) == Become(p, s, [type |-> "read", from |-> Len(s.collect) + 1], <<>>)

Begin(p) ==
  /\ access[p].type = "none" /\ begun[p] < Len(Script[p])
  /\ begun' = [begun EXCEPT ![p] = @ + 1] /\ ReadNext(p, NoScan) /\ UNCHANGED cell

Read(p) ==
  /\ access[p].type = "read" /\ Become(p, scan[p], [type |-> "found", cell |-> cell[access[p].from]], <<>>)
  /\ UNCHANGED <<cell, begun>>

EndScan(p, view) ==
  IF Script[p][begun[p]] = "scan" THEN Become(p, NoScan, Idle, view)
  ELSE Become(p, NoScan, [type |-> "write", cell |-> [value |-> view[p] + 1, view |-> view]], <<>>)

EndCollect(p, cells) ==
  LET values == Values(cells)
      first  == IF scan[p].first = <<>> THEN values ELSE scan[p].first
      moved  == {w \in 1 .. Writers : values[w] >= first[w] + Moves}
  IN  IF values = scan[p].last THEN EndScan(p, values)
      ELSE IF moved # {} THEN \E w \in moved : EndScan(p, cells[w].view)
      ELSE ReadNext(p, [first |-> first, last |-> values, collect |-> <<>>])

Collect(p) ==
  /\ access[p].type = "found"
  /\ LET cells == Append(scan[p].collect, access[p].cell)
     IN  IF Len(cells) = Writers THEN EndCollect(p, cells) ELSE ReadNext(p, [scan[p] EXCEPT !.collect = cells])
  /\ UNCHANGED <<cell, begun>>

Write(p) ==
  /\ access[p].type = "write" /\ cell' = [cell EXCEPT ![p] = access[p].cell]
  /\ Become(p, NoScan, [type |-> "written"], <<>>) /\ UNCHANGED begun

Finish(p) == access[p].type = "written" /\ Become(p, NoScan, Idle, <<>>) /\ UNCHANGED <<cell, begun>>

NextBegin   == \E p \in Process : Begin(p)
NextRead    == \E p \in Process : Read(p)
NextCollect == \E p \in Process : Collect(p)
NextWrite   == \E p \in Process : Write(p)
NextFinish  == \E p \in Process : Finish(p)

Next ==
  \/ NextBegin
  \/ NextRead
  \/ NextCollect
  \/ NextWrite
  \/ NextFinish

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

\* Each further collect sees another update, so this bounds their number.
WaitFree == \A p \in Process : \A w \in DOMAIN scan[p].last : scan[p].last[w] < scan[p].first[w] + Moves

=============================================================================
