------------------------ MODULE ReconfigurationModel ------------------------
(* The root of the models of Reconfiguration, and its mutations: deliberate bugs, each replacing *)
(* one definition.                                                                               *)
EXTENDS Reconfiguration, Owners

(* Replaces Init with a state that a mutation reaches after some steps. 1 leads in the first     *)
(* ballot and has committed a change of members. Node r received had[r] of its three entries;    *)
(* the nodes in lost have lost their disks since. Earlier promises to 2 for the second ballot    *)
(* are in flight.                                                                                *)
AfterChange(members, had, lost, promisedToSecond) ==
    LET entries == <<Entry(1, <<>>), Entry(1, <<First, members>>), Entry(1, <<members>>)>>
    IN  /\ incarnation = [r \in Replica |-> IF r \in lost THEN 2 ELSE 1]
        /\ votes = [r \in Replica |-> r \notin lost]
        /\ joins = [r \in Replica |-> FALSE]
        /\ needed = [r \in Replica |-> 0]
        /\ promised = [r \in Replica |->
               IF r \in lost THEN NONE ELSE IF r \in promisedToSecond THEN 2 ELSE 1]
        /\ log = [r \in Replica |-> IF r \in lost THEN <<>> ELSE Prefix(entries, had[r])]
        /\ leaseBallot = [r \in Replica |-> NONE]
        /\ leads = [r \in Replica |-> IF r = 1 THEN 1 ELSE NONE]
        /\ committed = [r \in Replica |-> IF r = 1 THEN 3 ELSE 0]
        /\ holds = [r \in Replica |-> {}]
        /\ prepared = IF promisedToSecond = {} THEN {1} ELSE {1, 2}
        /\ promises = {<<r, 2, Prefix(entries, had[r])>> : r \in promisedToSecond}
        /\ proposed = [b \in Ballot |-> IF b = 1 THEN entries ELSE <<>>]
        /\ accepted = [r \in Replica |-> [b \in Ballot |-> IF b = 1 THEN had[r] ELSE 0]]
        /\ granted = [r \in Replica |-> [b \in Ballot |-> 0]]
        /\ confirmed = {}
        /\ admits = {}
        /\ chosen = entries

(* NextConfigurations: the new set follows at once.                                              *)
ChangesInOneStep(old) == {<<new>> : new \in Wanted}

(* LastChangeIsCommitted: a change is proposed on top of one that is not committed.              *)
ChangesOnUncommittedChange(l) == TRUE

(* IsMajority: every answer counts, even from a non-member.                                      *)
CountsRemovedMembers(Q, members) == 2 * Cardinality(Q) > Cardinality(members)

(* IsElectedBy: a quorum by the log that the candidate had when it asked.                        *)
ElectsByKnownMembers(c, voters, adopted) == IsQuorum(voters, Configuration(log[c]))

(* 4 has replaced 2, which has missed that and is a candidate. 3 has promised its ballot, and    *)
(* then lost its disk.                                                                           *)
RemovedMemberIsCandidate == AfterChange({1, 3, 4}, <<3, 2, 1, 3>>, {3}, {2, 3})

(* MayLead: a candidate that was removed leads if a quorum of the others has promised.           *)
LeadsThoughRemoved(c, adopted) == TRUE

(* CatchesUp: a new member is named without having confirmed anything.                           *)
AddsALaggingMember(l, r) == TRUE

(* 1 is the only remaining member, and the others know it.                                       *)
OneMemberIsLeft == AfterChange({1}, <<3, 3, 3>>, {}, {})

(* KeptPromise: a removed member forgets its promise.                                            *)
ForgetsItsPromise(r) == NONE

(* KeptLsn: an empty replica needs the LSN of the last notification, not the highest.            *)
NeedsTheLastReportedLsn(r, lsn) == lsn

(* MayPromise: a replica promises before it has its snapshot.                                    *)
PromisesWithoutItsLog(r) == votes[r] \/ joins[r]

(* IsRebuiltBy: any snapshot is enough.                                                          *)
TakesAnySnapshot(c, b, lsn) == joins[c]

(* IsLate: a member forgets whenever it learns that it is removed.                               *)
BelievesLateRemovals(r, lsn) == FALSE

(* JoinsAgain: a node that once lost its disk requests admission whenever it rejoins in the same *)
(* incarnation, and accepts the first answer.                                                    *)
AsksOnceMore(r) == incarnation[r] = 1

(* MayAdmit: a node that is not yet a member is admitted without confirmations.                  *)
AdmitsJoiningNodesUnconfirmed(l, c) ==
    c \in Members(log[l]) => Members(log[l]) \ {c} \subseteq HaveConfirmed(l, c)

(* 4 has replaced 3, which has promised 2 a ballot before that, and lost its disk.               *)
CandidateIsMember == AfterChange({1, 2, 4}, <<3, 1, 2, 3>>, {3}, {2, 3})

(* LeaseConfiguration: in a joint configuration only the successors are asked.                   *)
AsksNewMembersForLeases(l) ==
    LET configuration == Configuration(log[l])
    IN  <<configuration[Len(configuration)]>>

(* LeaseFromLsn: a lease counts with whatever confirmation it comes.                             *)
CountsEarlierLeases(l, r) == 0

(* 3 has joined 1 and 2, and does not know it yet.                                               *)
NewMemberLagsBehind == AfterChange({1, 2, 3}, <<3, 3, 1>>, {}, {})
=============================================================================
