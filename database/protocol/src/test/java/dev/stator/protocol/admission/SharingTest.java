package dev.stator.protocol.admission;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The rules by which accounts and background work share what is bounded. */
class SharingTest {
    private static final long SEED = Long.getLong("stator.seed", 1);

    @Test
    void flowsThatStayReadyDifferByOneItemAtMostWhateverOthersDo() {
        SplittableRandom random = new SplittableRandom(SEED);
        int costMax = 1_000;
        for (int round = 0; round < 50; round++) {
            FairQueue<Integer> queue = new FairQueue<>();
            int steady = 2 + random.nextInt(6);
            List<FairQueue<Integer>.SubQueue> flows = new ArrayList<>();
            for (int i = 0; i < steady + 3; i++) {
                flows.add(queue.newSubQueue(i, 1));
                flows.getLast().setReady(true);
            }
            int[] costs = random.ints(flows.size(), 1, costMax).toArray();
            long[] used = new long[flows.size()];
            for (int i = 0; i < 2_000; i++) {
                int next = Objects.requireNonNull(queue.next());
                long cost = 1L + random.nextInt(costs[next]);
                used[next] += cost;
                flows.get(next).setReady(true);
                flows.get(next).charge(cost);
                flows.get(steady + random.nextInt(3)).setReady(random.nextInt(4) == 0);
            }

            for (int i = 1; i < flows.size(); i++) {
                assertThat(used[i] - used[0])
                        .as("-Dstator.seed=%d", SEED)
                        .isBetween(i < steady ? -costMax : Long.MIN_VALUE, (long) costMax);
            }
        }
    }

    @Test
    void aFlowSavesNothingUpWhileItIsIdle() {
        FairQueue<String> queue = new FairQueue<>();
        FairQueue<String>.SubQueue early = queue.newSubQueue("early", 1);
        FairQueue<String>.SubQueue late = queue.newSubQueue("late", 1);
        List<String> served = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            early.setReady(true);
            late.setReady(i >= 100);
            served.add(queue.next());
            (served.getLast().equals("early") ? early : late).charge(10);
        }

        assertThat(served.subList(100, 110)).filteredOn("early"::equals).hasSizeBetween(4, 6);
    }

    @Test
    void aSecondFloodLeavesCapacityForASmallAccount() {
        FairShares shares = new FairShares(800);
        long first = 0;
        while (shares.allow(first + 1, first + 1, 1)) {
            first++;
        }
        long second = 0;
        while (shares.allow(first + second + 1, second + 1, 2)) {
            second++;
        }

        assertThat(first).isEqualTo(800);
        assertThat(second).isEqualTo(80);
        assertThat(shares.allow(first + second + 10, 10, 3)).isTrue();
        assertThat(shares.allow(shares.withReserve() + 1, 1, 4)).isFalse();
    }

    @Test
    void beyondTheBoundIdleAccountsAreForgottenAndBusyOnesAreKept() {
        TrackedAccounts<AtomicBoolean> accounts =
                new TrackedAccounts<>(_ -> new AtomicBoolean(), isBusy -> !isBusy.get());
        AtomicBoolean busy = accounts.of(0);
        busy.set(true);
        for (long account = 1; account < 10_000; account++) {
            accounts.of(account);
        }
        assertThat(accounts.all()).hasSize(TrackedAccounts.ACCOUNTS_MAX);
        assertThat(accounts.of(0)).isSameAs(busy);

        for (long account = 1; account < 10_000; account++) {
            accounts.of(account).set(true);
        }
        assertThat(accounts.all()).hasSize(TrackedAccounts.ACCOUNTS_MAX + 1);
        assertThat(accounts.of(20_000)).isSameAs(accounts.of(20_001));
    }

    /** Returns the part of a minute that steps of 10 ms get. */
    private static double partAt(double load) {
        Pacer pacer = new Pacer(20);
        long stepNanos = MILLISECONDS.toNanos(10);
        long nowNanos = 0;
        long workedNanos = 0;
        while (nowNanos < SECONDS.toNanos(60)) {
            long pauseNanos = pacer.pauseNanos(load, nowNanos);
            nowNanos += pauseNanos > 0 ? pauseNanos : stepNanos;
            if (pauseNanos == 0) {
                workedNanos += stepNanos;
                pacer.spent(stepNanos, nowNanos);
            }
        }
        return (double) workedNanos / nowNanos;
    }

    @Test
    void backgroundWorkYieldsDownToItsLeastPart() {
        assertThat(partAt(0)).isEqualTo(1);
        assertThat(partAt(0.5)).isCloseTo(0.174, within(0.002));
        assertThat(partAt(1)).isCloseTo(0.05, within(0.001));
    }

    @Test
    void aPauseIsBoundedAndEndsWithTheLoad() {
        Pacer pacer = new Pacer(20);
        pacer.spent(SECONDS.toNanos(100), 0);

        assertThat(pacer.pauseNanos(1, 0)).isCloseTo(Pacer.PAUSE_NANOS_MAX, within(1L));
        assertThat(pacer.pauseNanos(0, 1)).isZero();
    }
}
