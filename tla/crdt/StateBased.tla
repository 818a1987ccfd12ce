----------------------------- MODULE StateBased -----------------------------
(* State-based replication of any CRDT: a process saves each edit, periodically sends its whole state, and merges the
   states that it receives. A state is represented by its version vector, which says which edits it includes. That
   these determine the value is the invariant Convergence of each type, such as LastWriter.tla.

   Model: asynchronous crash-recovery processes with stable storage; fair-loss links, which may duplicate and reorder.
   A state is durable before the outputs of its step leave. *)

EXTENDS Naturals, Sequences

CONSTANTS
  Edits,     \* Edits[p + 1]: the largest number of edits of process p
  Periodic,  \* whether a state is sent periodically, and not only once after its edit: TRUE
  Saves      \* whether a state is saved: TRUE

VARIABLES
  replica,  \* replica[p]: the state in memory, which a crash erases
  saved,    \* saved[p]: the state in stable storage
  down,     \* the processes that have crashed and not yet recovered
  msgs      \* the states in flight, each of which may reach any process, any number of times

vars == <<replica, saved, down, msgs>>

Process    == 0 .. Len(Edits) - 1
Up         == Process \ down
Empty      == [p \in Process |-> 0]
Join(a, b) == [p \in Process |-> IF a[p] > b[p] THEN a[p] ELSE b[p]]

Init == replica = [p \in Process |-> Empty] /\ saved = replica /\ down = {} /\ msgs = {}

Save(p) == saved' = IF Saves THEN [saved EXCEPT ![p] = replica'[p]] ELSE saved

Edit(p) ==
  /\ replica[p][p] < Edits[p + 1] /\ replica' = [replica EXCEPT ![p][p] = @ + 1] /\ Save(p)
  /\ msgs' = IF Periodic THEN msgs ELSE msgs \cup {replica'[p]}
  /\ UNCHANGED down

Send(p) == Periodic /\ replica[p] # Empty /\ msgs' = msgs \cup {replica[p]} /\ UNCHANGED <<replica, saved, down>>

Merge(p) ==
  \E m \in msgs :
    /\ UNCHANGED <<down, msgs>>
    /\ replica' = [replica EXCEPT ![p] = Join(@, m)]
    /\ Save(p)

Crash(p)   == down' = down \cup {p} /\ replica' = [replica EXCEPT ![p] = Empty] /\ UNCHANGED <<saved, msgs>>
Recover(p) == down' = down \ {p} /\ replica' = [replica EXCEPT ![p] = saved[p]] /\ UNCHANGED <<saved, msgs>>

NextEdit    == \E p \in Up : Edit(p)
NextSend    == \E p \in Up : Send(p)
NextMerge   == \E p \in Up : Merge(p)
NextLose    == \E m \in msgs : msgs' = msgs \ {m} /\ UNCHANGED <<replica, saved, down>>
NextCrash   == \E p \in Up : Crash(p)
NextRecover == \E p \in down : Recover(p)

Next ==
  \/ NextEdit
  \/ NextSend
  \/ NextMerge
  \/ NextLose
  \/ NextCrash
  \/ NextRecover

\* Timers fire, and a state that is sent forever is eventually received.
Spec == Init /\ [][Next]_vars /\ \A p \in Process : WF_vars(p \in Up /\ Send(p)) /\ SF_vars(p \in Up /\ Merge(p))

-----------------------------------------------------------------------------
(* Properties *)

\* So an author never uses the number of an edit again.
EditsAreDurable == \A s \in msgs \cup {replica[p] : p \in Process} : \A p \in Process : s[p] <= saved[p][p]

EventualConvergence == <>[](down = {}) => <>[](\A p, q \in Process : replica[p] = replica[q])

\* The refinement, for a grow-only set to which edit i of process p adds <<p, i>>.
Added(state) == UNION {{<<p, i>> : i \in 1 .. state[p]} : p \in Process}

Problem ==
  INSTANCE Convergence WITH
    N <- Len(Edits), Elements <- Added([p \in Process |-> Edits[p + 1]]), Edits <- 255, Lossless <- TRUE, Keys <- {},
    issued <- [p \in Process |-> [i \in 1 .. saved[p][p] |-> [added |-> {<<p, i>>}, removed |-> {}]]],
    seen <- saved,
    value <- [p \in Process |-> Added(saved[p])]

Refinement == Problem!Init /\ [][Problem!Next]_(Problem!vars)

=============================================================================
