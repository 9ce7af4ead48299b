------------------------ MODULE TransactionsMutations ------------------------
(***************************************************************************)
(* Mutations: deliberate bugs, each replacing one definition of            *)
(* Transactions. A configuration in mutations/ enables one of them, and    *)
(* TLC must reject it.                                                     *)
(***************************************************************************)
EXTENDS TransactionsModel

(* IsLater: a transaction is prepared however old it is.                                         *)
PreparesInThePast(t, i) == TRUE

(* IsFree: a transaction is prepared despite another one's intent.                               *)
PreparesOverAnIntent(i) == TRUE

(* MayPass: a single write ignores an intent.                                                    *)
WritesIgnoreIntents(i) == TRUE

(* Earliest: a single write uses only its clock.                                                 *)
WritesGoByTheClock(i) == 1

(* EarliestUnread: a blind write uses only its clock and the latest delete.                      *)
BlindWritesGoByTheClock(i) == 1 + maxDelete[Partition(i)]

(* RaisesHighest: the highest timestamp is that of single writes.                                *)
TransactionsLeaveTheHighest(by) == by \in SingleWrite

(* MovesTime: what was only checked keeps its time.                                              *)
ChecksLeaveNoTime(action) == action # "CHECK"

(* MaxDeleteAfter: what is deleted is forgotten.                                                 *)
DeletesLeaveNoTime(i, action, time) ==
    IF action = "DELETE" THEN maxDelete[Partition(i)] ELSE Max(maxDelete[Partition(i)], time)

(* MaxDeleteAfter: the check of a missing item leaves no timestamp.                              *)
AbsenceLeavesNoTime(i, action, time) ==
    IF action = "CHECK" THEN maxDelete[Partition(i)] ELSE Max(maxDelete[Partition(i)], time)

(* HasIntent: a Commit that is duplicated takes effect again.                                    *)
CommitsWithoutAnIntent(t, i) == <<t, i>> \notin prepared

(* ArePrepared: one prepared item is enough.                                                     *)
CommitsWhenOneIsPrepared(t) == \E i \in ItemsOf(t) : <<t, i>> \in prepared

(* MayDecide: a coordinator that takes over ignores an earlier decision.                         *)
DecidesTwice(t) == ledger[t] # NONE /\ t \notin finished

(* IsDoneEverywhere: the client is answered as soon as it is decided.                            *)
AnswersWhenDecided(t) == TRUE

(* MayRead: a read transaction ignores intents.                                                  *)
ReadsWhatIsPrepared(i) == TRUE

(* IsUnchanged: the second round compares nothing.                                               *)
ReadsOnce(r, i) == TRUE

(* Version: a missing item keeps its version across a put and a delete.                          *)
ForgetsWhatCameAndWent(i) == IF image[i] = ABSENT THEN 0 ELSE timestamp[i]

(* Resolve: the intents that a coordinator left behind are never resolved.                       *)
LeavesIntentsBehind(t, i) == FALSE
=============================================================================
