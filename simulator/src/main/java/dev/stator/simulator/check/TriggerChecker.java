package dev.stator.simulator.check;

import dev.stator.api.shapes.StreamRecord;
import dev.stator.model.Item;
import dev.stator.model.history.WorkloadItems;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.router.consumertable.Mapping;
import dev.stator.router.consumertable.MappingProgress;
import dev.stator.router.operations.streams.StreamPositions;
import dev.stator.simulator.engine.Simulation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks what functions and buckets are given against what was committed:
 *
 * <ul>
 *   <li>a change is sent only after the item's earlier ones are delivered or given up, or with them
 *       in one event, and in the end all are;
 *   <li>a delivered change is repeated only if the process that delivered it was declared dead;
 *   <li>apart from the calls of such processes, a function has no more calls than its concurrency
 *       allows;
 *   <li>no process is declared dead that runs in a cluster without faults.
 * </ul>
 *
 * The maps are never iterated in an order that matters.
 */
public final class TriggerChecker {

    /** The filter drops one in this many changes. */
    private static final int FILTERED_ONE_IN = 7;

    private final Simulation simulation;
    private final Guarantees guarantees;
    private final Violations violations;
    private final Set<Long> tables = new HashSet<>();
    private final Map<ByteBuffer, List<ItemChange>> items = new HashMap<>();
    private final Map<ByteBuffer, Item> latest = new HashMap<>();
    private final List<ItemChange> changes = new ArrayList<>();
    private final Map<String, Subscription> subscriptions = new TreeMap<>();

    /** The change of each record that was seen. */
    private final Map<RecordKey, ItemChange> changeOfRecord = new HashMap<>();

    private final Set<ItemChange> changesWithRecord = new HashSet<>();
    private final List<FunctionCall> running = new ArrayList<>();

    /** When each incarnation of a consumer was last declared dead. */
    private final Map<String, Long> expiredNanos = new HashMap<>();

    private long delivered;
    private long repeated;

    /**
     * A committed change of an item.
     *
     * @param number counts the changes of all tables
     * @param before the write that made the item as it was; zero if there was none, as in {@code
     *     after}
     */
    public record ItemChange(int number, ByteBuffer key, long before, long after) {
        public boolean passesFilter() {
            return number % FILTERED_ONE_IN != 0;
        }
    }

    /** During an upgrade a record has two sequence numbers, with the same LSN. */
    private record RecordKey(ByteBuffer key, long lsn) {}

    /** An invocation by one incarnation of a consumer. */
    public record FunctionCall(
            String incarnation, Mapping mapping, List<ItemChange> changes, long startNanos) {}

    private static final class Subscription {
        private final long table;
        private final Map<ItemChange, FunctionCall> delivered = new HashMap<>();
        private final Set<ItemChange> givenUp = new HashSet<>();

        /** The number of the first change that the mapping must deliver. */
        private int requiredFrom = Integer.MAX_VALUE;

        Subscription(long table) {
            this.table = table;
        }

        boolean isPending(ItemChange change) {
            return change.number() >= requiredFrom
                    && change.passesFilter()
                    && change.key().getLong(0) == table
                    && !delivered.containsKey(change)
                    && !givenUp.contains(change);
        }
    }

    TriggerChecker(Simulation simulation, Guarantees guarantees, Violations violations) {
        this.simulation = simulation;
        this.guarantees = guarantees;
        this.violations = violations;
    }

    /** Keeps the changes of a table. To be called before it is written to. */
    public void keepChanges(TableId table) {
        tables.add(table.value());
    }

    /** A mapping is to read the table. */
    public void monitor(String uuid, TableId table) {
        keepChanges(table);
        subscriptions.put(uuid, new Subscription(table.value()));
    }

    /** The mapping must deliver every change of its table. */
    public void requireAll(String uuid) {
        subscription(uuid).requiredFrom = 0;
    }

    /** The mapping must deliver every change that is committed from now on. */
    public void requireFromNow(String uuid) {
        Subscription subscription = subscription(uuid);
        subscription.requiredFrom = Math.min(subscription.requiredFrom, changes.size());
    }

    private Subscription subscription(String uuid) {
        return Objects.requireNonNull(subscriptions.get(uuid));
    }

    void committed(StoreBatch batch) {
        if (!tables.isEmpty()) {
            batch.writes().stream()
                    .filter(write -> StoreKey.isItem(write.key()))
                    .forEach(this::committed);
        }
    }

    private void committed(StoreWrite write) {
        ByteBuffer key = ByteBuffer.wrap(write.key());
        if (!tables.contains(key.getLong(0))) {
            return;
        }
        Item item =
                write instanceof StoreWrite.Put(var _, StoreValue value)
                        ? StoredItem.parse(value).item()
                        : Item.EMPTY;
        long after = item.equals(Item.EMPTY) ? 0 : WorkloadItems.writeId(item);
        List<ItemChange> known = items.computeIfAbsent(key, _ -> new ArrayList<>());
        long before = known.isEmpty() ? 0 : known.getLast().after();
        if (!item.equals(Objects.requireNonNullElse(latest.put(key, item), Item.EMPTY))) {
            known.add(new ItemChange(changes.size(), key, before, after));
            changes.add(known.getLast());
        }
    }

