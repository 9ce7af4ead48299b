package dev.stator.consumers.streams;

import static dev.stator.router.consumertable.ConsumerTable.number;
import static dev.stator.router.consumertable.ConsumerTable.text;
import static dev.stator.router.consumertable.ConsumerTable.value;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.ConsumerTable.ItemKey;
import dev.stator.router.consumertable.ConsumerTable.RowWrite;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The leases that let one process at a time invoke a function. A replicator uses them for tables.
 * They are items of the internal table, which each process reads and updates in periodic rounds.
 *
 * <pre>
 * partition key   sort key        holds
 * leases          function/NAME   holder, a token that each claim renews, and whether the holder
 *                                 knows the function
 * leases          process/ID      beat, the heartbeat that its process raises in each round
 * </pre>
 *
 * A lease is valid while its holder's item exists. Any process that has seen the same heartbeat for
 * {@link #EXPIRY_NANOS} deletes that item, and an id is never used again. The holder invokes only
 * within {@link #VALID_NANOS} of sending a heartbeat that was stored. No wall clock is involved.
 *
 * <p>A process that does not know a function takes its lease if no other does, to report that and
 * to delete mappings. It invokes nothing, so a process that knows the function takes the lease from
 * it at once.
 *
 * <p>A holder can {@linkplain #transfer transfer} a lease by writing another process into it. That
 * one claims it, or frees it if it does not know the function. No third process takes it meanwhile.
 */
public final class Leases {
    static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(6);
    static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(8);

    /** How long a free lease is left to the processes that know its function. */
    private static final long PRECEDENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** No lease is transferred to a process whose heartbeat has not changed for this long. */
    private static final long UNRESPONSIVE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final int WRITES_PER_ROUND_MAX = 256;
    private static final String PARTITION = "leases";
    private static final String FUNCTION = "function/";

    private record Lease(String holder, String token, boolean knowsFunction) {}

    private record SeenHeartbeat(long heartbeat, long sinceNanos) {}

    private final ConsumerPort port;
    private final ConsumerTable table;
    private final String incarnationId;
    private final String partition;
    private final Map<String, Lease> held = new TreeMap<>();

    /** The processes that the next round transfers leases to, by function. */
    private final Map<String, String> successors = new TreeMap<>();

    private Map<String, Lease> leases = new TreeMap<>();
    private Map<String, SeenHeartbeat> processes = new TreeMap<>();
    private Map<String, Long> freeSinceNanos = new TreeMap<>();

    /** Empty while this process has no item. */
    private String id = "";

    /** Makes ids, heartbeats and tokens unique. */
    private long sequence;

    private long validUntilNanos;

    /** The writes of the round that have not ended. */
    private int writes;

    public Leases(ConsumerPort port, ConsumerTable table, String incarnationId) {
        this(port, table, incarnationId, PARTITION);
    }

    /** Keeps leases of another kind, under a partition key of their own. */
    public Leases(ConsumerPort port, ConsumerTable table, String incarnationId, String partition) {
        this.partition = partition;
        this.port = port;
        this.table = table;
        this.incarnationId = incarnationId;
    }

    public String id() {
        return id;
    }

    public static ItemKey keyOfProcess(String id) {
        return ItemKey.ofProcess(PARTITION, id);
    }

    public boolean holds(String function) {
        return held.containsKey(function);
    }

    /** Returns false also if the last round has failed. */
    public boolean isHeldByAnother(String function) {
        return isTaken(leases.get(function));
    }

    /**
     * Returns whether another process holds the lease, but would yield it to one that knows the
     * function.
     */
    public boolean isOffered(String function) {
        Lease lease = leases.get(function);
        return lease != null && isTaken(lease) && !lease.knowsFunction();
    }

    public boolean mayInvoke(String function) {
        Lease lease = held.get(function);
        return lease != null && lease.knowsFunction() && validUntilNanos - port.nowNanos() > 0;
    }

    /** Returns the other processes that send heartbeats, in a ring that starts after this one. */
    public List<String> otherProcesses() {
        return processes.entrySet().stream()
                .filter(each -> port.nowNanos() - each.getValue().sinceNanos() < UNRESPONSIVE_NANOS)
                .map(Map.Entry::getKey)
                .filter(process -> !process.equals(id))
                .sorted(Comparator.comparing(process -> process.compareTo(id) < 0))
                .toList();
    }

    public boolean exists(String process) {
        return processes.containsKey(process);
    }

    /** Returns how many leases the last round has found. */
    public int count() {
        return leases.size();
    }

    public int countOf(String process) {
        return (int) leases.values().stream().filter(it -> it.holder().equals(process)).count();
    }

    /** Stops holding a lease, which the next round transfers. No call of the function may run. */
    public void transfer(String function, String successor) {
        if (held.remove(function) != null) {
            successors.put(function, successor);
        }
    }

    /**
     * Runs a round: sends a heartbeat, reads all leases, and claims and releases some. Rounds must
     * not overlap.
     *
     * @param wanted supplies the current functions whose leases are needed, and whether this
     *     process knows them
     */
    public void refresh(Supplier<Map<String, Boolean>> wanted, Runnable done) {
        if (id.isEmpty() && wanted.get().isEmpty()) {
            done.run();
            return;
        }
        Consumer<ApiError> failed =
                _ -> {
                    processes.clear(); // The others may be unable to send their heartbeats too.
                    done.run();
                };
        Consumer<List<Item>> found = items -> reconcile(items, wanted, done);
        sendHeartbeat(() -> read(Optional.empty(), new ArrayList<>(), found, failed), failed);
    }

    private void sendHeartbeat(Runnable then, Consumer<ApiError> failed) {
        String next = id.isEmpty() ? incarnationId + "/" + ++sequence : id;
        long sentNanos = port.nowNanos();
        table.write(
                new RowWrite(
                        ItemKey.ofProcess(partition, next),
                        "SET #beat = :beat",
                        id.isEmpty() ? "attribute_not_exists(#beat)" : "#beat <= :beat",
                        Map.of(":beat", value(++sequence))),
                () -> {
                    id = next;
                    validUntilNanos = sentNanos + VALID_NANOS;
                    then.run();
                },
                error -> {
                    if (error instanceof ApiError.ConditionalCheckFailed) {
                        abandonId();
                    }
                    failed.accept(error);
                });
    }

    private void abandonId() {
        id = "";
        held.clear();
    }

    private void read(
            Optional<ItemKey> after,
            List<Item> items,
            Consumer<List<Item>> then,
            Consumer<ApiError> failed) {
        table.query(
                new ItemKey(partition, ""),
                after,
                page -> {
                    items.addAll(page.items());
                    if (page.last().isPresent()) {
                        read(page.last(), items, then, failed);
                    } else {
                        then.accept(items);
                    }
                },
                failed);
    }

    /** The processes sort after the leases, so a holder that is missing among them is gone. */
    private void reconcile(
            List<Item> items, Supplier<Map<String, Boolean>> wantedLeases, Runnable done) {
        leases = new TreeMap<>();
        Map<String, SeenHeartbeat> seen = new TreeMap<>();
        for (Item item : items) {
            String key = ItemKey.of(item).sort();
            if (key.startsWith(FUNCTION)) {
                boolean knows = number(item, "knows") == 1;
                Lease lease = new Lease(text(item, "holder"), text(item, "token"), knows);
                leases.put(key.substring(FUNCTION.length()), lease);
            } else {
                String process = key.substring(ItemKey.PROCESS.length());
                SeenHeartbeat now = new SeenHeartbeat(number(item, "beat"), port.nowNanos());
                SeenHeartbeat before = processes.getOrDefault(process, now);
                seen.put(process, before.heartbeat() == now.heartbeat() ? before : now);
            }
        }
        processes = seen;
        held.entrySet().removeIf(own -> !own.getValue().equals(leases.get(own.getKey())));
        Map<String, Boolean> wanted = wantedLeases.get();
        writes = 1;
        expireProcesses(done);
        writeTransfers(done);
        claim(wanted, done);
        release(wanted, done);
        if (wanted.isEmpty()) {
            write(RowWrite.delete(ItemKey.ofProcess(partition, id), "", Map.of()), () -> {}, done);
            abandonId();
        }
        written(done);
    }

    private void expireProcesses(Runnable done) {
        processes.forEach((process, seen) -> {
            if (port.nowNanos() - seen.sinceNanos() >= EXPIRY_NANOS) {
                Map<String, AttributeValue> heartbeat = Map.of(":beat", value(seen.heartbeat()));
                write(
                        RowWrite.delete(
                                ItemKey.ofProcess(partition, process), "#beat = :beat", heartbeat),
                        () -> {},
                        done);
            }
        });
    }

    private boolean isTaken(@Nullable Lease lease) {
        return lease != null && !lease.holder().equals(id) && processes.containsKey(lease.holder());
    }

    /** If the write fails, the next round claims the lease again. */
    private void writeTransfers(Runnable done) {
        successors.forEach((function, successor) -> {
            Lease lease = leases.get(function);
            if (lease != null && lease.holder().equals(id) && exists(successor)) {
                Lease next = new Lease(successor, id + "/" + ++sequence, true);
                leases.put(function, next);
                write(replacement(function, lease, next), () -> {}, done);
            }
        });
        successors.clear();
    }

    private void claim(Map<String, Boolean> wanted, Runnable done) {
        Map<String, Long> free = new TreeMap<>();
        wanted.forEach((function, knows) -> {
            Lease lease = leases.get(function);
            boolean claims;
            if (lease != null && holds(function)) {
                claims = lease.knowsFunction() != knows;
            } else if (lease != null && isTaken(lease)) {
                claims = knows && !lease.knowsFunction();
            } else {
                long sinceNanos = freeSinceNanos.getOrDefault(function, port.nowNanos());
                free.put(function, sinceNanos);
                claims = knows || port.nowNanos() - sinceNanos >= PRECEDENCE_NANOS;
            }
            if (claims && writes < WRITES_PER_ROUND_MAX) {
                replace(function, lease, new Lease(id, id + "/" + ++sequence, knows), done);
            }
        });
        freeSinceNanos = free;
    }

    private void replace(String function, @Nullable Lease before, Lease next, Runnable done) {
        held.computeIfPresent(function, (_, own) -> new Lease(own.holder(), own.token(), false));
        write(replacement(function, before, next), () -> held.put(function, next), done);
    }

    private RowWrite replacement(String function, @Nullable Lease before, Lease next) {
        return new RowWrite(
                new ItemKey(partition, FUNCTION + function),
                "SET #holder = :holder, #token = :token, #knows = :knows",
                "attribute_not_exists(#token) OR #token = :before",
                Map.of(
                        ":holder", value(next.holder()),
                        ":token", value(next.token()),
                        ":knows", value(next.knowsFunction() ? 1 : 0),
                        ":before", value(before == null ? "" : before.token())));
    }

    /** Deletes the leases that are no longer wanted, including those of expired processes. */
    private void release(Map<String, Boolean> wanted, Runnable done) {
        held.keySet().retainAll(wanted.keySet());
        leases.forEach((function, lease) -> {
            boolean isTransferredHere =
                    lease.holder().equals(id) && !lease.token().startsWith(id + "/");
            boolean keeps =
                    isTransferredHere
                            ? wanted.getOrDefault(function, false)
                            : wanted.containsKey(function);
            if (!keeps && !isTaken(lease) && writes < WRITES_PER_ROUND_MAX) {
                ItemKey key = new ItemKey(partition, FUNCTION + function);
                Map<String, AttributeValue> token = Map.of(":token", value(lease.token()));
                write(RowWrite.delete(key, "#token = :token", token), () -> {}, done);
            }
        });
    }

    /** A failure is ignored, since the next round reads the outcome. */
    private void write(RowWrite write, Runnable succeeded, Runnable done) {
        writes++;
        table.write(
                write,
                () -> {
                    succeeded.run();
                    written(done);
                },
                _ -> written(done));
    }

    private void written(Runnable done) {
        if (--writes == 0) {
            done.run();
        }
    }
}
