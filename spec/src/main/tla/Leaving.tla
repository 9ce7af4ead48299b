------------------------------ MODULE Leaving ------------------------------
(* How the replicas of a global table are deleted, without a consensus of the regions. A region   *)
(* that is asked to delete another's replica stores a numbered intent, and calls the other. That  *)
(* one calls back, and yields only to the intent of exactly this call, if that is above its own.  *)
(*                                                                                                *)
(* Why one stays: a replica's number only rises, and not after it has begun to leave. So each     *)
(* deleted replica ends below the one that deleted it, and there is no cycle.                     *)
(*                                                                                                *)
(* Calls are lost, delayed and duplicated. A copy of a region, at another site, makes calls too.  *)
(* Assumed: no region is restored while a remote region holds its answer to a callback.           *)
EXTENDS Naturals

CONSTANTS
    Region,         \* numbers, which are the ids of the replicas
    ByName,         \* the regions that may get a DeleteTable
    Removable,      \* those that an operator may remove
    MaxRequests

VARIABLES
    status,      \* for each region: "active", "deleting", or "regional" after its removal
    intent,      \* for each region, its last one
    requests,    \* how many ReplicaUpdates there have been
    calls,       \* the DeleteReplica that may yet arrive, any number of times
    confirmed,   \* the calls whose receivers have called back, each with the number that it read
    succeeded,   \* history: the calls that have deleted a replica
    isDeliberate \* history: whether a DeleteTable has hit what was, or was becoming, the last one

vars == <<status, intent, requests, calls, confirmed, succeeded, isDeliberate>>

(* A token is random. Here a region's tokens are its numbers, and a copy has another.             *)
NoIntent == [number |-> 0, deletes |-> 0, token |-> 0]
OfACopy == MaxRequests + 1
CallsOfCopies == {c \in [from : Region, to : Region, token : {OfACopy}] : c.from # c.to}

Init ==
    /\ status = [r \in Region |-> "active"]
    /\ intent = [r \in Region |-> NoIntent]
    /\ requests = 0 /\ calls = {} /\ confirmed = {} /\ succeeded = {} /\ isDeliberate = FALSE

IsActive(r) == status[r] = "active"

(* The remote regions were described at any earlier time.                                         *)
Numbers(r) == UNION {(intent[r].number + 1)..(intent[p].number + 1) : p \in Region}

StoreIntent(r) ==
    \E x \in Region \ {r}, n \in Numbers(r) :
        /\ IsActive(r) /\ IsActive(x) /\ requests < MaxRequests /\ requests' = requests + 1
        /\ intent' = [intent EXCEPT ![r] = [number |-> n, deletes |-> x, token |-> n]]
        /\ calls' = calls \cup {[from |-> r, to |-> x, token |-> n]}
        /\ UNCHANGED <<status, confirmed, succeeded, isDeliberate>>

(* The receiver asks at its own endpoint for the caller, where no copy answers.                   *)
Stays(r) == IsActive(r)
IsIntended(c) == intent[c.from].deletes = c.to /\ intent[c.from].token = c.token

CallBack(x) ==
    \E c \in calls \cup CallsOfCopies :
        /\ c.to = x /\ IsActive(x) /\ Stays(c.from) /\ IsIntended(c)
        /\ confirmed' = confirmed \cup {[call |-> c, number |-> intent[c.from].number]}
        /\ UNCHANGED <<status, intent, requests, calls, succeeded, isDeliberate>>

(* Calls in flight to a replica that has left have no effect.                                     *)
Become(x, next) ==
    /\ status' = [status EXCEPT ![x] = next]
    /\ calls' = {c \in calls : c.to # x}
    /\ confirmed' = {a \in confirmed : a.call.to # x}
    /\ UNCHANGED <<intent, requests>>

Yields(x, number, r) == number > intent[x].number \/ (number = intent[x].number /\ r > x)
Agreed(x) ==
    {a.call : a \in {a \in confirmed : a.call.to = x /\ Yields(x, a.number, a.call.from)}}

DeleteReplica(x) ==
    \E c \in Agreed(x) :
        /\ IsActive(x) /\ Become(x, "deleting")
        /\ succeeded' = succeeded \cup {[from |-> c.from, to |-> x, byCopy |-> c.token = OfACopy]}
        /\ UNCHANGED isDeliberate

IsLast(r) == \A p \in Region \ {r} : status[p] = "deleting"
IsOvertaking(r) ==
    \E a \in confirmed : a.call.to # r /\ (a.call.from = r \/ ~IsActive(a.call.from))

DeleteTable(r) ==
    /\ r \in ByName /\ status[r] # "deleting" /\ Become(r, "deleting")
    /\ isDeliberate' = (IsLast(r) \/ IsOvertaking(r))
    /\ UNCHANGED succeeded

(* A region learns that it was removed. Before that, a removal only makes its calls fail. One     *)
(* that is deleting its replica keeps it, if it has not handed all its writes over yet.           *)
RemoveRegion(r) ==
    /\ r \in Removable /\ status[r] # "regional" /\ Become(r, "regional")
    /\ UNCHANGED <<succeeded, isDeliberate>>

Next ==
    \E r \in Region :
        StoreIntent(r) \/ CallBack(r) \/ DeleteReplica(r) \/ DeleteTable(r) \/ RemoveRegion(r)

Spec == Init /\ [][Next]_vars

------------------------------------------------------------------------------
(* Unless the last DeleteTable hit the last table, or overtook a deletion after its callback.     *)
SomeRegionKeepsTheTable == isDeliberate \/ \E r \in Region : status[r] # "deleting"

OneOfCrossingDeletesFails == \A c, d \in succeeded : ~(c.from = d.to /\ c.to = d.from)

NoCopyDeletesAReplica == \A c \in succeeded : ~c.byCopy

------------------------------------------------------------------------------
(* Mutations: deliberate bugs, each replacing one definition; see mutations/.                     *)

(* Agreed: a call is enough.                                                                      *)
LeavesWhenCalled(x) == {c \in calls : c.to = x}

(* Yields: the callback is enough.                                                                *)
YieldsToAnyNumber(x, number, r) == TRUE

(* Stays: an intent counts although its region is leaving.                                        *)
YieldsToALeavingRegion(r) == TRUE

(* IsIntended: an intent confirms any call, also if its own has failed long ago.                  *)
ConfirmsWithoutAToken(c) == intent[c.from].deletes = c.to
=============================================================================
