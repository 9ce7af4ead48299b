------------------------------- MODULE Roles -------------------------------
(***************************************************************************)
(* Who has the items of a group while its members change their roles.      *)
(*                                                                         *)
(*   STORAGE  votes, keeps the log and the items, and may lead             *)
(*   LOG      votes and keeps the recent log; needs no items               *)
(*   ABSENT   has no vote, and is given the log and the items              *)
(*                                                                         *)
(* A log replica is added for a member that is down. It gets no snapshot,  *)
(* only the LSN from which its log continues (LogStart). Later it is       *)
(* removed, or it gets the items and becomes a storage member. A storage   *)
(* member that becomes a log replica discards its items as soon as its log *)
(* ends below the truncation point. Truncation continues throughout.       *)
(*                                                                         *)
(* Two things must hold: all that is committed can be rebuilt from some    *)
(* store and the logs, and some member with items can be elected. These    *)
(* rules ensure that:                                                      *)
(*                                                                         *)
(*  - A leader refuses members of whom none is a storage member.           *)
(*  - A member becomes a storage member only after it has reported items.  *)
(*    Items that a LogStart may take away do not count.                    *)
(*  - In a joint configuration the storage members of both sets may lead,  *)
(*    and keep their items: the successors may not have received it.       *)
(*  - A leader that is not a storage member afterwards proposes the last   *)
(*    configuration, and commits it, only when a storage member could take *)
(*    over. From that proposal on it truncates nothing.                    *)
(*  - Logs are truncated below what two stores have flushed, one of them   *)
(*    at a member that may lead.                                           *)
(*                                                                         *)
(* Joint configurations and removals are those of module Reconfiguration.  *)
(* Writes are durable at once, and no disk is lost. An election is one     *)
(* step, and so is a snapshot. Accepts and LogStarts arrive late, again or *)
(* never; reports of flushes are lost, but not overtaken. A restart is not *)
(* a step: it leaves a replica with what its store has flushed.            *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
    Replica,    \* the nodes that are ever members: 1..n
    First,      \* the members at the start: the role of each node, or "NONE"
    Ballot,     \* 1..n
    Owner(_),
    Wanted,     \* model bound: the members that leaders are asked for, in any order
    MaxLsn,     \* model bound: the longest log
    MaxCommands \* model bound: the commands in a log

NONE == 0

Max(a, b) == IF a > b THEN a ELSE b
Min(a, b) == IF a < b THEN a ELSE b
Highest(lsns) == CHOOSE lsn \in lsns : \A other \in lsns : other <= lsn
Prefix(s, n) == SubSeq(s, 1, n)
Last(s) == s[Len(s)]

(***************************************************************************)
(* Configurations: <<members>>, or a joint one, <<members, successors>>.   *)
(***************************************************************************)
Voters(members) == {r \in Replica : members[r] \in {"STORAGE", "LOG"}}

IsQuorum(Q, configuration) ==
    \A voterSet \in DOMAIN configuration :
        LET voters == Voters(configuration[voterSet])
        IN  2 * Cardinality(Q \cap voters) > Cardinality(voters)

(* Of a member that changes its role, the one that it will have.                                 *)
RoleOf(r, configuration) ==
    IF Last(configuration)[r] = "NONE" THEN configuration[1][r] ELSE Last(configuration)[r]

MayLead(r, configuration) == \E voterSet \in DOMAIN configuration : configuration[voterSet][r] = "STORAGE"

(* Commands and the first entry of a ballot have no configuration. Logs are written whole, as in *)
(* module Replication; only what lies above `base' is held.                                      *)
Entry(b, configuration) == [ballot |-> b, configuration |-> configuration]
BallotAt(entries, lsn) == IF lsn = 0 THEN NONE ELSE entries[lsn].ballot
ConfigurationLsn(entries) ==
    Highest({0} \cup {lsn \in 1..Len(entries) : entries[lsn].configuration # <<>>})
Configuration(entries) ==
    LET lsn == ConfigurationLsn(entries)
    IN  IF lsn = 0 THEN <<First>> ELSE entries[lsn].configuration

(* Whether a log has the entries of another one up to an LSN.                                    *)
Reaches(entries, others, lsn) ==
    lsn <= Min(Len(entries), Len(others)) /\ BallotAt(entries, lsn) = BallotAt(others, lsn)

VARIABLES
    \* ---- replicas
    votes,        \* whether a node has a replica with a log
    needed,       \* where it has none: the LSN that its next log must reach
    promised,     \* the highest ballot promised
    log, base,    \* entries above base are held
    hasItems,     \* whether it has a store
    flushed,      \* up to where that is on disk
    \* ---- leaders
    leads,        \* the ballot in which a replica leads, or NONE
    wanted,       \* the members that it was asked to change to
    reported,     \* by follower: its flushed LSN, as the leader knows it
    startedAt,    \* by follower: the highest LSN of a LogStart that the leader has sent to it
    \* ---- messages
    proposed,     \* by ballot: the log of its leader, empty before there was one
    announced,    \* by ballot: up to where its leader has committed
    truncateLsns, \* by ballot: up to where its leader lets logs be truncated
    accepted,     \* by node and ballot: the highest LSN confirmed
    starts,       \* LogStart messages: <<to, ballot, lsn>>
    \* ----
    chosen        \* the longest log that any leader has committed

membership == <<votes, needed>>
store == <<hasItems, flushed>>
progress == <<reported, startedAt>>
leadership == <<leads, wanted, progress>>
sending == <<proposed, announced, truncateLsns, starts>>
vars == <<membership, promised, log, base, store, leadership, sending, accepted, chosen>>

Zeros == [r \in Replica |-> 0]

Init ==
    /\ votes = [r \in Replica |-> First[r] # "NONE"]
    /\ needed = Zeros
    /\ promised = [r \in Replica |-> NONE]
    /\ log = [r \in Replica |-> <<>>]
    /\ base = Zeros
    /\ hasItems = votes \* a log replica too may have items, until it lags
    /\ flushed = Zeros
    /\ leads = [r \in Replica |-> NONE]
    /\ wanted = [r \in Replica |-> First]
    /\ reported = [r \in Replica |-> Zeros]
    /\ startedAt = [r \in Replica |-> Zeros]
    /\ proposed = [b \in Ballot |-> <<>>]
    /\ announced = [b \in Ballot |-> 0]
    /\ truncateLsns = [b \in Ballot |-> 0]
    /\ accepted = [r \in Replica |-> [b \in Ballot |-> 0]]
    /\ starts = {}
    /\ chosen = <<>>

(* How far a replica can know its log to be committed.                                           *)
CommittedAt(r) ==
    LET both == Min(Len(log[r]), Len(chosen))
    IN  IF Reaches(log[r], chosen, both) THEN both
        ELSE Highest({lsn \in 0..both : Reaches(log[r], chosen, lsn)})

(***************************************************************************)
(* Elections.                                                              *)
(***************************************************************************)
(* What these replicas knew as leaders is gone.                                                  *)
Reset(of, gone, nothing) == [r \in Replica |-> IF r \in gone THEN nothing ELSE of[r]]
ForgetProgress(gone) ==
    reported' = Reset(reported, gone, Zeros) /\ startedAt' = Reset(startedAt, gone, Zeros)
EndLeadership(r) ==
    /\ leads' = [leads EXCEPT ![r] = NONE]
    /\ wanted' = [wanted EXCEPT ![r] = First]
    /\ ForgetProgress({r})

IsBetter(a, b) == \/ BallotAt(a, Len(a)) > BallotAt(b, Len(b))
                  \/ BallotAt(a, Len(a)) = BallotAt(b, Len(b)) /\ Len(a) > Len(b)

(* Up to where a candidate knows its log to equal a better one, as in module Replication.        *)
SharedLsn(c, best, committedLsn) ==
    IF BallotAt(log[c], Len(log[c])) = Last(log[best]).ballot THEN Len(log[c]) ELSE committedLsn

(* A candidate needs a quorum, and the right to lead, by its own log and by the best one. It     *)
(* must be able to fetch what it lacks of that one.                                              *)
IsElected(c, Q, best, committedLsn) ==
    /\ hasItems[c]
    /\ \A r \in Q : votes[r] /\ ~IsBetter(log[r], log[best])
    /\ best = c \/ (IsBetter(log[best], log[c]) /\ base[best] <= SharedLsn(c, best, committedLsn))
    /\ \A r \in {c, best} :
         LET configuration == Configuration(log[r])
         IN  MayLead(c, configuration) /\ IsQuorum(Q, configuration)

Lead(c, b, Q) ==
    /\ Owner(b) = c
    /\ c \in Q
    /\ \A r \in Q : promised[r] < b
    /\ \E best \in Q :
         LET own == Append(log[best], Entry(b, <<>>))
         IN  /\ Len(own) <= MaxLsn
             /\ IsElected(c, Q, best, CommittedAt(c))
             /\ log' = [log EXCEPT ![c] = own]
             /\ proposed' = [proposed EXCEPT ![b] = own]
             /\ accepted' = [accepted EXCEPT ![c][b] = Len(own)]
             /\ wanted' = [Reset(wanted, Q, First) EXCEPT ![c] = Last(Configuration(own))]
    /\ promised' = Reset(promised, Q, b)
    /\ leads' = [Reset(leads, Q, NONE) EXCEPT ![c] = b]
    /\ ForgetProgress(Q)
    /\ announced' = [announced EXCEPT ![b] = CommittedAt(c)]
    /\ truncateLsns' = [truncateLsns EXCEPT ![b] = base[c]]
    /\ UNCHANGED <<membership, base, store, starts, chosen>>

(***************************************************************************)
(* A leader's view of its followers: the current and future members.       *)
(***************************************************************************)
Followers(l, configuration, members) ==
    {r \in Replica \ {l} : members[r] # "NONE" \/ RoleOf(r, configuration) # "NONE"}
FollowersOf(l) == Followers(l, Configuration(log[l]), wanted[l])

(* It forgets all others.                                                                        *)
RemoveFormerMembers(l, configuration, members) ==
    LET others == Replica \ Followers(l, configuration, members)
    IN  /\ reported' = [reported EXCEPT ![l] = Reset(@, others, 0)]
        /\ startedAt' = [startedAt EXCEPT ![l] = Reset(@, others, 0)]

(* A member that may lead keeps its items, whatever its next role: the change may be abandoned.  *)
KeepsItems(l, r) == MayLead(r, Configuration(log[l]))

StoresItems(l, r) ==
    \/ KeepsItems(l, r)
    \/ (IF wanted[l][r] = "NONE" THEN RoleOf(r, Configuration(log[l])) ELSE wanted[l][r]) # "LOG"

(* A LogStart in flight will discard a store that ends below it.                                 *)
ValidFlushedLsn(l, r) == IF flushed[r] < startedAt[l][r] THEN 0 ELSE flushed[r]

Reported(l, r) == Max(IF StoresItems(l, r) THEN reported[l][r] ELSE 0, ValidFlushedLsn(l, r))

(* A follower reports what its store has flushed; 0 where it has no items.                       *)
Report(l, r) ==
    /\ leads[l] # NONE
    /\ votes[r]
    /\ promised[r] = leads[l]
    /\ r \in FollowersOf(l)
    /\ reported' = [reported EXCEPT ![l][r] = Reported(l, r)]
    /\ UNCHANGED <<membership, promised, log, base, store, leads, wanted, startedAt, sending,
                   accepted, chosen>>

(***************************************************************************)
(* The log, and changes of members.                                        *)
(***************************************************************************)
BallotStart(b) == Cardinality({lsn \in 1..Len(proposed[b]) : proposed[b][lsn].ballot # b}) + 1

Appends(l, configuration) ==
    LET own == Append(log[l], Entry(leads[l], configuration))
    IN  /\ Len(own) <= MaxLsn
        /\ MayLead(l, Configuration(log[l])) \* else it leaves as soon as that is committed
        /\ log' = [log EXCEPT ![l] = own]
        /\ proposed' = [proposed EXCEPT ![leads[l]] = own]
        /\ accepted' = [accepted EXCEPT ![l][leads[l]] = Len(own)]
        /\ UNCHANGED <<membership, promised, base, store, leads, wanted, announced, truncateLsns,
                       starts, chosen>>

Commands(entries) ==
    {lsn \in 2..Len(entries) : entries[lsn] = Entry(entries[lsn - 1].ballot, <<>>)}

Propose(l) ==
    /\ leads[l] # NONE
    /\ Cardinality(Commands(log[l])) < MaxCommands
    /\ Appends(l, <<>>)
    /\ UNCHANGED progress

HasStorageMember(members) == \E r \in Replica : members[r] = "STORAGE"

(* The leader may be asked for other members at any time, also to abandon a change.              *)
ChangeMembers(l, members) ==
    /\ leads[l] # NONE
    /\ HasStorageMember(members)
    /\ wanted' = [wanted EXCEPT ![l] = members]
    /\ RemoveFormerMembers(l, Configuration(log[l]), members)
    /\ UNCHANGED <<membership, promised, log, base, store, leads, sending, accepted, chosen>>

HasReportedItems(l, r) == reported[l][r] > 0

(* Before a member votes in a new role, it has the current configuration, and the items if it    *)
(* needs them.                                                                                   *)
CatchesUp(l, r) ==
    r \in Voters(wanted[l]) /\ Configuration(log[l])[1][r] # wanted[l][r] =>
        /\ accepted[r][leads[l]] >= Max(ConfigurationLsn(log[l]), 1)
        /\ wanted[l][r] = "STORAGE" => HasReportedItems(l, r)

(* A storage member knows that it is one. Its log ends in this ballot, and not below the         *)
(* truncation point.                                                                             *)
MayTakeOver(l, r) ==
    LET b == leads[l]
    IN  accepted[r][b] >= Highest({ConfigurationLsn(log[l]), BallotStart(b), truncateLsns[b]})

HasNextLeader(l) ==
    \E r \in Replica : Last(Configuration(log[l]))[r] = "STORAGE" /\ (r = l \/ MayTakeOver(l, r))

MayEndJoint(l) == HasNextLeader(l)

ProposeConfiguration(l) ==
    LET present == Configuration(log[l])
        next == IF Len(present) = 2 THEN <<present[2]>> ELSE <<present[1], wanted[l]>>
    IN  /\ leads[l] # NONE
        /\ announced[leads[l]] >= Max(BallotStart(leads[l]), ConfigurationLsn(log[l]))
        /\ IF Len(present) = 2 THEN MayEndJoint(l)
           ELSE wanted[l] # present[1] /\ \A r \in Replica \ {l} : CatchesUp(l, r)
        /\ Appends(l, next)
        /\ RemoveFormerMembers(l, next, wanted[l])

Follows(r, b) ==
    /\ Owner(b) # r
    /\ b >= promised[r]
    /\ promised' = [promised EXCEPT ![r] = b]
    /\ EndLeadership(r)

(* An Accept brings the log up to some entry of the leader's. What the leader has truncated may  *)
(* come as well: late, or from its files.                                                        *)
OnAccept(r, b, lsn) ==
    /\ votes[r]
    /\ lsn <= Len(proposed[b])
    /\ Follows(r, b)
    /\ log' = [log EXCEPT ![r] = IF Reaches(@, proposed[b], lsn) THEN @ ELSE Prefix(proposed[b], lsn)]
    /\ accepted' = [accepted EXCEPT ![r][b] = Max(@, lsn)]
    /\ UNCHANGED <<membership, base, store, sending, chosen>>

(* Once the last configuration is committed, former members forget their replicas. A successor   *)
(* that had only the joint one would still need their votes.                                     *)
MayCommit(l) == MayLead(l, Configuration(log[l])) \/ HasNextLeader(l)

AdvanceCommit(l, lsn) ==
    LET b == leads[l]
    IN  /\ b # NONE
        /\ lsn > announced[b]
        /\ IsQuorum({r \in Replica : accepted[r][b] >= lsn}, Configuration(log[l]))
        /\ lsn >= BallotStart(b)
        /\ MayCommit(l)
        /\ announced' = [announced EXCEPT ![b] = lsn]
        /\ chosen' = IF lsn > Len(chosen) THEN Prefix(log[l], lsn) ELSE chosen
        /\ UNCHANGED <<membership, promised, log, base, store, leadership, proposed, truncateLsns,
                       starts, accepted>>

(* A node learns that it is not a member at some committed LSN, and knows no later               *)
(* configuration. It deletes its log and its items.                                              *)
Forget(r, lsn) ==
    LET own == ConfigurationLsn(log[r])
    IN  /\ votes[r]
        /\ lsn <= Len(chosen)
        /\ RoleOf(r, Configuration(Prefix(chosen, lsn))) = "NONE"
        /\ BallotAt(log[r], own) <= BallotAt(chosen, lsn)
        /\ BallotAt(log[r], own) = BallotAt(chosen, lsn) => own <= lsn
        /\ votes' = [votes EXCEPT ![r] = FALSE]
        /\ needed' = [needed EXCEPT ![r] = lsn]
        /\ log' = [log EXCEPT ![r] = <<>>]
        /\ base' = [base EXCEPT ![r] = 0]
        /\ hasItems' = [hasItems EXCEPT ![r] = FALSE]
        /\ flushed' = [flushed EXCEPT ![r] = 0]
        /\ accepted' = [accepted EXCEPT ![r] = [b \in Ballot |-> 0]]
        /\ EndLeadership(r)
        /\ UNCHANGED <<promised, sending, chosen>>

(***************************************************************************)
(* Stores and log truncation.                                              *)
(***************************************************************************)
OnFlushed(r, lsn) ==
    /\ hasItems[r]
    /\ lsn > flushed[r]
    /\ lsn <= CommittedAt(r)
    /\ flushed' = [flushed EXCEPT ![r] = lsn]
    /\ UNCHANGED <<membership, promised, log, base, hasItems, leadership, sending, accepted, chosen>>

Stores(l) == {l} \cup {r \in FollowersOf(l) : StoresItems(l, r)}

(* How far two stores have flushed, or the only one; one of them at a member that may lead.      *)
FlushedByTwo(l) ==
    LET stores == Stores(l)
        at(r) == IF r = l THEN flushed[l] ELSE reported[l][r]
        isEnough(reached) == /\ Cardinality(reached) >= Min(2, Cardinality(stores))
                             /\ \E r \in reached : MayLead(r, Configuration(log[l]))
    IN  Highest({0} \cup {lsn \in {at(r) : r \in stores} : isEnough({r \in stores : at(r) >= lsn})})

(* The leader allows truncation, even if members lag.                                            *)
Truncate(l, lsn) ==
    /\ leads[l] # NONE
    /\ lsn > truncateLsns[leads[l]]
    /\ lsn <= Min(FlushedByTwo(l), announced[leads[l]])
    /\ MayLead(l, Configuration(log[l]))
    /\ truncateLsns' = [truncateLsns EXCEPT ![leads[l]] = lsn]
    /\ UNCHANGED <<membership, promised, log, base, store, leadership, proposed, announced, starts,
                   accepted, chosen>>

(* A replica with items truncates no more than it has flushed; one without relies on those of    *)
(* others.                                                                                       *)
TruncatableLsn(r) ==
    Min(Highest({truncateLsns[b] : b \in Ballot}), IF hasItems[r] THEN flushed[r] ELSE CommittedAt(r))

TruncateTo(r, lsn) ==
    /\ lsn > base[r]
    /\ lsn <= TruncatableLsn(r)
    /\ base' = [base EXCEPT ![r] = lsn]
    /\ UNCHANGED <<membership, promised, log, store, leadership, sending, accepted, chosen>>

(***************************************************************************)
(* Followers that have no log, or one that ends below the truncation       *)
(* point.                                                                  *)
(***************************************************************************)
(* The leader sends a log replica the LSN from which its log continues.                          *)
StartLog(l, r, lsn) ==
    /\ leads[l] # NONE
    /\ r \in FollowersOf(l)
    /\ ~StoresItems(l, r)
    /\ lsn \in base[l]..announced[leads[l]]
    /\ starts' = starts \cup {<<r, leads[l], lsn>>}
    /\ reported' = [reported EXCEPT ![l][r] = 0]
    /\ startedAt' = [startedAt EXCEPT ![l][r] = Max(@, lsn)]
    /\ UNCHANGED <<membership, promised, log, base, store, leads, wanted, proposed, announced,
                   truncateLsns, accepted, chosen>>

(* The log continues above a committed entry; what it holds above that entry stays.              *)
ContinueAbove(r, b, lsn) ==
    /\ lsn >= Max(base[r], needed[r])
    /\ hasItems[r] => lsn > flushed[r]
    /\ Follows(r, b)
    /\ votes' = [votes EXCEPT ![r] = TRUE]
    /\ needed' = [needed EXCEPT ![r] = 0]
    /\ log' = [log EXCEPT ![r] = IF Reaches(@, proposed[b], lsn) THEN @ ELSE Prefix(proposed[b], lsn)]
    /\ base' = [base EXCEPT ![r] = lsn]
    /\ accepted' = [accepted EXCEPT ![r][b] = Max(@, lsn)]
    /\ UNCHANGED <<sending, chosen>>

(* Items that the log cannot bring up to date any more are discarded.                            *)
OnLogStart(r, b, lsn) ==
    /\ <<r, b, lsn>> \in starts
    /\ ContinueAbove(r, b, lsn)
    /\ hasItems' = [hasItems EXCEPT ![r] = FALSE]
    /\ flushed' = [flushed EXCEPT ![r] = 0]

(* All others get a snapshot of what the leader has applied.                                     *)
OnSnapshotInstalled(r, b, lsn) ==
    /\ leads[Owner(b)] = b
    /\ r \in FollowersOf(Owner(b))
    /\ StoresItems(Owner(b), r)
    /\ lsn \in 1..announced[b]
    /\ ContinueAbove(r, b, lsn)
    /\ hasItems' = [hasItems EXCEPT ![r] = TRUE]
    /\ flushed' = [flushed EXCEPT ![r] = lsn]

(***************************************************************************)
(* The behaviour. In the models a replica flushes all that it can, and     *)
(* truncates as soon as it may. Only one that lags is sent a LogStart or a *)
(* snapshot. No future member learns of an earlier removal: module         *)
(* Reconfiguration shows that this is safe, but it costs a vote, as if the *)
(* node were down.                                                         *)
(***************************************************************************)
Lags(l, r) == ~votes[r] \/ ~Reaches(log[r], log[l], base[l])
Leaders == {r \in Replica : leads[r] # NONE}
IsFollower(r) == \E l \in Leaders : r \in FollowersOf(l)

Truncating == {r \in Replica : TruncatableLsn(r) > base[r]}

Next ==
    IF Truncating # {} THEN TruncateTo(Highest(Truncating), TruncatableLsn(Highest(Truncating))) ELSE
    \/ \E b \in Ballot : proposed[b] = <<>> /\ \E Q \in SUBSET Replica : Lead(Owner(b), b, Q)
    \/ \E l \in Leaders :
         \/ Propose(l)
         \/ \E members \in Wanted \ {wanted[l]} : ChangeMembers(l, members)
         \/ ProposeConfiguration(l)
         \/ \E lsn \in 1..Len(log[l]) : AdvanceCommit(l, lsn)
         \/ Truncate(l, Min(FlushedByTwo(l), announced[leads[l]]))
         \/ \E r \in Replica \ {l} :
              \/ reported[l][r] # flushed[r] /\ Report(l, r)
              \/ Lags(l, r) /\ StartLog(l, r, Max(base[l], needed[r]))
              \/ (Lags(l, r) \/ ~hasItems[r]) /\ OnSnapshotInstalled(r, leads[l], announced[leads[l]])
    \/ \E r \in Replica :
         \/ \E b \in Ballot : \E lsn \in (accepted[r][b] + 1)..Len(proposed[b]) : OnAccept(r, b, lsn)
         \/ OnFlushed(r, CommittedAt(r))
         \/ ~IsFollower(r) /\ Forget(r, Len(chosen))
    \/ \E start \in starts : OnLogStart(start[1], start[2], start[3])

Spec == Init /\ [][Next]_vars

(***************************************************************************)
(* Properties.                                                             *)
(***************************************************************************)
Agreement ==
    \A l \in Replica : leads[l] # NONE => Reaches(log[l], chosen, announced[leads[l]])

(* These nodes have a store, and all that is committed above what it has flushed.                *)
CanRebuild(nodes) ==
    \E s \in nodes :
        /\ hasItems[s]
        /\ \A lsn \in (flushed[s] + 1)..Len(chosen) :
             \E r \in nodes : base[r] < lsn /\ Reaches(log[r], chosen, lsn)

Recoverable == CanRebuild(Replica)

(* Holds for a group that always has two storage members, and loses no store by a change.        *)
SurvivesOneDiskLoss == \A lost \in Replica : CanRebuild(Replica \ {lost})

(* If all nodes restart and reach each other, one that has the items can be elected.             *)
SomeMemberCanLead ==
    \E c \in Replica : \E others \in SUBSET (Replica \ {c}) : \E best \in others \cup {c} :
        IsElected(c, others \cup {c}, best, flushed[c])

(* A replica has the items if it holds a configuration in which it is and stays a storage        *)
(* member.                                                                                       *)
StorageMembersHaveItems ==
    \A l \in Replica : leads[l] # NONE =>
        \A r \in Replica :
            /\ Last(Configuration(log[l]))[r] = "STORAGE"
            /\ promised[r] = leads[l]
            /\ Reaches(log[r], log[l], ConfigurationLsn(log[l]))
            => hasItems[r]
=============================================================================
