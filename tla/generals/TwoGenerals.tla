----------------------------- MODULE TwoGenerals ----------------------------
(* The two generals problem, as src/generals/two_generals.rs demonstrates it: a proposal is followed by a fixed number
   of acknowledgements, and a general attacks when it expects no further message. With more than two generals, the
   messages travel around a ring. It refines Delivery, but no number of messages gives agreement.

   Model: asynchronous and crash-stop. Links may lose and reorder messages, but do not duplicate them. *)

EXTENDS Naturals

CONSTANTS
  N,          \* the number of generals: 0 .. N-1
  Length,     \* the number of messages for each proposal
  Lossy       \* whether links lose messages

VARIABLES
  proposed,   \* the generals that have proposed a plan. Each has one plan, which is named after it
  attacks,    \* attacks[p]: the plans on which p has attacked
  msgs,       \* the messages in flight
  crashed     \* the generals that have crashed

vars == <<proposed, attacks, msgs, crashed>>

General == 0 .. N-1
Correct == General \ crashed

ASSUME Length >= N - 1

Init ==
  /\ proposed = {}
  /\ attacks  = [p \in General |-> {}]
  /\ msgs     = {}
  /\ crashed  = {}

-----------------------------------------------------------------------------
(* The actions *)

\* General p knows that `number` messages about a plan have arrived, and sends the next. Its own next message would be
\* number + N, so it attacks if there is none. It may crash between sending and attacking.
Continue(p, plan, number, network) ==
  LET next == IF number < Length THEN {[to |-> (p + 1) % N, plan |-> plan, number |-> number + 1]} ELSE {} IN
  /\ \/ /\ attacks' = IF number + N > Length THEN [attacks EXCEPT ![p] = @ \cup {plan}] ELSE attacks
        /\ UNCHANGED crashed
     \/ /\ crashed' = crashed \cup {p}
        /\ UNCHANGED attacks
  /\ msgs' = {m \in network \cup next : m.to \notin crashed'}

Propose(p) == proposed' = proposed \cup {p} /\ Continue(p, p, 0, msgs)

Receive(m) == Continue(m.to, m.plan, m.number, msgs \ {m}) /\ UNCHANGED proposed

Lose(m) == Lossy /\ msgs' = msgs \ {m} /\ UNCHANGED <<proposed, attacks, crashed>>

Crash(p) ==
  /\ crashed' = crashed \cup {p}
  /\ msgs'    = {m \in msgs : m.to # p}
  /\ UNCHANGED <<proposed, attacks>>

NextPropose == \E p \in Correct \ proposed : Propose(p)
NextReceive == \E m \in msgs : Receive(m)
NextLose    == \E m \in msgs : Lose(m)
NextCrash   == \E p \in Correct : Crash(p)

Next ==
  \/ NextPropose
  \/ NextReceive
  \/ NextLose
  \/ NextCrash

Spec == Init /\ [][Next]_vars /\ WF_vars(NextReceive)

-----------------------------------------------------------------------------
(* Properties *)

Problem == INSTANCE Delivery WITH
  Receivers <- {General},
  Messages  <- [p \in General |-> 1],
  Order     <- "none",
  Recovery  <- FALSE,
  sent      <- [p \in General |-> IF p \in proposed THEN <<General>> ELSE <<>>],
  delivered <- [p \in General |-> attacks[p] \X {1}],
  before    <- {}

SolvesTheProblem == Problem!Spec

OnlyProposedPlans == \A p \in General : attacks[p] \subseteq proposed

\* When the exchange is over, all generals have attacked or none. Must be violated on lossy links, for every Length.
Together == msgs = {} /\ crashed = {} => \A p, q \in General : attacks[p] = attacks[q]

AllAttack == \A plan, p \in General : plan \in proposed ~> (plan \in attacks[p] \/ crashed # {})

=============================================================================
