--------------------------- MODULE TwoPhaseProof ---------------------------
(* Two-phase commit is safe with any number of processes, transactions and crashes. *)
EXTENDS TwoPhase

CONSTANT Identifiers  \* of the transactions, which are only compared

ConstantTypes ==
  /\ N \in Nat \ {0}
  /\ Identifiers \in SUBSET Nat
  /\ Coordinator \in [Identifiers -> Process]
  /\ Participants \in [Identifiers -> SUBSET Process]
  /\ MaxCrashes \in Nat
  /\ Durable \in {{"vote", "decision"}}
  /\ Presumed \in {"abort"}
  /\ Impatient \in SUBSET {"ready", "asked"}

Assumptions == \A t \in Transaction : Coordinator[t] \notin Participants[t]

VariableTypes ==
  /\ coord \in [Transaction -> {"none", "voting", "over"} \cup Decision]
  /\ votes \in [Transaction -> SUBSET Process]
  /\ acked \in [Transaction -> SUBSET Process]
  /\ part \in [Transaction -> [Process -> {"none", "ready", "asked", "doubt"} \cup Decision]]
  /\ asked \in [Transaction -> BOOLEAN]
  /\ said \in [Transaction -> [Process -> {"nothing", "yes", "no", "lost"}]]
  /\ up \in [Process -> BOOLEAN]
  /\ msgs \in SUBSET Message
  /\ crashes \in Nat

Outcome(t) == part[t][Coordinator[t]]

Coordinators ==
  \A t \in Transaction :
    /\ ~asked[t] => coord[t] = "none"
    /\ coord[t] \in {"none", "voting"} => Outcome(t) = "none"
    /\ coord[t] \in Decision => Outcome(t) = coord[t]
    /\ coord[t] = "over" => Outcome(t) \in Decision

Messages ==
  \A m \in msgs :
    /\ m.type \in {"prepare", "decision"} => m.to \in Participants[m.about]
    /\ m.type = "decision" => m.decision = Outcome(m.about)

Parts ==
  \A t \in Transaction, p \in Process :
    /\ part[t][p] = "commit" => Outcome(t) = "commit"
    /\ part[t][p] \in {"ready", "doubt"} => said[t][p] = "yes"
    /\ p \notin Participants[t] \cup {Coordinator[t]} => part[t][p] = "none"

\* A participant that has voted yes leaves the decision to the coordinator.
HasPromised(t, p) == said[t][p] = "yes" /\ part[t][p] \in {"doubt"} \cup ({Outcome(t)} \cap Decision)

Promises ==
  /\ \A m \in msgs : m.type = "vote" /\ m.vote = "yes" => HasPromised(m.about, m.from)
  /\ \A t \in Transaction : \A p \in votes[t] : HasPromised(t, p)
  /\ \A t \in Transaction : Outcome(t) = "commit" => \A p \in Participants[t] : HasPromised(t, p)

Inductive == Coordinators /\ Messages /\ Parts /\ Promises
=============================================================================
