-------------------------- MODULE MetadataMutations --------------------------
(***************************************************************************)
(* Mutations: deliberate bugs, each replacing one definition of Metadata.  *)
(* A configuration in mutations/ enables one of them, and TLC must reject  *)
(* it.                                                                     *)
(***************************************************************************)
EXTENDS Metadata

(* MayServeReadIndex: a deposed auto-admin renews the leases of MemDS nodes.                     *)
ConfirmsWithoutReading(t) == TRUE

(* IsComplete: an answer counts although updates are pending.                                    *)
CountsIncompletePushes(a, answer) == TRUE

(* IsReady: a deposed auto-admin's pushes stay valid in the next term.                           *)
StaysReady(m, push) == m.ready

(* MayStillDeny: auto-admin does not wait for an unresponsive node.                              *)
WaitsForNoUnresponsiveNode(a) == FALSE

(* CurrentAt: the lease starts when the confirmation arrives, instead of at the confirmed        *)
(* answer.                                                                                       *)
CountsFromTheReadIndex(m, push) ==
    IF push.term = m.term /\ push.confirmedPush # 0 THEN now ELSE m.currentAt

(* ActiveIsNotDenied: a check against vacuity. TLC must find a state in which the node denies.   *)
DeniesNothing == ~Denies
=============================================================================
