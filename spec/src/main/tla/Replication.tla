---------------------------- MODULE Replication ----------------------------
(***************************************************************************)
(* One replication group of Stator: Multi-Paxos over one log.              *)
(*                                                                         *)
(* For a reader who knows Paxos ("Paxos Made Simple"). Three things are    *)
(* not as in the textbook:                                                 *)
(*                                                                         *)
(*  - The value that is agreed on is the log as a whole, not each slot.    *)
(*    Entries hold results that were evaluated on the log below them, so   *)
(*    phase 1 adopts one acceptor's whole log, never a mixture, and phase  *)
(*    2 appends an entry only on top of the same entry that precedes it at *)
(*    the leader. A leader commits by counting copies of entries of its    *)
(*    own ballot only, the first of which is a BALLOT_START.               *)
(*  - Memory runs ahead of the disk. Records become durable in order;      *)
(*    promises and acceptances are sent only when they are on disk; the    *)
(*    leader's proposals are sent at once, and it counts itself            *)
(*    afterwards.                                                          *)
(*  - The leader serves reads locally, under a lease. Here a lease has no  *)
(*    clocks: an acceptor is bound for as long as the leader relies on it. *)
(*    Module Leases shows that this holds with clock drift, late messages  *)
(*    and restarts.                                                        *)
(*                                                                         *)
(* The network loses, delays, duplicates and reorders messages. They are   *)
(* represented compactly: what a ballot's leader has sent is `proposed'    *)
(* (its log, which only grows), `announced' and `truncateLsns'. An Accept  *)
(* is any part of these, so it may be old, and arrive many times or never. *)
(* Confirmations (Accepted) are represented by the highest LSN confirmed.  *)
(*                                                                         *)
(* Names are those of the code (module replication); README.md has the     *)
(* table, action by action.                                                *)
(***************************************************************************)
EXTENDS Naturals, Sequences, FiniteSets

CONSTANTS
    Replica,     \* the members of the group: numbers
    LogReplica,  \* those of them that vote and keep the recent log, and hold no items
    Ballot,      \* 1..n; a number stands for a round and its owner
    Owner(_),    \* who owns a ballot: only its owner proposes in it
    MaxLsn,      \* model bound: the longest log
    MaxUnsynced, \* model bound: a replica's records that wait for the disk; with 0, writes
                 \* are durable at once
    Leasing,     \* whether leases are granted; without them elections are not held up
    Stores       \* whether stores are flushed, logs truncated and snapshots installed

ASSUME LogReplica \subseteq Replica /\ 0 \notin Replica /\ 0 \notin Ballot

NONE == 0 \* no ballot, no replica

Storage == Replica \ LogReplica
Quorum == {Q \in SUBSET Replica : 2 * Cardinality(Q) > Cardinality(Replica)}

Max(a, b) == IF a > b THEN a ELSE b
Min(a, b) == IF a < b THEN a ELSE b
Prefix(s, n) == SubSeq(s, 1, n)
Last(s) == IF s = <<>> THEN NONE ELSE s[Len(s)]

(***************************************************************************)
(* A log is the sequence of its entries' ballots. LSN and ballot identify  *)
(* an entry, and the ballot stays when a later leader adopts the entry.    *)
(* The variable keeps the whole log as history, but a replica holds and    *)
(* may read only the entries above `base'. The rest is truncated, and its  *)
(* effects are in the stores.                                              *)
(***************************************************************************)
VARIABLES
    \* ---- the acceptor of each replica (Acceptor), in memory
    promised,     \* the highest ballot promised
    log, base,    \* ReplicaLog: entries above base are held
    committed,    \* up to where the log is known to be committed; applied at once
    held,         \* up to where this log is that of the leader of `promised'
    \* ---- its disk
    disk,         \* what of the above has been synced: [promised, log, base]
    unsynced,     \* the records in flight, in order: the state after each, and how much of the
                  \* leader's log is held then
    flushed,      \* up to where the store is on disk; stays 0 at a log replica
    \* ---- candidates and leaders (Election, Leadership), in memory
    election,     \* [stage, source, from]
    leads,        \* the ballot in which a replica leads, or NONE
    holds,        \* the followers on whose leases the leader relies
    \* ---- messages
    prepared,     \* ballots for which a Prepare was sent
    promises,     \* Promise messages: [from, ballot, lastLsn, lastBallot, truncatedLsn]
    proposed,     \* by ballot: the log of its leader, empty before there was one
    announced,    \* by ballot: the highest committed LSN its leader has sent
    truncateLsns, \* by ballot: the highest truncation LSN its leader has sent
    accepted,     \* by replica and ballot: the highest LSN confirmed (Accepted)
    \* ---- what clients know
    acknowledged  \* entries <<lsn, ballot>> that were committed by a leader: their writes may be
                  \* answered

acceptors == <<promised, log, base, committed, held>>
disks     == <<disk, unsynced>>
leaderships == <<election, leads, holds>>
sending   == <<proposed, announced, truncateLsns>>
messages  == <<prepared, promises, accepted, sending>>
vars == <<acceptors, disks, flushed, leaderships, messages, acknowledged>>

NoElection == [stage |-> "NONE", source |-> NONE, from |-> 0]

Init ==
    /\ promised = [r \in Replica |-> NONE]
    /\ log = [r \in Replica |-> <<>>]
    /\ base = [r \in Replica |-> 0]
    /\ committed = [r \in Replica |-> 0]
    /\ held = [r \in Replica |-> 0]
    /\ disk = [r \in Replica |-> [promised |-> NONE, log |-> <<>>, base |-> 0]]
    /\ unsynced = [r \in Replica |-> <<>>]
    /\ flushed = [r \in Replica |-> 0]
    /\ election = [r \in Replica |-> NoElection]
    /\ leads = [r \in Replica |-> NONE]
    /\ holds = [r \in Replica |-> {}]
    /\ prepared = {}
    /\ promises = {}
    /\ proposed = [b \in Ballot |-> <<>>]
    /\ announced = [b \in Ballot |-> 0]
    /\ truncateLsns = [b \in Ballot |-> 0]
    /\ accepted = [r \in Replica |-> [b \in Ballot |-> 0]]
    /\ acknowledged = {}

(***************************************************************************)
(* The disk. A record is represented by the durable state that it          *)
(* produces. A replica's records become durable in order.                  *)
(***************************************************************************)
MaxLsnOf(b) == MaxLsn \* how long the log of a ballot's leader may grow

MayWrite(r) == Len(unsynced[r]) < Max(1, MaxUnsynced)

LastWritten(r) == unsynced[r][Len(unsynced[r])]

DurableBase(r) == IF unsynced[r] = <<>> THEN disk[r].base ELSE LastWritten(r).state.base

(* The Promise to send once the state is durable. It is omitted if the ballot already has a      *)
(* leader.                                                                                       *)
PromiseMessages(r, state) ==
    IF state.promised # NONE /\ proposed'[state.promised] = <<>>
    THEN {[from |-> r, ballot |-> state.promised, lastLsn |-> Len(state.log),
           lastBallot |-> Last(state.log), truncatedLsn |-> base[r]]}
    ELSE {}

(* The Promise and the Accepted are sent once the records before them are durable. An Accepted   *)
(* for a ballot below the current promise is dropped.                                            *)
SendDurable(r, state, lsn) ==
    /\ promises' = promises \cup PromiseMessages(r, state)
    /\ accepted' = IF state.promised = NONE \/ state.promised # promised'[r]
                   THEN accepted
                   ELSE [accepted EXCEPT ![r][state.promised] = Max(@, lsn)]

(* Writes the promise and the log, which matches the leader's log up to lsn.                     *)
Persist(r, state, lsn) ==
    IF MaxUnsynced = 0
    THEN /\ disk' = [disk EXCEPT ![r] = state]
         /\ SendDurable(r, state, lsn)
         /\ UNCHANGED unsynced
    ELSE /\ unsynced' = [unsynced EXCEPT ![r] = Append(@, [state |-> state, held |-> lsn])]
         /\ UNCHANGED <<disk, promises, accepted>>

(* There is nothing to write. The Accepted is sent at once if no record is in flight, and        *)
(* otherwise after the last one.                                                                 *)
ConfirmOnly(r, lsn) ==
    IF unsynced[r] = <<>>
    THEN SendDurable(r, disk[r], lsn) /\ UNCHANGED <<disk, unsynced>>
    ELSE /\ unsynced' = [unsynced EXCEPT ![r][Len(unsynced[r])].held = Max(@, lsn)]
         /\ UNCHANGED <<disk, promises, accepted>>

(* A prefix of the records in flight becomes durable.                                            *)
OnPersisted(r, records) ==
    /\ records \in 1..Len(unsynced[r])
    /\ disk' = [disk EXCEPT ![r] = unsynced[r][records].state]
    /\ unsynced' = [unsynced EXCEPT ![r] = SubSeq(@, records + 1, Len(@))]
    /\ UNCHANGED <<acceptors, flushed, leaderships, prepared, sending, acknowledged>>
    /\ SendDurable(r, disk'[r], unsynced[r][records].held)

Confirmed(r, b) == IF b = NONE THEN 0 ELSE accepted[r][b]

(* An entry from a store or a snapshot raises the promise to at least its ballot. *)
PromiseAtLeast(b, entries) == IF entries = <<>> THEN b ELSE Max(b, entries[Len(entries)])

(* A power failure and restart. The disk keeps any prefix of the records in flight, and memory   *)
(* is lost. The store restarts from its last flush. If the log ends below that LSN, or has       *)
(* another ballot there, it restarts above the store (Acceptor.startFrom). In a group without    *)
(* log replicas, a replay that is short of memory truncates the log below the store's last entry *)
(* (ReplayBound).                                                                                *)
Restart(r) ==
    \E kept \in {disk[r]} \cup {unsynced[r][i].state : i \in 1..Len(unsynced[r])} :
    \E truncatedTo \in IF LogReplica = {} THEN {0, flushed[r] - 1} ELSE {0} :
        LET applied == Max(kept.base, flushed[r])
            storeLog == Prefix(log[r], flushed[r])
            logLacks == \/ flushed[r] > Len(kept.log)
                        \/ flushed[r] > 0 /\ kept.log[flushed[r]] # storeLog[flushed[r]]
            newLog == IF logLacks THEN storeLog ELSE kept.log
            newBase == IF logLacks THEN flushed[r] ELSE Max(kept.base, truncatedTo)
            b == PromiseAtLeast(kept.promised, storeLog)
            confirmed == Confirmed(r, b)
        IN  /\ promised' = [promised EXCEPT ![r] = b]
            /\ log' = [log EXCEPT ![r] = newLog]
            /\ base' = [base EXCEPT ![r] = newBase]
            /\ committed' = [committed EXCEPT ![r] = applied]
            /\ disk' = [disk EXCEPT ![r] = kept]
            /\ unsynced' = [unsynced EXCEPT ![r] =
                   IF logLacks
                   THEN <<[state |-> [promised |-> b, log |-> newLog, base |-> newBase],
                           held |-> confirmed]>>
                   ELSE <<>>]
            /\ held' = [held EXCEPT ![r] = confirmed]
            /\ election' = [election EXCEPT ![r] = NoElection]
            /\ leads' = [leads EXCEPT ![r] = NONE]
            /\ holds' = [holds EXCEPT ![r] = {}]
            /\ UNCHANGED <<flushed, messages, acknowledged>>

(***************************************************************************)
(* Leases, without clocks. A follower that has accepted in the leader's    *)
(* ballot adds the group to the lease that it grants.                      *)
(***************************************************************************)
HoldsLease(l) == leads[l] # NONE /\ ({l} \cup holds[l]) \in Quorum

BoundByLease(r, candidate) == \E l \in Replica \ {candidate} : r \in holds[l]

(* Module Leases: a HeartbeatAnswer arrives from a follower whose lease covers the group.        *)
Renew(l, r) ==
    /\ Leasing
    /\ leads[l] # NONE
    /\ r # l
    /\ r \notin holds[l]
    /\ promised[r] = leads[l]
    /\ holds' = [holds EXCEPT ![l] = @ \cup {r}]
    /\ UNCHANGED <<acceptors, disks, flushed, election, leads, messages, acknowledged>>

(* The lease expires on the leader's clock, and only later on the granter's.                     *)
LeaseEnds(l, r) ==
    /\ r \in holds[l]
    /\ holds' = [holds EXCEPT ![l] = @ \ {r}]
    /\ UNCHANGED <<acceptors, disks, flushed, election, leads, messages, acknowledged>>

(***************************************************************************)
(* Phase 1.                                                                *)
(***************************************************************************)
(* What a promise changes (Acceptor.promise): any election or leadership ends.                   *)
Promise(r, b) ==
    /\ promised' = [promised EXCEPT ![r] = b]
    /\ leads' = [leads EXCEPT ![r] = NONE]
    /\ holds' = [holds EXCEPT ![r] = {}]

(* A member picks a ballot of its own above all that it has seen, and promises it. It may do so  *)
(* repeatedly; losing an election needs no step. A leader does this when it learns of a higher   *)
(* ballot (ReplicationGroup.onRefusal), and steps down first.                                    *)
Prepare(c, b) ==
    /\ c \in Storage
    /\ Owner(b) = c
    /\ b > promised[c]
    /\ ~BoundByLease(c, c)
    /\ MayWrite(c)
    /\ Promise(c, b)
    /\ held' = [held EXCEPT ![c] = 0]
    /\ election' = [election EXCEPT ![c] = [NoElection EXCEPT !.stage = "PREPARING"]]
    /\ prepared' = prepared \cup {b}
    /\ UNCHANGED <<log, base, committed, flushed, sending, acknowledged>>
    /\ Persist(c, [promised |-> b, log |-> log[c], base |-> DurableBase(c)], 0)

(* A Prepare arrives; it was sent before the candidate's own promise was on disk.                *)
OnPrepare(r, c, b) ==
    /\ r # c
    /\ Owner(b) = c
    /\ b \in prepared
    /\ b > promised[r]
    /\ ~BoundByLease(r, c)
    /\ ~HoldsLease(r)
    /\ MayWrite(r)
    /\ Promise(r, b)
    /\ held' = [held EXCEPT ![r] = 0]
    /\ election' = [election EXCEPT ![r] = NoElection]
    /\ UNCHANGED <<log, base, committed, flushed, prepared, sending, acknowledged>>
    /\ Persist(r, [promised |-> b, log |-> log[r], base |-> DurableBase(r)], 0)

PromiseMessage(c) == [lastLsn |-> Len(log[c]), lastBallot |-> Last(log[c])]

(* Which of two logs is the better one: the last entry's ballot decides, then its LSN.           *)
IsBetter(p, q) ==
    p.lastBallot > q.lastBallot \/ (p.lastBallot = q.lastBallot /\ p.lastLsn > q.lastLsn)

(* The candidate now leads: its log is the best one, it appends its BALLOT_START, writes and      *)
(* sends it (Leadership's constructor and first flush).                                          *)
Lead(c, adopted) ==
    LET b == promised[c]
        own == Append(adopted, b)
    IN  /\ Len(own) <= MaxLsnOf(b)
        /\ log' = [log EXCEPT ![c] = own]
        /\ held' = [held EXCEPT ![c] = Len(own)]
        /\ leads' = [leads EXCEPT ![c] = b]
        /\ election' = [election EXCEPT ![c] = NoElection]
        /\ proposed' = [proposed EXCEPT ![b] = own]
        /\ announced' = [announced EXCEPT ![b] = committed[c]]
        /\ truncateLsns' = [truncateLsns EXCEPT ![b] = base[c]]
        /\ UNCHANGED <<promised, base, committed, holds>>
        /\ Persist(c, [promised |-> b, log |-> own, base |-> DurableBase(c)], Len(own))

PromisesFor(b) == {p \in promises : p.ballot = b}

(* A quorum, the candidate included, has promised. Among the logs that they described the        *)
(* candidate looks for one that is better than its own, and better than or as good as all.       *)
BestPromises(c, Q) ==
    LET others == {p \in PromisesFor(promised[c]) : p.from \in Q /\ p.from # c}
    IN  {p \in others : IsBetter(p, PromiseMessage(c)) /\ \A q \in others : ~IsBetter(q, p)}

(* Up to where the candidate knows its log to equal a better one. Two logs that end in the same  *)
(* ballot are both prefixes of the log of that ballot's leader.                                  *)
SharedLsn(c, best) == IF best.lastBallot = Last(log[c]) THEN Len(log[c]) ELSE committed[c]

OnPromise(c, Q) ==
    /\ election[c].stage = "PREPARING"
    /\ c \in Q
    /\ Q \subseteq {p.from : p \in PromisesFor(promised[c])}
    /\ MayWrite(c)
    /\ IF BestPromises(c, Q) = {}
       THEN Lead(c, log[c])
       ELSE \E best \in BestPromises(c, Q) :
              /\ best.truncatedLsn <= SharedLsn(c, best) \* else it needs a snapshot, and loses
              /\ election' = [election EXCEPT ![c] =
                     [stage |-> "ADOPTING", source |-> best.from,
                      from |-> Max(committed[c], best.truncatedLsn) + 1]]
              /\ UNCHANGED <<acceptors, disks, leads, holds, promises, accepted, sending>>
    /\ UNCHANGED <<flushed, prepared, acknowledged>>

(* The log after merging entries above `previous' (Acceptor.merge). Matching entries stay. A     *)
(* conflicting entry and all above it were never chosen, and are dropped.                        *)
Merged(r, previous, entries) ==
    LET end == previous + Len(entries)
        differs == \E i \in 1..Len(entries) :
                     /\ previous + i > base[r]
                     /\ previous + i <= Len(log[r])
                     /\ log[r][previous + i] # entries[i]
    IN  IF end > Len(log[r]) \/ differs THEN Prefix(log[r], previous) \o entries ELSE log[r]

(* Some of the best log's entries arrive; once it has the last of them the candidate begins      *)
(* to lead, with them or after them.                                                             *)
OnFetched(c) ==
    LET source == election[c].source
        from == election[c].from
    IN  /\ election[c].stage = "ADOPTING"
        /\ promised[source] = promised[c]
        /\ from > base[source]
        /\ MayWrite(c)
        /\ \E to \in (from - 1)..Len(log[source]) :
             LET merged == Merged(c, from - 1, SubSeq(log[source], from, to))
             IN  \/ /\ to = Len(log[source])
                    /\ Lead(c, merged)
                 \/ /\ to >= from
                    /\ log' = [log EXCEPT ![c] = merged]
                    /\ election' = [election EXCEPT ![c].from = to + 1]
                    /\ UNCHANGED <<promised, base, committed, held, leads, holds, sending>>
                    /\ IF merged = log[c]
                       THEN UNCHANGED <<disks, promises, accepted>>
                       ELSE Persist(c, [promised |-> promised[c], log |-> merged,
                                        base |-> DurableBase(c)], 0)
        /\ UNCHANGED <<flushed, prepared, acknowledged>>

(***************************************************************************)
(* Phase 2.                                                                *)
(***************************************************************************)
(* A command is evaluated on the leader's log, appended, written and sent.                       *)
Propose(l) ==
    LET b == leads[l]
        own == Append(log[l], b)
    IN  /\ b # NONE
        /\ Len(own) <= MaxLsnOf(b)
        /\ MayWrite(l)
        /\ log' = [log EXCEPT ![l] = own]
        /\ held' = [held EXCEPT ![l] = Len(own)]
        /\ proposed' = [proposed EXCEPT ![b] = own]
        /\ UNCHANGED <<promised, base, committed, flushed, leaderships, prepared, announced,
                       truncateLsns, acknowledged>>
        /\ Persist(l, [promised |-> b, log |-> own, base |-> DurableBase(l)], Len(own))

(* Whether the entry that precedes the leader's is the one held here (Acceptor.holdsPrevious).   *)
HoldsPrevious(r, b, previous) ==
    /\ previous <= Len(log[r])
    /\ IF previous <= Max(base[r], committed[r])
       THEN TRUE \* what is committed is the same in every log
       ELSE log[r][previous] = proposed[b][previous]

MayAccept(r, b) == b >= promised[r]

(* A replica truncates its log at the leader's LSN, but never above what its own store has       *)
(* flushed. A log replica has no store, and relies on those of two others.                       *)
TruncateTo(r, lsn, committedLsn) ==
    Max(base[r], Min(lsn, IF r \in LogReplica THEN committedLsn ELSE Min(committedLsn, flushed[r])))

(* An Accept of the leader of b arrives, with count entries, their predecessor, and the commit   *)
(* and truncation LSNs at the time of sending. The follower confirms what it holds. The code     *)
(* does not answer a mere commit update, which is equivalent to a lost answer.                   *)
OnAcceptWith(r, b, previous, count, committedLsn, truncateLsn) ==
    LET entries == SubSeq(proposed[b], previous + 1, previous + count)
        takes == HoldsPrevious(r, b, previous)
        heldLsn == previous + count
        newLog == IF takes THEN Merged(r, previous, entries) ELSE log[r]
    IN  /\ Owner(b) # r
        /\ MayAccept(r, b)
        /\ proposed[b] # <<>>
        /\ heldLsn <= Len(proposed[b])
        /\ committedLsn <= announced[b]
        /\ truncateLsn <= truncateLsns[b]
        /\ MayWrite(r)
        /\ IF b > promised[r]
           THEN Promise(r, b)
           ELSE UNCHANGED <<promised, leads, holds>>
        /\ election' = [election EXCEPT ![r] = NoElection]
        /\ log' = [log EXCEPT ![r] = newLog]
        /\ held' = [held EXCEPT ![r] =
               Max(IF b > promised[r] THEN 0 ELSE @, IF takes THEN heldLsn ELSE 0)]
        /\ LET lsn == IF takes THEN Max(committed[r], Min(committedLsn, heldLsn)) ELSE committed[r]
           IN  /\ committed' = [committed EXCEPT ![r] = lsn]
               /\ base' = [base EXCEPT ![r] = IF takes THEN TruncateTo(r, truncateLsn, lsn) ELSE @]
        /\ UNCHANGED <<flushed, prepared, sending, acknowledged>>
        /\ IF b > promised[r] \/ newLog # log[r]
           THEN Persist(r, [promised |-> b, log |-> newLog, base |-> DurableBase(r)], held'[r])
           ELSE ConfirmOnly(r, held'[r])

(* In the models an Accept has at most one entry, since a batch equals a sequence of Accepts. It *)
(* carries the latest LSNs: older ones have the effect that they had when they were the latest.  *)
OnAccept(r, b, previous, count) ==
    OnAcceptWith(r, b, previous, count, announced[b], truncateLsns[b])

(* After a pre-vote, a flush or a snapshot, the follower again reports to its leader what it     *)
(* holds: at least the committed prefix, which is the same in every log. In the code it must     *)
(* know that leader; here it is enough that one exists.                                          *)
ConfirmToLeader(r) ==
    LET b == promised[r]
    IN  /\ b # NONE
        /\ Owner(b) # r
        /\ proposed[b] # <<>>
        /\ held[r] < committed[r]
        /\ held' = [held EXCEPT ![r] = committed[r]]
        /\ UNCHANGED <<promised, log, base, committed, flushed, leaderships, prepared, sending,
                       acknowledged>>
        /\ ConfirmOnly(r, committed[r])

(* The LSN of a ballot's first entry: the BALLOT_START.                                          *)
BallotStart(b) == CHOOSE lsn \in 1..Len(proposed[b]) :
    proposed[b][lsn] = b /\ \A i \in 1..(lsn - 1) : proposed[b][i] # b

MayCommit(b, lsn) ==
    /\ lsn >= BallotStart(b)
    /\ {r \in Replica : accepted[r][b] >= lsn} \in Quorum

(* The leader commits entries, applies them, and answers their clients.                          *)
AdvanceCommit(l) ==
    LET b == leads[l]
    IN  /\ b # NONE
        /\ \E lsn \in (committed[l] + 1)..Len(log[l]) :
             /\ MayCommit(b, lsn)
             /\ committed' = [committed EXCEPT ![l] = lsn]
             /\ announced' = [announced EXCEPT ![b] = lsn]
             /\ acknowledged' = acknowledged \cup {<<i, log[l][i]>> : i \in 1..lsn}
        /\ UNCHANGED <<promised, log, base, held, disks, flushed, leaderships, prepared,
                       promises, proposed, truncateLsns, accepted>>

(* The leader resigns: from now on it relies on no lease. Without leases there is nothing to     *)
(* give up, and the models leave it out.                                                         *)
Resign(l) ==
    /\ Leasing
    /\ leads[l] # NONE
    /\ leads' = [leads EXCEPT ![l] = NONE]
    /\ holds' = [holds EXCEPT ![l] = {}]
    /\ UNCHANGED <<promised, log, base, committed, held, disks, flushed, election, messages,
                   acknowledged>>

(***************************************************************************)
(* Stores, truncation, snapshots.                                          *)
(***************************************************************************)
(* The store flushes applied entries, all of which are committed. The code then also truncates   *)
(* the log and notifies the leader, which are separate steps here: Truncate and ConfirmToLeader. *)
OnFlushed(r, lsn) ==
    /\ Stores
    /\ r \in Storage
    /\ lsn > flushed[r]
    /\ lsn <= committed[r]
    /\ flushed' = [flushed EXCEPT ![r] = lsn]
    /\ UNCHANGED <<acceptors, disks, leaderships, messages, acknowledged>>

(* How far two storage replicas have flushed, or the only one.                                   *)
FlushedByTwo ==
    LET needed == Min(2, Cardinality(Storage))
        reached == {lsn \in 0..MaxLsn : Cardinality({r \in Storage : flushed[r] >= lsn}) >= needed}
    IN  CHOOSE lsn \in reached : \A other \in reached : other <= lsn

(* The leader allows truncation, even if members lag. If its own store lags, it truncates the    *)
(* rest of its log later, by repeating this step. A follower does so on a duplicate Accept.      *)
Truncate(l, lsn) ==
    LET b == leads[l]
    IN  /\ Stores
        /\ b # NONE
        /\ lsn >= truncateLsns[b]
        /\ lsn <= Min(FlushedByTwo, committed[l])
        /\ truncateLsns' = [truncateLsns EXCEPT ![b] = lsn]
        /\ base' = [base EXCEPT ![l] = TruncateTo(l, lsn, committed[l])]
        /\ UNCHANGED <<promised, log, committed, held, disks, flushed, leaderships,
                       prepared, promises, proposed, announced, accepted, acknowledged>>

(* One record with the whole state replaces the older ones, which makes the truncation durable.  *)
Checkpoint(r) ==
    /\ Stores
    /\ base[r] > DurableBase(r)
    /\ MayWrite(r)
    /\ UNCHANGED <<acceptors, flushed, leaderships, prepared, sending, acknowledged>>
    /\ Persist(r, [promised |-> promised[r], log |-> log[r], base |-> base[r]], held[r])

(* A snapshot is useful only to a non-leader, above its commit LSN and not below its log's base. *)
Helps(r, lsn) == leads[r] = NONE /\ lsn >= base[r] /\ lsn > committed[r]

(* A snapshot of what the leader of b had applied is durably installed.                          *)
OnSnapshotInstalled(r, b, lsn) ==
    LET content == Prefix(proposed[b], lsn)
        keepsLog == lsn >= base[r] /\ lsn <= Len(log[r]) /\ log[r][lsn] = content[lsn]
        newLog == IF keepsLog THEN log[r] ELSE content
        p == PromiseAtLeast(promised[r], content)
    IN  /\ Stores
        /\ r \in Storage
        /\ lsn \in 1..announced[b]
        /\ truncateLsns[b] > 0 \* otherwise every member can catch up from the log
        /\ Helps(r, lsn)
        /\ MayWrite(r)
        /\ log' = [log EXCEPT ![r] = newLog]
        /\ base' = [base EXCEPT ![r] = lsn]
        /\ committed' = [committed EXCEPT ![r] = lsn]
        /\ flushed' = [flushed EXCEPT ![r] = lsn]
        /\ election' = [election EXCEPT ![r] = NoElection]
        /\ IF p > promised[r] THEN Promise(r, p) ELSE UNCHANGED <<promised, leads, holds>>
        /\ held' = [held EXCEPT ![r] = IF p > promised[r] THEN 0 ELSE Min(@, Len(newLog))]
        /\ UNCHANGED <<prepared, sending, acknowledged>>
        /\ Persist(r, [promised |-> p, log |-> newLog, base |-> lsn], held'[r])

(***************************************************************************)
(* The behaviour.                                                          *)
(***************************************************************************)
(* A leader may send any of its log, also what it has truncated: its node may have kept that in  *)
(* files.                                                                                        *)
Acceptance(r) == \E b \in Ballot :
    \E previous \in 0..Min(Len(proposed[b]), Len(log[r])) :
        \E count \in 0..1 : OnAccept(r, b, previous, count)

Next ==
    \/ \E r \in Replica :
         \/ \E records \in 1..Len(unsynced[r]) : OnPersisted(r, records)
         \/ Restart(r)
         \/ OnFetched(r)
         \/ \E Q \in Quorum : OnPromise(r, Q)
         \/ Acceptance(r)
         \/ ConfirmToLeader(r)
         \/ Propose(r)
         \/ AdvanceCommit(r)
         \/ Resign(r)
         \/ OnFlushed(r, committed[r])
         \/ Truncate(r, Min(FlushedByTwo, committed[r]))
         \/ Checkpoint(r)
    \/ \E c \in Replica, b \in Ballot : Prepare(c, b)
    \/ \E r, c \in Replica, b \in Ballot : OnPrepare(r, c, b)
    \/ \E l, r \in Replica : Renew(l, r) \/ LeaseEnds(l, r)
    \/ \E r \in Replica, b \in Ballot, lsn \in 1..MaxLsn : OnSnapshotInstalled(r, b, lsn)

Spec == Init /\ [][Next]_vars

(***************************************************************************)
(* Properties.                                                             *)
(***************************************************************************)
TypeOK ==
    /\ \A r \in Replica :
         /\ promised[r] \in Ballot \cup {NONE}
         /\ leads[r] \in {NONE, promised[r]}
         /\ Len(log[r]) <= MaxLsn
         /\ \A i \in 1..Len(log[r]) : log[r][i] \in Ballot
         /\ base[r] \in 0..Len(log[r])
         /\ disk[r].base <= Len(disk[r].log)
         /\ holds[r] \subseteq Replica \ {r}

(* Only what is in the log can be committed, and only what is in the store can be truncated.     *)
CommittedIsHeld ==
    \A r \in Replica :
        /\ committed[r] <= Len(log[r])
        /\ base[r] <= committed[r]
        /\ r \in Storage => base[r] <= flushed[r]

(* A replica holds no entry of a ballot above its promise. With five voters, Agreement needs it. *)
LogIsPromised == \A r \in Replica : \A lsn \in 1..Len(log[r]) : log[r][lsn] <= promised[r]

(* No two entries are committed at one LSN.                                                      *)
Agreement ==
    /\ \A r, s \in Replica :
         LET both == Min(committed[r], committed[s])
         IN  Prefix(log[r], both) = Prefix(log[s], both)
    /\ \A x, y \in acknowledged : x[1] = y[1] => x = y

(* At every replica, the log below an entry is the log on which its proposer evaluated it.       *)
PrefixEvaluation ==
    \A r \in Replica : \A lsn \in 1..Len(log[r]) :
        Prefix(log[r], lsn) = Prefix(proposed[log[r][lsn]], lsn)

(* Every quorum of disks has every acknowledged entry, so no power failure loses one.            *)
NoAcknowledgedWriteLost ==
    \A Q \in Quorum : \A entry \in acknowledged :
        \E r \in Q :
            \/ Len(disk[r].log) >= entry[1] /\ disk[r].log[entry[1]] = entry[2]
            \/ flushed[r] >= entry[1]

(* Every quorum of disks can also recover the entry's effects: from one store, and log entries   *)
(* without a hole above what that store has flushed.                                             *)
Recoverable ==
    \A Q \in Quorum : \A entry \in acknowledged :
        \E s \in Q \cap Storage : \A lsn \in (flushed[s] + 1)..entry[1] :
            \E r \in Q : disk[r].base < lsn /\ Len(disk[r].log) >= lsn

(* Whether consistent reads and writes are served (ReplicationGroup.serves).                     *)
MayServe(l) == leads[l] # NONE /\ committed[l] >= BallotStart(leads[l]) /\ HoldsLease(l)

OneLeaseHolder ==
    \A l, k \in Replica : MayServe(l) /\ MayServe(k) => l = k

(* While a leader holds its lease no higher ballot gathers a quorum of promises.                 *)
LeaseExcludesElection ==
    \A l \in Replica : HoldsLease(l) =>
        \A b \in Ballot : b > leads[l] => {p.from : p \in PromisesFor(b)} \notin Quorum

(* A read at a serving leader sees every write that was acknowledged before it.                  *)
LinearizableReads ==
    \A l \in Replica : MayServe(l) =>
        \A entry \in acknowledged : committed[l] >= entry[1] /\ log[l][entry[1]] = entry[2]
=============================================================================
