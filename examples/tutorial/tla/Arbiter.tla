---- MODULE Arbiter ----
EXTENDS Naturals
CONSTANTS N, Values
VARIABLES chosen, decided

Processes == 0 .. N - 1

Init == chosen = {} /\ decided = [p \in Processes |-> {}]

Choose(v) == chosen = {} /\ chosen' = {v} /\ UNCHANGED decided
Decide(p) == decided' = [decided EXCEPT ![p] = chosen] /\ UNCHANGED chosen
Crash(p) == decided' = [decided EXCEPT ![p] = {}] /\ UNCHANGED chosen

Next == \/ \E v \in Values : Choose(v)
        \/ \E p \in Processes : Decide(p)
        \/ \E p \in Processes : Crash(p)
Spec == Init /\ [][Next]_<<chosen, decided>>

Agreement == \A p, q \in Processes : \A v \in decided[p], w \in decided[q] : v = w
====
