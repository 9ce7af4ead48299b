package dev.stator.server.endpoint.json;

import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.ReplicaOverrides;
import java.util.Map;
import tools.jackson.core.JsonGenerator;

/** Writes the members that a table's description has while the table is global. */
final class ReplicaWriter {
    private static final String SETTINGS_MODE = "GlobalTableSettingsReplicationMode";
    private static final String WITH_OVERRIDES = "ENABLED_WITH_OVERRIDES";

    private ReplicaWriter() {}

    static void write(GlobalTable global, JsonGenerator out) {
        out.writeBooleanProperty(
                "DisassociationProtectionEnabled", global.disassociationProtection());
        out.writeStringProperty(SETTINGS_MODE, WITH_OVERRIDES);
        out.writeStringProperty("GlobalTableVersion", "2019.11.21");
        out.writeArrayPropertyStart("Replicas");
        for (GlobalTable.Replica replica : global.remotes()) {
            out.writeStartObject();
            out.writeStringProperty("RegionName", replica.region());
            writeStatus(replica, global.generation(), out);
            out.writeStringProperty(SETTINGS_MODE, WITH_OVERRIDES);
            write(replica.overrides(), out);
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static void writeStatus(
            GlobalTable.Replica replica, long generation, JsonGenerator out) {
        String status =
                switch (replica.status()) {
                    case CREATING, DELETING -> replica.status().name();
                    case DISASSOCIATING -> "UPDATING";
                    case ACTIVE ->
                            switch (replica.fault()) {
                                case NONE -> replica.lacks(generation) ? "UPDATING" : "ACTIVE";
                                case MISSING -> "REGION_DISABLED";
                                case REFUSED -> "REPLICATION_NOT_AUTHORIZED";
                            };
                };
        out.writeStringProperty("ReplicaStatus", status);
        if (replica.fault() != GlobalTable.Fault.NONE) {
            out.writeStringProperty(
                    "ReplicaStatusDescription",
                    replica.fault() == GlobalTable.Fault.MISSING
                            ? "The Region has lost its replica"
                            : "The replica was restored from old copies, and its writes are refused");
        }
    }

    private static void write(ReplicaOverrides overrides, JsonGenerator out) {
        if (overrides.kmsKeyId() != null) {
            out.writeStringProperty("KMSMasterKeyId", overrides.kmsKeyId());
        }
        if (overrides.tableClass() != null) {
            out.writeObjectPropertyStart("ReplicaTableClassSummary");
            out.writeStringProperty("TableClass", overrides.tableClass().name());
            out.writeEndObject();
        }
        write(overrides.readsOf(ReplicaOverrides.OF_TABLE), out);
        Map<String, ReplicaOverrides.Reads> indexes =
                overrides.withoutReads(ReplicaOverrides.OF_TABLE::equals).reads();
        if (!indexes.isEmpty()) {
            out.writeArrayPropertyStart("GlobalSecondaryIndexes");
            indexes.forEach((name, reads) -> {
                out.writeStartObject();
                out.writeStringProperty("IndexName", name);
                write(reads, out);
                out.writeEndObject();
            });
            out.writeEndArray();
        }
    }

    private static void write(ReplicaOverrides.Reads reads, JsonGenerator out) {
        if (reads.units() != null) {
            out.writeObjectPropertyStart("ProvisionedThroughputOverride");
            out.writeNumberProperty("ReadCapacityUnits", reads.units());
            out.writeEndObject();
        }
        if (reads.limit() != null) {
            out.writeObjectPropertyStart("OnDemandThroughputOverride");
            out.writeNumberProperty("MaxReadRequestUnits", reads.limit());
            out.writeEndObject();
        }
    }
}
