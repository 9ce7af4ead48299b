------------------------------- MODULE Global -------------------------------
(* One key of a global table. Each region accepts writes, under any clock that IsPastPurges       *)
(* allows, and pushes them to the remote regions: its own writes from its stream, and everything  *)
(* it stores by passes. The highest version wins, and a delete leaves a tombstone. Tombstones are *)
(* purged by rounds. Regions are added, removed, and restored from earlier copies of themselves.  *)
(*                                                                                                *)
(* Why four rounds: a tombstone of round s may be made after its region has completed s, so all   *)
(* have it only in s + 2. An older write may be in a stream until s + 2 is completed, and the     *)
(* fence admits a call of that round until s + 3. A restore costs two more: a tombstone that its  *)
(* region has lost may reach a remote region as late as s + 2, and a region whose restore goes    *)
(* unnoticed may follow the other regions through two rounds before their passes reach it.        *)
EXTENDS Naturals, TLC

CONSTANTS
    Region,             \* numbers, which break ties between versions
    Puts, Deletes,      \* the regions that may put the item once, and delete it once
    Expires, Trims,     \* those where the item may expire, and whose streams may be trimmed
    Keeps,              \* those whose own setting or clock would never expire it
    Joining, Leaving,   \* the one that may be added, and the one that may be removed, if any
    Restorable,         \* the one that may be restored, if any
    CopyRounds,         \* the rounds in which its copy may be made
    TombstoneRounds, MaxTime, MaxRound, LastDeleteRound, MaxRestores, MaxExpiries

VARIABLES
    state,      \* for each region, all that it stores: see Empty
    members,    \* the replicas of the highest generation
    calls,      \* the ApplyWrites that may yet arrive, any number of times
    claims,     \* which region has reported which round complete, for which replicas
    copy,       \* of the region that may be restored
    restores,   \* how often that has happened
    unnoticed,  \* the remote regions that have yet to notice it
    left,       \* the writes that clients may still make
    written,    \* history: the highest version due to a client's write or its expiry
    outdated    \* history: whether a local write was below something that its region had seen

vars == <<state, members, calls, claims, copy, restores, unnoticed, left, written, outdated>>

(* An item or a tombstone. Only a tombstone has a round, which is not a part of its version.      *)
None == [time |-> 0, region |-> 0, kept |-> 0, isDelete |-> FALSE, round |-> 0]
IsAbove(v, w) ==
    IF v.time # w.time THEN v.time > w.time
    ELSE IF v.region # w.region THEN v.region > w.region
    ELSE IF v.kept # w.kept THEN v.kept > w.kept ELSE v.isDelete /\ ~w.isDelete
IsSameWrite(v, w) == v.time = w.time /\ v.region = w.region
Higher(v, w) == IF IsAbove(v, w) THEN v ELSE w
Version(w) == [w EXCEPT !.round = 0]
IsItem(w) == w # None /\ ~w.isDelete
Max(a, b) == IF a > b THEN a ELSE b

Empty(round, replicas) == [
    held |-> None,                          \* the item or tombstone
    floor |-> 0,                            \* history: the highest time of a purged tombstone
    seen |-> None,                          \* history: the highest version that it has held
    round |-> round, replicas |-> replicas, \* as the table's record has them
    metadata |-> [round |-> round, replicas |-> replicas],  \* as the partition knows them
    unsent |-> [p \in Region |-> {}],       \* its own writes beyond the saved cursor of a remote region
    due |-> [p \in Region |-> {}],          \* those of them that were there when the round began
    pass |-> [p \in Region |-> None],       \* what a pass has read, and the remote region still lacks
    pending |-> {}]                         \* the remote regions that a pass is seeding or catching up

