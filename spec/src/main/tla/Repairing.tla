------------------------------- MODULE Repairing -------------------------------
(***************************************************************************)
(* How a group repairs damage, even if no replica is intact.               *)
(*                                                                         *)
(* A damaged replica keeps its position and its intact rows, and keeps     *)
(* applying the log. In a round of repair it notes what entries do to a    *)
(* damaged key, and asks another member for that row as of the round's     *)
(* first LSN or a later one. Once it has applied the answer's LSN too, it  *)
(* takes the noted change if there is one, and otherwise the answer.       *)
(*                                                                         *)
(* A replica discards its rows only for a snapshot whose sender has read   *)
(* all of its own without damage.                                          *)
(*                                                                         *)
(* The log is committed, and every member can apply it. One round runs at  *)
(* a time. A snapshot is installed in one step: Copying has the rest. A    *)
(* fault destroys any row but the last intact copy of it.                  *)
(***************************************************************************)
EXTENDS Naturals

CONSTANTS Members, Keys, MaxLsn, MaxFaults

VARIABLES
    rows,     \* of each member and key: the LSN that has put the row, or Lost
    applied,  \* of each member: its position, or NoStore
    round,    \* the round of repair that is in flight
    faults    \* how many there have been

vars == <<rows, applied, round, faults>>

Key == 1..Keys
Lost == MaxLsn + 1
NoStore == MaxLsn + 1
None == MaxLsn + 1

(* The entries write the keys in turn.                                     *)
KeyOf(n) == (n % Keys) + 1
RowAt(k, n) ==
    LET puts == {0} \cup {i \in 1..n : KeyOf(i) = k}
    IN  CHOOSE i \in puts : \A j \in puts : j <= i

NoRound == [member |-> 0, key |-> 0, began |-> 0, noted |-> None, lsn |-> None, row |-> None]
NoRows == [k \in Key |-> Lost]
IsIntact(m) == \A k \in Key : rows[m][k] # Lost
IsElsewhere(m, k) == \E other \in Members \ {m} : rows[other][k] # Lost

Init ==
    /\ rows = [m \in Members |-> [k \in Key |-> 0]]
    /\ applied = [m \in Members |-> 0]
    /\ round = NoRound
    /\ faults = 0

(* A key stays damaged when it is written.                                 *)
Apply(m) ==
    /\ applied[m] < MaxLsn
    /\ LET n == applied[m] + 1
       IN  /\ applied' = [applied EXCEPT ![m] = n]
           /\ rows' = [rows EXCEPT ![m][KeyOf(n)] = IF @ = Lost THEN Lost ELSE n]
           /\ round' = IF round.member = m /\ round.key = KeyOf(n)
                       THEN [round EXCEPT !.noted = n] ELSE round
    /\ UNCHANGED faults

Empty(m) ==
    /\ rows' = [rows EXCEPT ![m] = NoRows]
    /\ applied' = [applied EXCEPT ![m] = NoStore]
    /\ round' = IF round.member = m THEN NoRound ELSE round

Damage(m, k) ==
    /\ faults < MaxFaults /\ rows[m][k] # Lost /\ IsElsewhere(m, k)
    /\ rows' = [rows EXCEPT ![m][k] = Lost]
    /\ faults' = faults + 1
    /\ UNCHANGED <<applied, round>>

OnDamage(m) == UNCHANGED <<rows, applied, round>>

(* A read finds the damage at any later time.                              *)
DetectDamage(m) ==
    /\ applied[m] # NoStore /\ ~IsIntact(m)
    /\ OnDamage(m)
    /\ UNCHANGED faults

LoseDisk(m) ==
    /\ faults < MaxFaults /\ applied[m] # NoStore /\ \A k \in Key : IsElsewhere(m, k)
    /\ Empty(m)
    /\ faults' = faults + 1

BeginRound(m, k) ==
    /\ round = NoRound /\ applied[m] # NoStore /\ rows[m][k] = Lost
    /\ round' = [NoRound EXCEPT !.member = m, !.key = k, !.began = applied[m]]
    /\ UNCHANGED <<rows, applied, faults>>

MayAnswer(m) == applied[m] >= round.began

Answer(m) ==
    /\ round # NoRound /\ round.lsn = None /\ rows[m][round.key] # Lost /\ MayAnswer(m)
    /\ round' = [round EXCEPT !.lsn = applied[m], !.row = rows[m][round.key]]
    /\ UNCHANGED <<rows, applied, faults>>

MayReplace == round.lsn <= applied[round.member]
Repaired == IF round.noted # None THEN round.noted ELSE round.row

Replace ==
    /\ round.lsn # None /\ MayReplace
    /\ rows' = [rows EXCEPT ![round.member][round.key] = Repaired]
    /\ round' = NoRound
    /\ UNCHANGED <<applied, faults>>

MayGiveUpFor(sender) == IsIntact(sender)

GiveUp(m, sender) ==
    /\ applied[sender] # NoStore /\ applied[m] < applied[sender] /\ MayGiveUpFor(sender)
    /\ Empty(m)
    /\ UNCHANGED faults

MayLead(m) == \A other \in Members : applied[other] = NoStore \/ applied[other] <= applied[m]

Install(m, sender) ==
    /\ applied[m] = NoStore /\ IsIntact(sender) /\ MayLead(sender)
    /\ rows' = [rows EXCEPT ![m] = rows[sender]]
    /\ applied' = [applied EXCEPT ![m] = applied[sender]]
    /\ UNCHANGED <<round, faults>>

Next ==
    \/ Replace
    \/ \E m \in Members :
          \/ Apply(m) \/ LoseDisk(m) \/ DetectDamage(m) \/ Answer(m)
          \/ \E k \in Key : Damage(m, k) \/ BeginRound(m, k)
          \/ \E sender \in Members : GiveUp(m, sender) \/ Install(m, sender)

Spec == Init /\ [][Next]_vars /\ WF_vars(Next)

IntactRowsAreCorrect ==
    \A m \in Members, k \in Key : rows[m][k] # Lost => rows[m][k] = RowAt(k, applied[m])

LastCopyIsKept == \A k \in Key : \E m \in Members : rows[m][k] # Lost

EveryReplicaIsRepaired == <>[](\A m \in Members : IsIntact(m))

(* Mutations.                                                              *)
GivesUpWhenDamaged(m) == Empty(m)
GivesUpForADamagedCopy(sender) == TRUE
RepairsFromOlderRows(m) == TRUE
RepairsFromNewerRows == TRUE
RepairsWithoutNotedChanges == round.row
================================================================================
