-------------------------- MODULE MetadataMutations --------------------------
(***************************************************************************)
(* Mistakes one could make, each in the place of one definition of         *)
(* Metadata.  A configuration in mutations/ makes one of them, and TLC     *)
(* must reject it.                                                         *)
(***************************************************************************)
EXTENDS Metadata

(* MayServeReadIndex: who was deposed lets MemDS nodes go on.                                             *)
ConfirmsWithoutReading(t) == TRUE

(* IsComplete: an answer counts although there is more to tell.                                  *)
CountsIncompletePushes(a, answer) == TRUE

(* IsReady: what a deposed auto-admin has told a MemDS node stays good under the next one.        *)
StaysReady(m, push) == m.ready

(* MayStillDeny: a node that does not answer holds nothing up.                                   *)
WaitsForNoUnresponsiveNode(a) == FALSE

(* CurrentAt: from the arrival of the proof on, in the place of the answer that it is of.        *)
CountsFromTheReadIndex(m, push) ==
    IF push.term = m.term /\ push.confirmedPush # 0 THEN now ELSE m.currentAt

(* ActiveIsNotDenied: nothing is wrong with that, but then it would have nothing to say.         *)
DeniesNothing == ~Denies
=============================================================================
