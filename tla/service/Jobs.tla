--------------------------------- MODULE Jobs ---------------------------------
(* What a job handler promises, whether it is synchronous or not: each job is confirmed or refused, and a job that is not refused is
   processed, before or after its confirmation.

   Source: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), section 1.1.4.

   Model: no crashes. Jobs are numbered in the order of their submission. *)

EXTENDS Naturals, FiniteSets

CONSTANT Jobs  \* the largest number of jobs

VARIABLES submitted, confirmed, refused, processed  \* sets of jobs

vars == <<submitted, confirmed, refused, processed>>

Init == submitted = {} /\ confirmed = {} /\ refused = {} /\ processed = {}

Unanswered == submitted \ (confirmed \cup refused)

Submit(job) ==
  /\ job = Cardinality(submitted) + 1
  /\ submitted' = submitted \cup {job}
  /\ UNCHANGED <<confirmed, refused, processed>>

Confirm(job) ==
  /\ job \in Unanswered
  /\ confirmed' = confirmed \cup {job}
  /\ UNCHANGED <<submitted, refused, processed>>

Refuse(job) ==
  /\ job \in Unanswered \ processed
  /\ refused' = refused \cup {job}
  /\ UNCHANGED <<submitted, confirmed, processed>>

Process(job) ==
  /\ job \in submitted \ (refused \cup processed)
  /\ processed' = processed \cup {job}
  /\ UNCHANGED <<submitted, confirmed, refused>>

NextSubmit  == \E job \in 1 .. Jobs : Submit(job)
NextConfirm == \E job \in 1 .. Jobs : Confirm(job)
NextRefuse  == \E job \in 1 .. Jobs : Refuse(job)
NextProcess == \E job \in 1 .. Jobs : Process(job)

Next ==
  \/ NextSubmit
  \/ NextConfirm
  \/ NextRefuse
  \/ NextProcess

Spec == Init /\ [][Next]_vars

FairSpec == Spec /\ WF_vars(NextConfirm) /\ WF_vars(NextProcess)

-----------------------------------------------------------------------------
(* Properties *)

RefusalIsFinal == refused \cap (confirmed \cup processed) = {}

\* Must be violated: an asynchronous handler confirms first.
ConfirmedIsProcessed == confirmed \subseteq processed

EventuallyHandled == \A job \in 1 .. Jobs : job \in submitted ~> job \in refused \cup (confirmed \cap processed)

=============================================================================
