package dev.stator.router.consumertable;

import static dev.stator.router.consumertable.ConsumerTable.value;

import dev.stator.model.AttributeValue;
import dev.stator.model.error.ApiError;
import dev.stator.router.consumertable.ConsumerTable.ItemKey;
import dev.stator.router.consumertable.ConsumerTable.RowPage;
import dev.stator.router.consumertable.ConsumerTable.RowWrite;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Stores the event source mappings in the {@link ConsumerTable}. A missing table counts as empty.
 *
 * <pre>
 * partition key   sort key       holds
 * mappings        ACCOUNT/UUID   a mapping; see MappingItems
 * changes         changes        a count that rises before and after each change of a mapping
 * </pre>
 *
 * <p>Routers change mappings concurrently. Yet an account must stay within its quotas, and have at
 * most one mapping for a stream and a function. So a change that could break either rule first
 * writes a {@link MappingReservation} into the mapping's item. Then it reads all of the account's
 * items, and writes the mapping unless the reservation has been cancelled. Of two concurrent
 * changes, at least one sees the other.
 */
public final class MappingStore {
    public static final int MAPPINGS_PER_ACCOUNT_MAX = 500;

    /** Every router keeps the text of all filter patterns. */
    public static final int FILTER_CHARS_PER_ACCOUNT_MAX = 250_000;

    private static final String MAPPINGS = "mappings";
    private static final ItemKey CHANGES = new ItemKey("changes", "changes");

    private final ConsumerTable table;

    /** The result of a client's write. */
    public sealed interface SaveResult {
        record Saved() implements SaveResult {}

        /** Another write came first. Nothing was done, and the caller may read and try again. */
        record Contended() implements SaveResult {}

        /** The mapping of this UUID has the same stream and function. */
        record Duplicate(String uuid) implements SaveResult {}

        record TooMany() implements SaveResult {}

        record FiltersTooLong() implements SaveResult {}
    }

    public MappingStore(ConsumerTable table) {
        this.table = table;
    }

    /**
     * Reads the count of changes, which is zero without the table. It rises before each change, and
     * again afterwards unless the router has died. So a reader that finds a new count reads the
     * mappings at once, and also later, when that write has ended.
     */
    public void changes(Consumer<Long> then, Consumer<ApiError> failed) {
        table.get(
                CHANGES,
                item -> then.accept(item.map(it -> ConsumerTable.number(it, "count")).orElse(0L)),
                withoutTable(() -> then.accept(0L), failed));
    }

    public void get(
            String accountId,
            String uuid,
            Consumer<Optional<StoredMapping>> then,
            Consumer<ApiError> failed) {
        table.get(
                key(accountId, uuid),
                item ->
                        then.accept(
                                item.filter(MappingItems::hasMapping).map(MappingItems::decode)),
                withoutTable(() -> then.accept(Optional.empty()), failed));
    }

    /** Reads a page of the mappings of one account, or of all accounts. */
    public void list(
            Optional<String> accountId,
            Optional<ItemKey> after,
            Consumer<RowPage<StoredMapping>> then,
            Consumer<ApiError> failed) {
        table.query(
                accountId.map(id -> key(id, "")).orElse(new ItemKey(MAPPINGS, "")),
                after,
                page ->
                        then.accept(
                                new RowPage<>(
                                        page.items().stream()
                                                .filter(MappingItems::hasMapping)
                                                .map(MappingItems::decode)
                                                .toList(),
                                        page.last())),
                withoutTable(
                        () -> then.accept(new RowPage<>(List.of(), Optional.empty())), failed));
    }

    /** Writes a new mapping, or the next version of one. It leaves the progress as it is. */
    public void save(
            Optional<StoredMapping> before,
            StoredMapping after,
            Consumer<SaveResult> then,
            Consumer<ApiError> failed) {
        Mapping mapping = after.mapping();
        Optional<Mapping> old = before.map(StoredMapping::mapping);
        Runnable saved = () -> then.accept(new SaveResult.Saved());
        Consumer<ApiError> refused =
                error -> {
                    if (error instanceof ApiError.ConditionalCheckFailed) {
                        then.accept(new SaveResult.Contended());
                    } else {
                        failed.accept(error);
                    }
                };
        String update =
                "SET #version = :version, #format = :format, #mapping = :mapping REMOVE #reserved";
        Map<String, AttributeValue> values = new TreeMap<>();
        values.put(":version", value(after.version()));
        values.put(":format", value(MappingItems.FORMAT));
        values.put(":mapping", MappingItems.encode(after));
        AttributeValue needed = MappingReservation.neededFor(old, mapping).orElse(null);
        if (old.equals(Optional.of(mapping))) {
            // Tags are of no concern to consumers.
            table.write(ifUnchanged(before, key(mapping), update, values), saved, refused);
        } else if (needed == null) {
            change(ifUnchanged(before, key(mapping), update, values), saved, refused);
        } else {
            values.put(":reserved", needed);
            RowWrite write =
                    new RowWrite(
                            key(mapping),
                            update,
                            "#version = :version AND #reserved = :reserved",
                            values);
            Consumer<List<MappingReservation>> found =
                    all -> admit(mapping, all, () -> change(write, saved, refused), then);
            table.write(
                    ifUnchanged(
                            before,
                            key(mapping),
                            "SET #version = :version, #reserved = :reserved",
                            Map.of(":version", value(after.version()), ":reserved", needed)),
                    () ->
                            read(
                                    mapping.accountId(),
                                    Optional.empty(),
                                    new ArrayList<>(),
                                    found,
                                    failed),
                    refused);
        }
    }

