------------------------------- MODULE Metadata -------------------------------
(***************************************************************************)
(* When a MemDS node may deny a table: answer that it does not exist.      *)
(*                                                                         *)
(* Auto-admin pushes the list of tables to each MemDS node, and makes a    *)
(* new table ACTIVE when all nodes know it. An unreachable node must not   *)
(* block that for ever. Nor may it keep denying the table, even if a       *)
(* deposed auto-admin still pushes to it. So a node denies tables only     *)
(* under a lease. The lease lasts LeaseTicks from the node's answer to a   *)
(* push that brought it up to date. It is valid only once auto-admin has   *)
(* confirmed its leadership after that answer, by a read of the system     *)
(* group (a read index). Auto-admin waits LeaseTicks after the last such   *)
(* answer, and a new auto-admin after the start of its term.               *)
(*                                                                         *)
(* Deleting a table is symmetric: "created" then means DELETING, "active"  *)
(* means reported as deleted, and the MemDS node's error would be to       *)
(* return the table.                                                       *)
(*                                                                         *)
(* There is one MemDS node and one table. Clocks run at the same rate;     *)
(* drift only scales the wait. Module Replication shows that only the      *)
(* system group's leader serves reads.                                     *)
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
    active,    \* whether it was reported as ACTIVE
    admin,     \* what the auto-admin of each term knows
    memDs,     \* what the MemDS node knows
    pushes,    \* in flight: each may arrive at any time, once at most, or be lost
    answers    \* likewise

vars == <<now, leading, created, active, admin, memDs, pushes, answers>>

(* sent: the last push. awaited: its answer is pending. readIndex: the state of the read that    *)
(* confirms leadership.                                                                          *)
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
(* Auto-admin. A new one first reads the stored tables. *)

Lead ==
    /\ leading + 1 \in Term
    /\ leading' = leading + 1
    /\ admin' = [admin EXCEPT ![leading + 1] = NewAdmin(created)]
    /\ UNCHANGED <<now, created, active, memDs, pushes, answers>>

(* A push that is not full omits the table, because many others fill it.                         *)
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

(* The MemDS node has received every update.                                                     *)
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

(* Another auto-admin's pushes may have been stale.                                              *)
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
