------------------------------ MODULE StreamRepair -------------------------------
(* How a member whose disk was replaced recovers its group's stream records. The member regains   *)
(* its items at once, and then searches: it asks each other member for all records that it lacks, *)
(* and asks again after a round that found some. An operator replaces a disk only while the group *)
(* is healthy; a disk may also fail at any time. A change log may also lose its tail. The         *)
(* replica's own log restores the records above its truncation point, and its checkpoint records  *)
(* how far the change log reached below that.                                                     *)
EXTENDS Naturals

CONSTANTS Node, MaxLsn, MaxLosses

VARIABLES
    written,    \* the last record
    truncated,  \* the replicas' own logs have no record up to this one
    has,        \* for each member, the records in its change log
    searching,  \* the members that report that they lack records
    finished,   \* for each member, those that have given it all they had
    again,      \* the members that are to ask the others once more
    losses,     \* how many disks and ends of change logs were lost
    oneAtATime  \* whether each was lost while the group was healthy

vars == <<written, truncated, has, searching, finished, again, losses, oneAtATime>>

Init ==
    /\ written = 0
    /\ truncated = 0
    /\ has = [n \in Node |-> {}]
    /\ searching = {}
    /\ finished = [n \in Node |-> {}]
    /\ again = {}
    /\ losses = 0
    /\ oneAtATime = TRUE

IsHealthy == searching = {}

Write ==
    /\ written < MaxLsn
    /\ written' = written + 1
    /\ has' = [n \in Node |-> has[n] \cup {written + 1}]
    /\ UNCHANGED <<truncated, searching, finished, again, losses, oneAtATime>>

LoseDisk(n) ==
    /\ losses < MaxLosses
    /\ losses' = losses + 1
    /\ oneAtATime' = (oneAtATime /\ IsHealthy)
    /\ has' = [has EXCEPT ![n] = {}]
    /\ searching' = searching \cup {n}
    /\ finished' = [finished EXCEPT ![n] = {}]
    /\ again' = again \cup {n}
    /\ UNCHANGED <<truncated, written>>

Checkpoint ==
    /\ truncated' = written
    /\ UNCHANGED <<written, has, searching, finished, again, losses, oneAtATime>>

EndsEarly(lsn) == lsn < truncated

LoseEnd(n, lsn) ==
    /\ losses < MaxLosses
    /\ losses' = losses + 1
    /\ oneAtATime' = (oneAtATime /\ IsHealthy)
    /\ has' = [has EXCEPT ![n] = {kept \in @ : kept <= lsn \/ kept > truncated}]
    /\ IF EndsEarly(lsn) \/ n \in searching
        THEN /\ searching' = searching \cup {n}
             /\ finished' = [finished EXCEPT ![n] = {}]
             /\ again' = again \cup {n}
        ELSE UNCHANGED <<searching, finished, again>>
    /\ UNCHANGED <<truncated, written>>

Left(n) == Node \ (finished[n] \cup {n})

Fetch(n) ==
    /\ \E source \in Left(n) : \E lsn \in has[source] \ has[n] :
        has' = [has EXCEPT ![n] = @ \cup {lsn}]
    /\ again' = again \cup {n}
    /\ UNCHANGED <<truncated, written, searching, finished, losses, oneAtATime>>

Finish(n) ==
    /\ \E source \in Left(n) :
        /\ has[source] \subseteq has[n]
        /\ finished' = [finished EXCEPT ![n] = @ \cup {source}]
    /\ UNCHANGED <<truncated, written, has, searching, again, losses, oneAtATime>>

BeginLastRound(n) ==
    /\ Left(n) = {} /\ n \in again
    /\ again' = again \ {n}
    /\ finished' = [finished EXCEPT ![n] = {}]
    /\ UNCHANGED <<truncated, written, has, searching, losses, oneAtATime>>

MayEnd(n) == has[n] = 1..written \/ (Left(n) = {} /\ n \notin again)

End(n) ==
    /\ MayEnd(n)
    /\ searching' = searching \ {n}
    /\ finished' = [finished EXCEPT ![n] = {}]
    /\ again' = again \ {n}
    /\ UNCHANGED <<truncated, written, has, losses, oneAtATime>>

Next ==
    \/ Write
    \/ Checkpoint
    \/ \E n \in Node : LoseDisk(n) \/ \E lsn \in 0..written : LoseEnd(n, lsn)
    \/ \E n \in searching : Fetch(n) \/ Finish(n) \/ BeginLastRound(n) \/ End(n)

Spec == Init /\ [][Next]_vars /\ WF_vars(Next)

------------------------------------------------------------------------------
Anywhere == UNION {has[n] : n \in Node}

(* In a healthy group, every member has each record that still exists.                            *)
HealthyIsComplete == IsHealthy => \A n \in Node : has[n] = Anywhere

SingleLossesLoseNoRecord == oneAtATime => Anywhere = 1..written

(* Every search ends, even for records that no member has.                                        *)
HealthReturns == <>[]IsHealthy

------------------------------------------------------------------------------
(* Mutations: deliberate bugs, each replacing one definition; see mutations/.                     *)

(* IsHealthy: a member that has its items is complete.                                            *)
IsHealthyWithItemsAlone == TRUE

(* MayEnd: one round is enough.                                                                   *)
AsksMembersOnce(n) == Left(n) = {}

(* EndsEarly: a change log is intact wherever it ends.                                            *)
TrustsItsEnd(lsn) == FALSE
=============================================================================
