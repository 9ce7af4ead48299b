package dev.stator.simulator.workload;

import dev.stator.api.shapes.GetItemResponse;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.simulator.check.ExpiryChecker;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.WallClock;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Writes items whose count is the time at which they expire, mostly within seconds: it puts them,
 * renews them, deletes them, and changes them in transactions. Others it writes once and leaves.
 */
final class ExpiringClient {
    private static final int PAUSE_NANOS_MAX = 80_000_000;
    private static final int CONTENDED_ITEMS = 24;

    /** Transactions use the first of the contended items. */
    private static final int TRANSACTED_ITEMS = 6;

    private static final int COLLECTIONS = 12;
    private static final long SIX_YEARS_SECONDS = TimeUnit.DAYS.toSeconds(6 * 365);

    /** This is more than a partition deletes at a time. */
    private static final int BURST_ITEMS = 150;

    private static final int BURST_ONE_IN = 1_000;

    private final Workload workload;
    private final ExpiringTable table;
    private final Simulation simulation;
    private final ExpiryChecker checker;
    private final SplittableRandom random;
    private final Connection connection;
    private boolean busy;

    ExpiringClient(Workload workload, ExpiringTable table, int home) {
        this.workload = workload;
        this.table = table;
        this.simulation = workload.cluster().simulation();
        this.checker = workload.checkers().expiries();
        this.random = simulation.split();
        this.connection = new Connection(workload, random, home);
    }

    boolean isBusy() {
        return busy;
    }

    void start() {
        busy = false;
        simulation.after(random.nextInt(PAUSE_NANOS_MAX), this::act);
    }

    private void act() {
        busy = workload.isRunning();
        if (!busy) {
            return;
        }
        if (random.nextInt(BURST_ONE_IN) == 0) {
            putBurst(BURST_ITEMS, OptionalLong.of(nowSeconds() + random.nextInt(5)));
            return;
        }
        ItemKey key = contended(random.nextInt(CONTENDED_ITEMS));
        switch (random.nextInt(10)) {
            case 0, 1, 2, 3 -> write(key, put(anyTime()), this::start);
            case 4 -> write(key, renewal(Guard.NONE), this::start);
            case 5, 6, 7 -> readAndChange(key);
            case 8 -> write(fresh(random.nextInt(COLLECTIONS)), put(anyTime()), this::start);
            default -> transact();
        }
    }

    private ItemKey contended(int number) {
        return table.key(number % COLLECTIONS, "c" + number);
    }

    private ItemKey fresh(int collection) {
        return table.key(collection, "f" + workload.newNumber());
    }

    private long nowSeconds() {
        return WallClock.trueMillis(simulation) / 1_000;
    }

    private OptionalLong anyTime() {
        return switch (random.nextInt(12)) {
            case 0 -> OptionalLong.empty();
            case 1 -> OptionalLong.of(nowSeconds() - SIX_YEARS_SECONDS);
            case 2 -> OptionalLong.of(nowSeconds() + 2 * ExpiryChecker.FAR_SECONDS);
            case 3 -> OptionalLong.of(nowSeconds() - random.nextInt(1_000_000));
            default -> OptionalLong.of(nowSeconds() + random.nextInt(-2, 4));
        };
    }

    private ItemCall put(OptionalLong seconds) {
        ItemImage image = ItemImage.of(OptionalLong.of(workload.newToken()), seconds);
        return new ItemCall.Put(image, Guard.NONE);
    }

    /** Moves the time by a few seconds, or by none; an item that is gone gets one of 1970. */
    private ItemCall renewal(Guard guard) {
        OptionalLong seconds = OptionalLong.of(random.nextInt(-1, 4));
        return new ItemCall.Update(OptionalLong.of(workload.newToken()), seconds, guard);
    }

    private void putBurst(int left, OptionalLong seconds) {
        if (left == 0 || !workload.isRunning()) {
            start();
        } else {
            write(fresh(0), put(seconds), () -> putBurst(left - 1, seconds));
        }
    }

    private void write(ItemKey key, ItemCall call, Runnable then) {
        ApiCalls.Write write = workload.newWrite(key, call);
        connection.send(
                "write expiring",
                ApiCalls.write(write, ReturnValue.NONE, 0),
                result -> {
                    if (result instanceof Connection.Result.Served) {
                        workload.written(write);
                        if (call instanceof ItemCall.Delete(Guard.TokenIs(long token))) {
                            checker.deleted(token);
                        }
                    }
                    then.run();
                });
    }

    private void readAndChange(ItemKey key) {
        long calledNanos = simulation.nowNanos();
        connection.send(
                "read expiring",
                ApiCalls.get(key, workload.consistencyAsked()),
                result -> {
                    if (result instanceof Connection.Result.Served(GetItemResponse response)) {
                        workload.sawConsistently(key, response, calledNanos)
                                .image()
                                .token()
                                .ifPresentOrElse(token -> change(key, token), this::start);
                    } else {
                        start();
                    }
                });
    }

    private void change(ItemKey key, long token) {
        Guard unchanged = new Guard.TokenIs(token);
        if (random.nextInt(3) == 0) {
            checker.deleting(token);
            write(key, new ItemCall.Delete(unchanged), this::start);
        } else {
            write(key, renewal(unchanged), this::start);
        }
    }

    private void transact() {
        int first = random.nextInt(TRANSACTED_ITEMS);
        ItemKey put = contended(first);
        ItemKey renewed = contended((first + 1) % TRANSACTED_ITEMS);
        checker.transacting(put);
        checker.transacting(renewed);
        List<ApiCalls.Write> writes =
                List.of(
                        workload.newWrite(put, put(anyTime())),
                        workload.newWrite(renewed, renewal(Guard.NONE)));
        connection.send(
                "transact expiring",
                ApiCalls.transaction(writes, List.of(), Optional.empty()),
                result -> {
                    if (result instanceof Connection.Result.Served) {
                        writes.forEach(workload::written);
                    }
                    start();
                });
    }
}
