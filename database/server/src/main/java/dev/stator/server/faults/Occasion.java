package dev.stator.server.faults;

import dev.stator.model.admin.TestCall;
import dev.stator.model.table.TableDescriptor;
import dev.stator.router.operations.ApiRequest;
import dev.stator.server.faults.kinds.FaultKind;
import dev.stator.server.faults.kinds.FaultRates;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A request, or something else that can get faults, such as a trigger's batch. One thread owns it.
 *
 * <p>A fault comes in two steps. {@link #draw} says whether chance or an order wants it. If it
 * would then make a difference, {@link Draw#inject} uses the order up and records the fault.
 */
final class Occasion {
    /** A batch can have a fault for each member. */
    private static final int RECORDED_MAX = 16;

    private final FaultPlan plan;
    private final FaultPlan.History history;
    private final FaultRates rates;
    private final String operation;
    private final Consumer<TestCall.Fault> log;
    private final long seed;
    private long pageSeed;
    private final Set<String> tables = new HashSet<>();
    private final Set<TestCall.Fault> recorded = new HashSet<>();
    private final Map<FaultKind, Optional<Draw>> draws = new EnumMap<>(FaultKind.class);

    /** A fault that is wanted. */
    final class Draw {
        private final FaultKind kind;
        private final RandomGenerator random;
        private final Optional<Order> order;
        private boolean isInjected;

        private Draw(FaultKind kind, RandomGenerator random, Optional<Order> order) {
            this.kind = kind;
            this.random = random;
            this.order = order;
        }

        /** Returns the generator for the fault's details. */
        RandomGenerator random() {
            return random;
        }

        boolean isOrdered() {
            return order.isPresent();
        }

        /** Returns the index of one of the request's tables: the ordered one, or else any. */
        int choose(List<TableDescriptor> named) {
            int[] indexes =
                    IntStream.range(0, named.size()).filter(i -> isFor(named.get(i))).toArray();
            return indexes[random.nextInt(indexes.length)];
        }

        boolean isFor(TableDescriptor table) {
            return isFor(table.name());
        }

        private boolean isFor(String table) {
            return order.map(it -> it.matches(operation, Set.of(table))).orElse(true);
        }

        /** Returns whether an order leaves out one of the request's tables. */
        boolean sparesATable() {
            return !tables.stream().allMatch(this::isFor);
        }

        /** Returns when the fault was ordered; empty if chance wants it. */
        Optional<Long> orderedAtNanos() {
            return order.map(Order::cameAtNanos);
        }

        /** Returns the ordered duration, or else one between the bounds. */
        int millis(int min, int max) {
            return order.flatMap(Order::millis).orElseGet(() -> random.nextInt(min, max + 1));
        }

        /**
         * Returns whether the caller is to cause the fault. That is false only if another request
         * has used the order up. Only the first description is recorded.
         */
        boolean inject(String description) {
            if (!isInjected && order.map(plan::take).orElse(true)) {
                isInjected = true;
                record(kind, description);
            }
            return isInjected;
        }
    }

    Occasion(FaultPlan plan, String operation, Consumer<TestCall.Fault> log) {
        this.plan = plan;
        this.history = plan.history();
        this.rates = plan.chances().rates();
        this.operation = operation;
        this.log = log;
        this.seed = plan.nextSeed(operation);
        this.pageSeed = seed;
    }

    /**
     * Lets the page end where that of an equal request has ended, as in DynamoDB. To resume within
     * a page, boto3 and the AWS CLI ask for it again and skip what they have had.
     */
    void keepPagesOf(ApiRequest request, RecentKeys pageSeeds) {
        pageSeed =
                pageSeeds.first(
                        RecentKeys.of(plan.runId(), operation, request), Long.hashCode(seed));
    }

    FaultPlan plan() {
        return plan;
    }

    /** Adds a table that orders may name. All come before the first draw. */
    void addTable(String name) {
        tables.add(name);
    }

    /** Returns the same for each call with a kind. */
    Optional<Draw> draw(FaultKind kind) {
        return draws.computeIfAbsent(
                kind,
                _ -> {
                    boolean endsPage = kind == FaultKind.SHORT_PAGE || kind == FaultKind.EMPTY_PAGE;
                    var random =
                            new SplittableRandom(
                                    FaultPlan.mix(
                                            endsPage ? pageSeed : seed, kind.word().hashCode()));
                    boolean isHit = random.nextDouble() < rates.of(kind);
                    Optional<Order> order =
                            plan.find(it -> it.kind() == kind && it.matches(operation, tables));
                    return isHit || order.isPresent()
                            ? Optional.of(new Draw(kind, random, order))
                            : Optional.empty();
                });
    }

    /** Returns whether an order of some kinds waits for this occasion. */
    boolean isOrdered(Predicate<FaultKind> kinds) {
        return plan.find(it -> kinds.test(it.kind()) && it.matches(operation, tables)).isPresent();
    }

    /** Returns whether an ordered fault has happened here. Chance must not hide it. */
    boolean hasUsedOrder() {
        return draws.values().stream()
                .flatMap(Optional::stream)
                .anyMatch(draw -> draw.isInjected && draw.isOrdered());
    }

    /** Records a fault that needs no draw, since it follows from an earlier one. */
    void record(FaultKind kind, String description) {
        var fault = new TestCall.Fault(kind.word(), description, kind.advice());
        if (recorded.size() < RECORDED_MAX && recorded.add(fault)) {
            history.injected().incrementAndGet();
            log.accept(fault);
        }
    }
}
