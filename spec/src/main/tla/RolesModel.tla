----------------------------- MODULE RolesModel -----------------------------
(* The root of the models of Roles, and its mutations: deliberate bugs, each replacing one       *)
(* definition.                                                                                   *)
EXTENDS Roles, Owners

(* Members, for First and Wanted.                                                                *)
TwoStore == <<"STORAGE", "STORAGE", "NONE">>
ThreeStore == <<"STORAGE", "STORAGE", "STORAGE">>
ThirdLogs == <<"STORAGE", "STORAGE", "LOG">>
ThirdLogsForSecond == <<"STORAGE", "ABSENT", "LOG">>
FirstStores == <<"STORAGE", "LOG", "LOG">>
ThirdStores == <<"LOG", "LOG", "STORAGE">>
FirstAlone == <<"STORAGE", "ABSENT", "ABSENT", "ABSENT">>
FirstIsGone == <<"NONE", "LOG", "LOG", "STORAGE">>

ToThirdLogsForSecond == {ThirdLogsForSecond}
LogReplicaAndBack == {TwoStore, ThirdLogsForSecond}
ThirdEitherWay == {ThreeStore, ThirdLogs}
ToThreeStore == {ThreeStore}
ToThirdLogs == {ThirdLogs}
ToThirdStores == {ThirdStores}
ToFirstIsGone == {FirstIsGone}

(* Replaces Init. 1 leads, and has truncated two entries that it and 2 have flushed. The log and *)
(* the store of 3 end with the first.                                                            *)
ThirdLags ==
    LET entries == <<Entry(1, <<>>), Entry(1, <<>>)>>
        had == <<2, 2, 1>>
    IN  /\ votes = [r \in Replica |-> TRUE]
        /\ needed = Zeros
        /\ promised = [r \in Replica |-> 1]
        /\ log = [r \in Replica |-> Prefix(entries, had[r])]
        /\ base = had
        /\ hasItems = votes
        /\ flushed = had
        /\ leads = <<1, NONE, NONE>>
        /\ wanted = [r \in Replica |-> First]
        /\ reported = <<<<0, 2, 1>>, Zeros, Zeros>>
        /\ startedAt = [r \in Replica |-> Zeros]
        /\ proposed = [b \in Ballot |-> IF b = 1 THEN entries ELSE <<>>]
        /\ announced = [b \in Ballot |-> IF b = 1 THEN 2 ELSE 0]
        /\ truncateLsns = announced
        /\ accepted = [r \in Replica |-> [b \in Ballot |-> IF b = 1 THEN had[r] ELSE 0]]
        /\ starts = {}
        /\ chosen = entries

(* KeepsItems: a storage member is treated as a log replica as soon as it is to become one.      *)
GivesUpItemsWhenAsked(l, r) == FALSE

(* KeepsItems: likewise from the joint configuration on, which the next leader may not have.     *)
GivesUpItemsInTheJoint(l, r) == RoleOf(r, Configuration(log[l])) = "STORAGE"

(* Reported: the highest flush that a follower has ever reported counts.                         *)
KeepsEarlierReports(l, r) == Max(reported[l][r], flushed[r])

(* ValidFlushedLsn: a report counts although a LogStart is in flight.                            *)
IgnoresItsLogStart(l, r) == flushed[r]

(* HasReportedItems: a log replica becomes a storage member as soon as it has the log.           *)
PromotesWithoutItems(l, r) == TRUE

(* MayLead: in a joint configuration a member has its next role already.                         *)
LeadsByItsNextRole(r, configuration) == RoleOf(r, configuration) = "STORAGE"

(* MayEndJoint: a joint configuration ends as soon as it is committed.                           *)
LeavesWithoutASuccessor(l) == TRUE

(* MayCommit: log replicas commit the configuration that removes the leader.                     *)
CommitsWithoutASuccessor(l) == TRUE

(* SharedLsn: a candidate adopts no log that is truncated above what it knows to be committed.   *)
AdoptsOnlyFromItsStore(c, best, committedLsn) == committedLsn

(* Stores: the log is truncated below what the leader has flushed, as if its store were the only *)
(* one.                                                                                          *)
TruncatesByItsOwnStore(l) == {l}
=============================================================================
