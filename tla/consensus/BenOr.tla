-------------------------------- MODULE BenOr --------------------------------
(* Ben-Or's randomized binary consensus. A round has two phases, in each of which a process broadcasts a vote and waits
   for a majority. In the first it reports its estimate. In the second it proposes the value that all those reports
   had, or no value. It decides a value that a whole majority proposes, adopts a value that any process proposes, and
   otherwise flips a coin.

   Source: mentioned in Lynch, MIT 6.852 (2009), class 23.

   Model: asynchronous; crash-stop; messages are reordered, but neither lost nor duplicated. A coin is a
   nondeterministic choice, so this specification is about safety and says nothing about probabilities.

   A process counts its own vote without a message. Its step continues for as long as it already has the votes of the
   next phase. A message leaves msgs when it is received, or when it can no longer have an effect. *)

EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
  N,           \* the number of processes: 0 .. N-1
  Input,       \* Input[p]: the values, of "x" and "y", that the application of p may propose
  Quorum,      \* the number of votes that end a phase: a majority
  Adopts,      \* whether a process adopts a value that only some of its quorum propose: TRUE
  Rounds,      \* the number of rounds; later votes are not sent, and later coins are not flipped
  MaxCrashes   \* the maximum number of crashes

VARIABLES
  state,      \* state[p]: the status of p, its phase, its own vote in that phase, and the votes that it has received
  msgs,       \* the messages in flight
  proposed,   \* the values that applications have proposed
  decided     \* the values that processes have decided

vars == <<state, msgs, proposed, decided>>

Process == 0 .. N-1
Value   == {"x", "y"}
NoValue == "none"      \* the proposal of a process whose reports differed
Waiting == "waiting"   \* in place of a vote, while a process waits for its application or its coin

\* Phases are numbered across rounds: reports in the even ones, proposals in the odd ones.
Phase        == 0 .. 2 * Rounds - 1
IsReports(k) == k % 2 = 0

Blank(status) == [status |-> status, phase |-> 0, own |-> Waiting, heard |-> [k \in Phase |-> <<>>]]

Init ==
  /\ state    = [p \in Process |-> Blank("running")]
  /\ msgs     = {}
  /\ proposed = {}
  /\ decided  = {}

-----------------------------------------------------------------------------
(* The step of a process, as a function of its state. The outcome has the next state, the messages and the decision. *)

Votes(p, k, vote) ==
  IF k \notin Phase THEN {}
  ELSE {[type |-> "vote", from |-> p, to |-> q, phase |-> k, vote |-> vote] : q \in Process \ {p}}

Continue(s, sent) == [state |-> s, sent |-> sent, decided |-> {}]

Decide(p, value, sent) ==
  [state   |-> Blank("decided"),
   sent    |-> sent \cup {[type |-> "decided", from |-> p, to |-> q, vote |-> value] : q \in Process \ {p}},
   decided |-> {value}]

HasQuorum(s) == s.own # Waiting /\ s.phase \in Phase /\ 1 + Len(s.heard[s.phase]) >= Quorum

RECURSIVE EndPhases(_, _, _)
EndPhases(p, s, sent) ==
  IF ~HasQuorum(s) THEN Continue(s, sent) ELSE
  LET votes      == {s.own} \cup {s.heard[s.phase][i] : i \in DOMAIN s.heard[s.phase]}
      values     == votes \ {NoValue}
      value      == CHOOSE v \in values : TRUE
      unanimous  == Cardinality(votes) = 1 /\ values # {}
      next       == [s EXCEPT !.phase = @ + 1, !.own = Waiting, !.heard[s.phase] = <<>>]
      Then(vote) == EndPhases(p, [next EXCEPT !.own = vote], sent \cup Votes(p, next.phase, vote))
  IN  CASE IsReports(s.phase)                                          -> Then(IF unanimous THEN value ELSE NoValue)
        [] ~IsReports(s.phase) /\ unanimous                            -> Decide(p, value, sent)
        [] ~IsReports(s.phase) /\ ~unanimous /\ values # {} /\ Adopts  -> Then(value)
        [] OTHER                                                       -> Continue(next, sent)

