package dev.stator.server.endpoint.json;

import dev.stator.api.rules.Refusal;
import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.GlobalSecondaryIndexUpdate;
import dev.stator.api.shapes.ReplicaUpdate;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.UpdateTableResponse;
import dev.stator.api.shapes.VectorIndex;
import dev.stator.model.table.BillingMode;
import dev.stator.protocol.tables.TableChange;
import dev.stator.router.operations.tables.UpdateTableRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/** Reads and writes the JSON of UpdateTable. */
final class UpdateTableCodec {
    /** Members of the service model that the request record has no shape for. */
    private static final List<String> OTHER_MEMBERS =
            List.of("GlobalTableWitnessUpdates", "GlobalTableSettingsReplicationMode");

    private UpdateTableCodec() {}

    /** Returns the other members that stand for a value of MultiRegionConsistency. */
    private static List<String> consistency(String value) {
        return switch (value) {
            case "EVENTUAL" -> List.of("MultiRegionConsistency");
            case "STRONG" -> List.of("MultiRegionConsistency", UpdateTableRequest.STRONG);
            default -> throw Refusal.invalid("MultiRegionConsistency must be EVENTUAL or STRONG");
        };
    }

    static UpdateTableRequest read(RequestReader in) {
        String tableName = null;
        List<AttributeDefinition> attributeDefinitions = null;
        List<GlobalSecondaryIndexUpdate> indexUpdates = null;
        List<VectorIndex.Update> vectorUpdates = null;
        BillingModeReader billing = new BillingModeReader();
        ThroughputReader throughput = new ThroughputReader();
        TableOptionsReader options = new TableOptionsReader();
        List<ReplicaUpdate> replicaUpdates = List.of();
        List<String> otherMembers = new ArrayList<>();
        Violations nested = new Violations();
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "TableName" -> tableName = in.string();
                case "AttributeDefinitions" ->
                        attributeDefinitions = KeySchemaReader.attributeDefinitions(in, "", nested);
                case "GlobalSecondaryIndexUpdates" ->
                        indexUpdates = IndexReader.updates(in, nested);
                case "VectorIndexUpdates" -> vectorUpdates = VectorIndexCodec.updates(in, nested);
                case "ReplicaUpdates" -> replicaUpdates = ReplicaUpdateReader.read(in, nested);
                case "MultiRegionConsistency" -> otherMembers.addAll(consistency(in.string()));
                case "DisassociationProtectionEnabled" ->
                        options.add(
                                "DisassociationProtection",
                                new TableChange.DisassociationProtection(in.bool()));
                default -> {
                    boolean read =
                            billing.read(member, in)
                                    || throughput.read(member, "", in, nested)
                                    || options.read(member, in, nested);
                    if (!read) {
                        if (OTHER_MEMBERS.contains(member)
                                || (member.equals(UpdateTableRequest.RECOVERED) && in.bool())) {
                            otherMembers.add(member);
                        }
                        in.skip();
                    }
                }
            }
        }
        in.endRequest();
        String name = TableNames.required(tableName);
        Violations violations = new Violations();
        Optional<BillingMode> mode = billing.mode(violations);
        TableNames.checkControlPlane(name, violations);
        violations.addAll(nested);
        TableOptions knownOptions = options.options(violations);
        violations.throwIfAny();
        options.checkTableClass();
        return new UpdateTableRequest(
                name,
                Optional.ofNullable(attributeDefinitions),
                mode,
                throughput.settings(),
                Optional.ofNullable(indexUpdates),
                knownOptions,
                replicaUpdates,
                otherMembers,
                Optional.ofNullable(vectorUpdates));
    }

    static void write(UpdateTableResponse response, JsonGenerator out) {
        TableDescriptionWriter.write("TableDescription", response.tableDescription(), out);
    }
}
