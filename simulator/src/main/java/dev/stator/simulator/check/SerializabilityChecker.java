package dev.stator.simulator.check;

import dev.stator.model.history.ItemKey;
import dev.stator.model.history.LinearizabilityChecker;
import dev.stator.model.history.Transaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the guarantees of transactions. Every version of an item has a unique id, and the log
 * gives the versions' order.
 *
 * <ul>
 *   <li>Atomicity: a transaction commits all of its versions or none. It commits all if the client
 *       saw a success, and none if the client saw a definite failure.
 *   <li>Idempotency: no version is committed twice, however often the request was sent.
 *   <li>Serializability, also with single-item requests: some order of all requests explains what
 *       each has read. A version's writer precedes its readers and the next version's writer. Its
 *       readers also precede the next writer. These edges must form no cycle (Adya, "Weak
 *       Consistency", 1999: the direct serialization graph).
 * </ul>
 *
 * <p>{@link LinearizabilityChecker} checks the real-time order of each single item. DynamoDB
 * guarantees no such order between items, since its clocks may differ.
 */
public final class SerializabilityChecker {
    private static final int SHOWN_MAX = 8;

    private final Violations violations;
    private final List<Transaction> transactions = new ArrayList<>();
    private final SequencedMap<ItemKey, List<Long>> versions = new TreeMap<>();

    public SerializabilityChecker(Violations violations) {
        this.violations = violations;
    }

    /** Records a request that has ended, or whose outcome will stay unknown. */
    public void ended(Transaction transaction) {
        transactions.add(transaction);
    }

    /**
     * Checks the sum of the counts that a read transaction has seen. It must be zero, since
     * transfers only move amounts. This check is simpler than the search for an order, and
     * independent of it.
     */
    public void sum(List<ItemKey> keys, long sum) {
        if (sum != 0) {
            violations.add(
                    Property.SERIALIZABILITY, "the counts of %s add up to %d".formatted(keys, sum));
        }
    }

    /** Records all committed versions of an item, in log order. */
    public void versions(ItemKey key, List<Long> inOrder) {
        versions.put(key, inOrder);
    }

    public long transactions() {
        return transactions.size();
    }

    /** Runs all checks, once all calls have ended and all versions are known. */
    public void check() {
        if (isCommittedOnce() && isAtomic()) {
            checkOrder();
        }
    }

    private boolean isCommittedOnce() {
        for (var item : versions.entrySet()) {
            SequencedSet<Long> distinct = new LinkedHashSet<>();
            for (long version : item.getValue()) {
                if (!distinct.add(version)) {
                    violations.add(
                            Property.SERIALIZABILITY,
                            "version %d of %s was made twice".formatted(version, item.getKey()));
                    return false;
                }
            }
        }
        return true;
    }

    private boolean isAtomic() {
        for (Transaction transaction : transactions) {
            int committed = committed(transaction);
            int asked = transaction.writes().size();
            boolean fits =
                    switch (transaction.completion()) {
                        case DONE -> committed == asked;
                        case NOT_DONE -> committed == 0;
                        case UNKNOWN -> committed == asked || committed == 0;
                    };
            if (!fits) {
                violations.add(
                        Property.SERIALIZABILITY,
                        "of %d versions of %s %d were made"
                                .formatted(asked, transaction, committed));
                return false;
            }
        }
        return true;
    }

    private int committed(Transaction transaction) {
        int committed = 0;
        for (var write : transaction.writes().entrySet()) {
            if (versions.getOrDefault(write.getKey(), List.of()).contains(write.getValue())) {
                committed++;
            }
        }
        return committed;
    }

    // ---- Order

    private record VersionKey(ItemKey key, long name) {}

    /** The direct serialization graph of the requests that took effect. */
    private final class DependencyGraph {
        private final List<Transaction> nodes = new ArrayList<>();
        private final List<SequencedSet<Integer>> later = new ArrayList<>();
        private final Map<VersionKey, Integer> writers = new HashMap<>();
        private final Map<VersionKey, VersionKey> next = new HashMap<>();

        DependencyGraph() {
            for (Transaction transaction : transactions) {
                boolean tookEffect =
                        transaction.writes().isEmpty()
                                ? transaction.completion() == Transaction.Completion.DONE
                                : committed(transaction) > 0;
                if (tookEffect) {
                    int node = nodes.size();
                    nodes.add(transaction);
                    later.add(new LinkedHashSet<>());
                    transaction
                            .writes()
                            .forEach((key, name) -> writers.put(new VersionKey(key, name), node));
                }
            }
            versions.forEach(this::addItem);
            for (int node = 0; node < nodes.size(); node++) {
                for (var read : nodes.get(node).reads().entrySet()) {
                    addRead(node, new VersionKey(read.getKey(), read.getValue()));
                }
            }
        }

        private void addItem(ItemKey key, List<Long> inOrder) {
            VersionKey before = new VersionKey(key, Transaction.ABSENT);
            for (long name : inOrder) {
                VersionKey version = new VersionKey(key, name);
                next.put(before, version);
                addEdge(writers.get(before), writers.get(version));
                before = version;
            }
        }

        private void addRead(int reader, VersionKey version) {
            Integer writer = writers.get(version);
            if (writer == null && version.name() != Transaction.ABSENT) {
                violations.add(
                        Property.SERIALIZABILITY,
                        "%s, which nobody made".formatted(nodes.get(reader)));
            }
            addEdge(writer, reader);
            VersionKey following = next.get(version);
            if (following != null) {
                addEdge(reader, writers.get(following));
            }
        }

        private void addEdge(@Nullable Integer from, @Nullable Integer to) {
            if (from != null && to != null && !from.equals(to)) {
                later.get(from).add(to);
            }
        }

        /**
         * Sorts the graph topologically, and describes a cycle; null if there is none. Nodes that
         * remain unsorted are in a cycle or follow one.
         */
        @Nullable String cycle() {
            int[] before = new int[nodes.size()];
            later.forEach(those -> those.forEach(node -> before[node]++));
            Deque<Integer> free = new ArrayDeque<>();
            for (int node = 0; node < before.length; node++) {
                if (before[node] == 0) {
                    free.add(node);
                }
            }
            int taken = 0;
            for (Integer node = free.poll(); node != null; node = free.poll()) {
                taken++;
                for (int following : later.get(node)) {
                    if (--before[following] == 0) {
                        free.add(following);
                    }
                }
            }
            return taken == nodes.size() ? null : describe(before);
        }

        private String describe(int[] before) {
            List<SequencedSet<Integer>> earlier = new ArrayList<>();
            nodes.forEach(_ -> earlier.add(new LinkedHashSet<>()));
            for (int from = 0; from < nodes.size(); from++) {
                for (int to : later.get(from)) {
                    if (before[from] > 0 && before[to] > 0) {
                        earlier.get(to).add(from);
                    }
                }
            }
            // Every remaining node has a remaining predecessor, so this walk reaches a cycle.
            SequencedSet<Integer> path = new LinkedHashSet<>();
            int node = firstLeft(before);
            while (path.add(node)) {
                node = earlier.get(node).getFirst();
            }
            StringBuilder text = new StringBuilder("no order explains what was read:");
            boolean inCycle = false;
            int shown = 0;
            for (int passed : path) {
                inCycle |= passed == node;
                if (inCycle && shown++ < SHOWN_MAX) {
                    text.append("\n      ").append(nodes.get(passed));
                }
            }
            return text.append("\n      each of which must come after the next").toString();
        }

        private static int firstLeft(int[] before) {
            int node = 0;
            while (before[node] == 0) {
                node++;
            }
            return node;
        }
    }

    private void checkOrder() {
        String cycle = new DependencyGraph().cycle();
        if (cycle != null) {
            violations.add(Property.SERIALIZABILITY, cycle);
        }
    }
}
