----------------------------- MODULE Versioning -----------------------------
(* The versions of the keys of one partition of a global table, with clocks that jump and return. *)
(* A write's version depends on its region's clock and on its own key, and on nothing else. So a  *)
(* wrong clock harms only the keys that are written under it.                                     *)
(*                                                                                                *)
(* Right clocks agree here, and two writes are further apart than a version can rise by steps of  *)
(* one. The table is global from its first write. For streams and rounds see module Global.       *)
EXTENDS Integers

CONSTANTS
    Region, Key,    \* numbers
    Jumping,        \* the regions whose clocks may be wrong at any step
    MayLag,         \* whether they may be behind as well as ahead
    MaxWrites

VARIABLES
    writes,         \* how many there have been, which is the true time
    held,           \* for each region and key, the item or tombstone
    latestDelete,   \* for each region, the highest timestamp of a delete in its partition
    last,           \* history: for each key, its last write in true time
    spoiled         \* history: the keys that were written under a wrong clock

vars == <<writes, held, latestDelete, last, spoiled>>

None == [time |-> 0, region |-> 0, isDelete |-> FALSE]
IsAbove(v, w) == IF v.time # w.time THEN v.time > w.time ELSE v.region > w.region
Max(a, b) == IF a > b THEN a ELSE b

Now == 1000 + 10 * writes
Wrong == IF MayLag THEN {Now - 500, Now + 500} ELSE {Now + 500}
Clock(r) == IF r \in Jumping THEN {Now} \cup Wrong ELSE {Now}

Init ==
    /\ writes = 0
    /\ held = [r \in Region |-> [k \in Key |-> None]]
    /\ latestDelete = [r \in Region |-> 0]
    /\ last = [k \in Key |-> None]
    /\ spoiled = {}

(* Transactions need a timestamp above the latest delete. Only a mutation reads it here.          *)
Timestamp(r, clock) == Max(clock, latestDelete[r] + 1)
TimeOf(r, k, clock) == Max(clock, held[r][k].time + 1)

Store(r, k, w, clock) ==
    /\ held' = [held EXCEPT ![r][k] = w]
    /\ latestDelete' = [latestDelete EXCEPT ![r] = IF w.isDelete THEN Timestamp(r, clock) ELSE @]

Write(r, k, clock) ==
    \E isDelete \in BOOLEAN :
        LET w == [time |-> TimeOf(r, k, clock), region |-> r, isDelete |-> isDelete]
        IN  /\ writes < MaxWrites /\ writes' = writes + 1
            /\ Store(r, k, w, clock)
            /\ last' = [last EXCEPT ![k] = w]
            /\ spoiled' = IF clock = Now THEN spoiled ELSE spoiled \cup {k}

Apply(r, k, clock) ==
    \E p \in Region :
        /\ IsAbove(held[p][k], held[r][k]) /\ Store(r, k, held[p][k], clock)
        /\ UNCHANGED <<writes, last, spoiled>>

(* The rounds have proved that no region has an older write. A purge leaves no trace.             *)
Purge(r, k, clock) ==
    /\ held[r][k].isDelete /\ clock > held[r][k].time
    /\ \A p \in Region : held[p][k] = None \/ ~IsAbove(held[r][k], held[p][k])
    /\ held' = [held EXCEPT ![r][k] = None]
    /\ UNCHANGED <<writes, latestDelete, last, spoiled>>

Next ==
    \E r \in Region, k \in Key : \E clock \in Clock(r) :
        Write(r, k, clock) \/ Apply(r, k, clock) \/ Purge(r, k, clock)

Spec == Init /\ [][Next]_vars

(* A view for models: it merges states that differ only in a variable that nothing reads.         *)
WithoutTimestamps == <<writes, held, last, spoiled>>

------------------------------------------------------------------------------
(* No region has a version above the last write, so all end with that one.                        *)
LaterWriteWins == \A k \in Key \ spoiled, r \in Region : ~IsAbove(held[r][k], last[k])

(* So the next write under a right clock is above the tombstones that have been purged. Module    *)
(* Global assumes that.                                                                           *)
VersionsAreInThePast == \A k \in Key \ spoiled : last[k].time < Now

------------------------------------------------------------------------------
(* Mutations: deliberate bugs, each replacing one definition; see mutations/.                     *)

(* TimeOf: a version is the partition's timestamp.                                                *)
FollowsTheLatestDelete(r, k, clock) == Max(Timestamp(r, clock), held[r][k].time + 1)
=============================================================================
