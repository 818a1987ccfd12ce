------------------------------ MODULE Tenures ------------------------------
(* What the applications of a lease may observe: each token has one holder, and a token is first held only after some
   clock has shown that all leases with smaller tokens have expired. Recorded runs are checked against this. *)

EXTENDS Naturals

CONSTANTS N, Tokens, Times

VARIABLES
  passed,  \* the largest lower bound of any clock reading
  held     \* the grants that were indicated, each with the value of `passed` at that moment

vars == <<passed, held>>

Init == passed = 0 /\ held = {}

Read == passed' \in Times /\ passed' > passed /\ UNCHANGED held

Compatible(g, h) ==
  /\ g.token = h.token => g.holder = h.holder
  /\ g.token < h.token => g.expires <= h.since

Hold ==
  /\ \E p \in 0 .. N-1, token \in Tokens, expires \in Times :
       LET g == [holder |-> p, token |-> token, since |-> passed, expires |-> expires]
       IN  held' = held \cup {g} /\ \A h \in held : Compatible(g, h) /\ Compatible(h, g)
  /\ UNCHANGED passed

Next ==
  \/ Read
  \/ Hold

Spec == Init /\ [][Next]_vars

\* No two processes have a grant that was indicated and has not expired.
MutualExclusion == \A g, h \in held : g.expires > passed /\ h.expires > passed => g.holder = h.holder

=============================================================================
