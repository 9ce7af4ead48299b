------------------------------- MODULE Metadata -------------------------------
(***************************************************************************)
(* When a MemDS node may say that there is no such table.                  *)
(*                                                                         *)
(* Auto-admin pushes to each MemDS node which tables there are, and makes  *)
(* a new table ACTIVE when all of them know it.  One that cannot be        *)
(* reached must not hold that up for ever; and it must not go on denying   *)
(* the table to whoever asks it, beside an auto-admin that was deposed and *)
(* does not know it.  So a node may deny a table for LeaseTicks from an   *)
(* answer to a push after which it knew everything, and only once          *)
(* auto-admin has proved after that answer that it still leads, by a read  *)
(* of the system group.  Auto-admin waits as long after the last such      *)
(* answer; a new one after it came to lead.                                *)
(*                                                                         *)
(* The deletion of a table is the same matter: "created" is then that it   *)
(* is DELETING, "active" that it was said to be gone, and what the MemDS   *)
(* node may do wrong is to name it.                                        *)
(*                                                                         *)
(* One MemDS node and one table.  The clocks run alike: what their drift   *)
(* costs is a factor.  That the system group serves reads of its leader    *)
(* only is the matter of Replication.                                      *)
(***************************************************************************)
EXTENDS Naturals

CONSTANTS
    Term,        \* 1..n: auto-admins, in the order in which they lead
    MaxPushes,   \* of one term
    MaxTime,
    LeaseTicks   \* for which an answer lets the MemDS node deny tables

NEVER == MaxTime + LeaseTicks + 1  \* a time that does not come

VARIABLES
    now,
    leading,   \* the term whose auto-admin can read and write the system group
    created,   \* whether the table is in the system group
    active,    \* whether it was said to be ACTIVE
    admin,     \* what the auto-admin of each term knows
    memDs,     \* what the MemDS node knows
    pushes,    \* on their way: each may arrive at any time, once at most, or be lost
    answers    \* likewise

vars == <<now, leading, created, active, admin, memDs, pushes, answers>>

(* sent: the last push; awaited: its answer. proof: a read that is to prove that it leads.       *)
NewAdmin(knows) ==
    [knows |-> knows, confirmed |-> FALSE, sent |-> 0, awaited |-> FALSE,
     complete |-> 0, answeredAt |-> now, confirmingPush |-> 0, readIndex |-> "NONE", confirmedPush |-> 0]

NewMemDs ==
    [term |-> 0, last |-> 0, ready |-> FALSE, knows |-> FALSE, currentAt |-> NEVER,
     answeredAt |-> [n \in 1..MaxPushes |-> NEVER]]

Init ==
    /\ now = 0
    /\ leading = 1
    /\ created = FALSE
    /\ active = FALSE
    /\ admin = [t \in Term |-> NewAdmin(FALSE)]
    /\ memDs = NewMemDs
    /\ pushes = {}
    /\ answers = {}

------------------------------------------------------------------------------
(* The table. *)

Create ==
    /\ ~created
    /\ created' = TRUE
    /\ admin' = [admin EXCEPT ![leading].knows = TRUE]
    /\ UNCHANGED <<now, leading, active, memDs, pushes, answers>>

MayStillDeny(a) == now < a.answeredAt + LeaseTicks

IsConfirmed(a) == a.confirmed \/ ~MayStillDeny(a)

Activate ==
    /\ admin[leading].knows
    /\ ~active
    /\ IsConfirmed(admin[leading])
    /\ active' = TRUE
    /\ UNCHANGED <<now, leading, created, admin, memDs, pushes, answers>>

------------------------------------------------------------------------------
(* Auto-admin. The next one reads what there is before it does anything. *)

Lead ==
    /\ leading + 1 \in Term
    /\ leading' = leading + 1
    /\ admin' = [admin EXCEPT ![leading + 1] = NewAdmin(created)]
    /\ UNCHANGED <<now, created, active, memDs, pushes, answers>>

(* A push that is not whole has no room for the table among many others.                         *)
Push(t) ==
    \E full \in BOOLEAN :
        LET a == admin[t]
            push == [term |-> t, number |-> a.sent + 1, full |-> full,
                     names |-> full /\ a.knows, confirmedPush |-> a.confirmedPush]
        IN
        /\ t <= leading
        /\ a.sent < MaxPushes
        /\ pushes' = pushes \cup {push}
        /\ admin' = [admin EXCEPT ![t].sent = a.sent + 1, ![t].awaited = TRUE]
        /\ UNCHANGED <<now, leading, created, active, memDs, answers>>

