package dev.stator.core.triggers;

import static dev.stator.core.triggers.TriggerTable.value;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.core.triggers.TriggerTable.ItemKey;
import dev.stator.core.triggers.TriggerTable.Page;
import dev.stator.core.triggers.TriggerTable.Write;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.CancellationReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The mappings in the {@link TriggerTable}. Without that table there are none.
 *
 * <pre>
 * partition key   sort key       holds
 * mappings        ACCOUNT/UUID   a mapping; see MappingItems
 * accounts        ACCOUNT        the counts of its mappings and of their filters' characters, and
 *                                the UUID for each pair of stream and function
 * changes         changes        a count that rises before and after each change of a mapping
 * </pre>
 *
 * A transaction writes a mapping together with its account's item, so the bounds and the uniqueness
 * of pairs hold under races.
 */
public final class MappingStore {
    public static final int MAPPINGS_PER_ACCOUNT_MAX = 500;

    /** Every router keeps the text of all filter patterns. */
    public static final int FILTER_CHARS_PER_ACCOUNT_MAX = 250_000;

    private static final String MAPPINGS = "mappings";
    private static final ItemKey CHANGES = new ItemKey("changes", "changes");

    private final TriggerTable table;

    /** What came of a client's write. */
    public sealed interface Outcome {
        record Saved() implements Outcome {}

        /** Another write came first. Nothing was done, and the caller may read and try again. */
        record Contended() implements Outcome {}

        /** The mapping of this UUID has the same stream and function. */
        record Duplicate(String uuid) implements Outcome {}

        record TooMany() implements Outcome {}

        record FiltersTooLong() implements Outcome {}
    }

    public MappingStore(TriggerTable table) {
        this.table = table;
    }

    /**
     * Reads the count of changes, which is zero without the table. It rises before each change, and
     * again afterwards unless the router has died. So a reader that finds a new count reads the
     * mappings at once, and also later, when that write has ended or has been recovered.
     */
    public void changes(Consumer<Long> then, Consumer<ApiError> failed) {
        table.get(
                CHANGES,
                item -> then.accept(item.map(it -> TriggerTable.number(it, "count")).orElse(0L)),
                withoutTable(() -> then.accept(0L), failed));
    }

    public void get(
            String accountId,
            String uuid,
            Consumer<Optional<StoredMapping>> then,
            Consumer<ApiError> failed) {
        table.get(
                key(accountId, uuid),
                item -> then.accept(item.map(MappingItems::decode)),
                withoutTable(() -> then.accept(Optional.empty()), failed));
    }

    /** Reads a page of the mappings of one account, or of all accounts. */
    public void list(
            Optional<String> accountId,
            Optional<ItemKey> after,
            Consumer<Page<StoredMapping>> then,
            Consumer<ApiError> failed) {
        table.query(
                accountId.map(id -> key(id, "")).orElse(new ItemKey(MAPPINGS, "")),
                after,
                page ->
                        then.accept(
                                new Page<>(
                                        page.items().stream().map(MappingItems::decode).toList(),
                                        page.last())),
                withoutTable(() -> then.accept(new Page<>(List.of(), Optional.empty())), failed));
    }

    /** Writes a new mapping, or the next version of one. It leaves the progress as it is. */
    public void save(
            Optional<StoredMapping> before,
            StoredMapping after,
            Consumer<Outcome> then,
            Consumer<ApiError> failed) {
        Mapping mapping = after.mapping();
        List<Write> writes = new ArrayList<>();
        writes.add(
                new Write(
                        key(mapping),
                        "SET #format = :format, #version = :version, #mapping = :mapping",
                        before.isEmpty() ? "attribute_not_exists(#version)" : "#version = :before",
                        values(before, after)));
        long moreChars =
                filterChars(mapping) - before.map(it -> filterChars(it.mapping())).orElse(0L);
        accountWrite(before.map(StoredMapping::mapping), mapping, moreChars).ifPresent(writes::add);
        Runnable saved = () -> then.accept(new Outcome.Saved());
        Consumer<ApiError> refused =
                error -> {
                    if (error instanceof ApiError.TransactionCanceled canceled) {
                        then.accept(refusal(canceled.reasons(), mapping, moreChars));
                    } else {
                        failed.accept(error);
                    }
                };
        if (before.map(StoredMapping::mapping).equals(Optional.of(mapping))) {
            table.transact(writes, saved, refused); // Tags are of no concern to consumers.
        } else {
            change(writes, saved, refused);
        }
    }

