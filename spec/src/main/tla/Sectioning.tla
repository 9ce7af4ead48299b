----------------------------- MODULE Sectioning -----------------------------
(* How large manifests share sections. Each table is a section, and each log object one record.   *)
(* A manifest stores the sections that have a new entry, and one more. A routine mark waits for   *)
(* its section's turn, and a successor reads it again. Module Archiving has the fencing.          *)
EXTENDS Naturals, Sequences

CONSTANTS Table, MaxRecords, MaxManifests

VARIABLES
    log,        \* all records that were uploaded
    objects,    \* the indexes of those that the store still has
    pieces,     \* the sections that the store has
    manifest,   \* the latest
    draft       \* the archivist's memory

vars == <<log, objects, pieces, manifest, draft>>

Opened(m) ==
    LET waiting(t) == {i \in objects : i <= m.folded /\ log[i] = [table |-> t, isMark |-> TRUE]}
    IN [folded |-> m.folded, has |-> [t \in Table |-> m.sections[t].has \cup waiting(t)], changed |-> Table]

Init ==
    /\ log = <<>>
    /\ objects = {}
    /\ manifest = [number |-> 1, folded |-> 0,
                   sections |-> [t \in Table |-> [table |-> t, number |-> 1, has |-> {}]]]
    /\ pieces = {manifest.sections[t] : t \in Table}
    /\ draft = Opened(manifest)

Upload(t, isMark) ==
    /\ Len(log) < MaxRecords
    /\ log' = Append(log, [table |-> t, isMark |-> isMark])
    /\ objects' = objects \cup {Len(log) + 1}
    /\ UNCHANGED <<pieces, manifest, draft>>

IsRoutine(record) == record.isMark

Fold ==
    /\ draft.folded < Len(log)
    /\ LET i == draft.folded + 1
           t == log[i].table
       IN draft' = [draft EXCEPT !.folded = i, !.has[t] = @ \cup {i},
                                 !.changed = IF IsRoutine(log[i]) THEN @ ELSE @ \cup {t}]
    /\ UNCHANGED <<log, objects, pieces, manifest>>

Publish(oldest) ==
    /\ manifest.number < MaxManifests
    /\ LET n == manifest.number + 1
           stored == draft.changed \cup {oldest}
           new(t) == [table |-> t, number |-> n, has |-> draft.has[t]]
       IN /\ pieces' = pieces \cup {new(t) : t \in stored}
          /\ manifest' = [number |-> n, folded |-> draft.folded, sections |->
                             [t \in Table |-> IF t \in stored THEN new(t) ELSE manifest.sections[t]]]
    /\ draft' = [draft EXCEPT !.changed = {}]
    /\ UNCHANGED <<log, objects>>

IsInSection(i) == i \in manifest.sections[log[i].table].has

Succeed ==
    /\ draft' = Opened(manifest)
    /\ UNCHANGED <<log, objects, pieces, manifest>>

MayDeletePiece(piece) == piece # manifest.sections[piece.table]

DeletePiece ==
    /\ \E piece \in pieces : MayDeletePiece(piece) /\ pieces' = pieces \ {piece}
    /\ UNCHANGED <<log, objects, manifest, draft>>

MayDeleteObject(i) ==
    /\ i <= manifest.folded
    /\ \A t \in Table : i \in draft.has[t] => i \in manifest.sections[t].has

DeleteObject ==
    /\ \E i \in objects : MayDeleteObject(i) /\ objects' = objects \ {i}
    /\ UNCHANGED <<log, pieces, manifest, draft>>

Next ==
    \/ \E t \in Table : Publish(t) \/ \E isMark \in BOOLEAN : Upload(t, isMark)
    \/ Fold \/ Succeed \/ DeletePiece \/ DeleteObject

Spec == Init /\ [][Next]_vars

------------------------------------------------------------------------------
SectionsAreStored == \A t \in Table : manifest.sections[t] \in pieces

(* A successor goes on after the manifest's log objects, and must find no hole.                   *)
FoldedEntriesAreInSections == \A i \in 1..manifest.folded : log[i].isMark \/ IsInSection(i)

(* A successor, and the last fold of a lost cluster, find every mark.                             *)
MarksAreStored == \A i \in 1..Len(log) : IsInSection(i) \/ i \in objects

------------------------------------------------------------------------------
(* Mistakes, each in the place of one definition; see mutations/.                                 *)

(* IsRoutine: entries wait for their section's turn too.                                          *)
SharesChangedSections(record) == TRUE

(* MayDeletePiece: a section goes with the manifest that has stored it.                           *)
DeletesSharedSections(piece) == piece.number < manifest.number

(* MayDeleteObject: as under a small manifest.                                                    *)
DeletesWaitingMarks(i) == i <= manifest.folded
=============================================================================
