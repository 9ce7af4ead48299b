package dev.stator.router.operations.globaltables;

import dev.stator.api.rules.Refusal;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.admin.RegionCall.MissingWrite;
import dev.stator.model.admin.RegionCall.MissingWrites;
import dev.stator.model.admin.RegionCall.Outcome;
import dev.stator.model.admin.RegionCall.ReconcileRegion;
import dev.stator.model.admin.ReplicationCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.GlobalTable.Removal;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.RemoteAnswer.RemovedPage;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.items.KeyVersion;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.FanOut;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.tables.GlobalChanges;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the writes that a removed region never replicated, by comparing one page of its table with
 * the local table. On request it applies those that win. They go to the remote regions first and
 * are stored locally last, so a retry finds them again after a failure.
 */
public final class Reconciliation {
    private static final int NAME_LENGTH_MAX = 255;

    private final ReconcileRegion call;
    private final OperationContext context;
    private final TableDescriptor table;
    private final Removal removal;
    private final NavigableMap<PlacementKey, KeyVersion> ours = new TreeMap<>();

    private record PageResponse(MissingWrites writes) implements ApiResponse {}

    private Reconciliation(ReconcileRegion call, OperationContext context, TableDescriptor table) {
        this.call = call;
        this.context = context;
        this.table = table;

        removal =
                table.settings()
                        .former()
                        .removalOf(call.region())
                        .orElseThrow(() ->
                                ApiException.validation(
                                        "The region %s has not been removed from the table %s"
                                                .formatted(call.region(), table.name())));
    }

    public static void start(
            ReconcileRegion call, OperationContext context, Consumer<MissingWrites> then) {
        if (context.featureLevel() < FeatureLevel.FAILBACK) {
            throw new ApiException(FeatureLevel.notYet(FeatureLevel.FAILBACK));
        }
        if (Math.max(
                        call.region().length(),
                        Math.max(call.account().length(), call.table().length()))
                > NAME_LENGTH_MAX) {
            throw ApiException.validation(
                    "Region, Account and Table have " + NAME_LENGTH_MAX + " characters at most");
        }
        KeyRange range =
                call.startAt().map(text -> new KeyRange(keyOf(text), null)).orElse(KeyRange.ALL);
        // Items are read and written in the table's own account.
        context.runInternally(
                call.account(),
                context.operation(),
                inner -> {
                    String name = ControlPlane.authorizeTable(inner, call.table());
                    ControlPlane.call(
                            inner,
                            new AdminRequest.DescribeTable(inner.accountId(), name),
                            table -> new Reconciliation(call, inner, table).read(range));
                },
                page -> then.accept(((PageResponse) page).writes()),
                context::fail);
    }

    private static String textOf(PlacementKey key) {
        return Base64.getUrlEncoder().encodeToString(key.bytes().unsafeArray());
    }

    private static PlacementKey keyOf(String text) {
        try {
            return new PlacementKey(Bytes.wrap(Base64.getUrlDecoder().decode(text)));
        } catch (IllegalArgumentException e) {
            throw ApiException.validation("StartAt must be the Next of an answer");
        }
    }

    /** Answers the region that has removed this one, also before this one has learned of that. */
    static void serve(OperationContext context, String fromRegion, RemoteCall.ReadRemoved read) {
        String fromId = read.target().fromReplicaId();
        String name = ControlPlane.authorizeTable(context, read.target().tableName());
        ApiError gone =
                new ApiError.ResourceNotFound(
                        "The region %s does not have the table that was a replica"
                                .formatted(context.region()));
        ControlPlane.call(
                context,
                new AdminRequest.DescribeTable(context.accountId(), name),
                table -> {
                    GlobalTable global = table.settings().global();
                    Optional<Removal> known =
                            table.settings()
                                    .former()
                                    .removalOf(fromRegion)
                                    .filter(it -> it.id().equals(fromId));
                    boolean isRemote =
                            global != null
                                    && global.replicaIn(fromRegion)
                                            .filter(it -> it.id().equals(fromId))
                                            .isPresent();
                    if (!isRemote && known.isEmpty()) {
                        throw new ApiException(gone);
                    }
                    long round =
                            known.map(Removal::round).orElse(global == null ? 0 : global.round());
                    ReplicaData.read(
                            context,
                            table,
                            read.range(),
                            page -> {
                                List<VersionedItem> items =
                                        inRegion(page.items(), context.region());
                                context.answer(
                                        new RemoteResponse(
                                                new RemovedPage(
                                                        items.stream()
                                                                .map(VersionedItem::keyVersion)
                                                                .toList(),
                                                        read.withItems() ? items : List.of(),
                                                        page.next(),
                                                        round,
                                                        known.map(Removal::keepsVersions)
                                                                .orElse(isRemote))));
                            });
                },
                error -> context.fail(error instanceof ApiError.ResourceNotFound ? gone : error));
    }

    /**
     * Fills in the region of versions that have none. The partitions of a table without versions do
     * not know their region.
     */
    private static List<VersionedItem> inRegion(List<VersionedItem> items, String region) {
        return items.stream()
                .map(it ->
                        it.version().region().isEmpty()
                                ? new VersionedItem(
                                        it.key(),
                                        new Version(it.version().micros(), region, false),
                                        it.item(),
                                        0)
                                : it)
                .toList();
    }

