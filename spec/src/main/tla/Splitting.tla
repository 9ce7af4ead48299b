------------------------------- MODULE Splitting -------------------------------
(***************************************************************************)
(* A partition, the parent, gives its upper key to a child by an entry of  *)
(* its log. No row moves: both groups share the store of each node.        *)
(*                                                                         *)
(* Logs are committed sequences (see Replication). The parent's leader     *)
(* knows of an entry only once it has applied it, and others may apply it  *)
(* first. A node reaches the split by applying the entry, or skips it by   *)
(* snapshots of the two groups, in any order. Any node may send a          *)
(* snapshot, since it may once have led. One node may start without the    *)
(* parent's items.                                                         *)
(*                                                                         *)
(* A crash loses what the store has not flushed, and a child's replica     *)
(* that the WAL has not synced.                                            *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS
    Node,
    Candidates,  \* the nodes that may lead the parent
    Crashing,    \* the nodes that crash; on the others all is durable at once
    MaxWrites

VARIABLES
    log,      \* of each group; the child's is the parent's up to the split
    base,     \* up to where each log is truncated
    leader,   \* of the parent
    phase,    \* "proposed" from the split until the leader has applied it, else "idle"
    memory,   \* each node's store as it is read: rows, and a position of each group
    disk,     \* what a crash leaves of it
    child,    \* its replica on each node: "none", "hosted", or "logged" in the WAL
    part,     \* the LSN of the snapshot that a replica is taking
    shards    \* of the stream, as the table's record has them

vars == <<log, base, leader, phase, memory, disk, child, part, shards>>

Parent == "parent"
Child == "child"
Group == {Parent, Child}

(* An entry is the key that it writes, or the split.                       *)
Low == "low"
High == "high"
Key == {Low, High}
SplitOff == "split"

NoNode == "noNode"
NoStore == -1
Absent == -1
Open == MaxWrites + 2

IsSplit == log[Child] # <<>>
SplitLsn == IF IsSplit THEN CHOOSE i \in DOMAIN log[Child] : log[Child][i] = SplitOff ELSE Open

Range(g, lsn) == IF lsn = NoStore THEN {}
                 ELSE IF g = Child THEN {High}
                 ELSE IF lsn < SplitLsn THEN Key ELSE {Low}

Held(store, g) == Range(g, store.at[g])

(* The writes of a group's own log; each is a record of the stream.        *)
Writes(g) == {i \in DOMAIN log[g] : log[g][i] \in Key /\ (g = Child => i > SplitLsn)}

(* A row is the LSN that has written it; zero for one from before the log. *)
RowAt(g, k, lsn) ==
    LET writing == {0} \cup {i \in 1..lsn : log[g][i] = k}
    IN  CHOOSE i \in writing : \A j \in writing : j <= i

Shard(g, since, until) == [group |-> g, since |-> since, until |-> until]
NoParts == [g \in Group |-> NoStore]

Init ==
    /\ log = [g \in Group |-> <<>>]
    /\ base = [g \in Group |-> 0]
    /\ leader = NoNode
    /\ phase = "idle"
    /\ \E empty \in {NoNode} \cup Crashing :
          memory = [n \in Node |->
              [rows |-> [k \in Key |-> IF n = empty THEN Absent ELSE 0],
               at |-> [g \in Group |-> IF n = empty \/ g = Child THEN NoStore ELSE 0]]]
    /\ disk = memory
    /\ child = [n \in Node |-> "none"]
    /\ part = [n \in Node |-> NoParts]
    /\ shards = {Shard(Parent, 0, Open)}

--------------------------------------------------------------------------------
(* Leaders, and auto-admin.                                                *)

Lead(n) ==
    /\ leader = NoNode /\ memory[n].at[Parent] = Len(log[Parent])
    /\ leader' = n
    /\ UNCHANGED <<log, base, phase, memory, disk, child, part, shards>>

HoldsWritesBack == phase = "proposed"
HoldsReadsBack == phase = "proposed"

(* The child may have a leader as soon as one of its replicas has items.   *)
LedKeys(g) ==
    IF g = Child THEN UNION {Held(memory[n], Child) : n \in Node}
    ELSE IF leader = NoNode THEN {} ELSE Held(memory[leader], Parent)

Served(g) == IF g = Parent /\ HoldsReadsBack THEN {} ELSE LedKeys(g)

Write(g, k) ==
    /\ Cardinality(Writes(Parent)) + Cardinality(Writes(Child)) < MaxWrites
    /\ k \in LedKeys(g) /\ ~(g = Parent /\ HoldsWritesBack)
    /\ log' = [log EXCEPT ![g] = Append(@, k)]
    /\ UNCHANGED <<base, leader, phase, memory, disk, child, part, shards>>

ProposeSplit ==
    /\ ~IsSplit /\ leader # NoNode /\ memory[leader].at[Parent] = Len(log[Parent])
    /\ log' = [g \in Group |-> Append(log[Parent], SplitOff)]
    /\ base' = [base EXCEPT ![Child] = Len(log[Parent]) + 1]
    /\ phase' = "proposed"
    /\ UNCHANGED <<leader, memory, disk, child, part, shards>>

FirstShardEnd == SplitLsn
NextShardSince(g) == SplitLsn
IsNoted == Cardinality(shards) > 1

NoteSplit ==
    /\ IsSplit /\ phase = "idle" /\ ~IsNoted
    /\ shards' = {Shard(Parent, 0, FirstShardEnd)}
                    \cup {Shard(g, NextShardSince(g), Open) : g \in Group}
    /\ UNCHANGED <<log, base, leader, phase, memory, disk, child, part>>

Truncate(g) ==
    /\ Cardinality({n \in Node : disk[n].at[g] > base[g]}) >= 2
    /\ base' = [base EXCEPT ![g] = @ + 1]
    /\ UNCHANGED <<log, leader, phase, memory, disk, child, part, shards>>

--------------------------------------------------------------------------------
(* A node applies entries.                                                 *)

Batch(n, store) ==
    /\ memory' = [memory EXCEPT ![n] = store]
    /\ disk' = IF n \in Crashing THEN disk ELSE [disk EXCEPT ![n] = store]

NextEntry(n, g) ==
    LET at == memory[n].at[g]
    IN  IF at = NoStore \/ at = Len(log[g]) THEN "none" ELSE log[g][at + 1]

Apply(n, g) ==
    /\ NextEntry(n, g) \in Key
    /\ Batch(n, [memory[n] EXCEPT !.at[g] = @ + 1,
                                  !.rows[NextEntry(n, g)] = memory[n].at[g] + 1])
    /\ UNCHANGED <<log, base, leader, phase, child, part, shards>>

(* The parent reaches the split entry, or another member requests the replica.                    *)
HostChild(n) ==
    /\ IsSplit /\ child[n] = "none"
    /\ child' = [child EXCEPT ![n] = IF n \in Crashing THEN "hosted" ELSE "logged"]
    /\ UNCHANGED <<log, base, leader, phase, memory, disk, part, shards>>

SyncWal(n) ==
    /\ child[n] = "hosted"
    /\ child' = [child EXCEPT ![n] = "logged"]
    /\ UNCHANGED <<log, base, leader, phase, memory, disk, part, shards>>

IsLogged(n) == child[n] = "logged"

(* One batch has both positions. A child whose log is truncated above the split may have no use   *)
(* for the rows.                                                                                  *)
ApplySplit(n) ==
    /\ NextEntry(n, Parent) = SplitOff /\ IsLogged(n)
    /\ \/ Batch(n, [memory[n] EXCEPT !.at = [g \in Group |-> SplitLsn]])
       \/ /\ base[Child] > SplitLsn
          /\ Batch(n, [memory[n] EXCEPT !.at[Parent] = SplitLsn, !.rows[High] = Absent])
    /\ phase' = IF n = leader THEN "idle" ELSE phase
    /\ UNCHANGED <<log, base, leader, child, part, shards>>

Flush(n) ==
    /\ disk' = [disk EXCEPT ![n] = memory[n]]
    /\ UNCHANGED <<log, base, leader, phase, memory, child, part, shards>>

Crash(n) ==
    /\ memory' = [memory EXCEPT ![n] = disk[n]]
    /\ child' = [child EXCEPT ![n] = IF @ = "hosted" THEN "none" ELSE @]
    /\ part' = [part EXCEPT ![n] = NoParts]
    /\ leader' = IF n = leader THEN NoNode ELSE leader
    /\ phase' = IF n = leader THEN "idle" ELSE phase
    /\ UNCHANGED <<log, base, disk, shards>>

--------------------------------------------------------------------------------
(* Snapshots. Copying says how the rows get into the store.                                       *)

AwaitsSecondStore(sender) ==
    /\ memory[sender].at[Parent] >= SplitLsn /\ base[Parent] < SplitLsn
    /\ child[sender] # "none" /\ base[Child] <= SplitLsn

AwaitsSplit(n) == High \in Held(memory[n], Parent)
IsBeforeItsChild(n, lsn) == lsn < SplitLsn /\ child[n] # "none"

Admits(n, g, lsn) ==
    IF g = Child THEN IsLogged(n) /\ ~AwaitsSplit(n) ELSE ~IsBeforeItsChild(n, lsn)

Vacated(n, g) == IF g = Child THEN {High} ELSE IF child[n] = "none" THEN Key ELSE {Low}

(* The child deletes a key that a part of the parent's snapshot may have.  *)
GivesUpPart(n) == High \in Range(Parent, part[n][Parent])

BeginSnapshot(sender, n, g) ==
    LET from == memory[sender]
        rows == [k \in Key |-> IF k \in Held(from, g) THEN from.rows[k]
                               ELSE IF k \in Vacated(n, g) THEN Absent
                               ELSE memory[n].rows[k]]
        kept == IF g = Child /\ GivesUpPart(n) THEN NoParts ELSE part[n]
    IN  /\ memory[n].at[g] < base[g] /\ base[g] <= from.at[g] /\ part[n][g] = NoStore
        /\ g = Parent => n # leader /\ ~AwaitsSecondStore(sender)
        /\ Admits(n, g, from.at[g])
        /\ Batch(n, [rows |-> rows, at |-> [memory[n].at EXCEPT ![g] = NoStore]])
        /\ part' = [part EXCEPT ![n] = [kept EXCEPT ![g] = from.at[g]]]
        /\ UNCHANGED <<log, base, leader, phase, child, shards>>

Install(n, g) ==
    /\ part[n][g] # NoStore
    /\ memory' = [memory EXCEPT ![n].at[g] = part[n][g]]
    /\ disk' = [disk EXCEPT ![n] = memory'[n]]
    /\ part' = [part EXCEPT ![n][g] = NoStore]
    /\ UNCHANGED <<log, base, leader, phase, child, shards>>

Next ==
    \/ \E n \in Candidates : Lead(n)
    \/ ProposeSplit \/ NoteSplit
    \/ \E g \in Group : Truncate(g) \/ \E k \in Key : Write(g, k)
    \/ \E n \in Node : HostChild(n) \/ ApplySplit(n)
    \/ \E n \in Crashing : SyncWal(n) \/ Flush(n) \/ Crash(n)
    \/ \E n \in Node, g \in Group :
          Apply(n, g) \/ Install(n, g) \/ \E sender \in Node : BeginSnapshot(sender, n, g)

Spec == Init /\ [][Next]_vars

--------------------------------------------------------------------------------
Stores == {memory[n] : n \in Node} \cup {disk[n] : n \in Node}

NoKeyIsServedTwice == Served(Parent) \cap Served(Child) = {}

AppliedIsInRange ==
    \A g \in Group : \A i \in Writes(g) :
        (\E store \in Stores : i <= store.at[g]) => log[g][i] \in Range(g, i)

NoKeyIsHeldTwice == \A store \in Stores : Held(store, Parent) \cap Held(store, Child) = {}

HeldRowsAreCorrect ==
    \A store \in Stores, g \in Group : \A k \in Held(store, g) :
        store.rows[k] = RowAt(g, k, store.at[g])

(* The LSN up to which a key's writes are truncated from all logs.                                *)
TruncatedLsn(k) ==
    IF k = High /\ base[Child] > SplitLsn THEN base[Child]
    ELSE IF k = High /\ base[Parent] > SplitLsn THEN SplitLsn
    ELSE base[Parent]

(* A start finds the rows of a child only where the WAL has its replica.   *)
Keeps(n, k) ==
    \E g \in Group : /\ k \in Held(disk[n], g) /\ disk[n].at[g] >= TruncatedLsn(k)
                     /\ g = Child => child[n] = "logged"

TruncatedIsInTwoStores == \A k \in Key : TruncatedLsn(k) > 0 => Cardinality({n \in Node : Keeps(n, k)}) >= 2

(* Records after the split wait for the table's record: the parent reports the end of the first   *)
(* shard to its readers.                                                                          *)
EveryRecordIsInOneShard ==
    \A g \in Group : \A i \in Writes(g) :
        IsNoted \/ i < SplitLsn =>
            Cardinality({s \in shards : s.group = g /\ s.since < i /\ i <= s.until}) = 1

--------------------------------------------------------------------------------
(* Mutations.                                                              *)
WritesBehindTheSplit == FALSE
ReadsBehindTheSplit == FALSE
LeavesTheShardOpen == Open
BeginsShardsWhenNoted(g) == Len(log[g])
SplitsBeforeTheWal(n) == child[n] # "none"
SendsWithoutSecondStore(sender) == FALSE
TakesKeysOfItsParent(n) == FALSE
TakesKeysOfItsChild(n, lsn) == FALSE
DeletesAllItBeganWith(n, g) == IF g = Child THEN {High} ELSE Key
KeepsAnOverlappingPart(n) == FALSE
================================================================================
