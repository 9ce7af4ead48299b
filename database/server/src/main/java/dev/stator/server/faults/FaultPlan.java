package dev.stator.server.faults;

import dev.stator.model.admin.TestCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.server.faults.kinds.FaultKind;
import dev.stator.server.faults.kinds.FaultRates;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * The faults that one account is to get: by chance, and by order. Any thread may use it.
 *
 * <p>A chance follows from the seed, the test's name, the kind, the operation, and the number of
 * the request among those of its operation. So it depends on no time and no other account, and a
 * loop that polls changes the chances of its own operation only.
 */
final class FaultPlan {
    private static final int ORDERS_MAX = 100;
    private static final AtomicLong IDS = new AtomicLong();

    /**
     * @param testNameHash gives each test of a run other chances
     * @param maxInARow how often in a row chance may fail one request
     */
    record Chances(FaultRates rates, int seed, int testNameHash, int maxInARow) {}

    /**
     * What a failing test prints. It outlives a reset, which a test may call before it fails.
     *
     * @param afterRequest the number in the list of requests after which it begins
     * @param injected how many faults there have been since
     */
    record History(long afterRequest, AtomicLong injected) {}

    private final long id = IDS.incrementAndGet();
    private final Map<String, Long> counts = new HashMap<>();

    /** The oldest comes first. */
    private final Set<Order> orders = new LinkedHashSet<>();

    private volatile History history;

    private long runId = id;
    private Chances chances;

    FaultPlan(Chances chances, History history) {
        this.chances = chances;
        this.history = history;
    }

    /** Returns a number that no other plan has, so also none of this account before its reset. */
    long id() {
        return id;
    }

    /** As {@link #id}, but it also changes when the chances begin anew. */
    synchronized long runId() {
        return runId;
    }

    History history() {
        return history;
    }

    void setHistory(History history) {
        this.history = history;
    }

    synchronized Chances chances() {
        return chances;
    }

    /**
     * @param restarts whether the requests are counted from the beginning
     */
    synchronized void set(Chances changed, boolean restarts) {
        chances = changed;
        if (restarts) {
            counts.clear();
            runId = IDS.incrementAndGet();
        }
    }

    /** Counts a request, and returns the seed of its chances. */
    synchronized long nextSeed(String operation) {
        long ofTest = mix(chances.seed, chances.testNameHash);
        return mix(mix(ofTest, operation.hashCode()), counts.merge(operation, 1L, Long::sum));
    }

    static long mix(long seed, long more) {
        return new SplittableRandom(seed ^ new SplittableRandom(more).nextLong()).nextLong();
    }

    synchronized void add(Order order) {
        if (orders.size() == ORDERS_MAX) {
            throw new ApiException(
                    new ApiError.LimitExceeded(
                            ORDERS_MAX + " faults of this account still wait for a request"));
        }
        orders.add(order);
    }

    synchronized int waitingOrders() {
        return orders.size();
    }

    synchronized void clearOrders() {
        orders.clear();
    }

    /** Returns the oldest order that passes a test. */
    synchronized Optional<Order> find(Predicate<Order> test) {
        return orders.stream().filter(test).findFirst();
    }

    /** Uses an order once. Returns false if another request has used it up. */
    synchronized boolean take(Order order) {
        boolean isWaiting = orders.contains(order);
        if (isWaiting && order.countDown()) {
            orders.remove(order);
        }
        return isWaiting;
    }

    /** Returns whether a kind is on, or is ordered. */
    synchronized boolean mayHave(FaultKind kind) {
        return chances.rates.of(kind) > 0 || find(order -> order.kind() == kind).isPresent();
    }

    synchronized TestCall.AccountFaults described() {
        return new TestCall.AccountFaults(
                chances.seed,
                chances.rates.byWord(),
                chances.maxInARow,
                orders.stream().map(Order::described).toList());
    }
}
