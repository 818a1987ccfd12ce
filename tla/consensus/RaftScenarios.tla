--------------------------- MODULE RaftScenarios ---------------------------
(* Raft.tla restricted to scenarios that TLC can search with three voters over several terms, with the history that
   NoStaleReads needs. Each variant at the end lacks one guard of Raft.tla, and must violate an invariant. *)
EXTENDS Raft

CONSTANTS
  Candidates,  \* Candidates[t]: the server that may stand in term t
  Supports     \* Supports[p]: the other servers that p may vote for and follow

VARIABLES
  highest,  \* the highest commit index that any server has had
  required  \* required[p][n]: its value when p accepted read n of its current incarnation

all == <<vars, highest, required>>

InScenario ==
  /\ \A p \in Process :
       /\ role[p] = "precandidate" => term[p] < Len(Candidates) /\ Candidates[term[p] + 1] = p
       /\ {vote[p], leader[p]} \subseteq Supports[p] \cup {p, None}
  /\ \A m \in msgs.prevotegranted : m.to \in Supports[m.from]

Start == Init /\ highest = 0 /\ required = [p \in Process |-> <<>>]

Recorded ==
  /\ InScenario'
  /\ highest' = Max({highest} \cup {commit'[p] : p \in Process})
  /\ required' = [p \in Process |->
                    [n \in 1 .. reading'[p].last |-> IF n \in DOMAIN required[p] THEN required[p][n] ELSE highest]]

Scenario == Start /\ [][Next /\ Recorded]_all

\* A read is served from a state that includes every entry that was committed when it was requested.
NoStaleReads == \A p \in Process : \A n \in 1 .. reading[p].served : required[p][n] <= commit[p]

-----------------------------------------------------------------------------

CommitAnyTerm == \E p \in Process : \E i \in commit[p] + 1 .. Len(log[p]) : CommitByCounting(p, i)

WithoutCommitRule   == Start /\ [][(Next \/ CommitAnyTerm) /\ Recorded]_all
WithoutConfirmation == Start /\ [][(Next \/ \E p \in Process : AnswerRound(p)) /\ Recorded]_all
WithoutOwnEntry     == Start /\ [][(Next \/ \E p \in Process : StartRound(p)) /\ Recorded]_all

=============================================================================
