----------------------------- MODULE MultiValue -----------------------------
(* The state-based multi-value map. A sibling is a value with its key and the ID of its write: its author and number. A
   write replaces the siblings that its author has. A sibling was replaced if a replica's version includes its ID and
   the replica lacks it, so there are no tombstones.

   Model: asynchronous; any state may be lost, duplicated or reordered. *)

EXTENDS Naturals, Sequences

CONSTANTS
  Keys,
  Letters,      \* Letters[p + 1]: the values that process p may write, each once
  Edits,        \* Edits[p + 1]: its largest number of edits
  UsesVersions  \* whether a merge drops the replaced siblings, and is not only a union: TRUE

VARIABLES
  replica,  \* replica[p]: the `version` vector, and the `siblings` of all keys
  msgs,     \* every state that was ever sent
  issued    \* history: the edits of each process, as Convergence.tla describes them

vars == <<replica, msgs, issued>>

Process   == 0 .. Len(Edits) - 1
Max(f, g) == [p \in Process |-> IF f[p] > g[p] THEN f[p] ELSE g[p]]
Values(S) == {s.value : s \in S}

HasReplaced(state, s) == UsesVersions /\ s.number <= state.version[s.author] /\ s \notin state.siblings

Join(a, b) ==
  [version  |-> Max(a.version, b.version),
   siblings |-> {s \in a.siblings \cup b.siblings : ~HasReplaced(a, s) /\ ~HasReplaced(b, s)}]

Init ==
  /\ replica = [p \in Process |-> [version |-> [q \in Process |-> 0], siblings |-> {}]]
  /\ msgs = {} /\ issued = [p \in Process |-> <<>>]

\* Replaces the siblings of k that p has observed with these values: one, or none.
Edit(p, k, values) ==
  LET number == replica[p].version[p] + 1
      old    == {s \in replica[p].siblings : s.key = k}
      new    == {[key |-> k, value |-> v, author |-> p, number |-> number] : v \in values}
  IN  /\ number <= Edits[p + 1]
      /\ replica' = [replica EXCEPT ![p].version[p] = number, ![p].siblings = (@ \ old) \cup new]
      /\ issued' = [issued EXCEPT ![p] = Append(@, [added |-> values, removed |-> Values(old)])]
      /\ UNCHANGED msgs

Unused(p) == Letters[p + 1] \ UNION {issued[p][i].added : i \in DOMAIN issued[p]}

Put(p)    == \E k \in Keys : \E letter \in Unused(p) : Edit(p, k, {letter})
Remove(p) == \E k \in Keys : Edit(p, k, {})

Send(p)  == msgs' = msgs \cup {replica[p]} /\ UNCHANGED <<replica, issued>>
Merge(p) == \E m \in msgs : replica' = [replica EXCEPT ![p] = Join(@, m)] /\ UNCHANGED <<msgs, issued>>

NextPut    == \E p \in Process : Put(p)
NextRemove == \E p \in Process : Remove(p)
NextSend   == \E p \in Process : Send(p)
NextMerge  == \E p \in Process : Merge(p)

Next ==
  \/ NextPut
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

OneSiblingPerAuthor == \A state \in States : \A s, t \in state.siblings : s.key = t.key /\ s.author = t.author => s = t

Problem ==
  INSTANCE Convergence WITH
    N <- Len(Edits), Elements <- UNION {Letters[p + 1] : p \in Process}, Edits <- 255, Lossless <- TRUE,
    seen <- [p \in Process |-> replica[p].version],
    value <- [p \in Process |-> Values(replica[p].siblings)]

Refinement == Problem!Init /\ [][Problem!Next]_(Problem!vars)

NothingComesBack == Problem!NothingComesBack

=============================================================================
