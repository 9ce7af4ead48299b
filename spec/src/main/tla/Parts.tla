-------------------------------- MODULE Parts --------------------------------
(***************************************************************************)
(* How the record of a table stays consistent although each partition is   *)
(* an item of its own in the system group.                                 *)
(*                                                                         *)
(* The table's item names parts, which never change. A change writes new   *)
(* parts, then the table's item on the condition that it is unchanged, and *)
(* then deletes the parts that it has replaced. An auto-admin that begins  *)
(* reads the parts, then the table, and deletes what nothing will name.    *)
(*                                                                         *)
(* Every auto-admin may act at any time: that covers those that were       *)
(* deposed, and writes that come late. One table, which is created with    *)
(* its partitions in its own item. A page is a part like any other, so     *)
(* here the table's item names the partitions itself.                      *)
(***************************************************************************)
EXTENDS Naturals

CONSTANTS
    Admin,
    Partition,
    Content,     \* the values of a partition's record; initially 0
    MaxVersion

VARIABLES
    table,     \* its item; version 0 once it is removed
    stored,    \* the parts that the system group has
    admin      \* what each auto-admin knows, and is about to do

vars == <<table, stored, admin>>

GONE == [version |-> 0, named |-> {}]

(* incomplete: the version that it has read without all parts. unused: parts to be deleted.      *)
Reading(incomplete, unused) ==
    [step |-> "READ_PARTS", found |-> {}, incomplete |-> incomplete,
     record |-> GONE, after |-> GONE, unwritten |-> {}, unused |-> unused]

Knowing(record, unused) == [Reading(0, unused) EXCEPT !.step = "IDLE", !.record = record]

Init ==
    /\ table = [version |-> 1, named |-> {}]
    /\ stored = {}
    /\ admin = [a \in Admin |-> Reading(0, {})]

------------------------------------------------------------------------------
(* Reading. *)

ReadParts(a) ==
    /\ admin[a].step = "READ_PARTS"
    /\ admin' = [admin EXCEPT ![a].step = "READ_TABLE", ![a].found = stored]
    /\ UNCHANGED <<table, stored>>

(* A write of the table's item that names this part may be in flight.                            *)
MayYetBeNamed(part) == table # GONE /\ part.version > table.version

ReadTable(a) ==
    LET known == admin[a]
        unused == {part \in known.found \ table.named : ~MayYetBeNamed(part)}
    IN  /\ known.step = "READ_TABLE"
        /\ admin' = [admin EXCEPT ![a] =
               IF table.named \subseteq known.found THEN Knowing(table, known.unused \cup unused)
               ELSE IF table.version = known.incomplete THEN [known EXCEPT !.step = "LACKS"]
               ELSE Reading(table.version, known.unused)]
        /\ UNCHANGED <<table, stored>>

Crash(a) ==
    /\ admin' = [admin EXCEPT ![a] = Reading(0, {})]
    /\ UNCHANGED <<table, stored>>

------------------------------------------------------------------------------
(* Changing. *)

Part(partition, content, version) ==
    [partition |-> partition, content |-> content, version |-> version]

(* An unchanged partition keeps its part; the first change gives each partition one.             *)
Plan(a) ==
    \E changed \in Partition, content \in Content :
        LET before == admin[a].record
            version == before.version + 1
            kept == {part \in before.named : part.partition # changed \/ part.content = content}
            added == {Part(p, IF p = changed THEN content ELSE 0, version) :
                          p \in Partition \ {part.partition : part \in kept}}
        IN  /\ admin[a].step = "IDLE"
            /\ before # GONE
            /\ version <= MaxVersion
            /\ admin' = [admin EXCEPT
                   ![a].step = "WRITE",
                   ![a].after = [version |-> version, named |-> kept \cup added],
                   ![a].unwritten = added]
            /\ UNCHANGED <<table, stored>>

WritePart(a) ==
    \E part \in admin[a].unwritten :
        /\ stored' = stored \cup {part}
        /\ admin' = [admin EXCEPT ![a].unwritten = @ \ {part}]
        /\ UNCHANGED table

MayDecide(known) == known.unwritten = {}

Decide(a) ==
    LET known == admin[a] IN
    /\ known.step = "WRITE"
    /\ MayDecide(known)
    /\ IF table.version = known.record.version
       THEN /\ table' = known.after
            /\ admin' = [admin EXCEPT ![a] =
                   Knowing(known.after, known.unused \cup (known.record.named \ known.after.named))]
       ELSE /\ admin' = [admin EXCEPT ![a] = Reading(0, known.unused)]
            /\ UNCHANGED table
    /\ UNCHANGED stored

Remove(a) ==
    LET known == admin[a] IN
    /\ known.step = "IDLE"
    /\ table # GONE
    /\ table.version = known.record.version
    /\ table' = GONE
    /\ admin' = [admin EXCEPT ![a] = Knowing(GONE, known.unused \cup known.record.named)]
    /\ UNCHANGED stored

DeletePart(a) ==
    \E part \in admin[a].unused :
        /\ stored' = stored \ {part}
        /\ admin' = [admin EXCEPT ![a].unused = @ \ {part}]
        /\ UNCHANGED table

Next ==
    \E a \in Admin :
        \/ ReadParts(a) \/ ReadTable(a) \/ Crash(a)
        \/ Plan(a) \/ WritePart(a) \/ Decide(a) \/ Remove(a) \/ DeletePart(a)

Spec == Init /\ [][Next]_vars

------------------------------------------------------------------------------
NamedPartsAreStored == table.named \subseteq stored

(* The code treats a version that is incomplete in two reads as damaged.                         *)
NoChangeLooksLikeDamage == \A a \in Admin : admin[a].step # "LACKS"

------------------------------------------------------------------------------
(* Mutations: deliberate bugs, each replacing one definition; see mutations/.                    *)

(* MayDecide: the table's item is written concurrently with its parts.                           *)
DecidesBeforeItsParts(known) == TRUE

(* MayYetBeNamed: whatever the table does not name is left over.                                 *)
DeletesWhatMayYetBeNamed(part) == FALSE

(* Part: the same content has the same name in every version.                                    *)
NamesByContentAlone(partition, content, version) ==
    [partition |-> partition, content |-> content, version |-> MaxVersion + 1]
=============================================================================
