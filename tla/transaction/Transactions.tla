---------------------------- MODULE Transactions ----------------------------
(* What transactions guarantee, for any protocol: after each response, the history is strictly serializable.

   As in Histories, there is no action in which a transaction takes effect. A transaction whose coordinator crashes
   stays pending.

   Source: Rudder, Distributed Systems (BU CS351, 2025), sections 2.5 and 2.6. *)

EXTENDS Naturals, Sequences

CONSTANTS
  Keys,
  Values,   \* 1 .. Values can be written; a key begins with 0
  Offered,  \* the transactions that may be submitted: `reads` has keys, `expects` and `writes` have pairs of key and value
  Limit     \* how many are submitted at most

\* The transactions in the order of their requests. `after` has the places of those that had ended before.
VARIABLE history

With(h, status) == {i \in DOMAIN h : h[i].status = status}

\* A store is a set of pairs too.
Finds(t, store)  == {pair \in store : pair[1] \in t.reads}
Leaves(t, store) == t.writes \cup {pair \in store : \A written \in t.writes : written[1] # pair[1]}

\* After the transactions `done`, which leave this store, the others have an order that keeps real time and gives each answer.
RECURSIVE CanFollow(_, _, _)
CanFollow(h, done, store) ==
  \/ With(h, "committed") \subseteq done
  \/ \E i \in (DOMAIN h) \ done :
       /\ h[i].after \subseteq done
       /\ h[i].does.expects \subseteq store
       /\ h[i].status = "committed" => h[i].found = Finds(h[i].does, store)
       /\ CanFollow(h, done \cup {i}, Leaves(h[i].does, store))

StrictlySerializable(h) == CanFollow(h, With(h, "aborted"), Keys \X {0})

Init == history = <<>>

Commit(h, i) ==
  /\ \E found \in SUBSET (h[i].does.reads \X (0 .. Values)) : history' = [h EXCEPT ![i].status = "committed", ![i].found = found]
  /\ StrictlySerializable(history') = TRUE

\* An abort needs no reason, but nobody may have seen the transaction's writes.
Abort(h, i) ==
  /\ history' = [h EXCEPT ![i].status = "aborted"]
  /\ StrictlySerializable(history') = TRUE

\* A transaction may end in the step of its request.
Ask(t) ==
  /\ Len(history) < Limit
  /\ LET h == Append(history, [does |-> t, after |-> (DOMAIN history) \ With(history, "open"), status |-> "open", found |-> {}])
     IN  history' = h \/ Commit(h, Len(h)) \/ Abort(h, Len(h))

NextAsk    == \E t \in Offered : Ask(t)
NextCommit == \E i \in With(history, "open") : Commit(history, i)
NextAbort  == \E i \in With(history, "open") : Abort(history, i)

Next ==
  \/ NextAsk
  \/ NextCommit
  \/ NextAbort

Spec == Init /\ [][Next]_history

-----------------------------------------------------------------------------
(* Properties, where no transaction writes 0 *)

Committed == With(history, "committed")

Misses(i, j) == i # j /\ \E written \in history[j].does.writes : <<written[1], 0>> \in history[i].found

NoWriteSkew == \A i, j \in Committed : ~(Misses(i, j) /\ Misses(j, i))
NoStaleRead == \A i, j \in Committed : j \in history[i].after => ~Misses(i, j)

\* Must be violated, or the two would say nothing.
NobodyMisses == \A i, j \in Committed : ~Misses(i, j)

=============================================================================
