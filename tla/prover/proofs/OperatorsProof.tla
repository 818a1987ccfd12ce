--------------------------- MODULE OperatorsProof ---------------------------
(* Tests the translator. For each supported operator, a true formula must be proved and a false one must not, and TLC
   must agree on both. The constants are arbitrary in the proof, so the operators are applied to symbols. *)
EXTENDS Naturals, Sequences, FiniteSets, TLC

CONSTANTS K, A, B, s, t, f, Nothing

ConstantTypes ==
  /\ K \in Nat \ {0, 1}
  /\ A \in SUBSET (0 .. K)
  /\ B \in SUBSET (0 .. K)
  /\ s \in Seq(0 .. K)
  /\ t \in Seq(0 .. K)
  /\ f \in [0 .. K -> [first : 0 .. K, rest : SUBSET (0 .. K)]]

I == 0 .. K

TrueAnd  == \A x, y \in I : (x = 0 /\ y = 0) <=> x + y = 0
FalseAnd == \A x, y \in I : x = 0 => (x = 0 /\ y = 0)
TrueOr  == \A x \in I : x = 0 \/ x > 0
FalseOr == \A x, y \in I : (x = 0 \/ y = 0) => x = 0
TrueNot  == \A x \in I : ~(x < x) /\ x # x + 1 /\ ~FALSE
FalseNot == \A x \in I : ~(x = 1)
TrueImplies  == \A x \in I : x > 1 => x > 0
FalseImplies == \A x \in I : x > 0 => x > 1
TrueEquiv  == \A a, b \in BOOLEAN : (a <=> b) = ((a => b) /\ (b => a))
FalseEquiv == \A a, b \in BOOLEAN : (a => b) => (a <=> b)
TrueForall  == (\A x \in A : \A y \in B : x + y <= 2 * K) /\ \A x \in {} : FALSE
FalseForall == (\E x \in A : x = 0) => \A x \in A : x = 0
TrueExists  == (\A x \in I : \E y \in I : y = x) /\ (\E x \in I : x + 1 = K) /\ ~\E x \in {} : TRUE
FalseExists == \E y \in I : \A x \in I : y = x
TrueShadowing  == \A y \in I : LET Above(z) == \E x \in I : x > z IN y < K => \A x \in {y} : Above(x)
FalseShadowing == LET Same(z) == \A x \in I : x = z IN \A x \in I : Same(x)
TrueIf  == \A x \in I : (IF x = 0 THEN 1 ELSE x) > 0 /\ (IF x = 0 THEN {} ELSE {x}) \subseteq 1 .. K
FalseIf == \A x \in I : (IF x = 0 THEN A ELSE B) = A
TrueCase  == \A x \in I : (CASE x = 0 -> 5 [] x = 1 -> 6 [] OTHER -> x + 5) = x + 5
FalseCase == \A x \in I : (CASE x = 0 -> 5 [] x > 0 -> 6) = 5
TrueLet  == LET a == K + 1  Twice(x) == x + x IN Twice(a) = 2 * K + 2
FalseLet == LET a == K + 1  Twice(x) == x + x IN Twice(a) = 2 * K + 1
TrueChoose  == \A y \in I : (CHOOSE x \in I : x >= y) >= y
FalseChoose == \A y \in I : (CHOOSE x \in {0, K} : x >= y) = y
TrueAtoms  == "a" # "b" /\ "Nothing" # Nothing /\ Nothing \notin I /\ Nothing \notin Nat
FalseAtoms == \E x \in {"a", "b"} : x = "c" \/ x = Nothing

TrueOrder  == \A x, y \in I : (x < y <=> y > x) /\ (x <= y <=> y >= x) /\ (x < y <=> x + 1 <= y)
FalseLess    == \A x, y \in I : x <= y => x < y
FalseGreater == \A x, y \in I : x >= y => x > y
TruePlusMinus  == \A x, y \in I : (x + y) - y = x /\ ((x + 3) - 1) + 2 = x + 4
FalsePlusMinus == \A x, y \in I : x >= y => x - y = x + y
TrueTimes  == \A x \in I : 3 * x = x + x + x
FalseTimes == \A x \in I : 2 * x = x + 2
TrueDivision  == \A x \in I : 2 * (x \div 2) + (x % 2) = x /\ 7 \div 2 = 3 /\ 7 % 4 = 3
FalseDivision == \A x \in I : 2 * (x \div 2) = x
FalseRemainder == \A x \in I : x % 2 = x
TrueInterval  == 1 .. 3 = {1, 2, 3} /\ K + 1 .. K = {} /\ \A x \in I : x \in x .. x
FalseInterval == K \notin 1 .. K \/ 1 \notin 1 .. K \/ 1 .. 3 = {1, 2}

TrueUnion  == \A x \in I : x \in A \cup B <=> (x \in A \/ x \in B)
FalseUnion == A \cup B = A
TrueIntersection  == \A x \in I : (x \in A \cap B <=> (x \in A /\ x \in B)) /\ A \cap {x} \subseteq A
FalseIntersection == A \cap B = A
TrueDifference  == \A x \in I : x \in A \ B <=> (x \in A /\ x \notin B)
FalseDifference == A \ B = B \ A
TrueSubset  == A \cap B \subseteq A /\ (A \subseteq B /\ B \subseteq A => A = B)
FalseSubset == A \subseteq A \cap B
TruePowerset  == A \cap B \in SUBSET A /\ \A S \in SUBSET A : S \subseteq A
FalsePowerset == \A S, T \in SUBSET A : S = T
FalseInPowerset == B \in SUBSET A
TrueBigUnion  == UNION {A, B} = A \cup B /\ UNION {{x, x + 1} : x \in A} = A \cup {x + 1 : x \in A}
FalseBigUnion == UNION {{x, x + 1} : x \in A} = A
TrueFilter  == {x \in A : x \in B} = A \cap B
FalseFilter == {x \in A : x > 0} = A
TrueMap  == \A y \in I : y + 1 \in {x + 1 : x \in A} <=> y \in A
FalseMap == {x + y : x \in A, y \in {0, 1}} = A
TrueProduct  == \A x, y \in I : <<x, y>> \in A \X B <=> (x \in A /\ y \in B)
FalseProduct == A \X B = B \X A
TrueCardinality  == \A x, y \in I : Cardinality({x, y}) = (IF x = y THEN 1 ELSE 2) /\ Cardinality(A \cap {x}) <= 1
FalseCardinality == \A x, y \in I : Cardinality({x, y}) = 2

