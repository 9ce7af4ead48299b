-------------------------- MODULE Reconfiguration --------------------------
(***************************************************************************)
(* How the members of a group change.                                      *)
(*                                                                         *)
(* A configuration is a log entry. It is either one set of members, or     *)
(* joint: the members and their successors. It takes effect at a replica   *)
(* as soon as it is in the log, committed or not, and a quorum is a        *)
(* majority of each set. A leader goes from one set to a joint             *)
(* configuration, and then to the successors. A candidate needs a quorum   *)
(* of, and must belong to, the configuration of the log that it adopts,    *)
(* which may differ from the one it had when it sent its Prepare.          *)
(*                                                                         *)
(* A removed member is notified. It forgets its log and the lease that it  *)
(* granted, but keeps its promise and the LSN of the configuration that    *)
(* removed it. It votes again once it has a snapshot up to that LSN: with  *)
(* a shorter log it could help elect a candidate that has missed the       *)
(* change. A node that never had a replica joins in the same way, with any *)
(* snapshot. A node that misses its removal continues with its old state,  *)
(* and may start elections.                                                *)
(*                                                                         *)
(* A promise is lost only with the disk. The node is then admitted as in   *)
(* module Rebuilding, after all members have confirmed the leader's        *)
(* ballot, even if it is not yet a member itself. A removed candidate is   *)
(* not asked, and may still hold a promise from before the loss. So it     *)
(* becomes a member again only after it has confirmed the leader's log up  *)
(* to the last configuration, which shows that it is not a candidate in a  *)
(* higher ballot.                                                          *)
(*                                                                         *)
(* A node grants leases for all its groups at once, and keeps doing so     *)
(* after it has forgotten one of them. So a lease counts only if it came   *)
(* with a confirmation of the entry that made the node a member. A node    *)
(* with that entry ignores earlier removals, and therefore does not forget *)
(* the lease.                                                              *)
(*                                                                         *)
(* Phases 1 and 2 are those of module Replication, with the same names,    *)
(* but simplified: writes are durable at once, the best log is adopted in  *)
(* one step, and only configurations and the first entries of ballots are  *)
(* proposed.                                                               *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
    Replica,    \* the nodes that are ever members: numbers
    First,      \* the members at the start: a committed record of the system group
    Ballot,     \* 1..n
    Owner(_),
    Wanted,     \* model bound: the sets of members that leaders are asked for
    MaxLsn,     \* model bound: the longest log
    Losing,     \* model bound: nodes that lose their disks, once each
    Leasing     \* whether leases are granted

NONE == 0

Max(a, b) == IF a > b THEN a ELSE b
Min(a, b) == IF a < b THEN a ELSE b
Prefix(s, n) == SubSeq(s, 1, n)
IsPrefix(s, t) == Len(s) <= Len(t) /\ Prefix(t, Len(s)) = s

IsMajority(Q, members) == 2 * Cardinality(Q \cap members) > Cardinality(members)

(* A configuration is <<members>>, or a joint one: <<members, successors>>.                      *)
IsQuorum(Q, configuration) ==
    \A voterSet \in DOMAIN configuration : IsMajority(Q, configuration[voterSet])
All(configuration) == UNION {configuration[voterSet] : voterSet \in DOMAIN configuration}

(* Entries are [ballot, configuration]; a ballot's first entry has none.                         *)
Entry(b, configuration) == [ballot |-> b, configuration |-> configuration]
BallotAt(entries, lsn) == IF lsn = 0 THEN NONE ELSE entries[lsn].ballot
LastBallotOf(entries) == BallotAt(entries, Len(entries))

(* The last configuration of a log is in force; at 0 are the first members.                      *)
ConfigurationAt(entries, lsn) == IF lsn = 0 THEN <<First>> ELSE entries[lsn].configuration
ConfigurationLsns(entries) ==
    {0} \cup {lsn \in 1..Len(entries) : entries[lsn].configuration # <<>>}
ConfigurationLsn(entries) ==
    CHOOSE lsn \in ConfigurationLsns(entries) :
        \A other \in ConfigurationLsns(entries) : other <= lsn
Configuration(entries) == ConfigurationAt(entries, ConfigurationLsn(entries))
Members(entries) == All(Configuration(entries))

VARIABLES
    incarnation, \* of each node; it changes when the node loses its disk
    votes,       \* whether its replica takes part
    joins,       \* whether it takes part with the next snapshot, and needs no admission
    needed,      \* the LSN that this snapshot must reach
    promised,
    log,
    leaseBallot, \* the ballot in which it grants a lease, or NONE
    leads,       \* the ballot in which it leads, or NONE
    committed,   \* at a leader
    holds,       \* the followers on whose leases a leader relies
    \* ---- messages
    prepared,    \* ballots for which a Prepare was sent
    promises,    \* <<from, ballot, its log>>, while the ballot has no leader
    proposed,    \* by ballot: the log of its leader, empty before there was one
    accepted,    \* by node and ballot: the highest LSN confirmed, by whatever replica
    granted,     \* likewise: the highest that came with a lease; 0 where that was withdrawn
    confirmed,   \* <<from, ballot, who asks>>: answers to the current request
    admits,      \* <<ballot, who asked, in which incarnation, the end of the leader's log>>
    \* ----
    chosen       \* the longest log that any leader has committed

replica == <<incarnation, votes, joins, needed, log>>
leadership == <<leads, committed, holds>>
phases == <<prepared, promises, proposed, accepted, granted>>
vars == <<replica, promised, leaseBallot, leadership, phases, confirmed, admits, chosen>>

Init ==
    /\ incarnation = [r \in Replica |-> 1]
    /\ votes = [r \in Replica |-> r \in First]
    /\ joins = [r \in Replica |-> r \notin First]
    /\ needed = [r \in Replica |-> 0]
    /\ promised = [r \in Replica |-> NONE]
    /\ log = [r \in Replica |-> <<>>]
    /\ leaseBallot = [r \in Replica |-> NONE]
    /\ leads = [r \in Replica |-> NONE]
    /\ committed = [r \in Replica |-> 0]
    /\ holds = [r \in Replica |-> {}]
    /\ prepared = {}
    /\ promises = {}
    /\ proposed = [b \in Ballot |-> <<>>]
    /\ accepted = [r \in Replica |-> [b \in Ballot |-> 0]]
    /\ granted = [r \in Replica |-> [b \in Ballot |-> 0]]
    /\ confirmed = {}
    /\ admits = {}
    /\ chosen = <<>>

(***************************************************************************)
(* The end of a replica.                                                   *)
(***************************************************************************)
EndLeadership(r) ==
    /\ leads' = [leads EXCEPT ![r] = NONE]
    /\ committed' = [committed EXCEPT ![r] = 0]
    /\ holds' = [holds EXCEPT ![r] = {}]

(* The node's leases still bind it, through the restart wait of module Leases.                   *)
LoseDisk(r) ==
    /\ r \in Losing
    /\ incarnation[r] = 1
    /\ incarnation' = [incarnation EXCEPT ![r] = 2]
    /\ votes' = [votes EXCEPT ![r] = FALSE]
    /\ joins' = [joins EXCEPT ![r] = FALSE]
    /\ needed' = [needed EXCEPT ![r] = 0]
    /\ promised' = [promised EXCEPT ![r] = NONE]
    /\ log' = [log EXCEPT ![r] = <<>>]
    /\ EndLeadership(r)
    /\ granted' = [granted EXCEPT ![r] = [b \in Ballot |-> 0]]
    /\ UNCHANGED <<leaseBallot, prepared, promises, proposed, accepted, confirmed, admits, chosen>>

(* Whether the member's log has a later configuration than the one that removed it.              *)
IsLate(r, lsn) ==
    LET own == ConfigurationLsn(log[r])
        ballot == BallotAt(log[r], own)
    IN  \/ ballot > BallotAt(chosen, lsn)
        \/ ballot = BallotAt(chosen, lsn) /\ own > lsn

(* A removed replica leaves its promise, and the LSN that the next replica must reach. An empty  *)
(* replica has no configuration by which to recognize a late message.                            *)
KeptPromise(r) == promised[r]
KeptLsn(r, lsn) == Max(needed[r], lsn)
JoinsAgain(r) == TRUE

(* The last configuration of some committed prefix excludes the node, and the node is notified:  *)
(* at any time, any number of times, by any node.                                                *)
Forget(r) ==
    /\ votes[r] \/ joins[r]
    /\ \E lsn \in 0 .. Len(chosen) :
         /\ r \notin All(Configuration(SubSeq(chosen, 1, lsn)))
         /\ ~IsLate(r, lsn)
         /\ votes[r] \/ KeptLsn(r, lsn) # needed[r]
         /\ needed' = [needed EXCEPT ![r] = KeptLsn(r, lsn)]
    /\ votes' = [votes EXCEPT ![r] = FALSE]
    /\ joins' = [joins EXCEPT ![r] = JoinsAgain(r)]
    /\ promised' = [promised EXCEPT ![r] = KeptPromise(r)]
    /\ log' = [log EXCEPT ![r] = <<>>]
    /\ leaseBallot' = [leaseBallot EXCEPT ![r] = NONE]
    /\ EndLeadership(r)
    /\ UNCHANGED <<incarnation, phases, confirmed, admits, chosen>>

(***************************************************************************)
(* Leases, without clocks, as in Replication. Here a follower is bound     *)
(* only as long as it knows of its lease.                                  *)
(***************************************************************************)
LeaseConfiguration(l) == Configuration(log[l])

HoldsLease(l) ==
    /\ Leasing
    /\ leads[l] # NONE
    /\ IsQuorum({l} \cup holds[l], LeaseConfiguration(l))

BoundByLease(r, candidate) ==
    \E l \in Replica \ {candidate} : r \in holds[l] /\ leaseBallot[r] = leads[l]

(* The LSN of the entry that added a member; 0 if it always was one.                             *)
MemberFrom(entries, r) ==
    LET changes == ConfigurationLsns(entries)
        since == {lsn \in changes : \A later \in changes :
                      later >= lsn => r \in All(ConfigurationAt(entries, later))}
    IN  CHOOSE lsn \in since : \A other \in since : lsn <= other

(* A lease counts from this confirmation on.                                                     *)
LeaseFromLsn(l, r) == MemberFrom(log[l], r)

Renew(l, r) ==
    /\ Leasing
    /\ leads[l] # NONE
    /\ r \in Members(log[l]) \ holds[l]
    /\ granted[r][leads[l]] # 0
    /\ granted[r][leads[l]] >= LeaseFromLsn(l, r)
    /\ holds' = [holds EXCEPT ![l] = @ \cup {r}]
    /\ UNCHANGED <<replica, promised, leaseBallot, leads, committed, phases, confirmed, admits,
                   chosen>>

LeaseEnds(l, r) ==
    /\ r \in holds[l]
    /\ holds' = [holds EXCEPT ![l] = @ \ {r}]
    /\ UNCHANGED <<replica, promised, leaseBallot, leads, committed, phases, confirmed, admits,
                   chosen>>

(* A replica does not withdraw a lease that it has forgotten.                                    *)
Withdrawn(r) ==
    IF leaseBallot[r] = NONE THEN granted ELSE [granted EXCEPT ![r][leaseBallot[r]] = 0]

(***************************************************************************)
(* Phase 1.                                                                *)
(***************************************************************************)
Promise(r, b) ==
    /\ promised' = [promised EXCEPT ![r] = b]
    /\ EndLeadership(r)

WithdrawLease(r) ==
    /\ leaseBallot' = [leaseBallot EXCEPT ![r] = NONE]
    /\ granted' = Withdrawn(r)

(* No two incarnations of a node use the same ballot.                                            *)
Prepare(c, b) ==
    /\ Owner(b) = c
    /\ votes[c]
    /\ c \in Members(log[c])
    /\ b > promised[c]
    /\ b \notin prepared
    /\ ~BoundByLease(c, c)
    /\ Promise(c, b)
    /\ WithdrawLease(c)
    /\ prepared' = prepared \cup {b}
    /\ promises' = promises \cup {<<c, b, log[c]>>}
    /\ UNCHANGED <<replica, proposed, accepted, confirmed, admits, chosen>>

MayPromise(r) == votes[r]

(* Every voting replica answers, member or not: the candidate's log may be the older one.        *)
OnPrepare(r, b) ==
    LET c == Owner(b)
    IN  /\ r # c
        /\ b \in prepared
        /\ MayPromise(r)
        /\ b > promised[r]
        /\ ~BoundByLease(r, c)
        /\ ~HoldsLease(r)
        /\ Promise(r, b)
        /\ WithdrawLease(r)
        /\ promises' = IF proposed[b] = <<>> THEN promises \cup {<<r, b, log[r]>>} ELSE promises
        /\ UNCHANGED <<replica, prepared, proposed, accepted, confirmed, admits, chosen>>

IsBetter(a, b) == \/ LastBallotOf(a) > LastBallotOf(b)
                  \/ LastBallotOf(a) = LastBallotOf(b) /\ Len(a) > Len(b)

(* The promises must form a quorum in the configuration of the adopted log.                      *)
IsElectedBy(c, voters, adopted) == IsQuorum(voters, Configuration(adopted))

(* A candidate that was removed gives up.                                                        *)
MayLead(c, adopted) == c \in Members(adopted)

Lead(c) ==
    LET b == promised[c]
        given == {p \in promises : p[2] = b}
    IN  /\ b # NONE
        /\ Owner(b) = c
        /\ votes[c]
        /\ proposed[b] = <<>>
        /\ \E asked \in SUBSET given :
             /\ <<c, b, log[c]>> \in asked
             /\ \E best \in asked :
                  /\ \A other \in asked : ~IsBetter(other[3], best[3])
                  /\ IsElectedBy(c, {p[1] : p \in asked}, best[3])
                  /\ MayLead(c, best[3])
                  /\ LET own == Append(best[3], Entry(b, <<>>))
                     IN  /\ Len(own) <= MaxLsn
                         /\ log' = [log EXCEPT ![c] = own]
                         /\ proposed' = [proposed EXCEPT ![b] = own]
                         /\ accepted' = [accepted EXCEPT ![c][b] = Len(own)]
        /\ leads' = [leads EXCEPT ![c] = b]
        /\ promises' = promises \ given
        /\ UNCHANGED <<incarnation, votes, joins, needed, promised, leaseBallot, committed, holds,
                       prepared, granted, confirmed, admits, chosen>>

(***************************************************************************)
(* Phase 2.                                                                *)
(***************************************************************************)
BallotStart(b) == CHOOSE lsn \in 1..Len(proposed[b]) :
    proposed[b][lsn].ballot = b /\ \A i \in 1..(lsn - 1) : proposed[b][i].ballot # b

(* A leader may know that from before it began to lead.                                          *)
LastChangeIsCommitted(l) == IsPrefix(Prefix(log[l], ConfigurationLsn(log[l])), chosen)

(* From one set to a joint configuration, and from there to the successors.                      *)
NextConfigurations(old) ==
    IF Len(old) = 2 THEN {<<old[2]>>} ELSE {<<old[1], new>> : new \in Wanted \ {old[1]}}

(* A new member has what the leader had when its last configuration was proposed, or more.       *)
CatchesUp(l, r) == accepted[r][leads[l]] >= Max(ConfigurationLsn(log[l]), 1)

ProposeConfiguration(l, configuration) ==
    LET own == Append(log[l], Entry(leads[l], configuration))
    IN  /\ leads[l] # NONE
        /\ Len(own) <= MaxLsn
        /\ LastChangeIsCommitted(l)
        /\ \A r \in All(configuration) \ Members(log[l]) : CatchesUp(l, r)
        /\ log' = [log EXCEPT ![l] = own]
        /\ proposed' = [proposed EXCEPT ![leads[l]] = own]
        /\ accepted' = [accepted EXCEPT ![l][leads[l]] = Len(own)]
        /\ holds' = [holds EXCEPT ![l] = @ \cap All(configuration)]
        /\ UNCHANGED <<incarnation, votes, joins, needed, promised, leaseBallot, leads, committed,
                       prepared, promises, granted, confirmed, admits, chosen>>

(* An Accept brings any follower's log up to some entry of the leader's.                         *)
OnAccept(r, b) ==
    /\ Owner(b) # r
    /\ votes[r]
    /\ b >= promised[r]
    /\ \E lsn \in 1..Len(proposed[b]) :
         LET upTo == Prefix(proposed[b], lsn)
         IN  /\ \/ b > promised[r]
                \/ ~IsPrefix(upTo, log[r])
                \/ Leasing /\ granted[r][b] < lsn
             /\ log' = [log EXCEPT ![r] = IF IsPrefix(upTo, @) THEN @ ELSE upTo]
             /\ accepted' = [accepted EXCEPT ![r][b] = Max(@, lsn)]
             /\ granted' =
                    IF Leasing THEN [Withdrawn(r) EXCEPT ![r][b] = Max(granted[r][b], lsn)]
                    ELSE granted
    /\ leaseBallot' = IF Leasing THEN [leaseBallot EXCEPT ![r] = b] ELSE leaseBallot
    /\ IF b > promised[r] THEN Promise(r, b) ELSE UNCHANGED <<promised, leadership>>
    /\ UNCHANGED <<incarnation, votes, joins, needed, prepared, promises, proposed, confirmed,
                   admits, chosen>>

(* Copies are counted in the last configuration of the leader's log, those of earlier replicas   *)
(* as well.                                                                                      *)
AdvanceCommit(l) ==
    LET b == leads[l]
    IN  /\ b # NONE
        /\ \E lsn \in (committed[l] + 1)..Len(log[l]) :
             /\ lsn >= BallotStart(b)
             /\ IsQuorum({r \in Replica : accepted[r][b] >= lsn}, Configuration(log[l]))
             /\ committed' = [committed EXCEPT ![l] = lsn]
             /\ chosen' = IF lsn > Len(chosen) THEN Prefix(log[l], lsn) ELSE chosen
        /\ UNCHANGED <<replica, promised, leaseBallot, leads, holds, phases, confirmed, admits>>

(***************************************************************************)
(* Replicas without a log.                                                 *)
(***************************************************************************)
IsLost(c) == ~votes[c] /\ ~joins[c]

WasAdmitted(b, c) == \E sent \in admits : sent[1] = b /\ sent[2] = c /\ sent[3] = incarnation[c]

(* Asked by the leader of b on behalf of c, a member confirms that its promise is b. *)
Confirm(r, b, c) ==
    /\ IsLost(c)
    /\ r \notin {c, Owner(b)}
    /\ leads[Owner(b)] = b
    /\ r \in Members(log[Owner(b)])
    /\ ~WasAdmitted(b, c)
    /\ votes[r]
    /\ promised[r] = b
    /\ confirmed' = confirmed \cup {<<r, b, c>>}
    /\ UNCHANGED <<replica, promised, leaseBallot, leadership, phases, admits, chosen>>

HaveConfirmed(l, c) == {l} \cup {r \in Replica : <<r, leads[l], c>> \in confirmed}
MayAdmit(l, c) == Members(log[l]) \ {c} \subseteq HaveConfirmed(l, c)

Admit(l, c) ==
    /\ IsLost(c)
    /\ leads[l] # NONE
    /\ ~WasAdmitted(leads[l], c)
    /\ MayAdmit(l, c)
    /\ admits' = admits \cup {<<leads[l], c, incarnation[c], Len(log[l])>>}
    /\ confirmed' = {answer \in confirmed : answer[2] # leads[l] \/ answer[3] # c}
    /\ UNCHANGED <<replica, promised, leaseBallot, leadership, phases, chosen>>

IsRebuiltBy(c, b, lsn) ==
    IF joins[c] THEN lsn >= needed[c]
    ELSE \E sent \in admits : sent[1] = b /\ sent[2] = c /\ sent[3] = incarnation[c] /\ lsn >= sent[4]

(* A snapshot has only what is committed.                                                        *)
OnSnapshotInstalled(c, b) ==
    /\ ~votes[c]
    /\ proposed[b] # <<>>
    /\ b >= promised[c]
    /\ \E lsn \in 0..Len(chosen) :
         /\ IsPrefix(Prefix(chosen, lsn), proposed[b])
         /\ IsRebuiltBy(c, b, lsn)
         /\ log' = [log EXCEPT ![c] = Prefix(chosen, lsn)]
         /\ accepted' = [accepted EXCEPT ![c][b] = Max(@, lsn)]
    /\ promised' = [promised EXCEPT ![c] = b]
    /\ votes' = [votes EXCEPT ![c] = TRUE]
    /\ joins' = [joins EXCEPT ![c] = FALSE]
    /\ needed' = [needed EXCEPT ![c] = 0]
    /\ confirmed' = {answer \in confirmed : answer[3] # c}
    /\ UNCHANGED <<incarnation, leaseBallot, leadership, prepared, promises, proposed, granted,
                   admits, chosen>>

Next ==
    \/ \E r \in Replica : LoseDisk(r) \/ Forget(r)
    \/ \E r \in Replica, b \in Ballot :
         Prepare(r, b) \/ OnPrepare(r, b) \/ OnAccept(r, b) \/ OnSnapshotInstalled(r, b)
    \/ \E l \in Replica : Lead(l) \/ AdvanceCommit(l)
    \/ \E l \in Replica : \E configuration \in NextConfigurations(Configuration(log[l])) :
         ProposeConfiguration(l, configuration)
    \/ \E r, c \in Replica, b \in Ballot : Confirm(r, b, c)
    \/ \E l, c \in Replica : Admit(l, c)
    \/ \E l, r \in Replica : Renew(l, r) \/ LeaseEnds(l, r)

Spec == Init /\ [][Next]_vars

(* The committed prefixes of all leaders agree.                                                  *)
Agreement ==
    \A l \in Replica : LET both == Min(committed[l], Len(chosen))
                       IN  leads[l] # NONE => Prefix(log[l], both) = Prefix(chosen, both)

(* What was committed is in the log of every leader of a higher ballot.                          *)
LeadersAreComplete ==
    \A l \in Replica :
        leads[l] # NONE /\ LastBallotOf(chosen) < leads[l] => IsPrefix(chosen, log[l])

(* It is also in every log that an election in a new highest ballot could adopt.                 *)
NextLeaderIsComplete ==
    \A voters \in SUBSET {r \in Replica : votes[r]} : \A best \in voters :
        /\ \A other \in voters : ~IsBetter(log[other], log[best])
        /\ IsQuorum(voters, Configuration(log[best]))
        => IsPrefix(chosen, log[best])

(* Where no disk is lost, a majority of the members has what was committed. While a joint        *)
(* configuration ends it may be one of the set that stays.                                       *)
NoAcknowledgedWriteLost ==
    LET configuration == Configuration(chosen)
    IN  \E voterSet \in DOMAIN configuration :
            IsMajority({r \in Replica : votes[r] /\ IsPrefix(chosen, log[r])}, configuration[voterSet])

OneLeaseHolder == \A l, k \in Replica : HoldsLease(l) /\ HoldsLease(k) => l = k
=============================================================================
