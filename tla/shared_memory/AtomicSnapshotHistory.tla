------------------------ MODULE AtomicSnapshotHistory -----------------------
(* Adds a history to AtomicSnapshot.tla, to check that a scan returns the values of one instant during that scan. An
   update takes effect when it writes its cell. *)

EXTENDS AtomicSnapshot

VARIABLE instants  \* instants[p]: the values that the cells have had during the last operation of p, if that is a scan

Instants(p) ==
  IF access'[p].type = "none" THEN instants[p]
  ELSE IF Script[p][begun'[p]] = "update" THEN {}
  ELSE {Values(cell')} \cup (IF begun'[p] = begun[p] THEN instants[p] ELSE {})

HistorySpec ==
  /\ Init /\ instants = [p \in Process |-> {}]
  /\ [][Next /\ instants' = [p \in Process |-> Instants(p)]]_<<vars, instants>>

-----------------------------------------------------------------------------
(* Properties *)

Atomicity == \A p \in Process : returned[p] # <<>> => returned[p] \in instants[p]

=============================================================================
