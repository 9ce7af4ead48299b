----------------------------- MODULE RolesTrace -----------------------------
(***************************************************************************)
(* Whether a recorded history of the code is a behaviour of Roles.         *)
(*                                                                         *)
(* As in module ReplicationTrace, the history is accepted if TLC finds a   *)
(* behaviour that VIOLATES NotYetExplained. The steps (RoleStep) are       *)
(* coarser here, and continue through snapshots and changes of members. A  *)
(* record counts when it is written, and an election when it is won.       *)
(***************************************************************************)
EXTENDS Roles, RoleSteps, TLC

(* Module RoleSteps is written by the test: Steps, who owns their ballots, and the first members.*)
TraceOwner(b) == StepOwners[b]
TraceBallots == 1..Len(StepOwners)
TraceReplicas == DOMAIN StepFirst

VARIABLE step \* the next step to explain

TraceInit == Init /\ step = 1 /\ TLCSet(1, 0)

Explained == step' = step + 1
Shows == UNCHANGED vars /\ Explained

(* The code has done this in the same event as the step, and shows it only later.                *)
CatchUp(action) == action /\ UNCHANGED step

HasCommitted(l, lsn) == leads[l] # NONE => announced[leads[l]] >= lsn

Led(e) ==
    /\ \E Q \in SUBSET e.voters : Lead(e.replica, e.ballot, Q)
    /\ Len(log'[e.replica]) = e.lsn
    /\ Explained

Proposed(e) == Propose(e.replica) /\ Len(log'[e.replica]) = e.lsn /\ Explained

Configured(e) ==
    LET l == e.replica
        requiredLsn == Max(BallotStart(leads[l]), ConfigurationLsn(log[l]))
    IN  IF ~HasCommitted(l, requiredLsn) THEN CatchUp(AdvanceCommit(l, requiredLsn))
        ELSE ProposeConfiguration(l) /\ Configuration(log'[l]) = e.configuration /\ Explained

Appended(e) == OnAccept(e.replica, e.ballot, e.lsn) /\ Len(log'[e.replica]) = e.lsn /\ Explained

(* A follower confirms what it holds, also after an Accept that brought nothing to write.        *)
Confirmed(e) ==
    LET r == e.replica
        l == Owner(e.ballot)
    IN  /\ Reaches(log[r], proposed[e.ballot], e.lsn)
        /\ hasItems[r] => e.flushedLsn <= flushed[r]
        /\ IF promised[r] < e.ballot \/ accepted[r][e.ballot] < e.lsn
           THEN CatchUp(OnAccept(r, e.ballot, e.lsn))
           ELSE IF leads[l] = e.ballot /\ r \in FollowersOf(l) THEN Report(l, r) /\ Explained
           ELSE Shows

Cut(e) ==
    LET r == e.replica
    IN  IF e.lsn <= base[r] THEN Shows
        ELSE IF e.lsn > TruncatableLsn(r) /\ leads[r] # NONE THEN CatchUp(Truncate(r, e.lsn))
        ELSE TruncateTo(r, e.lsn) /\ Explained

AllowedCut(e) ==
    IF e.lsn <= truncateLsns[leads[e.replica]] THEN Shows ELSE Truncate(e.replica, e.lsn) /\ Explained

Forgot(e) ==
    IF leads[e.replica] # NONE /\ Len(chosen) < e.lsn THEN CatchUp(AdvanceCommit(e.replica, e.lsn))
    ELSE Forget(e.replica, e.lsn) /\ Explained

Explains(e) ==
    LET r == e.replica
    IN  CASE e.kind = "Led" -> Led(e)
          [] e.kind = "Asked" -> ChangeMembers(r, e.members) /\ Explained
          [] e.kind = "Proposed" -> Proposed(e)
          [] e.kind = "Configured" -> Configured(e)
          [] e.kind = "Appended" -> Appended(e)
          [] e.kind = "Confirmed" -> Confirmed(e)
          [] e.kind = "Committed" ->
                 IF HasCommitted(r, e.lsn) THEN Shows ELSE AdvanceCommit(r, e.lsn) /\ Explained
          [] e.kind = "Flushed" -> IF e.lsn <= flushed[r] THEN Shows ELSE OnFlushed(r, e.lsn) /\ Explained
          [] e.kind = "AllowedCut" -> AllowedCut(e)
          [] e.kind = "Cut" -> Cut(e)
          [] e.kind = "SentLogStart" -> StartLog(r, e.to, e.lsn) /\ Explained
          [] e.kind = "StartedLog" -> OnLogStart(r, e.ballot, e.lsn) /\ Explained
          [] e.kind = "Installed" -> OnSnapshotInstalled(r, e.ballot, e.lsn) /\ Explained
          [] e.kind = "LostItems" -> ~hasItems[r] /\ Shows
          [] e.kind = "Forgot" -> Forgot(e)

TraceSpec == TraceInit /\ [][step <= Len(Steps) /\ Explains(Steps[step])]_<<vars, step>>

(* Violated once all steps are explained. Prints how many are so far.                            *)
NotYetExplained ==
    /\ TLCGet(1) < step => TLCSet(1, step) /\ PrintT(<<"explained", step - 1>>)
    /\ step <= Len(Steps)
=============================================================================
