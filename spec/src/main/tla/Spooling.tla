------------------------------ MODULE Spooling ------------------------------
(* How the entries of one group reach the archive. Every replica spools what it applies. The      *)
(* leader uploads it with a watermark. A follower holds its copy until a published manifest has   *)
(* the entry, and uploads it at any time before that, since time-outs are not specified. The      *)
(* store may lose an object that is not compacted, and a node its disk.                           *)
EXTENDS Naturals, FiniteSets, TLC

CONSTANTS Node, MaxLsn

VARIABLES
    leader,     \* the node that gives watermarks
    applied,    \* for each node, its last entry
    spool,      \* for each node, the entries on its disk
    objects,    \* the log objects in the store, each a set of entries with its node
    watermark,  \* the highest LSN of an uploaded watermark
    compacted,  \* the entries in the sorted runs of the published manifest
    losses      \* how many objects and disks were lost

vars == <<leader, applied, spool, objects, watermark, compacted, losses>>

Init ==
    /\ leader \in Node
    /\ applied = [n \in Node |-> 0]
    /\ spool = [n \in Node |-> {}]
    /\ objects = {}
    /\ watermark = 0
    /\ compacted = {}
    /\ losses = 0

Stored == compacted \cup UNION {object.entries : object \in objects}

Apply(n) ==
    /\ applied[n] < MaxLsn
    /\ applied' = [applied EXCEPT ![n] = @ + 1]
    /\ spool' = [spool EXCEPT ![n] = @ \cup {applied[n] + 1}]
    /\ UNCHANGED <<leader, objects, watermark, compacted, losses>>

Lead(n) == leader' = n /\ UNCHANGED <<applied, spool, objects, watermark, compacted, losses>>

Upload(n, entries) ==
    /\ objects' = IF entries = {} THEN objects ELSE objects \cup {[node |-> n, entries |-> entries]}
    /\ spool' = [spool EXCEPT ![n] = @ \ entries]

BeforeWatermark(n) == spool[n]

UploadWatermark(n) ==
    /\ n = leader
    /\ Upload(n, BeforeWatermark(n))
    /\ watermark' = IF applied[n] > watermark THEN applied[n] ELSE watermark
    /\ UNCHANGED <<leader, applied, compacted, losses>>

UploadDue(n) == Upload(n, spool[n]) /\ UNCHANGED <<leader, applied, watermark, compacted, losses>>

(* The manifest only gains entries, so a stale view of it allows no more than this.               *)
MayDrop(lsn) == 1..lsn \subseteq compacted

Drop(n) ==
    /\ \E lsn \in spool[n] : MayDrop(lsn) /\ spool' = [spool EXCEPT ![n] = @ \ {lsn}]
    /\ UNCHANGED <<leader, applied, objects, watermark, compacted, losses>>

Compact(object) ==
    /\ compacted' = compacted \cup object.entries
    /\ objects' = objects \ {object}
    /\ UNCHANGED <<leader, applied, spool, watermark, losses>>

MayLose == losses < Cardinality(Node) - 1 /\ losses' = losses + 1

LoseObject(object) ==
    /\ MayLose
    /\ objects' = objects \ {object}
    /\ UNCHANGED <<leader, applied, spool, watermark, compacted>>

LoseDisk(n) ==
    /\ MayLose
    /\ spool' = [spool EXCEPT ![n] = {}]
    /\ UNCHANGED <<leader, applied, objects, watermark, compacted>>

Next ==
    \/ \E n \in Node : Apply(n) \/ Lead(n) \/ UploadWatermark(n) \/ UploadDue(n) \/ Drop(n) \/ LoseDisk(n)
    \/ \E object \in objects : Compact(object) \/ LoseObject(object)

Spec == Init /\ [][Next]_vars

NodesAreAlike == Permutations(Node)

------------------------------------------------------------------------------
(* It takes as many losses as there are replicas to lose an entry that all have applied.          *)
NoSpooledEntryIsLost ==
    \A lsn \in 1..MaxLsn :
        (\A n \in Node : applied[n] >= lsn) => lsn \in Stored \cup UNION {spool[n] : n \in Node}

(* If the whole cluster is lost, the store alone restores the group up to its last watermark.     *)
EntriesUpToWatermarkAreStored == losses = 0 => 1..watermark \subseteq Stored

------------------------------------------------------------------------------
(* Mutations: deliberate bugs, each replacing one definition; see mutations/.                     *)

(* MayDrop: the answer to the leader's upload is enough.                                          *)
DropsWhatIsOnlyUploaded(lsn) == lsn \in Stored

(* BeforeWatermark: a new leader leaves the entries before its own to the old one.                *)
SetsWatermarkAboveHeldCopies(n) == spool[n] \cap {applied[n]}
=============================================================================
