package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class ScanSchedulerTest {
    /** The scans that have a thread. */
    private final Queue<Runnable> started = new ArrayDeque<>();

    private final List<String> done = new ArrayList<>();
    private long nowNanos;
    private final ScanScheduler scheduler =
            new ScanScheduler(
                    started::add, new ScanScheduler.ThreadLimits(4, 2, 1), () -> nowNanos);

    private void scan(long table, String name, long nanos) {
        scan(1, table, name, nanos);
    }

    private void scan(long account, long table, String name, long nanos) {
        scheduler.execute(
                table,
                account,
                () -> {
                    nowNanos += nanos;
                    done.add(name);
                });
    }

    @Test
    void theScansOfAnotherTablePassThoseThatWait() {
        for (int i = 1; i <= 4; i++) {
            scan(1, "busy " + i, 0);
        }
        scan(2, "other", 0);
        assertThat(started).hasSize(3);

        while (!started.isEmpty()) {
            started.remove().run();
        }

        assertThat(done).containsExactly("busy 1", "busy 2", "other", "busy 3", "busy 4");
    }

    @Test
    void aTableHasFewerThreadsWhileItsScansTakeLong() {
        scan(1, "long", ScanScheduler.LONG_SCAN_NANOS);
        scan(1, "long", ScanScheduler.LONG_SCAN_NANOS);
        for (int i = 0; i < 4; i++) {
            scan(1, "short", 0);
        }

        started.remove().run();
        started.remove().run();
        assertThat(started).hasSize(1);

        started.remove().run();
        assertThat(started).hasSize(2);
    }

    /** Returns once each of twenty tables has had a long scan, and has more waiting. */
    private void scanManyTablesSlowly() {
        for (int i = 0; i < 200; i++) {
            scan(i % 20, "long", ScanScheduler.LONG_SCAN_NANOS);
        }
        run(50);
        done.clear();
    }

    private void run(int scans) {
        for (int i = 0; i < scans; i++) {
            started.remove().run();
        }
    }

    @Test
    void aQuickTableDoesNotWaitForARoundOfTheSlowOnes() {
        scanManyTablesSlowly();
        scan(20, "short", 0);
        run(4);
        assertThat(done).contains("short");
    }

    @Test
    void quickTablesDoNotStarveTheSlowOnes() {
        scanManyTablesSlowly();
        for (int i = 0; i < 200; i++) {
            scan(20 + i % 20, "short", 0);
        }
        run(60);
        assertThat(done).filteredOn("long"::equals).hasSizeGreaterThan(15);
    }

    @Test
    void anAccountWithManyTablesLeavesAThreadToOthers() {
        for (int table = 0; table < 50; table++) {
            scan(1, table, "many", 0);
        }
        assertThat(started).hasSize(3);

        scan(2, 50, "other", 0);

        assertThat(started).hasSize(4);
    }

    @Test
    void accountsGetEqualTimeWhateverTheirTablesAndPages() {
        for (int i = 0; i < 2_000; i++) {
            scan(1, i % 40, "long", 10_000);
            scan(2, 40 + i % 4, "short", 1_000);
            scan(3, 50 + i % 4, "short", 1_000);
        }

        while (nowNanos < 3_000_000) {
            started.remove().run();
        }

        assertThat(done).filteredOn("long"::equals).hasSizeBetween(90, 110);
    }

    @Test
    void afterAStopNoneBegins() {
        for (int i = 0; i < 4; i++) {
            scan(1, "any", 0);
        }
        scheduler.stop();

        started.remove().run();

        assertThat(started).hasSize(1);
    }
}
