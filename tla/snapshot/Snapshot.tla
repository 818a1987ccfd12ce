------------------------------ MODULE Snapshot ------------------------------
(* The Chandy-Lamport snapshot, of processes that transfer coins to each other: the snapshot counts every coin
   exactly once.

   Source: Chandy, Lamport, Distributed Snapshots: Determining Global States of Distributed Systems (1985).

   Model: reliable FIFO channels; no crashes. Process 0 starts one snapshot. *)

EXTENDS Naturals, Sequences

CONSTANTS
  N,          \* how many processes there are: 0 .. N-1
  Coins       \* how many coins each has at first

VARIABLES
  coins,      \* coins[p]: what is in the purse of p
  channel,    \* channel[p][q]: what is under way from p to q, in order: "coin" or "marker"
  recorded,   \* recorded[p]: what was in the purse of p when p recorded it, as a set: empty before
  late,       \* late[p]: how many coins p has recorded as under way
  open        \* open[p]: whose markers are to come

vars == <<coins, channel, recorded, late, open>>

Process == 0 .. N-1

Init ==
  /\ coins    = [p \in Process |-> Coins]
  /\ channel  = [p \in Process |-> [q \in Process |-> <<>>]]
  /\ recorded = [p \in Process |-> {}]
  /\ late     = [p \in Process |-> 0]
  /\ open     = [p \in Process |-> {}]

-----------------------------------------------------------------------------
(* The actions *)

Pay(p) ==
  /\ coins[p] > 0
  /\ coins'   = [coins EXCEPT ![p] = @ - 1]
  /\ channel' = [channel EXCEPT ![p][(p + 1) % N] = Append(@, "coin")]
  /\ UNCHANGED <<recorded, late, open>>

\* Process p records its state, and sends a marker to all others. `before` are the channels, and whoever is in `heard` has sent its own.
Record(p, before, heard) ==
  /\ recorded' = [recorded EXCEPT ![p] = {coins[p]}]
  /\ open'     = [open EXCEPT ![p] = Process \ ({p} \cup heard)]
  /\ channel'  = [before EXCEPT ![p] = [q \in Process |-> IF q = p THEN @[q] ELSE Append(@[q], "marker")]]
  /\ UNCHANGED <<coins, late>>

Begin ==
  /\ recorded[0] = {}
  /\ Record(0, channel, {})

Receive(p, q) ==
  /\ channel[p][q] # <<>>
  /\ LET rest == [channel EXCEPT ![p][q] = Tail(@)] IN
     IF Head(channel[p][q]) = "coin"
     THEN /\ coins'   = [coins EXCEPT ![q] = @ + 1]
          /\ late'    = IF p \in open[q] THEN [late EXCEPT ![q] = @ + 1] ELSE late
          /\ channel' = rest
          /\ UNCHANGED <<recorded, open>>
     ELSE IF recorded[q] = {}
     THEN Record(q, rest, {p})
     ELSE /\ open'    = [open EXCEPT ![q] = @ \ {p}]
          /\ channel' = rest
          /\ UNCHANGED <<coins, recorded, late>>

\* Each action by a name without parameters, so that a tool can ask which of them allows a given step.
NextPay     == \E p \in Process : Pay(p)
NextBegin   == Begin
NextReceive == \E p, q \in Process : Receive(p, q)

Next ==
  \/ NextPay
  \/ NextBegin
  \/ NextReceive

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

IsComplete == \A p \in Process : recorded[p] # {} /\ open[p] = {}

\* The coins that the first n processes have recorded.
Found[n \in 0 .. N] == IF n = 0 THEN 0 ELSE Found[n - 1] + late[n - 1] + CHOOSE coin \in recorded[n - 1] : TRUE

Consistency == IsComplete => Found[N] = N * Coins

\* Must be violated, or every coin would be in a purse.
NothingIsLate == IsComplete => \A p \in Process : late[p] = 0

=============================================================================
