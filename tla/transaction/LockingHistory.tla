--------------------------- MODULE LockingHistory ---------------------------
(* Locking.tla refines Transactions.tla. This module adds the order of requests and responses as a history variable.
   The response is the step that decides the outcome. *)

EXTENDS Locking

\* The transactions in the order of their requests, each with the places of those that had ended before.
VARIABLE begun

Ended == {i \in DOMAIN begun : outcome[begun[i].about] # "open"}

Record ==
  LET new == {t \in Transaction : outcome[t] = "none" /\ outcome'[t] # "none"}
  IN  begun' = IF new = {} THEN begun ELSE Append(begun, [about |-> CHOOSE t \in new : TRUE, after |-> Ended])

HistorySpec == Init /\ begun = <<>> /\ [][Next /\ Record]_<<vars, begun>>

history ==
  [i \in DOMAIN begun |->
    LET t == begun[i].about
    IN  [does |-> Program[t], after |-> begun[i].after, status |-> outcome[t],
         found |-> IF outcome[t] = "committed" THEN found[t] ELSE {}]]

Problem == INSTANCE Transactions WITH Values <- 2, Offered <- Range(Program), Limit <- Len(Program)

Refinement == Problem!Spec

StrictlySerializable == Problem!StrictlySerializable(history)

=============================================================================
