---------------------------- MODULE CausalProof -----------------------------
(* The vector-clock broadcast delivers in causal order, with any number of processes, messages and crashes.

   A message is known by its sender and its number. The clocks describe a transitive relation on messages, which
   includes happened-before, and under which each process's deliveries are closed. *)
EXTENDS Causal

VARIABLE past  \* history: <<t, k, s, n>> if the clock of message n of s counts message k of t

ConstantTypes ==
  /\ N \in Nat \ {0}
  /\ Script \in [Process -> Seq(Nat)]  \* payloads are only compared, so numbers stand for any payloads
  /\ MaxCrashes \in Nat
  /\ Order \in {"causal", "FIFO", "none"}

Assumptions ==
  /\ Order = "causal"
  /\ \A p \in Process : \A i, j \in DOMAIN Script[p] : Script[p][i] = Script[p][j] => i = j

\* Opaque, like Sequence, because z3 cannot match n + 1 in a pattern.
PayloadOf(s, n) == Script[s][n + 1]

Payloads ==
  /\ \A s \in Process : \A i \in DOMAIN Script[s] : Script[s][i] = PayloadOf(s, i - 1)
  /\ \A s \in Process, n, k \in Nat :
       n < Len(Script[s]) /\ k < Len(Script[s]) /\ PayloadOf(s, n) = PayloadOf(s, k) => n = k
  /\ \A i \in Nat : i > 0 => Sequence(i) = i - 1

Has(names, s, n) == n < Len(Script[s]) /\ <<s, PayloadOf(s, n)>> \in names

IsPrefix(names, s) ==
  /\ \A d \in names : d[1] = s => \E n \in Nat : n < Len(Script[s]) /\ d[2] = PayloadOf(s, n)
  /\ \A n, k \in Nat : k < n /\ Has(names, s, n) => Has(names, s, k)

\* Trusted: the first n messages of a sender are n messages. The proof holds however many processes crash.
CountOfPrefix(names, s) ==
  IsPrefix(names, s) => Count(names, s) \in {n \in 0 .. Len(Script[s]) : \A k \in Nat : Has(names, s, k) <=> k < n}
CardinalityIsNatural(S) == Cardinality(S) \in Nat
FactsHoldForSmallSets ==
  /\ \A S \in SUBSET Process : CardinalityIsNatural(S)
  /\ \A names \in SUBSET Named, s \in Process : CountOfPrefix(names, s)

Pairs == {<<t, k, s, n>> : t \in Process, k \in Nat, s \in Process, n \in Nat}

VariableTypes ==
  /\ msgs \in SUBSET [from : Process, to : Process, sender : Process, deps : [Process -> Nat], payload : Nat]
  /\ received \in [Process -> SUBSET [sender : Process, deps : [Process -> Nat], payload : Nat]]
  /\ delivered \in [Process -> SUBSET (Process \X Nat)]
  /\ asked \in [Process -> Nat]
  /\ crashed \in SUBSET Process
  /\ before \in SUBSET {<<a, b>> : a \in Process \X Nat, b \in Process \X Nat}
  /\ past \in SUBSET Pairs

HistoryInit == past = {}
HistoryNext(p, m) ==
  past' = past \cup {a \in Pairs : /\ asked'[p] > asked[p] /\ a[3] = p /\ a[4] = asked[p]
                                   /\ (a[1] = p /\ a[2] < asked[p]) \/ Has(delivered[p], a[1], a[2])}

-----------------------------------------------------------------------------
(* The invariant *)

IsStamped(m) ==
  /\ m.deps[m.sender] < asked[m.sender] /\ m.payload = PayloadOf(m.sender, m.deps[m.sender])
  /\ \A t \in Process, k \in Nat : <<t, k, m.sender, m.deps[m.sender]>> \in past <=> k < m.deps[t]

Bounds ==
  /\ \A p \in Process : asked[p] <= Len(Script[p])
  /\ \A a \in past : a[2] < asked[a[1]] /\ a[4] < asked[a[3]]

Transitive == \A a, b \in past : a[3] = b[1] /\ a[4] = b[2] => <<a[1], a[2], b[3], b[4]>> \in past

SenderOrder == \A s \in Process, k, n \in Nat : k < n /\ n < asked[s] => <<s, k, s, n>> \in past

Sent     == \A m \in msgs : IsStamped(m)
Received == \A p \in Process : \A m \in received[p] : IsStamped(m)

Genuine == \A p \in Process : \A d \in delivered[p] : \E n \in Nat : n < asked[d[1]] /\ d[2] = PayloadOf(d[1], n)

Closed == \A p \in Process : \A a \in past : Has(delivered[p], a[3], a[4]) => Has(delivered[p], a[1], a[2])

OwnPast == \A a \in past : a[1] # a[3] => Has(delivered[a[3]], a[1], a[2])

BeforeIsPast ==
  \A pair \in before : \E k, n \in Nat :
    /\ <<pair[1][1], k, pair[2][1], n>> \in past
    /\ pair[1][2] = PayloadOf(pair[1][1], k) /\ pair[2][2] = PayloadOf(pair[2][1], n)

Inductive ==
  /\ Bounds /\ Transitive /\ SenderOrder /\ Sent /\ Received
  /\ Genuine /\ Closed /\ OwnPast /\ BeforeIsPast

-----------------------------------------------------------------------------
(* Lemmas *)

OnlyAsked == \A p, s \in Process, n \in Nat : Has(delivered[p], s, n) => n < asked[s]

Prefixes == \A p, s \in Process : IsPrefix(delivered[p], s)

\* This gives z3 the terms with which it instantiates the quantifiers of Ready.
Numbered == \A a \in past : Sequence(a[2] + 1) = a[2] /\ a[2] < Len(Script[a[1]])

\* The following are about a step in which p gets the message m.
Pool(p, m)     == received[p] \cup {m}
Precedes(o, x) == o.deps[o.sender] < x.deps[o.sender]

SeenIsClosed(p, m) == \A a \in past : Has(delivered'[p], a[3], a[4]) => Has(delivered'[p], a[1], a[2])

PoolIsStamped(p, m) ==
  \A x \in Pool(p, m) :
    /\ x.deps[x.sender] < Len(Script[x.sender]) /\ x.payload = PayloadOf(x.sender, x.deps[x.sender])
    /\ \A t \in Process, k \in Nat : <<t, k, x.sender, x.deps[x.sender]>> \in past' <=> k < x.deps[t]

PoolAwaitsPast(p, m) ==
  \A x \in Pool(p, m) :
    /\ \A t \in Process : \A i \in 1 .. x.deps[t] : <<t, Sequence(i), x.sender, x.deps[x.sender]>> \in past'
    /\ \A o \in Pool(p, m) : Precedes(o, x) => <<o.sender, o.deps[o.sender], x.sender, x.deps[x.sender]>> \in past'

PastStaysTransitive(p, m) == Transitive' /\ Numbered'

ClocksGrow(p, m) ==
  \A o, x \in Pool(p, m) : Precedes(o, x) => \A t \in Process : \A i \in 1 .. o.deps[t] : Sequence(i) < x.deps[t]

PredecessorsAreDelivered(p, m) ==
  \A x \in Ready(Pool(p, m)), o \in Pool(p, m) : Precedes(o, x) => Name(o) \in delivered'[p]

PastIsDelivered(p, m) ==
  \A x \in Ready(Pool(p, m)), t \in Process, k \in Nat :
    <<t, k, x.sender, x.deps[x.sender]>> \in past' => Has(delivered'[p], t, k)
=============================================================================
