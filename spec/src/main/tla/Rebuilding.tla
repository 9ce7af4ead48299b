----------------------------- MODULE Rebuilding -----------------------------
(***************************************************************************)
(* How a member whose disk is lost comes back under its old identity, with *)
(* an empty log and no memory of what it promised, accepted or granted.    *)
(*                                                                         *)
(* Until it is admitted it has no vote: it does not promise, accept or     *)
(* grant leases. It sends a request with its incarnation to the leader of  *)
(* a ballot. The leader admits it once every other member has confirmed,   *)
(* after the request arrived, that its promise is still exactly this       *)
(* ballot. Then no election in a higher ballot remains that could count a  *)
(* promise from before the loss. The admission carries the end of the      *)
(* leader's log, committed or not, because the leader may count lost       *)
(* copies. The member votes again once it durably holds the leader's log   *)
(* up to there and has promised the leader's ballot.                       *)
(*                                                                         *)
(* A candidate may forget its ballot, because it lost its disk or its own  *)
(* promise was not yet durable, and reuse it. So a promise names the       *)
(* incarnation whose Prepare it answers, and counts in no other.           *)
(*                                                                         *)
(* One member at a time lacks its log; others may restart with theirs.     *)
(* Phases 1 and 2 are those of module Replication, with the same names,    *)
(* but simplified: all writes except a candidate's own promise are durable *)
(* at once, and adopting the best log and copying the leader's log are one *)
(* step each.                                                              *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
    Replica,        \* the members of the group: numbers
    Ballot,         \* 1..n
    Owner(_),
    MaxLsn,         \* model bound: the longest log
    MaxIncarnation, \* model bound: incarnations of one member
    Losing,         \* model bound: members that lose their disks
    Restarting,     \* model bound: members that restart with their disks
    Leasing         \* whether leases are granted

NONE == 0

Max(a, b) == IF a > b THEN a ELSE b
Min(a, b) == IF a < b THEN a ELSE b
Prefix(s, n) == SubSeq(s, 1, n)
Last(s) == IF s = <<>> THEN NONE ELSE s[Len(s)]
IsQuorum(members) == 2 * Cardinality(members) > Cardinality(Replica)

(* A log is the sequence of its entries' ballots.                                                *)
VARIABLES
    incarnation, \* the current incarnation of each member
    votes,       \* whether it is admitted
    promised,
    disk,        \* the promise that survives a restart
    log,
    leads,       \* the ballot in which a member leads, or NONE
    committed,   \* at a leader
    holds,       \* the followers on whose leases a leader relies
    \* ---- messages
    prepared,    \* <<ballot, incarnation of its owner>>
    promises,    \* <<from, ballot, its log, the incarnation that is answered>>
    proposed,    \* by ballot: the log of its leader, empty before there was one
    accepted,    \* by member and ballot: the highest LSN confirmed, in whatever incarnation
    confirmed,   \* <<from, ballot, who asked, in which incarnation>>
    admits,      \* <<ballot, who asked, in which incarnation, the end of the leader's log>>
    \* ----
    chosen       \* the longest log that any leader has committed

member == <<incarnation, votes, promised, disk, log>>
leadership == <<leads, committed, holds>>
phases == <<prepared, promises, proposed, accepted>>
vars == <<member, leadership, phases, confirmed, admits, chosen>>

Init ==
    /\ incarnation = [r \in Replica |-> 1]
    /\ votes = [r \in Replica |-> TRUE]
    /\ promised = [r \in Replica |-> NONE]
    /\ disk = [r \in Replica |-> NONE]
    /\ log = [r \in Replica |-> <<>>]
    /\ leads = [r \in Replica |-> NONE]
    /\ committed = [r \in Replica |-> 0]
    /\ holds = [r \in Replica |-> {}]
    /\ prepared = {}
    /\ promises = {}
    /\ proposed = [b \in Ballot |-> <<>>]
    /\ accepted = [r \in Replica |-> [b \in Ballot |-> 0]]
    /\ confirmed = {}
    /\ admits = {}
    /\ chosen = <<>>

(***************************************************************************)
(* Disk loss and restarts.                                                 *)
(***************************************************************************)
EndLeadership(r) ==
    /\ leads' = [leads EXCEPT ![r] = NONE]
    /\ committed' = [committed EXCEPT ![r] = 0]
    /\ holds' = [holds EXCEPT ![r] = {}]

NextIncarnation(r) ==
    /\ incarnation[r] < MaxIncarnation
    /\ incarnation' = [incarnation EXCEPT ![r] = @ + 1]
    /\ EndLeadership(r)

VotesWithoutItsLog == FALSE

(* A member may lose its disk again during the rebuild. A restart during the rebuild also starts *)
(* over: the disk must show that the member is not admitted.                                     *)
LoseDisk(r) ==
    /\ r \in Losing
    /\ \A other \in Replica \ {r} : votes[other]
    /\ NextIncarnation(r)
    /\ votes' = [votes EXCEPT ![r] = VotesWithoutItsLog]
    /\ promised' = [promised EXCEPT ![r] = NONE]
    /\ disk' = [disk EXCEPT ![r] = NONE]
    /\ log' = [log EXCEPT ![r] = <<>>]
    /\ UNCHANGED <<phases, confirmed, admits, chosen>>

Restart(r) ==
    /\ r \in Restarting
    /\ votes[r]
    /\ NextIncarnation(r)
    /\ promised' = [promised EXCEPT ![r] = disk[r]]
    /\ UNCHANGED <<votes, disk, log, phases, confirmed, admits, chosen>>

(***************************************************************************)
(* Phase 1.                                                                *)
(***************************************************************************)
HoldsLease(l) == leads[l] # NONE /\ IsQuorum({l} \cup holds[l])

(* The restart wait of module Leases binds later incarnations too, with or without the disk.     *)
BoundByLease(r, candidate) == \E l \in Replica \ {candidate} : r \in holds[l]

Promise(r, b) ==
    /\ promised' = [promised EXCEPT ![r] = b]
    /\ EndLeadership(r)

(* The Prepare is sent at once. The candidate's own promise counts once it is durable. It may    *)
(* never become durable, which matters if the candidate restarts.                                *)
Prepare(c, b) ==
    /\ Owner(b) = c
    /\ votes[c]
    /\ b > promised[c]
    /\ ~BoundByLease(c, c)
    /\ Promise(c, b)
    /\ prepared' = prepared \cup {<<b, incarnation[c]>>}
    /\ \/ /\ disk' = [disk EXCEPT ![c] = b]
          /\ promises' = promises \cup {<<c, b, log[c], incarnation[c]>>}
       \/ /\ c \in Restarting
          /\ UNCHANGED <<disk, promises>>
    /\ UNCHANGED <<incarnation, votes, log, proposed, accepted, confirmed, admits, chosen>>

(* In which incarnation of the candidate a promise counts.                                       *)
IncarnationAnswered(c, asking) == asking

(* A duplicate Prepare, or one from a later incarnation, is answered too.                        *)
OnPrepare(r, b, asking) ==
    LET c == Owner(b)
    IN  /\ r # c
        /\ <<b, asking>> \in prepared
        /\ votes[r]
        /\ b > promised[r] \/ (b = promised[r] /\ proposed[b] = <<>>)
        /\ ~BoundByLease(r, c)
        /\ ~HoldsLease(r)
        /\ Promise(r, b)
        /\ disk' = [disk EXCEPT ![r] = b]
        /\ promises' = promises \cup {<<r, b, log[r], IncarnationAnswered(c, asking)>>}
        /\ UNCHANGED <<incarnation, votes, log, prepared, proposed, accepted, confirmed, admits,
                       chosen>>

PromisesTo(c) == {p \in promises : p[2] = promised[c] /\ Owner(p[2]) = c /\ p[4] = incarnation[c]}

IsCandidate(c) == leads[c] = NONE /\ \E own \in PromisesTo(c) : own[1] = c

IsBetter(a, b) == \/ Last(a) > Last(b)
                  \/ Last(a) = Last(b) /\ Len(a) > Len(b)

Lead(c) ==
    LET b == promised[c]
    IN  /\ IsCandidate(c)
        /\ \E given \in SUBSET PromisesTo(c) :
             /\ IsQuorum({p[1] : p \in given})
             /\ \E own \in given : own[1] = c
             /\ \E best \in given :
                  /\ \A other \in given : ~IsBetter(other[3], best[3])
                  /\ LET own == Append(best[3], b)
                     IN  /\ Len(own) <= MaxLsn
                         /\ log' = [log EXCEPT ![c] = own]
                         /\ proposed' = [proposed EXCEPT ![b] = own]
                         /\ accepted' = [accepted EXCEPT ![c][b] = Len(own)]
        /\ leads' = [leads EXCEPT ![c] = b]
        /\ UNCHANGED <<incarnation, votes, promised, disk, committed, holds, prepared, promises,
                       confirmed, admits, chosen>>

(***************************************************************************)
(* Phase 2.                                                                *)
(***************************************************************************)
Propose(l) ==
    LET b == leads[l]
        own == Append(log[l], b)
    IN  /\ b # NONE
        /\ Len(own) <= MaxLsn
        /\ log' = [log EXCEPT ![l] = own]
        /\ proposed' = [proposed EXCEPT ![b] = own]
        /\ accepted' = [accepted EXCEPT ![l][b] = Len(own)]
        /\ UNCHANGED <<incarnation, votes, promised, disk, leadership, prepared, promises,
                       confirmed, admits, chosen>>

OnAccept(r, b) ==
    /\ Owner(b) # r
    /\ votes[r]
    /\ b >= promised[r]
    /\ proposed[b] # <<>>
    /\ b > promised[r] \/ log[r] # proposed[b]
    /\ IF b > promised[r] THEN Promise(r, b) ELSE UNCHANGED <<promised, leadership>>
    /\ disk' = [disk EXCEPT ![r] = b]
    /\ log' = [log EXCEPT ![r] = proposed[b]]
    /\ accepted' = [accepted EXCEPT ![r][b] = Len(proposed[b])]
    /\ UNCHANGED <<incarnation, votes, prepared, promises, proposed, confirmed, admits, chosen>>

BallotStart(b) == CHOOSE lsn \in 1..Len(proposed[b]) :
    proposed[b][lsn] = b /\ \A i \in 1..(lsn - 1) : proposed[b][i] # b

(* Copies that were confirmed before a disk was lost still count.                                *)
AdvanceCommit(l) ==
    LET b == leads[l]
    IN  /\ b # NONE
        /\ \E lsn \in (committed[l] + 1)..Len(log[l]) :
             /\ lsn >= BallotStart(b)
             /\ IsQuorum({r \in Replica : accepted[r][b] >= lsn})
             /\ committed' = [committed EXCEPT ![l] = lsn]
             /\ chosen' = IF lsn > Len(chosen) THEN Prefix(log[l], lsn) ELSE chosen
        /\ UNCHANGED <<member, leads, holds, phases, confirmed, admits>>

(***************************************************************************)
(* Rebuilding.                                                             *)
(***************************************************************************)
(* The incarnation whose request a confirmation may follow. The request has no step of its own:  *)
(* it can have been sent right before the first confirmation.                                    *)
IncarnationsAsking(c) == IF votes[c] THEN {} ELSE {incarnation[c]}

(* Asked by the leader of b on behalf of c, a member confirms that its promise is b. *)
Confirm(r, b, c) ==
    /\ r \notin {c, Owner(b)}
    /\ c # Owner(b)
    /\ votes[r]
    /\ promised[r] = b
    /\ proposed[b] # <<>>
    /\ \E asking \in IncarnationsAsking(c) : confirmed' = confirmed \cup {<<r, b, c, asking>>}
    /\ UNCHANGED <<member, leadership, phases, admits, chosen>>

HaveConfirmed(l, c) == {l} \cup {r \in Replica : <<r, leads[l], c, incarnation[c]>> \in confirmed}

(* All others must confirm: a quorum might not include a candidate.                              *)
MayAdmit(l, c) == HaveConfirmed(l, c) = Replica \ {c}

EndOfRebuild(l) == Len(log[l])

Admit(l, c) ==
    /\ leads[l] # NONE
    /\ ~votes[c]
    /\ \A sent \in admits : <<sent[1], sent[2], sent[3]>> # <<leads[l], c, incarnation[c]>>
    /\ MayAdmit(l, c)
    /\ admits' = admits \cup {<<leads[l], c, incarnation[c], EndOfRebuild(l)>>}
    /\ UNCHANGED <<member, leadership, phases, confirmed, chosen>>

IsForThisIncarnation(c, asked) == asked = incarnation[c]

IsRebuilt(lsn, needed) == lsn >= needed

(* A prefix of the leader's log has been copied. The states in between are omitted, since no     *)
(* other member observes them.                                                                   *)
OnRebuilt(c, b, asked, needed, lsn) ==
    /\ ~votes[c]
    /\ <<b, c, asked, needed>> \in admits
    /\ IsForThisIncarnation(c, asked)
    /\ IsRebuilt(lsn, needed)
    /\ lsn <= Len(proposed[b])
    /\ votes' = [votes EXCEPT ![c] = TRUE]
    /\ promised' = [promised EXCEPT ![c] = b]
    /\ disk' = [disk EXCEPT ![c] = b]
    /\ log' = [log EXCEPT ![c] = Prefix(proposed[b], lsn)]
    /\ accepted' = [accepted EXCEPT ![c][b] = Max(@, lsn)]
    /\ UNCHANGED <<incarnation, leadership, prepared, promises, proposed, confirmed, admits,
                   chosen>>

(***************************************************************************)
(* Leases, without clocks, as in Replication.                              *)
(***************************************************************************)
Renew(l, r) ==
    /\ Leasing
    /\ leads[l] # NONE
    /\ r # l
    /\ votes[r]
    /\ r \notin holds[l]
    /\ promised[r] = leads[l]
    /\ holds' = [holds EXCEPT ![l] = @ \cup {r}]
    /\ UNCHANGED <<member, leads, committed, phases, confirmed, admits, chosen>>

LeaseEnds(l, r) ==
    /\ r \in holds[l]
    /\ holds' = [holds EXCEPT ![l] = @ \ {r}]
    /\ UNCHANGED <<member, leads, committed, phases, confirmed, admits, chosen>>

Next ==
    \/ \E r \in Replica : LoseDisk(r) \/ Restart(r)
    \/ \E r \in Replica, b \in Ballot : Prepare(r, b) \/ OnAccept(r, b)
    \/ \E r \in Replica, p \in prepared : OnPrepare(r, p[1], p[2])
    \/ \E l \in Replica : Lead(l) \/ Propose(l) \/ AdvanceCommit(l)
    \/ \E r, c \in Replica, b \in Ballot : Confirm(r, b, c)
    \/ \E l, c \in Replica : Admit(l, c)
    \/ \E a \in admits, lsn \in 0..MaxLsn : OnRebuilt(a[2], a[1], a[3], a[4], lsn)
    \/ \E l, r \in Replica : Renew(l, r) \/ LeaseEnds(l, r)

Spec == Init /\ [][Next]_vars

(* The committed prefixes of all leaders agree.                                                  *)
Agreement ==
    \A l \in Replica : LET both == Min(committed[l], Len(chosen))
                       IN  leads[l] # NONE => Prefix(log[l], both) = Prefix(chosen, both)

(* What was committed is in the log of every leader of a higher ballot.                          *)
LeadersAreComplete ==
    \A l \in Replica : leads[l] # NONE /\ Last(chosen) < leads[l] =>
        Len(log[l]) >= Len(chosen) /\ Prefix(log[l], Len(chosen)) = chosen

(* No ballot is led twice, even if its owner has forgotten it.                                   *)
BallotsAreLedOnce == \A c \in Replica : IsCandidate(c) => proposed[promised[c]] = <<>>

OneLeaseHolder == \A l, k \in Replica : HoldsLease(l) /\ HoldsLease(k) => l = k
=============================================================================
