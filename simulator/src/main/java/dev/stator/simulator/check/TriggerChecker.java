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
 *   <li>a change is handed over only after the item's earlier ones are delivered or given up, or
 *       with them in one event, and in the end all are;
 *   <li>a delivered change is repeated only if the process that delivered it was declared dead;
 *   <li>apart from the calls of such processes, a function has no more calls than it takes;
 *   <li>no process is declared dead that runs in a calm cluster.
 * </ul>
 *
 * The maps are never iterated in an order that matters.
 */
public final class TriggerChecker {

    /** How many changes there are for each that the filter drops. */
    private static final int FILTERED_ONE_IN = 7;

    private final Simulation simulation;
    private final Guarantees guarantees;
    private final Violations violations;
    private final Set<Long> tables = new HashSet<>();
    private final Map<ByteBuffer, List<Change>> items = new HashMap<>();
    private final Map<ByteBuffer, Item> latest = new HashMap<>();
    private final List<Change> changes = new ArrayList<>();
    private final Map<String, Subscription> subscriptions = new TreeMap<>();

    /** The change that each record that was seen tells of. */
    private final Map<RecordName, Change> told = new HashMap<>();

    private final Set<Change> toldOf = new HashSet<>();
    private final List<Call> running = new ArrayList<>();

    /** When each run of a consumer was last declared dead. */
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
    public record Change(int number, ByteBuffer key, long before, long after) {
        public boolean passesFilter() {
            return number % FILTERED_ONE_IN != 0;
        }
    }

    /** During an upgrade a record has two sequence numbers, with the same LSN. */
    private record RecordName(ByteBuffer key, long lsn) {}

    /** An invocation by one run of a consumer. */
    public record Call(String run, Mapping mapping, List<Change> changes, long startNanos) {}

    private static final class Subscription {
        private final long table;
        private final Map<Change, Call> delivered = new HashMap<>();
        private final Set<Change> givenUp = new HashSet<>();

        /** The number of the first change that the mapping must deliver. */
        private int owedFrom = Integer.MAX_VALUE;

        Subscription(long table) {
            this.table = table;
        }

        boolean owes(Change change) {
            return change.number() >= owedFrom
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
    public void watch(String uuid, TableId table) {
        keepChanges(table);
        subscriptions.put(uuid, new Subscription(table.value()));
    }

    /** The mapping must deliver every change of its table. */
    public void owesAll(String uuid) {
        subscription(uuid).owedFrom = 0;
    }

    /** The mapping must deliver every change that is committed from now on. */
    public void owesFromNow(String uuid) {
        Subscription subscription = subscription(uuid);
        subscription.owedFrom = Math.min(subscription.owedFrom, changes.size());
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
        List<Change> known = items.computeIfAbsent(key, _ -> new ArrayList<>());
        long before = known.isEmpty() ? 0 : known.getLast().after();
        if (!item.equals(Objects.requireNonNullElse(latest.put(key, item), Item.EMPTY))) {
            known.add(new Change(changes.size(), key, before, after));
            changes.add(known.getLast());
        }
    }

    /**
     * Returns the change that a record tells of; empty, and a violation, if there was none. Where
     * regions repeat a write, an item has equal changes, which get their records in order.
     */
    public Optional<Change> find(
            byte[] storeKey, String sequenceNumber, StreamRecord.Images images) {
        long before = images.oldImage().map(WorkloadItems::writeId).orElse(0L);
        long after = images.newImage().map(WorkloadItems::writeId).orElse(0L);
        RecordName record =
                new RecordName(ByteBuffer.wrap(storeKey), StreamPositions.ofNumber(sequenceNumber));
        Change known = told.get(record);
        for (Change change :
                known == null ? items.getOrDefault(record.key(), List.of()) : List.of(known)) {
            if (change.before() == before
                    && change.after() == after
                    && (known != null || toldOf.add(change))) {
                told.put(record, change);
                return Optional.of(change);
            }
        }
        violations.add(
                Property.TRIGGERS,
                "each record must tell of a change of its own, but record %s tells of one from write %d to write %d that was not made"
                        .formatted(sequenceNumber, before, after));
        return Optional.empty();
    }

    public Change change(int number) {
        return changes.get(number);
    }

    public void began(Call call, int concurrency) {
        Subscription subscription = subscription(call.mapping().uuid());
        checkOrder(call.mapping(), call.changes());
        for (Change change : call.changes()) {
            Call earlier = subscription.delivered.get(change);
            repeated += earlier == null ? 0 : 1;
            if (earlier != null && isBinding(earlier)) {
                violations.add(
                        Property.TRIGGERS,
                        "%s repeats change %d of mapping %s, which %s has delivered"
                                .formatted(
                                        call.run(),
                                        change.number(),
                                        call.mapping().uuid(),
                                        earlier.run()));
            }
        }
        running.add(call);
        String function = call.mapping().settings().functionName();
        long calls =
                running.stream()
                        .filter(other -> other.mapping().settings().functionName().equals(function))
                        .filter(this::isBinding)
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
    private boolean isBinding(Call call) {
        return guarantees.leasesHold(call.startNanos() - ProgressChecker.RECOVERY_NANOS)
                && expiredNanos.getOrDefault(call.run(), Long.MIN_VALUE) < call.startNanos();
    }

    private void checkOrder(Mapping mapping, List<Change> batch) {
        Subscription subscription = subscription(mapping.uuid());
        Set<Change> earlier = new HashSet<>();
        for (Change change : batch) {
            List<Change> ofItem = items.getOrDefault(change.key(), List.of());
            int at =
                    Collections.binarySearch(
                            ofItem, change, Comparator.comparingInt(Change::number));
            do {
                at--;
            } while (at >= 0 && !ofItem.get(at).passesFilter());
            if (at >= 0 && subscription.owes(ofItem.get(at)) && !earlier.contains(ofItem.get(at))) {
                violations.add(
                        Property.TRIGGERS,
                        "mapping %s hands over change %d of an item before its change %d"
                                .formatted(
                                        mapping.uuid(), change.number(), ofItem.get(at).number()));
            }
            earlier.add(change);
        }
    }

    /** The function has answered that it has processed so many of the first records. */
    public void ended(Call call, int processed) {
        running.remove(call);
        delivered += processed;
        Subscription subscription = subscription(call.mapping().uuid());
        for (Change change : call.changes().subList(0, processed)) {
            subscription.delivered.merge(
                    change, call, (known, _) -> isBinding(known) ? known : call);
        }
    }

    /** The mapping's bucket has stored a batch. */
    public void stored(Mapping mapping, List<Change> batch) {
        checkOrder(mapping, batch);
        subscription(mapping.uuid()).givenUp.addAll(batch);
    }

    /**
     * A consumer declares another one dead.
     *
     * @param isInDoubt whether that one has ended, or faults may have kept it from its heartbeat
     */
    public void expires(String run, boolean isInDoubt) {
        expiredNanos.put(run, simulation.nowNanos());
        if (!isInDoubt) {
            violations.add(Property.TRIGGERS, run + " is declared dead in a calm cluster");
        }
    }

    /** Returns a change that is neither delivered nor given up, if there is one. */
    public Optional<String> owed() {
        for (Map.Entry<String, Subscription> each : subscriptions.entrySet()) {
            for (Change change : changes.reversed()) {
                if (each.getValue().owes(change)) {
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
    public long owedBy(String uuid) {
        return changes.stream().filter(subscription(uuid)::owes).count();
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
