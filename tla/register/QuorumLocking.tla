---------------------------- MODULE QuorumLocking ---------------------------
(* An atomic register by two-phase locking. An operation locks replicas one at a time until it has a quorum, takes the
   latest of their versions or creates the next one, and stores it as it releases the locks.

   Model: asynchronous; perfect links, which may reorder messages. Every process is a replica and a client. A process
   that crashes takes no further step, so a crash needs no action; termination assumes that none does. *)

EXTENDS RegisterClients

CONSTANTS
  ReadQuorum,   \* the number of replicas in a read quorum
  WriteQuorum,  \* the number of replicas in a write quorum
  Ordered       \* whether locks are acquired in order of process ID: TRUE

VARIABLES
  stored,  \* stored[r]: the version at replica r
  queue,   \* queue[r]: the holder of the lock of r, followed by the waiting clients
  locked,  \* locked[p]: the replicas that have granted their lock to the pending operation of p
  latest,  \* latest[p]: the latest of their versions
  msgs     \* the messages in flight

replicas == <<stored, queue>>
clients  == <<locked, latest, history>>
vars     == <<replicas, clients, msgs>>

Init ==
  /\ stored = [r \in Process |-> Initial] /\ queue = [r \in Process |-> <<>>]
  /\ locked = [p \in Process |-> {}] /\ latest = [p \in Process |-> Initial]
  /\ msgs = {} /\ history = <<>>

Lock(p, r)             == [type |-> "lock", from |-> p, to |-> r]
Granted(r, p, version) == [type |-> "granted", from |-> r, to |-> p, version |-> version]
Release(p, r, version) == [type |-> "release", from |-> p, to |-> r, version |-> version]

Reply(m, replies) == msgs' = (msgs \ {m}) \cup replies

\* A write needs a read quorum too, to find the latest sequence number.
IsQuorum(S, operation) == Cardinality(S) >= ReadQuorum /\ (operation # Read => Cardinality(S) >= WriteQuorum)

\* The replicas that an operation may lock after those in S: any that leaves it enough later ones for a quorum.
Candidates(S, operation) ==
  {r \in Process \ S : Ordered => (\A s \in S : s < r) /\ IsQuorum(S \cup r .. N - 1, operation)}

Begin(p) ==
  /\ Invoke(p)
  /\ \E r \in Candidates({}, Upcoming(p)) : msgs' = msgs \cup {Lock(p, r)}
  /\ UNCHANGED <<replicas, locked, latest>>

Enqueue(m) ==
  /\ m.type = "lock"
  /\ queue' = [queue EXCEPT ![m.to] = Append(@, m.from)]
  /\ Reply(m, IF queue[m.to] = <<>> THEN {Granted(m.to, m.from, stored[m.to])} ELSE {})
  /\ UNCHANGED <<stored, clients>>

Held(m)  == locked[m.to] \cup {m.from}
Found(m) == Latest(latest[m.to], m.version)

LockNext(m) ==
  /\ m.type = "granted" /\ ~IsQuorum(Held(m), Pending(m.to))
  /\ locked' = [locked EXCEPT ![m.to] = Held(m)] /\ latest' = [latest EXCEPT ![m.to] = Found(m)]
  /\ \E r \in Candidates(Held(m), Pending(m.to)) : Reply(m, {Lock(m.to, r)})
  /\ UNCHANGED <<replicas, history>>

\* The operation takes effect when it holds all its locks.
Commit(m) ==
  /\ m.type = "granted" /\ IsQuorum(Held(m), Pending(m.to))
  /\ LET p       == m.to
         version == IF Pending(p) = Read THEN Found(m) ELSE Successor(Found(m), p, Pending(p))
     IN  Reply(m, {Release(p, r, version) : r \in Held(m)}) /\ Respond(p, version.value)
  /\ locked' = [locked EXCEPT ![m.to] = {}] /\ latest' = [latest EXCEPT ![m.to] = Initial]
  /\ UNCHANGED replicas

Unlock(m) ==
  /\ m.type = "release"
  /\ stored' = [stored EXCEPT ![m.to] = m.version] /\ queue' = [queue EXCEPT ![m.to] = Tail(@)]
  /\ Reply(m, IF Len(queue[m.to]) > 1 THEN {Granted(m.to, queue[m.to][2], m.version)} ELSE {})
  /\ UNCHANGED clients

NextBegin    == \E p \in Process : Begin(p)
NextEnqueue  == \E m \in msgs : Enqueue(m)
NextLockNext == \E m \in msgs : LockNext(m)
NextCommit   == \E m \in msgs : Commit(m)
NextUnlock   == \E m \in msgs : Unlock(m)

Next ==
  \/ NextBegin
  \/ NextEnqueue
  \/ NextLockNext
  \/ NextCommit
  \/ NextUnlock

Spec == Init /\ [][Next]_vars /\ WF_vars(Next)

-----------------------------------------------------------------------------
(* Properties *)

MutualExclusion == \A p \in Process : \A r \in locked[p] : queue[r] # <<>> /\ Head(queue[r]) = p

=============================================================================
