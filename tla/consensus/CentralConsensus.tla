-------------------------- MODULE CentralConsensus --------------------------
(* Centralized consensus, as src/consensus/arbiter.rs implements it: every process sends its proposal to the arbiter,
   which decides the first one that it receives, and sends that decision to the others. It refines Consensus.

   Model: asynchronous and crash-stop. The decision of a crashed process still counts. Links may duplicate and reorder
   messages, so a message stays in flight until its receiver crashes. The arbiter's own proposal is a message too. *)

EXTENDS Naturals

CONSTANTS
  N,         \* the number of processes: 0 .. N-1
  Values     \* the values that may be proposed

VARIABLES
  proposed,  \* the values that were proposed
  decided,   \* decided[p]: the value that p has decided, as a set
  msgs,      \* the messages in flight
  crashed    \* the processes that have crashed

vars == <<proposed, decided, msgs, crashed>>

Process == 0 .. N-1
Correct == Process \ crashed
Arbiter == 0

Init ==
  /\ proposed = {}
  /\ decided  = [p \in Process |-> {}]
  /\ msgs     = {}
  /\ crashed  = {}

Send(type, p, receivers, value) ==
  msgs' = msgs \cup {[type |-> type, from |-> p, to |-> q, value |-> value] : q \in receivers \ crashed}

-----------------------------------------------------------------------------
(* The actions *)

\* A process that knows the decision does not send its proposal.
Propose(p, value) ==
  /\ proposed' = proposed \cup {value}
  /\ IF decided[p] = {} THEN Send("proposal", p, {Arbiter}, value) ELSE UNCHANGED msgs
  /\ UNCHANGED <<decided, crashed>>

Arbitrate(m) ==
  /\ decided[Arbiter] = {}
  /\ decided' = [decided EXCEPT ![Arbiter] = {m.value}]
  /\ Send("decision", Arbiter, Process \ {Arbiter}, m.value)
  /\ UNCHANGED <<proposed, crashed>>

Learn(m) ==
  /\ decided[m.to] = {}
  /\ decided' = [decided EXCEPT ![m.to] = {m.value}]
  /\ UNCHANGED <<proposed, msgs, crashed>>

Crash(p) ==
  /\ crashed' = crashed \cup {p}
  /\ msgs'    = {m \in msgs : m.to # p}
  /\ UNCHANGED <<proposed, decided>>

InFlight(type) == {m \in msgs : m.type = type}

NextPropose   == \E p \in Correct, value \in Values : Propose(p, value)
NextArbitrate == \E m \in InFlight("proposal") : Arbitrate(m)
NextLearn     == \E m \in InFlight("decision") : Learn(m)
NextCrash     == \E p \in Correct : Crash(p)

Next ==
  \/ NextPropose
  \/ NextArbitrate
  \/ NextLearn
  \/ NextCrash

\* Each process decides once, so one fairness condition is enough. A message of a crashed process need not arrive.
Spec ==
  /\ Init /\ [][Next]_vars
  /\ WF_vars(\E m \in msgs : m.from \in Correct /\ IF m.type = "proposal" THEN Arbitrate(m) ELSE Learn(m))

-----------------------------------------------------------------------------
(* Properties *)

Problem == INSTANCE Consensus

SolvesTheProblem == Problem!Spec
Agreement        == Problem!Agreement
Validity         == Problem!Validity

ArbiterDecidesFirst == \A p \in Process : decided[p] \subseteq decided[Arbiter]

\* While the arbiter is up, every correct process decides once a correct process has proposed.
Termination ==
  \A p, q \in Process :
    (\E m \in InFlight("proposal") : m.from = p) ~> (decided[q] # {} \/ {Arbiter, p, q} \cap crashed # {})

\* Must be violated: a crash of the arbiter blocks the others.
TerminationDespiteArbiterCrash ==
  \A p \in Process : (\E m \in InFlight("proposal") : m.from = p) ~> (decided[p] # {} \/ p \in crashed)

=============================================================================
