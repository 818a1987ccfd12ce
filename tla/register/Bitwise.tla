------------------------------- MODULE Bitwise ------------------------------
(* A safe multi-valued register from binary registers: a value is written and read one bit at a time, from the lowest.

   Model: asynchronous shared memory with one atomic cell for each bit. Process 0 writes. A process that crashes takes
   no further step, so a crash needs no action. *)

EXTENDS RegisterClients

CONSTANT Bits

VARIABLES
  cell,      \* cell[i]: the bit at position i
  position,  \* position[p]: the number of cells that the pending operation of p has accessed
  sum        \* sum[p]: the value of the bits that the pending read of p has found

vars == <<cell, position, sum, history>>

Init ==
  /\ cell = [i \in 0 .. Bits - 1 |-> 0]
  /\ position = [p \in Process |-> 0] /\ sum = [p \in Process |-> 0]
  /\ history = <<>>

Begin(p) == Invoke(p) /\ UNCHANGED <<cell, position, sum>>

Advance(p) == position[p] < Bits /\ position' = [position EXCEPT ![p] = @ + 1]

WriteBit(p) ==
  /\ IsBusy(p) /\ Pending(p) # Read /\ Advance(p)
  /\ cell' = [cell EXCEPT ![position[p]] = (Pending(p) \div 2 ^ position[p]) % 2]
  /\ UNCHANGED <<sum, history>>

ReadBit(p) ==
  /\ IsBusy(p) /\ Pending(p) = Read /\ Advance(p)
  /\ sum' = [sum EXCEPT ![p] = @ + cell[position[p]] * 2 ^ position[p]]
  /\ UNCHANGED <<cell, history>>

Return(p) ==
  /\ position[p] = Bits /\ Respond(p, sum[p])
  /\ position' = [position EXCEPT ![p] = 0] /\ sum' = [sum EXCEPT ![p] = 0]
  /\ UNCHANGED cell

NextBegin    == \E p \in Process : Begin(p)
NextWriteBit == \E p \in Process : WriteBit(p)
NextReadBit  == \E p \in Process : ReadBit(p)
NextReturn   == \E p \in Process : Return(p)

Next ==
  \/ NextBegin
  \/ NextWriteBit
  \/ NextReadBit
  \/ NextReturn

Spec == Init /\ [][Next]_vars /\ WF_vars(Next)

-----------------------------------------------------------------------------
(* Properties *)

SafeRegister == INSTANCE Histories WITH Promise <- "safe"
RefinesSafe  == SafeRegister!Spec
Safeness     == SafeRegister!IsSafe

\* No operation waits for another process.
WaitFreedom == \A p \in Process : IsBusy(p) => ENABLED (WriteBit(p) \/ ReadBit(p) \/ Return(p))

=============================================================================
