package dev.stator.consumers.globaltables;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.CreateTableResponse;
import dev.stator.consumers.streams.ModelStream;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.SystemAccount;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.GlobalTableState;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.globaltables.ReplicaChange;
import dev.stator.protocol.globaltables.ReplicaProgress;
import dev.stator.protocol.globaltables.ReplicaState;
import dev.stator.protocol.items.KeyVersion;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.protocol.messages.DerivedCodec;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.FakeCluster;
import dev.stator.router.operations.Requests;
import dev.stator.router.operations.globaltables.ChangeReplicasRequest;
import dev.stator.router.operations.globaltables.ListGlobalTablesRequest;
import dev.stator.router.operations.globaltables.ProgressStore;
import dev.stator.router.operations.globaltables.PurgeRequest;
import dev.stator.router.operations.globaltables.ReadItemsRequest;
import dev.stator.router.operations.globaltables.ShardEndRequest;
import dev.stator.router.operations.streams.DescribeStreamRequest;
import dev.stator.router.operations.streams.GetRecordsRequest;
import dev.stator.router.operations.streams.GetShardIteratorRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One replica of a global table, as a model of what partitions and auto-admin do. The hidden table
 * is a real one.
 */
final class ModelRegion {
    private static final int PAGE_ITEMS = 20;

    final String name;
    final NavigableMap<PlacementKey, VersionedItem> items = new TreeMap<>();

    /** The replicated writes that have changed an item, in order. */
    final List<VersionedItem> applied = new ArrayList<>();

    /** The replicas whose versions the table was ordered to drop. */
    final List<String> released = new ArrayList<>();

    GlobalTable global;
    GlobalTable.FormerReplicas former = GlobalTable.FormerReplicas.NONE;
    int featureLevel = FeatureLevel.GLOBAL_TABLES;
    ModelStream stream = new ModelStream(3);
    FakeCluster hidden = newCluster();
    boolean exists = true;
    boolean isDefined = true;
    long skewMillis;
    long purgedMicros;

    private final TableDescriptor table;

    /** The terms that each peer had when it last introduced itself. */
    private final Map<String, ReplicaProgress> admitted = new TreeMap<>();

    /** A copy of the data directories of a region at one point in time. */
    record Copy(
            NavigableMap<PlacementKey, VersionedItem> items,
            GlobalTable global,
            ModelStream stream,
            List<Item> hidden) {}

    ModelRegion(GlobalTable global) {
        this.name = global.region();
        this.global = global;
        FakeCluster cluster = newCluster();
        cluster.run(
                Requests.createTable(ModelStream.NAME.tableName(), "a:S")
                        .keySchema(Requests.schema("a"))
                        .build(),
                CreateTableResponse.class);
        table = cluster.descriptor(ModelStream.NAME.tableName()).header();
    }

    private static FakeCluster newCluster() {
        FakeCluster cluster = new FakeCluster();
        cluster.partitionsPerTable = 1;
        return cluster;
    }

    String id() {
        return global.own().id();
    }

    Copy copy() {
        return new Copy(new TreeMap<>(items), global, stream.copy(), hiddenItems());
    }

    void restore(Copy copy) {
        items.clear();
        items.putAll(copy.items());
        global = copy.global();
        admitted.clear();
        stream = copy.stream().copy();
        hidden = newCluster();
        hiddenTable().create(() -> {}, _ -> {});
        copy.hidden().forEach(item -> hidden.put(SystemAccount.CONSUMERS_TABLE, item));
    }

    List<Item> hiddenItems() {
        return hidden.tables.containsKey(SystemAccount.CONSUMERS_TABLE)
                ? hidden.table(SystemAccount.CONSUMERS_TABLE).items()
                : List.of();
    }

    ConsumerTable hiddenTable() {
        return new ConsumerTable((_, request, answered, failed) -> {
            switch (hidden.end(request)) {
                case FakeCluster.Ending.Answer(ApiResponse response) -> answered.accept(response);
                case FakeCluster.Ending.Failure(ApiError error) -> failed.accept(error);
            }
        });
    }

    Optional<ReplicaState> state() {
        List<Item> found = new ArrayList<>();
        hiddenTable().get(ProgressStore.replicaKey(id()), it -> it.ifPresent(found::add), _ -> {});
        return found.stream()
                .findFirst()
                .flatMap(item -> ProgressStore.decode(item, DerivedCodec::readReplicaState));
    }

    ReplicaProgress progress() {
        return state().map(ReplicaState::progress).orElse(ReplicaProgress.NONE);
    }

    VersionedItem write(PlacementKey key, Optional<Item> item, long wallMillis) {
        VersionedItem before = items.get(key);
        long least = before == null ? purgedMicros : before.version().micros();
        Version version =
                new Version(Math.max(wallMillis * 1_000, least + 1), name, item.isEmpty());
        VersionedItem write =
                new VersionedItem(key, version, item, item.isEmpty() ? global.round() : 0);
        items.put(key, write);
        stream.log(write, true, wallMillis);
        return write;
    }

    private TableDescriptor descriptor() {
        TableSettings.Stream enabled =
                new TableSettings.Stream(true, StreamViewType.KEYS_ONLY, ModelStream.NAME.label());
        GlobalTable shown =
                featureLevel < FeatureLevel.FAILBACK
                        ? global
                        : global.withIntent(GlobalTable.Intent.NONE);
        return table.withSettings(
                table.settings().withStream(enabled).withGlobal(shown).withFormer(former));
    }

