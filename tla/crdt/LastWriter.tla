----------------------------- MODULE LastWriter -----------------------------
(* The state-based last-writer-wins map. Each key keeps the write with the largest timestamp <<time, author>>, and a
   removal is a write without a value: a tombstone.

   Model: asynchronous; any state may be lost, duplicated or reordered. *)

EXTENDS Naturals, Sequences

CONSTANTS
  Keys,
  Letters,  \* Letters[p + 1]: the values that process p may write, each once
  Edits,    \* Edits[p + 1]: its largest number of edits
  Lamport   \* whether a timestamp exceeds the one that the author has seen, and not only its own earlier ones: TRUE

VARIABLES
  replica,  \* replica[p]: the `version` vector, and the `writes`, one for each key
  msgs,     \* every state that was ever sent
  issued    \* history: the edits of each process, as Convergence.tla describes them

vars == <<replica, msgs, issued>>

Process   == 0 .. Len(Edits) - 1
Max(f, g) == [p \in Process |-> IF f[p] > g[p] THEN f[p] ELSE g[p]]

\* The value of a write is a set, which is empty for a tombstone.
Unwritten    == [time |-> 0, author |-> 0, value |-> {}]
Winner(v, w) == IF v.time < w.time \/ (v.time = w.time /\ v.author < w.author) THEN w ELSE v

Join(a, b) == [version |-> Max(a.version, b.version), writes |-> [k \in Keys |-> Winner(a.writes[k], b.writes[k])]]

Init ==
  /\ replica = [p \in Process |-> [version |-> [q \in Process |-> 0], writes |-> [k \in Keys |-> Unwritten]]]
  /\ msgs = {} /\ issued = [p \in Process |-> <<>>]

Edit(p, k, value) ==
  LET old  == replica[p].writes[k]
      time == 1 + (IF Lamport THEN old.time ELSE replica[p].version[p])
      new  == [time |-> time, author |-> p, value |-> value]
      edit == [key |-> k, added |-> value, removed |-> old.value, after |-> replica[p].version]
  IN  /\ replica[p].version[p] < Edits[p + 1]
      /\ replica' = [replica EXCEPT ![p].version[p] = @ + 1, ![p].writes[k] = Winner(old, new)]
      /\ issued' = [issued EXCEPT ![p] = Append(@, edit)]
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

Problem ==
  INSTANCE Convergence WITH
    N <- Len(Edits), Elements <- UNION {Letters[p + 1] : p \in Process}, Edits <- 255, Lossless <- FALSE,
    seen <- [p \in Process |-> replica[p].version],
    value <- [p \in Process |-> UNION {replica[p].writes[k].value : k \in Keys}]

Refinement == Problem!Init /\ [][Problem!Next]_(Problem!vars)

LatestWriteWins == Problem!LatestWriteWins

\* Must be violated: one of two concurrent writes is lost.
NothingIsLost == Problem!NothingIsLost

=============================================================================