Report(p, value) == EndPhases(p, [state[p] EXCEPT !.own = value], Votes(p, state[p].phase, value))

\* A process needs Quorum - 1 votes of each phase that it has not ended.
Matters(m, s) ==
  /\ s.status = "running"
  /\ m.type = "vote" => m.phase >= s.phase /\ Len(s.heard[m.phase]) < Quorum - 1

Take(p, received, outcome) ==
  LET after == [state EXCEPT ![p] = outcome.state]
  IN  /\ state'   = after
      /\ msgs'    = {m \in (msgs \ received) \cup outcome.sent : Matters(m, after[m.to])}
      /\ decided' = decided \cup outcome.decided

-----------------------------------------------------------------------------
(* The actions *)

IsWaiting(p) == state[p].status = "running" /\ state[p].own = Waiting
Crashed      == {p \in Process : state[p].status = "crashed"}

\* A proposal after the first, or after the decision, is ignored.
Propose(p, value) ==
  /\ proposed' = proposed \cup {value}
  /\ Take(p, {}, IF IsWaiting(p) /\ state[p].phase = 0 THEN Report(p, value) ELSE Continue(state[p], {}))

Flip(p, value) ==
  /\ IsWaiting(p) /\ state[p].phase \in Phase \ {0}
  /\ Take(p, {}, Report(p, value))
  /\ UNCHANGED proposed

Count(m) ==
  /\ m.type = "vote"
  /\ Take(m.to, {m}, EndPhases(m.to, [state[m.to] EXCEPT !.heard[m.phase] = Append(@, m.vote)], {}))
  /\ UNCHANGED proposed

\* The process relays the decision, because the sender may have crashed before all its messages left.
Learn(m) ==
  /\ m.type = "decided"
  /\ Take(m.to, {m}, Decide(m.to, m.vote, {}))
  /\ UNCHANGED proposed

Crash(p) ==
  /\ Cardinality(Crashed) < MaxCrashes
  /\ Take(p, {}, Continue(Blank("crashed"), {}))
  /\ UNCHANGED proposed

NextPropose == \E p \in Process \ Crashed : \E value \in Input[p] : Propose(p, value)
NextFlip    == \E p \in Process : \E value \in Value : Flip(p, value)
NextCount   == \E m \in msgs : Count(m)
NextLearn   == \E m \in msgs : Learn(m)
NextCrash   == \E p \in Process \ Crashed : Crash(p)

Next ==
  \/ NextPropose
  \/ NextFlip
  \/ NextCount
  \/ NextLearn
  \/ NextCrash

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(* Properties *)

Running == {p \in Process : state[p].status = "running"}

TypeOK ==
  /\ \A p \in Process :
       /\ state[p].status \in {"running", "decided", "crashed"}
       /\ state[p].phase \in 0 .. 2 * Rounds
       /\ state[p].own \in Value \cup {NoValue, Waiting}
       /\ \A k \in Phase : Len(state[p].heard[k]) < Quorum
  /\ proposed \cup decided \subseteq Value

Agreement == Cardinality(decided) <= 1

Validity == decided \subseteq proposed

\* The votes of phase k that processes hold or that are in flight.
VotesIn(k) ==
  {state[p].own : p \in {q \in Running : state[q].phase = k}}
    \cup UNION {{state[p].heard[k][i] : i \in DOMAIN state[p].heard[k]} : p \in Running}
    \cup {m.vote : m \in {n \in msgs : n.type = "vote" /\ n.phase = k}}

OneProposalPerRound == \A k \in Phase : IsReports(k) \/ Cardinality(VotesIn(k) \cap Value) <= 1

\* Every process enters the round after a decision with the decided value, so later rounds cannot decide another.
DecisionIsAdopted == \A p \in Running : state[p].phase = 2 * Rounds => decided \subseteq {state[p].own}

\* Must be violated, or no run would get to the proposals of a second round.
NoSecondRound == \A p \in Running : state[p].phase < 3

=============================================================================