    ApiResponse run(ApiRequest request) {
        return switch (request) {
            case DescribeStreamRequest _ -> stream.describe();
            case GetShardIteratorRequest get -> stream.iterator(get);
            case GetRecordsRequest get -> stream.read(get);
            case ShardEndRequest end -> stream.end(end);
            case ReadItemsRequest read -> page(read.range());
            case PurgeRequest purge -> purge(purge.tombstones());
            case ListGlobalTablesRequest _ ->
                    new ListGlobalTablesRequest.Response(
                            exists
                                    ? List.of(new GlobalTableState(descriptor(), isDefined))
                                    : List.of(),
                            false);
            case ChangeReplicasRequest change -> {
                if (change.change() instanceof ReplicaChange.RaiseRound(long round)) {
                    global = global.withRound(Math.max(round, global.round()));
                } else if (change.change() instanceof ReplicaChange.Release(String id)) {
                    released.add(id);
                    former =
                            former.withRemovals(
                                    former.removals().stream()
                                            .filter(it -> !it.id().equals(id))
                                            .toList());
                }
                yield new ChangeReplicasRequest.Response(descriptor());
            }
            default ->
                    switch (hidden.end(request)) {
                        case FakeCluster.Ending.Answer(ApiResponse response) -> response;
                        case FakeCluster.Ending.Failure(ApiError error) ->
                                throw new ApiException(error);
                    };
        };
    }

    /**
     * @param calledBack the cluster that answers at the endpoint of the caller's region
     */
    RemoteAnswer serve(RemoteCall<?> call, ModelRegion calledBack) {
        boolean isKnown = exists && global.replicaWith(call.target().fromReplicaId()).isPresent();
        if (call instanceof RemoteCall.Control) {
            return isKnown
                    ? new RemoteAnswer.Replica(descriptor(), progress())
                    : new RemoteAnswer.Missing();
        }
        if (!isKnown) {
            throw new ApiException(new ApiError.ResourceNotFound("no such replica"));
        }
        if (call instanceof RemoteCall.Introduce introduce) {
            return admit(introduce, calledBack.progress());
        }
        if (call instanceof RemoteCall.ApplyWrites writes) {
            return apply(writes);
        }
        ReadItemsRequest.ItemsPage page = page(((RemoteCall.ListVersions) call).range());
        return new RemoteAnswer.Versions(
                page.items().stream().map(VersionedItem::keyVersion).toList(), page.next());
    }

    private RemoteAnswer admit(RemoteCall.Introduce call, ReplicaProgress actual) {
        String peer = call.target().fromReplicaId();
        if (!actual.continues(ReplicaProgress.NONE.withTerms(call.terms()))) {
            return new RemoteAnswer.Admission(RemoteAnswer.Verdict.DUPLICATE, 0);
        }
        if (actual.terms().getLast().id() != call.terms().getLast().id()) {
            throw new ApiException(new ApiError.ServiceUnavailable("a later term has begun"));
        }
        if (!actual.continues(admitted.getOrDefault(peer, ReplicaProgress.NONE))
                && !call.knowsRestore()) {
            return new RemoteAnswer.Admission(RemoteAnswer.Verdict.RESTORED, progress().epoch());
        }
        admitted.put(peer, actual);
        return new RemoteAnswer.Admission(RemoteAnswer.Verdict.ADMITTED, 0);
    }

    private RemoteAnswer apply(RemoteCall.ApplyWrites writes) {
        if (writes.round() < global.round() - 1) {
            throw new ApiException(RemoteCall.ApplyWrites.OUTDATED_ROUND);
        }
        for (VersionedItem write : writes.items()) {
            VersionedItem before = items.get(write.key());
            int order = before == null ? 1 : write.version().compareTo(before.version());
            if (order > 0 || (order == 0 && writes.replacesEqual())) {
                items.put(write.key(), write);
                applied.add(write);
                stream.log(write, false, 0);
            }
        }
        return new RemoteAnswer.Applied(0);
    }

    private ReadItemsRequest.ItemsPage page(KeyRange range) {
        KeyRange partition = stream.rangeOf(range.from());
        List<VersionedItem> page =
                items.tailMap(range.from()).values().stream()
                        .takeWhile(it -> range.contains(it.key()) && partition.contains(it.key()))
                        .limit(PAGE_ITEMS)
                        .toList();
        PlacementKey next =
                page.size() == PAGE_ITEMS ? page.getLast().key().next() : partition.to();
        return new ReadItemsRequest.ItemsPage(
                page, Optional.ofNullable(next).filter(range::contains));
    }

    private PurgeRequest.Purged purge(List<KeyVersion> tombstones) {
        for (KeyVersion tombstone : tombstones) {
            VersionedItem stored = items.get(tombstone.key());
            if (stored != null
                    && stored.version().equals(tombstone.version())
                    && stored.round() + GlobalTable.TOMBSTONE_ROUNDS <= global.round()) {
                items.remove(stored.key());
                purgedMicros = Math.max(purgedMicros, stored.version().micros());
            }
        }
        return new PurgeRequest.Purged(0);
    }
}