Absent == TLCEval(Empty(0, {}))
Present == {r \in Region : state[r].replicas # {}}
Remotes(r) == state[r].replicas \ {r}

Init ==
    /\ members = Region \ Joining
    /\ state = [r \in Region |-> IF r \in members THEN Empty(0, members) ELSE Absent]
    /\ calls = {}
    /\ claims = {[region |-> r, round |-> 0, replicas |-> members] : r \in members}
    /\ copy = Absent /\ restores = 0 /\ unnoticed = {}
    /\ left = (Puts \X {FALSE}) \cup (Deletes \X {TRUE})
    /\ written = None /\ outdated = FALSE

------------------------------------------------------------------------------
(* The immediate consequences of each step. Reading, ending a pass and claiming a round as early  *)
(* as possible allows every behaviour that doing so later would, with far fewer states.           *)

IsPurgeable(w, round) == w.isDelete /\ w.round + TombstoneRounds <= round
IsSeeding(s, p) == p \in s.pending \cap Joining
IsWithheld(s, p, w) == IsPurgeable(w, s.round) /\ ~IsSeeding(s, p)

(* A pass pushes only what is higher than the remote region's version.                            *)
Compared(all, r) ==
    LET s == all[r]
        Lacks(p, w) == IsAbove(w, all[p].held) /\ ~(all[p].held = None /\ IsWithheld(s, p, w))
        pass == TLCEval([p \in Region |-> IF Lacks(p, s.pass[p]) THEN s.pass[p] ELSE None])
    IN IF s.pending = {} /\ s.pass = Absent.pass THEN s
       ELSE [s EXCEPT !.pass = pass, !.pending = {p \in @ : pass[p] # None}]

HasPassed(s, p) == s.pass[p] = None
HasSent(s, p) == s.due[p] = {}
HasCompleted(s) ==
    /\ s.metadata = [round |-> s.round, replicas |-> s.replicas]
    /\ \A p \in s.replicas : HasPassed(s, p) /\ HasSent(s, p)

(* A call has the round that its sender had before it read the write. Of the sender it keeps only *)
(* whether that may be removed.                                                                   *)
Sender(r) == {r} \cap Leaving
Readable(s, p) == s.unsent[p] \cup {w \in {s.held} \ {None} : ~IsWithheld(s, p, w)}
CallsTo(p, r, s) == [from : {Sender(r)}, to : {p}, write : Readable(s, p), round : {s.round}]
Read(all) == UNION {UNION {CallsTo(p, r, all[r]) : p \in all[r].replicas \ {r}} : r \in Region}

IsFenced(round, metadata) == round + 1 < metadata.round
Admits(s, from, round) == from \subseteq s.metadata.replicas /\ ~IsFenced(round, s.metadata)

(* A removed region is dropped from the state once no region can consider it a replica. So are    *)
(* calls that can no longer be admitted or also exist with a later round, and unneeded claims.    *)
IsGone(all, r) ==
    /\ r \in Leaving \ members'
    /\ \A s \in {all[p] : p \in members'} \cup {copy'} : r \notin s.metadata.replicas

MayArrive(c) ==
    \/ state'[c.to].replicas # {} /\ Admits(state'[c.to], c.from, c.round)
    \/ c.to \in Restorable /\ copy' # Absent /\ Admits(copy', c.from, c.round)

Claim(r, s) == [region |-> r, round |-> s.round, replicas |-> s.replicas]
IsNeeded(c) == \E r \in Region : state'[r].round <= c.round /\ state'[r].replicas = c.replicas

Become(next) ==
    /\ \E all \in {next} :
        state' = TLCEval([r \in Region |-> IF IsGone(all, r) THEN Absent ELSE Compared(all, r)])
    /\ \E all \in {calls \cup Read(state')} :
        calls' = {c \in all : [c EXCEPT !.round = @ + 1] \notin all /\ MayArrive(c)}
    /\ claims' = {c \in claims : IsNeeded(c)}
        \cup {Claim(r, state'[r]) : r \in {r \in Present' : HasCompleted(state'[r])}}

Change(r, s) ==
    /\ UNCHANGED <<members, copy, restores, unnoticed>>
    /\ Become([state EXCEPT ![r] = s])

NoClientWrite == UNCHANGED <<left, written, outdated>>

------------------------------------------------------------------------------
(* A region's partition.                                                                          *)

Stored(s, w) == [s EXCEPT !.held = w, !.seen = Higher(Version(w), @)]
Follows(s, p) == p \in s.replicas
Logged(r, w) ==
    [Stored(state[r], w) EXCEPT !.unsent =
        [p \in Region |-> IF p # r /\ Follows(state[r], p) THEN @[p] \cup {w} ELSE @[p]]]

(* A region that has the item, and would not expire it, keeps it under the next version and sends *)
(* that. A region that lacks the item takes the tombstone.                                        *)
IsExpiryOf(w, item) == w.isDelete /\ IsSameWrite(w, item)
Kept(w) == [w EXCEPT !.kept = @ + 1, !.isDelete = FALSE, !.round = 0]
AfterKeeping(r, w) == Logged(r, Kept(w))

Applied(r, w) ==
    LET s == state[r]
    IN  IF ~IsAbove(w, s.held) THEN s
        ELSE IF r \in Keeps /\ IsItem(s.held) /\ IsExpiryOf(w, s.held) THEN AfterKeeping(r, w)
        ELSE Stored(s, w)

IsSeeded(r) == \A p \in Remotes(r) : r \in state[p].replicas \ state[p].pending

(* Assumed of the clock, since no region stores a floor: it is past the tombstones that its       *)
(* region has purged, or that were purged before it joined. A purge waits until the clock has     *)
(* passed the tombstone, so this fails only if a clock is wrong for this key: see Versioning.     *)
IsPastPurges(r, time) ==
    /\ time > state[r].floor
    /\ r \in Joining => \A p \in Region : time > state[p].floor

Times(r) == {time \in 1..MaxTime : time > state[r].held.time /\ IsPastPurges(r, time)}

Stamp(r) == state[r].metadata.round
AfterWrite(r, w) == Logged(r, w)

Write(r) ==
    \E isDelete \in BOOLEAN, time \in Times(r) :
        LET w == [time |-> time, region |-> r, kept |-> 0, isDelete |-> isDelete,
                  round |-> IF isDelete THEN Stamp(r) ELSE 0]
        IN  /\ <<r, isDelete>> \in left /\ w.round <= LastDeleteRound
            /\ r \in Joining => IsSeeded(r)
            /\ left' = left \ {<<r, isDelete>>}
            /\ written' = Higher(Version(w), written)
            /\ outdated' = (outdated \/ ~IsAbove(w, state[r].seen))
            /\ Change(r, AfterWrite(r, w))

Expired(r) == [state[r].held EXCEPT !.isDelete = TRUE, !.round = Stamp(r)]

Expire(r) ==
    /\ r \in Expires /\ IsItem(state[r].held) /\ Stamp(r) <= LastDeleteRound
    /\ state[r].held.kept < MaxExpiries
    /\ written' = Higher([state[r].held EXCEPT !.isDelete = TRUE], written)
    /\ UNCHANGED <<left, outdated>>
    /\ Change(r, Logged(r, Expired(r)))

(* A call that is late or duplicated, or whose answer is lost.                                    *)
Apply(r) ==
    \E c \in calls :
        /\ c.to = r /\ Admits(state[r], c.from, c.round) /\ IsAbove(c.write, state[r].held)
        /\ NoClientWrite /\ Change(r, Applied(r, c.write))

Purge(r) ==
    /\ IsPurgeable(state[r].held, state[r].metadata.round)
    /\ NoClientWrite
    /\ Change(r, [state[r] EXCEPT !.held = None, !.floor = Max(@, state[r].held.time)])

------------------------------------------------------------------------------
(* A region's replicator.                                                                         *)

Passing(s, remotes) == [s EXCEPT !.pass = [p \in Region |-> IF p \in remotes THEN s.held ELSE @[p]]]

Deliver(r, s, p, w) ==
    /\ p \in Present /\ Admits(state[p], Sender(r), s.round)
    /\ NoClientWrite /\ UNCHANGED <<members, copy, restores, unnoticed>>
    /\ Become([state EXCEPT ![r] = s, ![p] = Applied(p, w)])

(* The remote region acknowledges a write of the stream, and the cursor is saved.                 *)
Send(r) ==
    \E p \in Remotes(r) : \E w \in state[r].unsent[p] :
        Deliver(r, [state[r] EXCEPT !.unsent[p] = @ \ {w}, !.due[p] = @ \ {w}], p, w)

(* The remote region applies what a pass has read.                                                *)
Push(r) == \E p \in Remotes(r) : state[r].pass[p] # None /\ Deliver(r, state[r], p, state[r].pass[p])

AfterTrim(s, p) == Passing(s, {p})

Trim(r) ==
    \E p \in Remotes(r) :
        /\ r \in Trims /\ state[r].unsent[p] # {}
        /\ NoClientWrite /\ Change(r, AfterTrim([state[r] EXCEPT !.unsent[p] = {}, !.due[p] = {}], p))

Restarted(r, s) == [Passing(s, Remotes(r)) EXCEPT !.due = s.unsent]

(* The partition learns the round and the replicas. Then the work of the round begins.            *)
BeginRound(r) ==
    LET metadata == [round |-> state[r].round, replicas |-> state[r].replicas]
    IN  /\ state[r].metadata # metadata
        /\ NoClientWrite /\ Change(r, Restarted(r, [state[r] EXCEPT !.metadata = metadata]))

AllHaveCompleted(r) == \A p \in state[r].replicas : Claim(p, state[r]) \in claims
IsAhead(p, r) == state[p].round = state[r].round + 1
IsCaughtUp(r) == r \in Restorable => unnoticed = {} /\ \A p \in Remotes(r) : r \notin state[p].pending
MayLeave(r) == HasCompleted(state[r])

(* Only a restored region can find a remote region ahead before it has done its own part.         *)
NextRound(r) ==
    /\ state[r].round < MaxRound /\ MayLeave(r) /\ IsCaughtUp(r)
    /\ AllHaveCompleted(r) \/ \E p \in Remotes(r) : IsAhead(p, r)
    /\ NoClientWrite /\ Change(r, [state[r] EXCEPT !.round = @ + 1])

------------------------------------------------------------------------------
(* Replicas come and go. A removed region does not learn of it: it continues writing and sending. *)

(* Sending to a new remote region begins with a cursor at the stream's end, and a pass.           *)
Adopted(r, replicas) ==
    LET s == state[r]
        Only(f, nothing) == [p \in Region |-> IF p \in replicas THEN f[p] ELSE nothing]
        new == replicas \ s.replicas
    IN Passing([s EXCEPT !.replicas = replicas, !.pending = (@ \cap replicas) \cup new,
                         !.unsent = Only(@, {}), !.due = Only(@, {}), !.pass = Only(@, None)], new)

First(regions) == CHOOSE r \in regions : \A p \in regions : r <= p

Add(r) ==
    /\ r = First(members) /\ ~(Joining \subseteq members) /\ Joining \cap Leaving = {}
    /\ members' = members \cup Joining
    /\ NoClientWrite /\ UNCHANGED <<copy, restores, unnoticed>>
    /\ Become([p \in Region |-> CASE p = r -> Adopted(r, members')
                                  [] p \in Joining -> Empty(state[r].round, members')
                                  [] OTHER -> state[p]])

Remove(r) ==
    /\ r \in members \ Leaving /\ Leaving \cap members # {}
    /\ members' = members \ Leaving
    /\ NoClientWrite /\ UNCHANGED <<copy, restores, unnoticed>>
    /\ Become([state EXCEPT ![r] = Adopted(r, members')])

Adopt(r) ==
    /\ r \in members /\ state[r].replicas # members
    /\ NoClientWrite /\ Change(r, Adopted(r, members))

Copy(r) ==
    /\ r \in Restorable /\ state[r].round \in CopyRounds /\ restores < MaxRestores /\ copy = Absent
    /\ copy' = state[r]
    /\ NoClientWrite /\ UNCHANGED <<members, restores, unnoticed>>
    /\ Become(state)

(* The remote regions keep the claims that the region has made since the copy.                    *)
Restore(r) ==
    /\ r \in Restorable /\ copy # Absent
    /\ copy' = Absent /\ restores' = restores + 1 /\ unnoticed' = members \ {r}
    /\ NoClientWrite /\ UNCHANGED members
    /\ Become([state EXCEPT ![r] = copy])

(* A remote region misses the term that it saw last in the restored region's history. Both order  *)
(* passes.                                                                                        *)
Notice(r) ==
    \E p \in Restorable :
        /\ r \in unnoticed /\ unnoticed' = unnoticed \ {r}
        /\ NoClientWrite /\ UNCHANGED <<members, copy, restores>>
        /\ Become([state EXCEPT ![r] = [Passing(@, Remotes(r)) EXCEPT !.pending = @ \cup {p}],
                                ![p] = Passing(@, {r})])

Next ==
    \E r \in Present :
        \/ Write(r) \/ Expire(r) \/ Apply(r) \/ Purge(r)
        \/ Send(r) \/ Push(r) \/ Trim(r) \/ BeginRound(r) \/ NextRound(r)
        \/ Add(r) \/ Remove(r) \/ Adopt(r) \/ Copy(r) \/ Restore(r) \/ Notice(r)

Spec == Init /\ [][Next]_vars

FairSpec ==
    /\ Spec
    /\ WF_vars(\E r \in Present : Send(r) \/ Push(r) \/ BeginRound(r) \/ NextRound(r) \/ Adopt(r))
    /\ WF_vars(\E r \in Present : Purge(r))

------------------------------------------------------------------------------
(* No older write undoes a delete, not even after the purge of its tombstone.                     *)
NoResurrection == \A r \in members : IsItem(state[r].held) => state[r].held = state[r].seen

WritesBeatWhatWasSeen == ~outdated

(* No stream and no pass has anything left to send. No further round is needed for that.          *)
IsQuiescent ==
    /\ unnoticed = {}
    /\ \A r \in members :
        /\ state[r].replicas = members /\ state[r].metadata.replicas = members
        /\ \A p \in members : state[r].unsent[p] = {} /\ state[r].pass[p] = None

MayBePurged(w) == w.isDelete /\ \E p \in members : state[p].round >= TombstoneRounds
AllHave(w) ==
    \A r \in members : Version(state[r].held) = w \/ (MayBePurged(w) /\ ~IsItem(state[r].held))

Seen == {state[r].seen : r \in members}
Highest == CHOOSE v \in Seen : \A w \in Seen : ~IsAbove(w, v)

(* Not where a restored region has writes of its own: a call from the history that it has lost    *)
(* may reach one remote region after all passes, and then the next round brings it to the others. *)
Convergence == IsQuiescent => AllHave(Highest)

(* Only where no region is removed or restored, which loses the writes that it has not sent.      *)
LastWriterWins == IsQuiescent => AllHave(written) \/ (Keeps # {} /\ AllHave(Kept(written)))

(* No other region's expiry takes an item from a region that has written it and would keep it.    *)
OwnItemsAreKept == \A r \in Keeps \ Deletes : state[r].held.region = r => IsItem(state[r].held)

TombstonesArePurged == <>[](\A r \in members : ~state[r].held.isDelete)

(* IsCaughtUp, for a model: a single restore is safe even if no region notices it.                *)
NeedsNoTerms(r) == TRUE

------------------------------------------------------------------------------
(* Mutations: deliberate bugs, each replacing one definition; see mutations/.                     *)

(* IsPurgeable: one round fewer is enough.                                                        *)
PurgesARoundEarlier(w, round) == w.isDelete /\ w.round + TombstoneRounds - 1 <= round

(* IsFenced: a call of any age is admitted.                                                       *)
AdmitsCallsOfAnyRound(round, metadata) == FALSE

(* HasSent, HasPassed: one of the two completes a round.                                          *)
EndsRoundsWithoutCursors(s, p) == TRUE
EndsRoundsWithoutPass(s, p) == TRUE

(* Restarted: a round's work is not redone after a region is removed.                             *)
KeepsTheRoundAfterRemoval(r, s) ==
    IF s.metadata.round = state[r].metadata.round THEN s
    ELSE [Passing(s, Remotes(r)) EXCEPT !.due = s.unsent]

(* Expired: expiry is a delete like any other.                                                    *)
ExpiresWithANewVersion(r) ==
    [time |-> state[r].held.time + 1, region |-> r, kept |-> 0, isDelete |-> TRUE,
     round |-> Stamp(r)]

(* IsExpiryOf: a region objects only to the expiry of the same version that it has.               *)
KeepsOnlyTheSameVersion(w, item) == w.isDelete /\ IsSameWrite(w, item) /\ w.kept = item.kept

(* AfterKeeping: a region ignores the expiry.                                                     *)
IgnoresAnEarlyExpiry(r, w) == state[r]

(* AfterWrite: the delete of a missing item does nothing.                                         *)
LeavesNoTombstoneForMissingItems(r, w) ==
    IF w.isDelete /\ ~IsItem(state[r].held) THEN state[r] ELSE Logged(r, w)

(* IsPastPurges: without the assumption.                                                          *)
WritesBelowAPurge(r, time) == TRUE

(* Follows: the cursor begins when the remote region is seeded.                                   *)
StartsCursorsAfterThePass(s, p) == p \in s.replicas \ s.pending

(* AfterTrim: a trimmed cursor just moves on.                                                     *)
SkipsWhatWasTrimmed(s, p) == s

(* IsCaughtUp: a restored region follows the other regions before their passes have reached it.   *)
FollowsBeforeItHasCaughtUp(r) == TRUE

(* MayLeave: a restored region follows the other regions with old writes in its stream.           *)
FollowsWithoutCompleting(r) == TRUE
=============================================================================
