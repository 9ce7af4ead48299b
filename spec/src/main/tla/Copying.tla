-------------------------------- MODULE Copying --------------------------------
(***************************************************************************)
(* How a snapshot gets into the store of its receiver; in Replication that *)
(* is one step.                                                            *)
(*                                                                         *)
(* Rows come in the order of their keys, each as it was at the LSN of the  *)
(* receiver's cursor. A sender with a newer view first sends what the log  *)
(* has changed below the cursor, so any leader can continue with the copy  *)
(* of another one. Batches reach the disk in their order, with the         *)
(* position; an ingested file is there at once, and its position follows   *)
(* as a batch.                                                             *)
(*                                                                         *)
(* The log is arbitrary and committed. Messages are not modelled: a chunk  *)
(* is accepted only if it continues from the cursor.                       *)
(***************************************************************************)
EXTENDS Naturals

CONSTANTS Keys, MaxLsn

VARIABLES
    log,         \* each entry puts or deletes one row
    memory,      \* the store as it is read: rows, and the position
    disk,        \* what a crash leaves of it
    writer,      \* "off", "on", or "ingested" until the position has followed a file
    needsFlush   \* the position that the writer began with may not be on disk

vars == <<log, memory, disk, writer, needsFlush>>

Key == 1..Keys
Lsn == 0..MaxLsn
Absent == 0

(* A row is the LSN that has put it.                                       *)
RowAt(k, n) ==
    LET touching == {i \in 1..n : log[i].key = k}
        last == CHOOSE i \in touching : \A j \in touching : j <= i
    IN  IF touching = {} \/ log[last].deletes THEN Absent ELSE last

(* The rows below the key are as of the LSN. A key above all keys means a complete store.         *)
Position(k, n) == [key |-> k, lsn |-> n]
Start == Position(1, 0)
IsNoStore(store) == store.at.key <= Keys

Init ==
    /\ log \in [1..MaxLsn -> [key : Key, deletes : BOOLEAN]]
    /\ \E n \in Lsn :
          memory = [rows |-> [k \in Key |-> RowAt(k, n)], at |-> Position(Keys + 1, n)]
    /\ disk = memory
    /\ writer = "off"
    /\ needsFlush = FALSE

ClearedFrom(from) == [k \in Key |-> IF k < from.key THEN memory.rows[k] ELSE Absent]

Begin ==
    \E from \in {Start} \cup (IF IsNoStore(memory) THEN {memory.at} ELSE {}) :
        /\ memory' = [rows |-> ClearedFrom(from), at |-> from]
        /\ writer' = "on"
        /\ needsFlush' = TRUE
        /\ UNCHANGED <<log, disk>>

(* The LSNs at which the next row may be read.                                                    *)
Views == IF memory.at = Start THEN Lsn ELSE {memory.at.lsn}

Read(k, n) == RowAt(k, n)

(* A row that is absent is not sent.                                       *)
With(rows, k, n) == IF Read(k, n) = Absent THEN rows ELSE [rows EXCEPT ![k] = Read(k, n)]

WriteRow ==
    /\ writer = "on" /\ IsNoStore(memory)
    /\ \E n \in Views :
          memory' = [rows |-> With(memory.rows, memory.at.key, n),
                     at |-> Position(memory.at.key + 1, n)]
    /\ UNCHANGED <<log, disk, writer, needsFlush>>

MayIngest == ~needsFlush

Ingest ==
    /\ writer = "on" /\ IsNoStore(memory) /\ memory.at # Start /\ MayIngest
    /\ memory' = [memory EXCEPT !.rows = With(@, memory.at.key, memory.at.lsn)]
    /\ disk' = [disk EXCEPT !.rows = With(@, memory.at.key, memory.at.lsn)]
    /\ writer' = "ingested"
    /\ UNCHANGED <<log, needsFlush>>

NoteFile ==
    /\ writer = "ingested"
    /\ memory' = [memory EXCEPT !.at.key = @ + 1]
    /\ writer' = "on"
    /\ UNCHANGED <<log, disk, needsFlush>>

Replayed(entry, n) ==
    IF entry.key < memory.at.key
    THEN [memory.rows EXCEPT ![entry.key] = IF entry.deletes THEN Absent ELSE n]
    ELSE memory.rows

WriteChange ==
    /\ writer = "on" /\ IsNoStore(memory) /\ memory.at # Start /\ memory.at.lsn < MaxLsn
    /\ LET n == memory.at.lsn + 1
       IN  memory' = [rows |-> Replayed(log[n], n), at |-> Position(memory.at.key, n)]
    /\ UNCHANGED <<log, disk, writer, needsFlush>>

Flush ==
    /\ disk' = memory
    /\ needsFlush' = FALSE
    /\ UNCHANGED <<log, memory, writer>>

Crash ==
    /\ memory' = disk
    /\ writer' = "off"
    /\ UNCHANGED <<log, disk, needsFlush>>

Next ==
    Begin \/ WriteRow \/ Ingest \/ NoteFile \/ WriteChange \/ Flush \/ Crash

Spec == Init /\ [][Next]_vars

(* In memory and on disk, the rows match the position, also that of a complete store.             *)
PositionIsTrue ==
    \A store \in {memory, disk} : \A k \in Key :
        k < store.at.key => store.rows[k] = RowAt(k, store.at.lsn)

(* Mutations.                                                              *)
ReadsAheadOfItsPosition(k, n) == RowAt(k, MaxLsn)
ResumesAnotherSnapshot == Lsn
IngestsBeforeTheFlush == TRUE
KeepsWhatLiesAbove(from) ==
    IF from = Start THEN [k \in Key |-> Absent] ELSE memory.rows
================================================================================
