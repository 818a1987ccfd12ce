---- MODULE Senders ----
EXTENDS Naturals
CONSTANTS N, Max
VARIABLE sent

Init == sent = [p \in 0 .. N-1 |-> 0]
Send(p) == sent[p] < Max /\ sent' = [sent EXCEPT ![p] = @ + 1]
Forget(p) == sent[p] > 0 /\ sent' = [sent EXCEPT ![p] = 0]
Next == \E p \in 0 .. N-1 : Send(p) \/ Forget(p)
Spec == Init /\ [][Next]_sent

Bounded == \A p \in 0 .. N-1 : sent[p] <= 1
Starts == <>(sent[0] > 0)
====
