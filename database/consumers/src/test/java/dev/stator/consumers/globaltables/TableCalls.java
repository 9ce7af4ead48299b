package dev.stator.consumers.globaltables;

import static dev.stator.consumers.globaltables.AdminRegions.TABLE;
import static dev.stator.protocol.tables.SampleTables.ACCOUNT;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.GlobalSecondaryIndex;
import dev.stator.api.shapes.GlobalSecondaryIndexUpdate;
import dev.stator.api.shapes.IndexProjection;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.KeyType;
import dev.stator.api.shapes.ReplicaUpdate;
import dev.stator.api.shapes.SseSpecification;
import dev.stator.api.shapes.SseType;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.api.shapes.VectorIndex;
import dev.stator.consumers.globaltables.AdminRegions.Region;
import dev.stator.model.admin.RegionCall;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.ProjectionType;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.ReplicaOverrides;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.protocol.tables.TableChange;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.admin.OperatorRequest;
import dev.stator.router.operations.tables.DeleteTableRequest;
import dev.stator.router.operations.tables.UpdateTableRequest;
import dev.stator.router.operations.tables.UpdateTimeToLiveRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Requests about the table of {@link AdminRegions}. */
final class TableCalls {
    static final ApiRequest DELETE_TABLE = new DeleteTableRequest(TABLE);

    private TableCalls() {}

    /** Creates the table in the first region, and replicas in the others. */
    static void createIn(AdminRegions regions, String first, String... others) {
        createIn(regions, TableSettings.Billing.provisioned(5, 5), first, others);
    }

    static void createIn(
            AdminRegions regions, TableSettings.Billing billing, String first, String... others) {
        TableDescriptor table = SampleTables.wanted(TABLE);
        regions.get(first)
                .admin(new AdminRequest.CreateTable(table.withSettings(TableSettings.of(billing))));
        regions.poll(4);
        for (String other : others) {
            regions.get(first).run(replica(ReplicaUpdate.Kind.CREATE, other));
            regions.settle();
        }
    }

    static AdminResponse set(Region region, TableChange change) {
        return region.admin(new AdminRequest.UpdateTable(ACCOUNT, TABLE, change));
    }

    static UpdateTableRequest replica(ReplicaUpdate.Kind kind, String region) {
        return replica(kind, region, ReplicaOverrides.NONE);
    }

    static UpdateTableRequest replica(
            ReplicaUpdate.Kind kind,
            String region,
            ReplicaOverrides overrides,
            String... otherMembers) {
        return new UpdateTableRequest(
                TABLE,
                Optional.empty(),
                Optional.empty(),
                ThroughputSettings.NONE,
                Optional.empty(),
                TableOptions.NONE,
                List.of(new ReplicaUpdate(kind, region, overrides)),
                List.of(otherMembers),
                Optional.empty());
    }

    static ApiRequest expiry(boolean isEnabled) {
        return new UpdateTimeToLiveRequest(TABLE, isEnabled, "at");
    }

    static ApiRequest provision(long reads, long writes) {
        return update(BillingMode.PROVISIONED, units(reads, writes), TableOptions.NONE);
    }

    static ApiRequest onDemand() {
        return update(BillingMode.PAY_PER_REQUEST, ThroughputSettings.NONE, TableOptions.NONE);
    }

    private static ApiRequest update(
            BillingMode mode, ThroughputSettings throughput, TableOptions options) {
        return new UpdateTableRequest(
                TABLE,
                Optional.empty(),
                Optional.of(mode),
                throughput,
                Optional.empty(),
                options,
                List.of(),
                List.of(),
                Optional.empty());
    }

    static ApiRequest encrypt(Optional<String> keyId) {
        var sse =
                new SseSpecification(
                        Optional.of(keyId.isPresent()), keyId.map(_ -> SseType.KMS), keyId);
        return new UpdateTableRequest(
                TABLE,
                Optional.empty(),
                Optional.empty(),
                ThroughputSettings.NONE,
                Optional.empty(),
                new TableOptions(Optional.empty(), Optional.of(sse), Optional.empty(), Map.of()),
                List.of(),
                List.of(),
                Optional.empty());
    }

    private static ThroughputSettings units(long reads, long writes) {
        return new ThroughputSettings(
                Optional.of(new ProvisionedThroughput(reads, writes)),
                Optional.empty(),
                Optional.empty());
    }

    static ApiRequest addIndex(String name, String key, ScalarType type) {
        var index =
                new GlobalSecondaryIndex(
                        name,
                        List.of(new KeySchemaElement(key, KeyType.HASH)),
                        new IndexProjection(Optional.of(ProjectionType.ALL), Optional.empty()),
                        units(2, 2));
        return index(
                new GlobalSecondaryIndexUpdate(
                        Optional.of(index), Optional.empty(), Optional.empty()),
                List.of(new AttributeDefinition(key, type)));
    }

    static ApiRequest addVectorIndex(String name, int dimensions) {
        var index =
                new VectorIndex(
                        name,
                        "v",
                        dimensions,
                        DistanceFunction.COSINE,
                        List.of(
                                new VectorIndex.Element(
                                        "kind", VectorIndex.ElementType.INLINE_FILTER)),
                        new IndexProjection(Optional.of(ProjectionType.ALL), Optional.empty()));
        return vectorIndex(new VectorIndex.Update(Optional.of(index), Optional.empty()));
    }

    static ApiRequest dropVectorIndex(String name) {
        return vectorIndex(new VectorIndex.Update(Optional.empty(), Optional.of(name)));
    }

    private static ApiRequest vectorIndex(VectorIndex.Update update) {
        return new UpdateTableRequest(
                TABLE,
                Optional.of(List.of(new AttributeDefinition("kind", ScalarType.S))),
                Optional.of(BillingMode.PAY_PER_REQUEST),
                ThroughputSettings.NONE,
                Optional.empty(),
                TableOptions.NONE,
                List.of(),
                List.of(),
                Optional.of(List.of(update)));
    }

    static ApiRequest dropIndex(String name) {
        return index(
                new GlobalSecondaryIndexUpdate(
                        Optional.empty(), Optional.empty(), Optional.of(name)),
                List.of());
    }

    private static ApiRequest index(
            GlobalSecondaryIndexUpdate update, List<AttributeDefinition> definitions) {
        return new UpdateTableRequest(
                TABLE,
                Optional.of(definitions),
                Optional.empty(),
                ThroughputSettings.NONE,
                Optional.of(List.of(update)),
                TableOptions.NONE,
                List.of(),
                List.of(),
                Optional.empty());
    }

    static ApiRequest removeRegion(String region, boolean isConfirmed) {
        return new OperatorRequest(
                Operation.REMOVE_REGION,
                new RegionCall.RemoveRegion(region, isConfirmed, Optional.empty()));
    }
}