TrueRecord  == [a |-> K, b |-> A].b = A /\ [a |-> 1] # [b |-> 1] /\ DOMAIN [a |-> 1, b |-> 2] = {"a", "b"}
FalseRecord == [a |-> K, b |-> A] = [a |-> K, b |-> B]
TrueRecordSet  == \A r \in [a : A, b : B] : r.a \in A /\ [a |-> r.b, b |-> r.a] \in [a : B, b : A]
FalseRecordSet == \A r \in [a : A, b : B] : r \in [a : B, b : A]
TrueFieldByName  == \A k \in {x \in {"a", "b"} : K > 1} : [n \in {"a", "b"} |-> n][k] = k
FalseFieldByName == \A k \in {"a", "b"} : [a |-> 1, b |-> 2][IF K > 1 THEN k ELSE "a"] = 1
TrueFunction  == DOMAIN [x \in A |-> 0] = A /\ \A y \in A : [x \in A |-> x + 1][y] = y + 1
FalseFunction == [x \in A |-> 0] = [x \in A \cup B |-> 0]
FalseResults  == [x \in A |-> 0] = [x \in A |-> x]
TrueFunctionSet  == [x \in A |-> x] \in [A -> I] /\ \A g \in [A -> B] : \A x \in A : g[x] \in B
FalseFunctionSet == \A g, h \in [A -> B] : g = h
FalseInFunctionSet == [x \in A |-> x] \in [I -> I] \/ [x \in A |-> x] \in [A -> B]
TrueExcept ==
  \A x, y \in I : LET g == [f EXCEPT ![x].first = @ + 1, ![x].first = @ + 1] IN
    g[y].rest = f[y].rest /\ g[y].first = (IF x = y THEN f[y].first + 2 ELSE f[y].first)
FalseExcept == \A x, y \in I : [f EXCEPT ![x].rest = {}][y].rest = {}
TrueMerge  == (0 :> 1 @@ K :> 2 @@ 0 :> 3) = [x \in {0, K} |-> IF x = 0 THEN 1 ELSE 2]
FalseMerge == (0 :> 1 @@ 0 :> 3)[0] = 3

TrueTuple  == <<K, A>>[2] = A /\ <<1>> # <<1, 1>>
                /\ [<<1, 2>> EXCEPT ![2] = K] = [i \in 1 .. 2 |-> IF i = 1 THEN 1 ELSE K]
FalseTuple == <<0, K>> = <<K, 0>>
TrueSeq  == <<>> \in Seq({}) /\ Append(s, 0) \in Seq(I) /\ DOMAIN s = 1 .. Len(s)
FalseSeq == Append(s, K + 1) \in Seq(I)
TrueAppend  == Len(Append(s, K)) = Len(s) + 1 /\ Append(s, K)[Len(s) + 1] = K /\ Append(s, K) # s
FalseAppend == Append(s, K)[1] = K
TrueConcatenation  == Len(s \o t) = Len(s) + Len(t) /\ \A i \in DOMAIN t : (s \o t)[Len(s) + i] = t[i]
FalseConcatenation == s \o t = t \o s
TrueHeadTail  == s # <<>> => <<Head(s)>> \o Tail(s) = s
FalseHeadTail == Len(s) > 1 => Head(Tail(s)) = Head(s)
TrueSubSeq  == SubSeq(s \o t, Len(s) + 1, Len(s) + Len(t)) = t /\ SubSeq(s, 1, 0) = <<>>
FalseSubSeq == Len(s) > 1 => SubSeq(s, 2, 2) = <<s[1]>>

-----------------------------------------------------------------------------
(* Actions. The translation must allow the steps that TLC finds. *)

VARIABLES n, seen, queue

vars == <<n, seen, queue>>

Init == n \in {0, 1} /\ seen = {} /\ (queue = <<>> \/ queue = <<n>>)

Pick    == n' \in I /\ n' > n /\ UNCHANGED <<seen, queue>>
Either  == (n' = n \/ n' = K) /\ seen' = seen \cup {n'} /\ UNCHANGED queue
Branch  == IF Len(queue) < 2 THEN queue' = Append(queue, n) /\ UNCHANGED <<n, seen>>
                             ELSE queue' = Tail(queue) /\ UNCHANGED <<n, seen>>
Cases   == CASE n = 0 -> n' = 1 /\ UNCHANGED <<seen, queue>>
             [] n = 1 -> UNCHANGED vars
             [] OTHER -> LET Drop(S) == seen' = seen \ S IN \E S \in SUBSET seen : Drop(S) /\ UNCHANGED <<n, queue>>

Next == Pick \/ Either \/ Branch \/ Cases

VariableTypes == n \in I /\ seen \in SUBSET I /\ queue \in Seq(I)

Bounded   == (\A x \in seen : x <= n) /\ Len(queue) <= 2 /\ \A i \in DOMAIN queue : queue[i] <= n
Inductive == Bounded

TruePrime == [][n' > n \/ (n + 1)' = n + 1]_vars
=============================================================================