(* Nothing is left that the MemDS node was not told.                                             *)
IsComplete(a, answer) == answer.ready /\ (a.knows => a.confirmed \/ answer.names)

OnAck(t) ==
    \E answer \in answers :
        LET a == admin[t]
            complete == IsComplete(a, answer)
        IN  /\ answer.term = t
            /\ answer.number = a.sent
            /\ a.awaited
            /\ admin' = [admin EXCEPT
                   ![t].awaited = FALSE,
                   ![t].confirmed = a.confirmed \/ answer.names,
                   ![t].complete = IF complete THEN answer.number ELSE a.complete,
                   ![t].answeredAt = now]
            /\ UNCHANGED <<now, leading, created, active, memDs, pushes, answers>>

BeginReadIndex(t) ==
    /\ t <= leading
    /\ admin[t].complete # admin[t].confirmedPush
    /\ admin' = [admin EXCEPT ![t].confirmingPush = admin[t].complete, ![t].readIndex = "ASKED"]
    /\ UNCHANGED <<now, leading, created, active, memDs, pushes, answers>>

MayServeReadIndex(t) == t = leading

ServeReadIndex(t) ==
    /\ admin[t].readIndex = "ASKED"
    /\ MayServeReadIndex(t)
    /\ admin' = [admin EXCEPT ![t].readIndex = "SERVED"]
    /\ UNCHANGED <<now, leading, created, active, memDs, pushes, answers>>

ReadIndexConfirmed(t) ==
    /\ admin[t].readIndex = "SERVED"
    /\ admin' = [admin EXCEPT ![t].readIndex = "NONE", ![t].confirmedPush = admin[t].confirmingPush]
    /\ UNCHANGED <<now, leading, created, active, memDs, pushes, answers>>

------------------------------------------------------------------------------
(* MemDS. *)

CurrentAt(m, push) ==
    IF push.term = m.term /\ push.confirmedPush # 0 /\ m.answeredAt[push.confirmedPush] # NEVER
    THEN m.answeredAt[push.confirmedPush]
    ELSE m.currentAt

(* What another auto-admin has told may have been out of date.                                   *)
IsReady(m, push) == m.ready /\ push.term = m.term

Apply(push) ==
    /\ \/ push.term > memDs.term
       \/ push.term = memDs.term /\ push.number > memDs.last
    /\ memDs' =
           [term |-> push.term,
            last |-> push.number,
            ready |-> push.full \/ IsReady(memDs, push),
            knows |-> memDs.knows \/ push.names,
            currentAt |-> CurrentAt(memDs, push),
            answeredAt |->
                [n \in 1..MaxPushes |->
                    IF n = push.number THEN now
                    ELSE IF push.term = memDs.term THEN memDs.answeredAt[n] ELSE NEVER]]
    /\ answers' = answers \cup
           {[term |-> push.term, number |-> push.number, names |-> push.names,
             ready |-> memDs'.ready]}
    /\ pushes' = pushes \ {push}
    /\ UNCHANGED <<now, leading, created, active, admin>>

Restart ==
    /\ memDs.term # 0
    /\ memDs' = NewMemDs
    /\ pushes' = {} \* with the connections that carried them
    /\ UNCHANGED <<now, leading, created, active, admin, answers>>

Tick ==
    /\ now < MaxTime
    /\ now' = now + 1
    /\ UNCHANGED <<leading, created, active, admin, memDs, pushes, answers>>

Next ==
    \/ Create
    \/ Activate
    \/ Lead
    \/ \E t \in Term : Push(t) \/ OnAck(t) \/ BeginReadIndex(t) \/ ServeReadIndex(t) \/ ReadIndexConfirmed(t)
    \/ \E push \in pushes : Apply(push)
    \/ Restart
    \/ Tick

Spec == Init /\ [][Next]_vars

------------------------------------------------------------------------------
MayDeny == memDs.ready /\ memDs.currentAt # NEVER /\ now < memDs.currentAt + LeaseTicks

Denies == MayDeny /\ ~memDs.knows

ActiveIsNotDenied == active => ~Denies
=============================================================================
