package dev.stator.server.accounts;

import dev.stator.api.rules.IndexKeyRules;
import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.WriteRequest;
import dev.stator.model.Item;
import dev.stator.model.codec.ItemCodec;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.PointInTimeRecovery;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.streams.StreamName;
import dev.stator.protocol.tables.TableChange;
import dev.stator.server.endpoint.LocalRouter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * A table in a saved state.
 *
 * @param table as CreateTable would ask for it
 * @param recoveryDays zero without point-in-time recovery
 * @param items each in its encoding, which takes the least memory
 */
record SavedTable(
        TableDescriptor table,
        int recoveryDays,
        Optional<String> policy,
        SequencedMap<String, String> streamTags,
        Optional<String> streamPolicy,
        List<byte[]> items) {
    /** The memory of a table's definition, and that of an item beside its bytes. */
    private static final int TABLE_BYTES = 4 << 10;

    private static final int ITEM_BYTES = 24;

    /** So many items are decoded at a time. */
    private static final int LOADED_ITEMS = 25;

    /**
     * @param spend is told the memory that the copy takes, and may throw
     */
    static SavedTable of(RegionalAccount account, TableDescriptor table, LongConsumer spend)
            throws InterruptedException {
        LocalRouter router = account.router();
        Optional<String> policy =
                policyOf(router, new AdminRequest.DescribePolicy(account.id(), table.name()));
        SequencedMap<String, String> streamTags = new TreeMap<>();
        Optional<String> streamPolicy = Optional.empty();
        StreamName stream = enabledStreamOf(table).orElse(null);
        if (stream != null) {
            var listTags = new AdminRequest.ListStreamTags(account.id(), stream);
            streamTags = router.administer(listTags, AdminResponse.Tags.class).tags();
            streamPolicy =
                    policyOf(router, new AdminRequest.DescribeStreamPolicy(account.id(), stream));
        }
        spend.accept(TABLE_BYTES + policy.orElse("").length() + streamPolicy.orElse("").length());
        List<byte[]> items = new ArrayList<>();
        account.scan(
                table.name(),
                new RangeRead.Builder(),
                page -> {
                    for (Item item : page.items().orElseThrow()) {
                        checkCanBePut(table, item);
                        items.add(ItemCodec.encode(item));
                        spend.accept(ITEM_BYTES + items.getLast().length);
                    }
                });
        PointInTimeRecovery recovery = table.settings().recovery();
        return new SavedTable(
                asNew(table),
                recovery == null ? 0 : recovery.periodDays(),
                policy,
                streamTags,
                streamPolicy,
                items);
    }

    /** An item that is older than an index may have a value that the index's key refuses. */
    private static void checkCanBePut(TableDescriptor table, Item item) {
        try {
            IndexKeyRules.checkItem(table, item);
        } catch (ApiException e) {
            throw ApiException.validation(
                    "A saved state cannot hold an item of table %s that PutItem would refuse: %s"
                            .formatted(table.name(), e.error().message()));
        }
    }

    private static Optional<String> policyOf(LocalRouter router, AdminRequest request)
            throws InterruptedException {
        return router.administer(request, AdminResponse.Policy.class).document();
    }

    static Optional<StreamName> enabledStreamOf(TableDescriptor table) {
        return Optional.ofNullable(table.settings().stream())
                .filter(TableSettings.Stream::enabled)
                .map(stream -> new StreamName(table.name(), stream.label()));
    }

    /** Removes what belongs to the table's past. The stream keeps its label, and so its ARN. */
    private static TableDescriptor asNew(TableDescriptor table) {
        TableSettings old = table.settings();
        TableSettings.TimeToLive timeToLive = old.timeToLive();
        TableSettings settings =
                TableSettings.of(old.billing())
                        .withStorage(old.storage())
                        .withStream(enabledStreamOf(table).isPresent() ? old.stream() : null)
                        .withTimeToLive(
                                timeToLive != null && timeToLive.enabled() ? timeToLive : null)
                        .withDeletionProtection(old.deletionProtection())
                        .withTags(old.tags())
                        .withInsights(old.insights());
        List<SecondaryIndex.Global> indexes =
                table.schema().globalIndexes().stream()
                        .map(index -> index.withPlacement(SecondaryIndex.Placement.NONE))
                        .toList();
        return new TableDescriptor(
                new TableIdentity(table.accountId(), table.name(), TableId.NONE, 0),
                TableStatus.CREATING,
                table.schema().withGlobalIndexes(indexes),
                settings,
                List.of());
    }

    void restore(RegionalAccount account) throws InterruptedException {
        LocalRouter router = account.router();
        String name = table.name();
        router.administer(new AdminRequest.CreateTable(table, policy), AdminResponse.class);
        Wait wait = new Wait();
        while (account.table(name).status() != TableStatus.ACTIVE) {
            wait.pause("table " + name);
        }
        for (int from = 0; from < items.size(); from += LOADED_ITEMS) {
            account.write(
                    name,
                    items.subList(from, Math.min(items.size(), from + LOADED_ITEMS)).stream()
                            .<WriteRequest>map(item -> new WriteRequest.Put(ItemCodec.decode(item)))
                            .toList());
        }
        for (AdminRequest setting : laterSettings()) {
            router.administer(setting, AdminResponse.class);
        }
    }

    /** Returns the requests for the settings that CreateTable does not take. */
    private List<AdminRequest> laterSettings() {
        String accountId = table.accountId();
        List<AdminRequest> requests = new ArrayList<>();
        if (recoveryDays > 0) {
            requests.add(new AdminRequest.ChangeRecovery(accountId, table.name(), recoveryDays));
        }
        StreamName stream = enabledStreamOf(table).orElse(null);
        if (stream != null && !streamTags.isEmpty()) {
            var tags = new TableChange.Tags(streamTags, List.of());
            requests.add(new AdminRequest.ChangeStreamTags(accountId, stream, tags));
        }
        if (stream != null && streamPolicy.isPresent()) {
            requests.add(
                    new AdminRequest.ChangeStreamPolicy(
                            accountId, stream, streamPolicy, Optional.empty()));
        }
        return requests;
    }
}
