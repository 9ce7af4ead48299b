-------------------------- MODULE LeasesMutations --------------------------
(***************************************************************************)
(* Mutations: deliberate bugs, each replacing one definition of Leases. A  *)
(* configuration in mutations/ enables one of them, and TLC must reject    *)
(* it.                                                                     *)
(***************************************************************************)
EXTENDS LeasesModel

(* LeaderLeaseTicks: the leader relies on its lease for as long as the granter keeps it.         *)
IgnoresClockDrift == LeaseTicks

(* ReliesFor: the leader counts from when the answer arrives.                                    *)
CountsFromTheAnswer(ticksAgo) == LeaderLeaseTicks

(* Renews: the leader relies on an answer that grants nothing.                                   *)
ReliesOnEveryAnswer(answer) == TRUE

(* RestartWaitTicks: a node that restarted promises at once.                                     *)
ForgetsWhatItGranted == 0

(* Named: an answer lists no withdrawals, so it renews the lease of a withdrawn group.           *)
NamesNothingWithdrawn(still) == {}

(* StillWithdrawn: a withdrawal is listed only once, acknowledged or not.                        *)
NamesWithdrawnOnce(link, seen) == [b \in Ballot |->
    IF withdrawn[link][b] > NOT_SENT THEN NOT_WITHDRAWN ELSE withdrawn[link][b]]

(* KeptFor: an incarnation's first heartbeat clears all withdrawals, even of its own ballots.    *)
ForgetsWithANewIncarnation(link, heartbeat) ==
    IF heartbeat.inc > peerIncarnation[link[2]][link[1]]
    THEN [b \in Ballot |-> NOT_WITHDRAWN]
    ELSE StillWithdrawn(link, heartbeat.lastAnswerSeen)

(* FirstAnswer: every incarnation numbers its answers from one, so that a late heartbeat         *)
(* acknowledges what its sender has never seen.                                                  *)
ReusesAnswerNumbers(inc) == NOT_SENT + 1

(* Grants: a lease stops binding its granter at once.                                            *)
EndsLeasesAtOnce(m, holder, inc) == FALSE
=============================================================================
