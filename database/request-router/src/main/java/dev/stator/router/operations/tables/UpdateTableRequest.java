package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.GlobalSecondaryIndexUpdate;
import dev.stator.api.shapes.ReplicaUpdate;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.api.shapes.VectorIndex;
import dev.stator.model.table.BillingMode;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.List;
import java.util.Optional;

/**
 * Changes the settings or the indexes of a table.
 *
 * @param attributeDefinitions what the new indexes need; not the whole set
 * @param otherMembers members of the API that were given and that have no shape here, by name; the
 *     operation refuses what it cannot do
 */
public record UpdateTableRequest(
        String tableName,
        Optional<List<AttributeDefinition>> attributeDefinitions,
        Optional<BillingMode> billingMode,
        ThroughputSettings throughput,
        Optional<List<GlobalSecondaryIndexUpdate>> globalSecondaryIndexUpdates,
        TableOptions options,
        List<ReplicaUpdate> replicaUpdates,
        List<String> otherMembers,
        Optional<List<VectorIndex.Update>> vectorIndexUpdates)
        implements ApiRequest {
    /** Appears in {@code otherMembers} if MultiRegionConsistency is STRONG. */
    public static final String STRONG = "MultiRegionConsistency STRONG";

    /**
     * Stator's own member, with which {@code stator import} adds an index of a recovered table. The
     * limit of projected attributes does not hold for that.
     */
    public static final String RECOVERED = "Recovered";

    public UpdateTableRequest {
        attributeDefinitions = attributeDefinitions.map(List::copyOf);
        globalSecondaryIndexUpdates = globalSecondaryIndexUpdates.map(List::copyOf);
        replicaUpdates = List.copyOf(replicaUpdates);
        otherMembers = List.copyOf(otherMembers);
    }

    @Override
    public Operation operation() {
        return Operation.UPDATE_TABLE;
    }

    @Override
    public void start(OperationContext context) {
        UpdateTableOperation.start(this, context);
    }
}
