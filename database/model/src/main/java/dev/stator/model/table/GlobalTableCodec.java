package dev.stator.model.table;

import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The attributes of a table's item that say in which regions it has and had replicas. */
final class GlobalTableCodec {
    private static final String GLOBAL = "GlobalTable";

    private static final String FORMER = "FormerReplicas";

    private GlobalTableCodec() {}

    static void write(FieldWriter writer, @Nullable GlobalTable global) {
        if (global == null) {
            return;
        }
        FieldWriter fields =
                new FieldWriter()
                        .string("Region", global.region())
                        .number("Generation", global.generation())
                        .number("Round", global.round())
                        .bool("DisassociationProtection", global.disassociationProtection())
                        .records("Replicas", global.replicas(), GlobalTableCodec::writeReplica);
        if (global.capacityMillis() != 0) {
            fields.number("CapacityChanged", global.capacityMillis());
        }
        GlobalTable.Intent intent = global.intent();
        if (intent != null) {
            fields.number("IntentNumber", intent.number()).string("IntentDigest", intent.digest());
        }
        writer.record(GLOBAL, fields);
    }

    private static void writeReplica(FieldWriter writer, GlobalTable.Replica replica) {
        writer.string("Region", replica.region())
                .string("Id", replica.id())
                .constant("Status", replica.status());
        if (replica.reachedGeneration() != 0) {
            writer.number("Reached", replica.reachedGeneration());
        }
        if (replica.fault() != GlobalTable.Fault.NONE) {
            writer.constant("Fault", replica.fault());
        }
        ReplicaOverrides overrides = replica.overrides();
        writer.string("KmsKeyId", overrides.kmsKeyId());
        if (overrides.tableClass() != null) {
            writer.constant("TableClass", overrides.tableClass());
        }
        if (!overrides.reads().isEmpty()) {
            writer.records(
                    "Reads",
                    List.copyOf(overrides.reads().entrySet()),
                    (reads, entry) ->
                            reads.string("Index", entry.getKey())
                                    .number("Units", entry.getValue().units())
                                    .number("Limit", entry.getValue().limit()));
        }
    }

    static void writeFormer(FieldWriter writer, GlobalTable.FormerReplicas former) {
        if (former.equals(GlobalTable.FormerReplicas.NONE)) {
            return;
        }
        FieldWriter fields =
                new FieldWriter()
                        .strings("Ids", former.ids())
                        .number("Round", former.round())
                        .number("Seeded", former.seededMillis());
        if (!former.removals().isEmpty()) {
            fields.records("Removals", former.removals(), GlobalTableCodec::writeRemoval);
        }
        if (!former.endedBy().isEmpty()) {
            fields.string("EndedBy", former.endedBy());
        }
        if (former.isIncomplete()) {
            fields.bool("Incomplete", true);
        }
        writer.record(FORMER, fields);
    }

    private static void writeRemoval(FieldWriter writer, GlobalTable.Removal removal) {
        writer.string("Region", removal.region())
                .string("Id", removal.id())
                .string("OwnRegion", removal.ownRegion())
                .string("OwnId", removal.ownId())
                .number("Round", removal.round())
                .number("RoundBegan", removal.roundBeganMillis())
                .number("ArrivedUpTo", removal.arrivedUpToMillis())
                .number("Since", removal.sinceMillis())
                .bool("KeepsVersions", removal.keepsVersions())
                .bool("EndedHere", removal.hasEndedHere());
    }

    static GlobalTable.FormerReplicas readFormer(FieldReader table) {
        if (!table.has(FORMER)) {
            return GlobalTable.FormerReplicas.NONE;
        }
        FieldReader reader = table.record(FORMER);
        return new GlobalTable.FormerReplicas(
                reader.strings("Ids"),
                reader.number("Round"),
                reader.number("Seeded"),
                reader.has("Removals")
                        ? reader.records("Removals", GlobalTableCodec::readRemoval)
                        : List.of(),
                reader.has("EndedBy") ? reader.string("EndedBy") : "",
                reader.has("Incomplete") && reader.bool("Incomplete"));
    }

    private static GlobalTable.Removal readRemoval(FieldReader reader) {
        return new GlobalTable.Removal(
                reader.string("Region"),
                reader.string("Id"),
                reader.string("OwnRegion"),
                reader.string("OwnId"),
                reader.number("Round"),
                reader.number("RoundBegan"),
                reader.number("ArrivedUpTo"),
                reader.number("Since"),
                reader.bool("KeepsVersions"),
                reader.bool("EndedHere"));
    }

    static @Nullable GlobalTable read(FieldReader table) {
        if (!table.has(GLOBAL)) {
            return null;
        }
        FieldReader reader = table.record(GLOBAL);
        return new GlobalTable(
                reader.string("Region"),
                reader.number("Generation"),
                reader.number("Round"),
                reader.records("Replicas", GlobalTableCodec::readReplica),
                reader.bool("DisassociationProtection"),
                reader.has("CapacityChanged") ? reader.number("CapacityChanged") : 0,
                reader.has("IntentNumber")
                        ? new GlobalTable.Intent(
                                reader.number("IntentNumber"), reader.string("IntentDigest"))
                        : null);
    }

    private static GlobalTable.Replica readReplica(FieldReader reader) {
        return new GlobalTable.Replica(
                reader.string("Region"),
                reader.string("Id"),
                reader.constant("Status", GlobalTable.Status.class),
                readOverrides(reader),
                reader.has("Reached") ? reader.number("Reached") : 0,
                reader.has("Fault")
                        ? reader.constant("Fault", GlobalTable.Fault.class)
                        : GlobalTable.Fault.NONE);
    }

    private static ReplicaOverrides readOverrides(FieldReader reader) {
        SequencedMap<String, ReplicaOverrides.Reads> reads = new TreeMap<>();
        if (reader.has("Reads")) {
            for (FieldReader entry : reader.records("Reads", entry -> entry)) {
                reads.put(
                        entry.string("Index"),
                        new ReplicaOverrides.Reads(
                                entry.numberIfPresent("Units"), entry.numberIfPresent("Limit")));
            }
        }
        return new ReplicaOverrides(
                reader.stringIfPresent("KmsKeyId"),
                reader.has("TableClass") ? reader.constant("TableClass", TableClass.class) : null,
                reads);
    }

    static void writeDefinition(FieldWriter writer, GlobalTable.@Nullable Definition global) {
        if (global != null) {
            writer.record(
                    GLOBAL,
                    new FieldWriter()
                            .string("Region", global.region())
                            .number("Round", global.round())
                            .strings("PeerIds", global.remoteIds()));
        }
    }

    static GlobalTable.@Nullable Definition readDefinition(FieldReader table) {
        if (!table.has(GLOBAL)) {
            return null;
        }
        FieldReader reader = table.record(GLOBAL);
        return new GlobalTable.Definition(
                reader.string("Region"), reader.number("Round"), reader.strings("PeerIds"));
    }
}