    /**
     * Returns a write that succeeds only if the mapping is unchanged. It checks two numbers: a
     * reservation raises the item's version, and the change that follows raises only the mapping's
     * revision.
     */
    private static RowWrite ifUnchanged(
            Optional<StoredMapping> before,
            ItemKey key,
            String update,
            Map<String, AttributeValue> values) {
        if (before.isEmpty()) {
            return new RowWrite(key, update, "attribute_not_exists(#mapping)", values);
        }
        Map<String, AttributeValue> all = new TreeMap<>(values);
        all.put(":before", value(before.get().version()));
        all.put(":revision", value(before.get().mapping().revision()));
        return new RowWrite(
                key, update, "#version = :before AND #mapping.#revision = :revision", all);
    }

    private void read(
            String accountId,
            Optional<ItemKey> after,
            List<MappingReservation> all,
            Consumer<List<MappingReservation>> then,
            Consumer<ApiError> failed) {
        table.query(
                key(accountId, ""),
                after,
                page -> {
                    page.items().forEach(item -> all.addAll(MappingReservation.in(item)));
                    if (page.last().isPresent()) {
                        read(accountId, page.last(), all, then, failed);
                    } else {
                        then.accept(all);
                    }
                },
                failed);
    }

    /**
     * Admits a change if it fits beside all reservations. If stored mappings rule it out, it
     * cancels its own reservation. Otherwise it cancels all pending ones, since their routers may
     * have died, and the caller may retry.
     */
    private void admit(
            Mapping mapping,
            List<MappingReservation> all,
            Runnable admitted,
            Consumer<SaveResult> refused) {
        if (refusal(mapping, all).isEmpty()) {
            admitted.run();
            return;
        }
        List<MappingReservation> certain =
                all.stream()
                        .filter(it -> it.cancellation().isEmpty() || it.key().equals(key(mapping)))
                        .toList();
        Optional<SaveResult> refusal = refusal(mapping, certain);
        cancel(
                (refusal.isPresent() ? certain : all)
                        .stream().flatMap(it -> it.cancellation().stream()).iterator(),
                () -> refused.accept(refusal.orElse(new SaveResult.Contended())));
    }

    /**
     * Cancels reservations until a write fails. The next conflicting change cancels those that
     * remain.
     */
    private void cancel(Iterator<RowWrite> writes, Runnable done) {
        if (writes.hasNext()) {
            table.write(writes.next(), () -> cancel(writes, done), _ -> done.run());
        } else {
            done.run();
        }
    }

    private static Optional<SaveResult> refusal(Mapping mapping, List<MappingReservation> all) {
        String pair = MappingReservation.pair(mapping);
        for (MappingReservation other : all) {
            if (other.pair().equals(pair) && !other.key().equals(key(mapping))) {
                String uuid = other.key().sort().substring(mapping.accountId().length() + 1);
                return Optional.of(new SaveResult.Duplicate(uuid));
            }
        }
        if (all.stream().mapToLong(MappingReservation::chars).sum()
                > FILTER_CHARS_PER_ACCOUNT_MAX) {
            return Optional.of(new SaveResult.FiltersTooLong());
        }
        return all.stream().map(MappingReservation::key).distinct().count()
                        > MAPPINGS_PER_ACCOUNT_MAX
                ? Optional.of(new SaveResult.TooMany())
                : Optional.empty();
    }

    /**
     * Removes a mapping that {@linkplain StoredMapping#isDeleting is being deleted}. It also
     * succeeds if the mapping is gone already.
     */
    public void remove(Mapping mapping, Runnable done, Consumer<ApiError> failed) {
        change(
                RowWrite.delete(
                        key(mapping),
                        "attribute_not_exists(#mapping) OR #mapping.#transition = :deleting",
                        Map.of(":deleting", value(StoredMapping.State.DELETING.name()))),
                done,
                failed);
    }

    private void change(RowWrite write, Runnable done, Consumer<ApiError> failed) {
        RowWrite count = new RowWrite(CHANGES, "ADD #count :one", "", Map.of(":one", value(1)));
        Runnable countAgain = () -> table.write(count, done, _ -> done.run());
        table.write(count, () -> table.write(write, countAgain, failed), failed);
    }

    private static Consumer<ApiError> withoutTable(Runnable missing, Consumer<ApiError> failed) {
        return error -> {
            if (error instanceof ApiError.ResourceNotFound) {
                missing.run();
            } else {
                failed.accept(error);
            }
        };
    }

    public static ItemKey key(String accountId, String uuid) {
        return new ItemKey(MAPPINGS, accountId + "/" + uuid);
    }

    private static ItemKey key(Mapping mapping) {
        return key(mapping.accountId(), mapping.uuid());
    }
}
