------------------------------ MODULE Progress ------------------------------
(***************************************************************************)
(* Liveness: once faults end, and while a majority is up and connected,    *)
(* some leader serves and commits.                                         *)
(*                                                                         *)
(* A model has finitely many ballots, so the last one stands for the       *)
(* candidate that runs unopposed (election timers are staggered). Until    *)
(* its owner promises it, anything may happen. From then on only the       *)
(* members of Alive take steps, under weak fairness.                       *)
(***************************************************************************)
EXTENDS ReplicationModel

CONSTANT Alive \* a majority, the owner of the last ballot among them

LastBallot == CHOOSE b \in Ballot : \A other \in Ballot : other <= b
First == Owner(LastBallot)

FaultsAreOver == LastBallot \in prepared /\ promised[First] = LastBallot

(* The log of an earlier leader leaves space for the last one's.                                 *)
ReserveForLastBallot(b) == IF b = LastBallot THEN MaxLsn ELSE MaxLsn - 2

FaultFreeStep(r) ==
    \/ \E records \in 1..Len(unsynced[r]) : OnPersisted(r, records)
    \/ ConfirmToLeader(r)
    \/ OnPrepare(r, First, LastBallot)
    \/ \E Q \in Quorum : Q \subseteq Alive /\ OnPromise(r, Q)
    \/ OnFetched(r)
    \/ Propose(r)
    \/ AdvanceCommit(r)

(* Time passes on every node: the leases to leaders of earlier ballots expire.                   *)
OldLeasesEnd == \E l, r \in Replica : leads[l] # LastBallot /\ LeaseEnds(l, r)

(* A mutation that replaces OldLeasesEnd: a member that granted a lease waits for its leader.    *)
LeasesNeverEnd == FALSE

FaultFreeNext ==
    IF FaultsAreOver
    THEN \/ \E r \in Alive :
              \/ FaultFreeStep(r)
              \/ \E previous \in 0..MaxLsn, count \in 0..1 :
                     OnAccept(r, LastBallot, previous, count)
              \/ \E l \in Replica : Renew(l, r)
         \/ \E l, r \in Replica : LeaseEnds(l, r)
    ELSE Next

FaultFreeSpec ==
    /\ Init
    /\ [][FaultFreeNext]_vars
    /\ WF_vars(FaultsAreOver /\ OldLeasesEnd)
    /\ \A r \in Alive :
         /\ WF_vars(FaultsAreOver /\ FaultFreeStep(r))
         /\ WF_vars(FaultsAreOver /\ \E l \in Replica : Renew(l, r))
         /\ \A previous \in 0..MaxLsn :
                WF_vars(FaultsAreOver /\ OnAccept(r, LastBallot, previous, 1))

(* Its BALLOT_START and a command after it are committed, and it holds the lease.                *)
SomeLeaderServes == \E l \in Alive : MayServe(l) /\ committed[l] > BallotStart(leads[l])

Progress == FaultsAreOver ~> SomeLeaderServes
=============================================================================