    private void read(KeyRange range) {
        ReplicaData.read(
                context,
                table,
                range,
                page -> {
                    inRegion(page.items(), removal.ownRegion())
                            .forEach(it -> ours.put(it.key(), it.keyVersion()));
                    fetch(new KeyRange(range.from(), page.next().orElse(null)), false);
                });
    }

    private void fetch(KeyRange range, boolean withItems) {
        var target =
                new RemoteCall.Target(
                        table.accountId(), table.name(), removal.ownId(), removal.id());
        context.remoteRegions()
                .call(
                        removal.region(),
                        new RemoteCall.ReadRemoved(target, range, withItems),
                        page -> compare(range, page, withItems),
                        context::fail);
    }

    /** The items cross the link only for a page that has something to apply. */
    private void compare(KeyRange range, RemovedPage page, boolean hasItems) {
        Optional<PlacementKey> next = page.next().or(() -> Optional.ofNullable(range.to()));
        if (next.filter(key -> key.compareTo(range.from()) <= 0).isPresent()) {
            throw Refusal.invalid("The page of the removed region does not advance");
        }
        Map<PlacementKey, KeyVersion> theirs = new TreeMap<>();
        page.versions().forEach(it -> theirs.put(it.key(), it));
        SortedSet<PlacementKey> keys =
                new TreeSet<>(next.map(key -> ours.headMap(key, false)).orElse(ours).keySet());
        keys.addAll(theirs.keySet());
        RemovedKeys rule = new RemovedKeys(removal, page);
        List<MissingWrite> writes = new ArrayList<>();
        Set<PlacementKey> winners = new TreeSet<>();
        for (PlacementKey key : keys) {
            Optional<Outcome> outcome = rule.evaluate(theirs.get(key), ours.get(key));
            outcome.ifPresent(it -> writes.add(writeOf(key, theirs.get(key), it)));
            if (outcome.equals(Optional.of(Outcome.WINS))) {
                winners.add(key);
            }
        }
        PageResponse answer =
                new PageResponse(new MissingWrites(writes, next.map(Reconciliation::textOf)));
        if (!call.apply() || winners.isEmpty()) {
            context.answer(answer);
        } else if (hasItems) {
            apply(
                    page.items().stream().filter(it -> winners.contains(it.key())).toList(),
                    () -> context.answer(answer));
        } else {
            fetch(range, true);
        }
    }

    private MissingWrite writeOf(PlacementKey key, @Nullable KeyVersion theirs, Outcome outcome) {
        SequencedMap<String, String> attributes = new LinkedHashMap<>();
        List<AttributeValue> values = key.values();
        for (int i = 0; i < values.size(); i++) {
            attributes.put(table.key().names().get(i), KeyValueText.of(values.get(i)));
        }
        return new MissingWrite(
                attributes,
                !RemovedKeys.isItem(theirs),
                Optional.ofNullable(theirs)
                        .map(it -> Instant.EPOCH.plus(it.version().micros(), ChronoUnit.MICROS)),
                outcome);
    }

    /** The tombstones get the present round, so they stay as long as new ones. */
    private void apply(List<VersionedItem> winners, Runnable done) {
        long round = Objects.requireNonNull(TableDefinition.of(table).global()).round();
        List<VersionedItem> items =
                winners.stream()
                        .map(it ->
                                new VersionedItem(
                                        it.key(),
                                        it.version(),
                                        it.item(),
                                        it.item().isEmpty() ? round : 0))
                        .toList();
        var own =
                new RemoteCall.Target(
                        table.accountId(), table.name(), GlobalTable.Definition.OPERATOR, "");
        var writes =
                RemoteWrites.checked(
                        new RemoteCall.ApplyWrites(own, round, items, false),
                        table.key(),
                        context.arrivedAtMillis());
        GlobalTable global = table.settings().global();
        if (global == null) {
            ReplicaData.write(context, table, writes, _ -> done.run());
            return;
        }
        List<GlobalTable.Replica> remotes = global.remotes();
        ProgressStore.readStatus(
                context,
                global.own().id(),
                (state, isRunning) -> {
                    // A copy of a region is never admitted, so it stops here.
                    if (!isRunning
                            || state.isEmpty()
                            || !state.get().status().peers().stream()
                                    .allMatch(Reconciliation::takesWrites)) {
                        throw ApiException.validation(
                                "Writes are applied only while the table replicates to all its regions; see 'stator admin replication'");
                    }
                    FanOut.run(
                            remotes.size(),
                            (index, sent) ->
                                    context.remoteRegions()
                                            .call(
                                                    remotes.get(index).region(),
                                                    new RemoteCall.ApplyWrites(
                                                            GlobalChanges.target(
                                                                    table, remotes.get(index)),
                                                            round,
                                                            items,
                                                            false,
                                                            Optional.of(0L)
                                                                    .filter(_ ->
                                                                            remotes.get(index)
                                                                                            .reachedGeneration()
                                                                                    > 0)),
                                                    _ -> sent.run(),
                                                    context::fail),
                            () -> ReplicaData.write(context, table, writes, _ -> done.run()));
                });
    }

    private static boolean takesWrites(ReplicationCall.PeerRegion remote) {
        return remote.state().isWorking() && remote.state() != ReplicationCall.State.STARTING;
    }
}