    /**
     * Returns the change that a record describes; empty, and a violation, if there was none. Where
     * regions repeat a write, an item has equal changes, which get their records in order.
     */
    public Optional<ItemChange> find(
            byte[] storeKey, String sequenceNumber, StreamRecord.Images images) {
        long before = images.oldImage().map(WorkloadItems::writeId).orElse(0L);
        long after = images.newImage().map(WorkloadItems::writeId).orElse(0L);
        RecordKey record =
                new RecordKey(ByteBuffer.wrap(storeKey), StreamPositions.ofNumber(sequenceNumber));
        ItemChange known = changeOfRecord.get(record);
        for (ItemChange change :
                known == null ? items.getOrDefault(record.key(), List.of()) : List.of(known)) {
            if (change.before() == before
                    && change.after() == after
                    && (known != null || changesWithRecord.add(change))) {
                changeOfRecord.put(record, change);
                return Optional.of(change);
            }
        }
        violations.add(
                Property.TRIGGERS,
                "each record must tell of a change of its own, but record %s tells of one from write %d to write %d that was not made"
                        .formatted(sequenceNumber, before, after));
        return Optional.empty();
    }

    public ItemChange change(int number) {
        return changes.get(number);
    }

    public void began(FunctionCall call, int concurrency) {
        Subscription subscription = subscription(call.mapping().uuid());
        checkOrder(call.mapping(), call.changes());
        for (ItemChange change : call.changes()) {
            FunctionCall earlier = subscription.delivered.get(change);
            repeated += earlier == null ? 0 : 1;
            if (earlier != null && isExclusive(earlier)) {
                violations.add(
                        Property.TRIGGERS,
                        "%s repeats change %d of mapping %s, which %s has delivered"
                                .formatted(
                                        call.incarnation(),
                                        change.number(),
                                        call.mapping().uuid(),
                                        earlier.incarnation()));
            }
        }
        running.add(call);
        String function = call.mapping().settings().functionName();
        long calls =
                running.stream()
                        .filter(other -> other.mapping().settings().functionName().equals(function))
                        .filter(this::isExclusive)
                        .count();
        if (calls > concurrency) {
            violations.add(
                    Property.TRIGGERS, "function " + function + " has " + calls + " calls at once");
        }
        if (call.changes().size() > call.mapping().settings().batchSize()) {
            violations.add(Property.TRIGGERS, "an event has " + call.changes().size() + " records");
        }
    }

    /**
     * Whether leases held when the call began, and its process has not been declared dead since.
     */
    private boolean isExclusive(FunctionCall call) {
        return guarantees.leasesHold(call.startNanos() - ProgressChecker.RECOVERY_NANOS)
                && expiredNanos.getOrDefault(call.incarnation(), Long.MIN_VALUE)
                        < call.startNanos();
    }

    private void checkOrder(Mapping mapping, List<ItemChange> batch) {
        Subscription subscription = subscription(mapping.uuid());
        Set<ItemChange> earlier = new HashSet<>();
        for (ItemChange change : batch) {
            List<ItemChange> ofItem = items.getOrDefault(change.key(), List.of());
            int at =
                    Collections.binarySearch(
                            ofItem, change, Comparator.comparingInt(ItemChange::number));
            do {
                at--;
            } while (at >= 0 && !ofItem.get(at).passesFilter());
            if (at >= 0
                    && subscription.isPending(ofItem.get(at))
                    && !earlier.contains(ofItem.get(at))) {
                violations.add(
                        Property.TRIGGERS,
                        "mapping %s sends change %d of an item before its change %d"
                                .formatted(
                                        mapping.uuid(), change.number(), ofItem.get(at).number()));
            }
            earlier.add(change);
        }
    }

    /** The function has answered that it has processed so many of the first records. */
    public void ended(FunctionCall call, int processed) {
        running.remove(call);
        delivered += processed;
        Subscription subscription = subscription(call.mapping().uuid());
        for (ItemChange change : call.changes().subList(0, processed)) {
            subscription.delivered.merge(
                    change, call, (known, _) -> isExclusive(known) ? known : call);
        }
    }

    /** The mapping's bucket has stored a batch. */
    public void stored(Mapping mapping, List<ItemChange> batch) {
        checkOrder(mapping, batch);
        subscription(mapping.uuid()).givenUp.addAll(batch);
    }

    /**
     * A consumer declares another one dead.
     *
     * @param mayBeDead whether the other consumer has ended, or faults may have kept it from its
     *     heartbeat
     */
    public void expires(String incarnation, boolean mayBeDead) {
        expiredNanos.put(incarnation, simulation.nowNanos());
        if (!mayBeDead) {
            violations.add(
                    Property.TRIGGERS,
                    incarnation + " is declared dead in a cluster without faults");
        }
    }

    /** Returns a change that is neither delivered nor given up, if there is one. */
    public Optional<String> anyPending() {
        for (Map.Entry<String, Subscription> each : subscriptions.entrySet()) {
            for (ItemChange change : changes.reversed()) {
                if (each.getValue().isPending(change)) {
                    return Optional.of(
                            "mapping %s has not delivered change %d"
                                    .formatted(each.getKey(), change.number()));
                }
            }
        }
        return Optional.empty();
    }

    /** Returns whether the stored progress counts what was given up, and nothing as trimmed. */
    public boolean isCounted(String uuid, MappingProgress progress) {
        Subscription subscription = subscription(uuid);
        long givenUp =
                subscription.givenUp.stream()
                        .filter(change -> !subscription.delivered.containsKey(change))
                        .count();
        return progress.givenUp() >= givenUp && progress.trimmed() == 0;
    }

    /** Returns how many changes a mapping has neither delivered nor given up. */
    public long pendingCount(String uuid) {
        return changes.stream().filter(subscription(uuid)::isPending).count();
    }

    public void violated(String what) {
        violations.add(Property.TRIGGERS, what);
    }

    public String summary() {
        return "triggers   %d records delivered, %d repeated, %d given up"
                .formatted(
                        delivered,
                        repeated,
                        subscriptions.values().stream().mapToLong(it -> it.givenUp.size()).sum());
    }
}
