----------------------------- MODULE Sectioning -----------------------------
(* How large manifests share sections. Each table is a section, and each log object one record. A *)
(* manifest stores the sections that have a new entry, and one more. A routine watermark waits    *)
(* for its section's turn, and a successor reads it again. Module Archiving has the fencing.      *)
EXTENDS Naturals, Sequences

CONSTANTS Table, MaxRecords, MaxManifests

VARIABLES
    log,        \* all records that were uploaded
    objects,    \* the indexes of those that the store still has
    chunks,     \* the sections that the store has
    manifest,   \* the latest
    draft       \* the archiver's memory

vars == <<log, objects, chunks, manifest, draft>>

Opened(m) ==
    LET pending(t) == {i \in objects : i <= m.compacted /\ log[i] = [table |-> t, isWatermark |-> TRUE]}
    IN [compacted |-> m.compacted, has |-> [t \in Table |-> m.sections[t].has \cup pending(t)],
        changed |-> Table]

Init ==
    /\ log = <<>>
    /\ objects = {}
    /\ manifest = [number |-> 1, compacted |-> 0,
                   sections |-> [t \in Table |-> [table |-> t, number |-> 1, has |-> {}]]]
    /\ chunks = {manifest.sections[t] : t \in Table}
    /\ draft = Opened(manifest)

Upload(t, isWatermark) ==
    /\ Len(log) < MaxRecords
    /\ log' = Append(log, [table |-> t, isWatermark |-> isWatermark])
    /\ objects' = objects \cup {Len(log) + 1}
    /\ UNCHANGED <<chunks, manifest, draft>>

IsRoutine(record) == record.isWatermark

Compact ==
    /\ draft.compacted < Len(log)
    /\ LET i == draft.compacted + 1
           t == log[i].table
       IN draft' = [draft EXCEPT !.compacted = i, !.has[t] = @ \cup {i},
                                 !.changed = IF IsRoutine(log[i]) THEN @ ELSE @ \cup {t}]
    /\ UNCHANGED <<log, objects, chunks, manifest>>

Publish(oldest) ==
    /\ manifest.number < MaxManifests
    /\ LET n == manifest.number + 1
           stored == draft.changed \cup {oldest}
           new(t) == [table |-> t, number |-> n, has |-> draft.has[t]]
       IN /\ chunks' = chunks \cup {new(t) : t \in stored}
          /\ manifest' = [number |-> n, compacted |-> draft.compacted, sections |->
                             [t \in Table |-> IF t \in stored THEN new(t) ELSE manifest.sections[t]]]
    /\ draft' = [draft EXCEPT !.changed = {}]
    /\ UNCHANGED <<log, objects>>

IsInSection(i) == i \in manifest.sections[log[i].table].has

TakeOver ==
    /\ draft' = Opened(manifest)
    /\ UNCHANGED <<log, objects, chunks, manifest>>

MayDeleteChunk(chunk) == chunk # manifest.sections[chunk.table]

DeleteChunk ==
    /\ \E chunk \in chunks : MayDeleteChunk(chunk) /\ chunks' = chunks \ {chunk}
    /\ UNCHANGED <<log, objects, manifest, draft>>

MayDeleteObject(i) ==
    /\ i <= manifest.compacted
    /\ \A t \in Table : i \in draft.has[t] => i \in manifest.sections[t].has

DeleteObject ==
    /\ \E i \in objects : MayDeleteObject(i) /\ objects' = objects \ {i}
    /\ UNCHANGED <<log, chunks, manifest, draft>>

Next ==
    \/ \E t \in Table : Publish(t) \/ \E isWatermark \in BOOLEAN : Upload(t, isWatermark)
    \/ Compact \/ TakeOver \/ DeleteChunk \/ DeleteObject

Spec == Init /\ [][Next]_vars

------------------------------------------------------------------------------
SectionsAreStored == \A t \in Table : manifest.sections[t] \in chunks

(* A successor continues after the manifest's log objects, and must find no hole.                 *)
CompactedEntriesAreInSections == \A i \in 1..manifest.compacted : log[i].isWatermark \/ IsInSection(i)

(* A successor, and the final compaction of a lost cluster, find every watermark.                 *)
WatermarksAreStored == \A i \in 1..Len(log) : IsInSection(i) \/ i \in objects

------------------------------------------------------------------------------
(* Mutations: deliberate bugs, each replacing one definition; see mutations/.                     *)

(* IsRoutine: entries wait for their section's turn too.                                          *)
SharesChangedSections(record) == TRUE

(* MayDeleteChunk: a section is deleted with the manifest that has stored it.                     *)
DeletesSharedSections(chunk) == chunk.number < manifest.number

(* MayDeleteObject: as under a small manifest.                                                    *)
DeletesPendingWatermarks(i) == i <= manifest.compacted
=============================================================================
