-------------------------------- MODULE OrSet -------------------------------
(* The state-based observed-remove set without tombstones. A tag <<element, author, number>> stands for an addition.
   It was removed if a replica's version includes it and the replica lacks it.

   Model: asynchronous; any state may be lost, duplicated or reordered. *)

EXTENDS Naturals

CONSTANTS N, Elements, Edits

VARIABLES
  replica,
  msgs  \* every state that was ever sent

vars == <<replica, msgs>>

Process   == 0 .. N-1
Zero      == [p \in Process |-> 0]
Max(f, g) == [p \in Process |-> IF f[p] > g[p] THEN f[p] ELSE g[p]]
Set(p, s) == replica' = [replica EXCEPT ![p] = s] /\ UNCHANGED msgs

Init == replica = [p \in Process |-> [version |-> Zero, tags |-> {}]] /\ msgs = {}

HasRemoved(s, t) == t[3] <= s.version[t[2]] /\ t \notin s.tags

Join(a, b) ==
  [version |-> Max(a.version, b.version), tags |-> {t \in a.tags \cup b.tags : ~HasRemoved(a, t) /\ ~HasRemoved(b, t)}]

\* Replaces the tags of e that p has observed.
Edit(p, e, new) ==
  /\ replica[p].version[p] < Edits
  /\ Set(p, [replica[p] EXCEPT !.version[p] = @ + 1, !.tags = {t \in @ : t[1] # e} \cup new])

Add(p)    == \E e \in Elements : Edit(p, e, {<<e, p, replica[p].version[p] + 1>>})
Remove(p) == \E e \in Elements : Edit(p, e, {})

Send(p)  == msgs' = msgs \cup {replica[p]} /\ UNCHANGED replica
Merge(p) == \E m \in msgs : Set(p, Join(replica[p], m))

NextAdd    == \E p \in Process : Add(p)
NextRemove == \E p \in Process : Remove(p)
NextSend   == \E p \in Process : Send(p)
NextMerge  == \E p \in Process : Merge(p)

Next ==
  \/ NextAdd
  \/ NextRemove
  \/ NextSend
  \/ NextMerge

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

States == msgs \cup {replica[p] : p \in Process}

MergeIsAJoin ==
  \A a \in States, b \in {replica[p] : p \in Process} :
    /\ Join(a, a) = a /\ Join(a, b) = Join(b, a)
    /\ \A p \in Process : Join(Join(a, b), replica[p]) = Join(a, Join(b, replica[p]))

Convergence == \A a, b \in States : a.version = b.version => a = b

OneTagPerAuthor == \A s \in States : \A t, u \in s.tags : t[1] = u[1] /\ t[2] = u[2] => t = u

=============================================================================