    private static Optional<Write> accountWrite(
            Optional<Mapping> before, Mapping after, long moreChars) {
        String pair = pair(after);
        String update = "ADD #chars :chars";
        String condition = "(attribute_not_exists(#chars) OR #chars <= :room)";
        Map<String, AttributeValue> values = new TreeMap<>();
        values.put(":chars", value(moreChars));
        values.put(":room", value(FILTER_CHARS_PER_ACCOUNT_MAX - moreChars));
        if (before.isEmpty()) {
            update += ", #count :one";
            condition += " AND (attribute_not_exists(#count) OR #count < :max)";
            values.put(":one", value(1));
            values.put(":max", value(MAPPINGS_PER_ACCOUNT_MAX));
        } else if (!pair(before.get()).equals(pair)) {
            update += " REMOVE #" + pair(before.get());
        } else {
            return Optional.of(new Write(accountKey(after), update, condition, values))
                    .filter(_ -> moreChars != 0);
        }
        update += " SET #" + pair + " = :uuid";
        condition += " AND attribute_not_exists(#" + pair + ")";
        values.put(":uuid", value(after.uuid()));
        return Optional.of(new Write(accountKey(after), update, condition, values));
    }

    private static long filterChars(Mapping mapping) {
        return mapping.settings().filterPatterns().stream().mapToLong(String::length).sum();
    }

    private static Map<String, AttributeValue> values(
            Optional<StoredMapping> before, StoredMapping after) {
        Map<String, AttributeValue> values = new TreeMap<>();
        values.put(":format", value(MappingItems.FORMAT));
        values.put(":version", value(after.version()));
        values.put(":mapping", MappingItems.encode(after));
        before.ifPresent(it -> values.put(":before", value(it.version())));
        return values;
    }

    private static Outcome refusal(
            List<CancellationReason> reasons, Mapping mapping, long moreChars) {
        Optional<Item> account = reasons.getLast().item();
        if (reasons.size() == 1
                || reasons.getFirst().code() != CancellationReason.Code.NONE
                || account.isEmpty()) {
            return new Outcome.Contended();
        }
        Item item = account.get();
        if (item.get(pair(mapping)) instanceof AttributeValue.S(String uuid)
                && !uuid.equals(mapping.uuid())) {
            return new Outcome.Duplicate(uuid);
        }
        long chars = item.get("chars") == null ? 0 : TriggerTable.number(item, "chars");
        return chars + moreChars > FILTER_CHARS_PER_ACCOUNT_MAX
                ? new Outcome.FiltersTooLong()
                : new Outcome.TooMany();
    }

    /**
     * Removes a mapping that {@linkplain StoredMapping#isDeleting is being deleted}. It is done,
     * too, if the mapping is gone already.
     */
    public void remove(Mapping mapping, Runnable done, Consumer<ApiError> failed) {
        Map<String, AttributeValue> deleting =
                Map.of(":deleting", value(StoredMapping.State.DELETING.name()));
        change(
                List.of(
                        Write.delete(key(mapping), "#mapping.#transition = :deleting", deleting),
                        new Write(
                                accountKey(mapping),
                                "REMOVE #" + pair(mapping) + " ADD #count :less, #chars :chars",
                                "",
                                Map.of(
                                        ":less",
                                        value(-1),
                                        ":chars",
                                        value(-filterChars(mapping))))),
                done,
                error -> {
                    if (error instanceof ApiError.TransactionCanceled(var _, var reasons)
                            && reasons.getFirst().code()
                                    == CancellationReason.Code.CONDITIONAL_CHECK_FAILED
                            && reasons.getFirst().item().isEmpty()) {
                        done.run();
                    } else {
                        failed.accept(error);
                    }
                });
    }

    private void change(List<Write> writes, Runnable done, Consumer<ApiError> failed) {
        Write count = new Write(CHANGES, "ADD #count :one", "", Map.of(":one", value(1)));
        Runnable countAgain = () -> table.write(count, done, _ -> done.run());
        table.write(count, () -> table.transact(writes, countAgain, failed), failed);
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

    private static ItemKey accountKey(Mapping mapping) {
        return new ItemKey("accounts", mapping.accountId());
    }

    /** Returns the name of an attribute. It is a hash, so that all pairs fit into one item. */
    private static String pair(Mapping mapping) {
        String pair =
                String.join(
                        "/",
                        mapping.stream().tableName(),
                        mapping.stream().label(),
                        mapping.settings().functionName());
        return "p" + UUID.nameUUIDFromBytes(pair.getBytes(UTF_8)).toString().replace("-", "");
    }
}
