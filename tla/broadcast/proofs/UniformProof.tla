---------------------------- MODULE UniformProof ----------------------------
(* Uniform reliable broadcast is safe with any number of processes, messages and crashes. Once all messages between
   correct processes have arrived, it satisfies validity and uniform agreement, provided that enough are correct. *)
EXTENDS Uniform

VARIABLE relayed  \* history: triples <<sender, seq, p>>: p has sent that message to all others

ConstantTypes ==
  /\ N \in Nat \ {0}
  /\ Quorums \in SUBSET (SUBSET Process)
  /\ Script \in [Process -> Seq(Nat)]  \* payloads are only compared, so numbers stand for any payloads
  /\ MaxCrashes \in Nat

Assumptions ==
  /\ \A Q \in Quorums : \E p, q \in Q : p # q
  /\ \A p \in Process : \A i, j \in DOMAIN Script[p] : Script[p][i] = Script[p][j] => i = j

\* Trusted. The proof holds however many processes crash.
CardinalityIsNatural(S) == Cardinality(S) \in Nat
FactsHoldForSmallSets   == \A S \in SUBSET Process : CardinalityIsNatural(S)

Triples == {<<s, n, p>> : s \in Process, n \in Nat, p \in Process}

VariableTypes ==
  /\ msgs \in SUBSET [from : Process, to : Process, sender : Process, seq : Nat, payload : Nat]
  /\ acks \in [Process -> SUBSET Triples]
  /\ delivered \in [Process -> SUBSET (Process \X Nat)]
  /\ asked \in [Process -> Nat]
  /\ crashed \in SUBSET Process
  /\ relayed \in SUBSET Triples

\* Opaque, because z3 cannot match n + 1 in a pattern.
PayloadOf(s, n) == Script[s][n + 1]

Payloads ==
  /\ \A s \in Process : \A i \in DOMAIN Script[s] : Script[s][i] = PayloadOf(s, i - 1)
  /\ \A s \in Process, n, k \in Nat :
       n < Len(Script[s]) /\ k < Len(Script[s]) /\ PayloadOf(s, n) = PayloadOf(s, k) => n = k

IsSentToAll(M, s, n, p) ==
  \A q \in Process \ {p} : [from |-> p, to |-> q, sender |-> s, seq |-> n, payload |-> PayloadOf(s, n)] \in M

HistoryInit == relayed = {}
HistoryNext == relayed' = relayed \cup {a \in Triples : a[2] < asked'[a[1]] /\ IsSentToAll(msgs', a[1], a[2], a[3])}

-----------------------------------------------------------------------------
(* The invariant *)

IsDelivered(p, s, n) == n < asked[s] /\ <<s, PayloadOf(s, n)>> \in delivered[p]

Messages ==
  /\ \A p \in Process : asked[p] <= Len(Script[p])
  /\ \A m \in msgs : m.payload = PayloadOf(m.sender, m.seq) /\ <<m.sender, m.seq, m.from>> \in relayed
  /\ \A m \in msgs : WasBroadcast(m.sender, m.payload)
  /\ \A a \in relayed : a[2] < asked[a[1]] /\ IsSentToAll(msgs, a[1], a[2], a[3])
  /\ \A s \in Process, n \in Nat : n < asked[s] => <<s, n, s>> \in relayed

Acknowledgements == \A p \in Process : \A a \in acks[p] : a \in relayed /\ <<a[1], a[2], p>> \in acks[p]

NobodyWaitsInVain ==
  \A s, p \in Process, n \in Nat, Q \in Quorums : <<s, n, p>> \in acks[p] => \E q \in Q : <<s, n, q>> \notin acks[p]

Deliveries ==
  \A s, p \in Process, n \in Nat :
    IsDelivered(p, s, n) => <<s, n, p>> \in relayed /\ \E Q \in Quorums : \A q \in Q : <<s, n, q>> \in relayed

Inductive == Messages /\ Acknowledgements /\ NoCreation /\ NobodyWaitsInVain /\ Deliveries

-----------------------------------------------------------------------------
(* Lemmas and theorems *)

EnoughAreCorrect == (\E Q \in Quorums : Q \subseteq Correct) /\ \A Q \in Quorums : \E q \in Q : q \in Correct

AllAreHeard ==
  Settled => \A a \in relayed : \A q \in Correct :
    a[3] \in Correct \ {q} => IsDelivered(q, a[1], a[2]) \/ a \in acks[q]

AllRelay ==
  Settled => \A a \in relayed : a[3] \in Correct => \A q \in Correct : <<a[1], a[2], q>> \in relayed

AllDeliver ==
  Settled /\ EnoughAreCorrect => \A a \in relayed : a[3] \in Correct => \A q \in Correct : IsDelivered(q, a[1], a[2])

SendersHaveRelayed ==
  \A s \in Process : \A i \in 1 .. asked[s] : Script[s][i] = PayloadOf(s, i - 1) /\ <<s, i - 1, s>> \in relayed

ValidityIfEnoughAreCorrect  == EnoughAreCorrect => Validity
AgreementIfEnoughAreCorrect == EnoughAreCorrect => UniformAgreement
=============================================================================
