package dev.stator.server.monitoring.availability;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.protocol.availability.AvailabilityReport;
import dev.stator.protocol.availability.HistoryQuery;
import dev.stator.protocol.availability.Outage;
import dev.stator.protocol.availability.Subject;
import dev.stator.router.metering.RequestOutcome;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import dev.stator.storageengine.disk.ForwardingDisk;
import dev.stator.storageengine.disk.ForwardingFile;
import dev.stator.storageengine.disk.MemoryDisk;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Drives the counts of an event loop and the history with a clock of its own. */
class AvailabilityHistoryTest {
    private static final long START_SECOND = 1_800_000_000;
    private static final int DAY_SECONDS = 86_400;

    private boolean isFull;
    private final Disk disk =
            new ForwardingDisk(new MemoryDisk()) {
                @Override
                protected DiskFile opened(DiskFile opened) {
                    return new ForwardingFile(opened) {
                        @Override
                        public void write(ByteBuffer source, long position) throws IOException {
                            if (isFull) {
                                super.write(source.limit(3), position);
                                throw new IOException("No space left on device");
                            }
                            super.write(source, position);
                        }
                    };
                }
            };

    private long skippedSeconds;
    private long second = START_SECOND;
    private long incarnation;
    private long bytesMax = 1 << 30;
    private Measurements measures = new Measurements();
    private LoopCounts loop = new LoopCounts();
    private AvailabilityHistory history = open(false);

    AvailabilityHistoryTest() throws IOException {}

    private AvailabilityHistory open(boolean mayFollowOlder) throws IOException {
        measures = new Measurements();
        loop = new LoopCounts();
        AvailabilityHistory.Incarnation thisIncarnation =
                new AvailabilityHistory.Incarnation(++incarnation, mayFollowOlder);
        return new AvailabilityHistory(disk, thisIncarnation, bytesMax, second * 1_000);
    }

    private void write(String table, RequestOutcome outcome) {
        loop.countForService(Access.WRITE, outcome, 1_000_000);
        loop.countForTable("1", table, Access.WRITE, outcome, 1_000_000);
    }

    private void tick() {
        loop.tick(measures, second * 1_000, (second - skippedSeconds) * 1_000_000_000);
        history.tick(measures, second * 1_000);
    }

    /** Serves one write in each second. */
    private void serve(int seconds, RequestOutcome outcome) {
        for (int i = 0; i < seconds; i++) {
            write("music", outcome);
            tick();
            second++;
        }
    }

    private AvailabilityReport read(int step, String table, BooleanSupplier hasTime) {
        Subject.Kind kind = table.isEmpty() ? Subject.Kind.SERVICE : Subject.Kind.TABLE;
        HistoryQuery query =
                new HistoryQuery(START_SECOND, second + 300, step, kind, "", table, true);
        AvailabilityReport report = new AvailabilityReport(query, second * 1_000);
        report.add(true, history.read(query, "alpha", hasTime).encode());
        return report;
    }

    private AvailabilityReport read(int step) {
        return read(step, "", () -> true);
    }

    private List<String> outages() {
        return read(300).nodes().getFirst().outages().stream()
                .map(AvailabilityHistoryTest::text)
                .toList();
    }

    private static String text(Outage outage) {
        return "%d-%d %s"
                .formatted(
                        outage.fromMillis() / 1_000 - START_SECOND,
                        outage.toMillis() / 1_000 - START_SECOND,
                        outage.cause());
    }

    private List<String> files(String prefix) throws IOException {
        return disk.list().stream().filter(name -> name.startsWith(prefix)).toList();
    }

    private byte[] content(String name) throws IOException {
        try (DiskFile file = disk.open(name)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
            file.read(bytes, 0);
            return bytes.array();
        }
    }

    private void replace(String name, byte[] content) throws IOException {
        try (DiskFile file = disk.open(name)) {
            file.truncate(0);
            file.write(ByteBuffer.wrap(content), 0);
        }
    }

    @Test
    void everyRequestIsCountedOnceWhereverTheProcessIsKilled() throws IOException {
        serve(290, RequestOutcome.SUCCESS);
        serve(20, RequestOutcome.FAILED);
        second += 700;
        history = open(false);
        serve(5, RequestOutcome.REFUSED);
        history = open(false);
        serve(5, RequestOutcome.THROTTLED);

        AvailabilityReport periods = read(300, "music", () -> true);
        assertThat(periods.point(0).requests()).isEqualTo(300);
        assertThat(periods.point(0).failed()).isEqualTo(10);
        assertThat(periods.point(1).of(Access.WRITE).availability()).isZero();
        assertThat(periods.point(3).requests()).isEqualTo(10);
        assertThat(periods.point(3).of(Access.WRITE).throttled()).isEqualTo(5);
        assertThat(periods.total().requests()).isEqualTo(320);
        assertThat(read(300, "other", () -> true).total().requests()).isZero();
        assertThat(read(10).point(29).failed()).isEqualTo(10);
        assertThat(read(10).total().requests()).isEqualTo(320);
    }

    @Test
    void aJumpOfTheWallClockIsNoFreeze() throws IOException {
        serve(10, RequestOutcome.SUCCESS);
        second += 3_600;
        skippedSeconds = 3_600;
        serve(10, RequestOutcome.SUCCESS);

        assertThat(history.lastFault()).isEmpty();
    }

    @Test
    void eachTimeWithoutAnswersHasItsCause() throws IOException {
        serve(10, RequestOutcome.SUCCESS);
        second += 20;
        serve(10, RequestOutcome.SUCCESS);
        assertThat(history.lastFault().map(AvailabilityHistoryTest::text)).contains("9-30 FROZEN");
        second += 5;
        history.tick(measures, second * 1_000); // The event loop hangs, and this thread does not.
        second += 5;
        history = open(false);
        history.stop(second * 1_000);
        second += 10;
        history = open(true);
        assertThat(history.lastFault()).isEmpty();
        second += 10;
        incarnation++;
        history = open(true);

        assertThat(outages())
                .containsExactly("9-30 FROZEN", "39-50 DIED", "50-60 STOPPED", "60-70 UNMEASURED");
        assertThat(read(300).totalOutages().millis()).isEqualTo(42_000);
        assertThat(read(300).measuredMillis()).isEqualTo(60_000);
    }

    @Test
    void aDamagedByteCostsOneRecordAndIsReported() throws IOException {
        serve(3, RequestOutcome.SUCCESS);
        String name = files("service-seconds").getFirst();
        byte[] intact = content(name);
        for (int at = 0; at < intact.length; at++) {
            byte[] damaged = intact.clone();
            damaged[at] ^= 0x41;
            replace(name, damaged);
            assertThat(read(300).total().requests()).as("byte %d", at).isEqualTo(2);
            assertThat(read(300).nodes().getFirst().isDamaged()).isTrue();
        }
    }

    @Test
    void tornFilesAndGarbageStopNothing() throws IOException {
        serve(310, RequestOutcome.SUCCESS);
        for (String name : disk.list()) {
            byte[] intact = content(name);
            replace(name, Arrays.copyOf(intact, intact.length - 2));
        }
        disk.create("service-periods-12").close();
        replace("service-periods-12", "not a record, and longer than a header".getBytes(UTF_8));
        second += 10;
        history = open(false);
        serve(300, RequestOutcome.SUCCESS);

        assertThat(read(300).total().requests()).isEqualTo(609);
        assertThat(outages()).containsExactly("309-320 UNMEASURED");
    }

    @Test
    void whatAFullDiskRefusesIsReadFromMemoryAndWrittenLater() throws IOException {
        isFull = true;
        serve(310, RequestOutcome.FAILED);
        assertThat(history.failure()).isPresent();
        assertThat(read(300).total().failed()).isEqualTo(310);
        isFull = false;
        tick();
        assertThat(history.failure()).isEmpty();
        history = open(false);
        assertThat(read(300).total().failed()).isEqualTo(310);
        assertThat(read(300).nodes().getFirst().isDamaged()).isFalse();
    }

    @Test
    void ninetyDaysAreKeptAlsoAfterAJumpOfTheClock() throws IOException {
        for (int day = 0; day < 100; day++) {
            serve(1, RequestOutcome.SUCCESS);
            second += DAY_SECONDS - 1;
        }
        tick();
        assertThat(read(DAY_SECONDS).total().requests()).isBetween(90L, 93L);
        assertThat(files("service-seconds")).hasSizeLessThan(5);
        assertThat(read(DAY_SECONDS, "music", () -> false).incompleteBeforeSecond())
                .isGreaterThan(second - 2 * DAY_SECONDS);

        second += 1_000L * DAY_SECONDS;
        serve(310, RequestOutcome.SUCCESS);
        second -= 1_000L * DAY_SECONDS;
        serve(310, RequestOutcome.FAILED);
        assertThat(read(DAY_SECONDS).total().requests()).isGreaterThan(89 + 310);
        assertThat(read(DAY_SECONDS).total().failed()).isEqualTo(310);
    }

    @Test
    void manyTablesStayWithinTheSizeAndTheCutIsReported() throws IOException {
        bytesMax = 400_000;
        history = open(false);
        for (int period = 0; period < 150; period++) {
            for (int table = 0; table < 200; table++) {
                write("table-" + table, RequestOutcome.SUCCESS);
            }
            tick();
            second += 300;
        }
        long bytes = 0;
        for (String name : files("table-periods")) {
            bytes += content(name).length;
        }
        assertThat(bytes).isBetween(bytesMax / 2, bytesMax + 10_000);
        AvailabilityReport report = read(300, "table-7", () -> true);
        assertThat(report.total().requests())
                .isEqualTo((second - report.incompleteBeforeSecond()) / 300);
        assertThat(read(300).total().requests()).isEqualTo(150 * 200);
    }

    @Test
    void anAccountHasABoundedNumberOfApplications() {
        for (int i = 0; i < 150; i++) {
            measures.report(Subject.application("1", "app" + i), Access.READ, 1, 0, 1);
        }
        measures.report(Subject.application("2", "shop"), Access.READ, 1, 0, 1);
        assertThat(measures.takeForAlarms().subjects())
                .isEqualTo(Measurements.APPLICATIONS_OF_ACCOUNT_MAX + 2);
        assertThat(measures.total(Subject.Kind.APPLICATION).requests()).isEqualTo(151);
    }

    @Test
    void countingAllocatesNothing() {
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        serve(2, RequestOutcome.SUCCESS);
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < 10_000; i++) {
            write("music", RequestOutcome.SUCCESS);
        }
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(10_000);
    }

    @Test
    void aRecordIsWrittenAsItEverWas() throws IOException {
        serve(1, RequestOutcome.FAILED);
        assertThat(HexFormat.of().formatHex(content("table-seconds-1800000000")))
                .isEqualTo(
                        "a541563125796c7800000010000000006b49d20001010131056d75736963001401000100");
    }

    @Test
    void anOutageThatLastsIsRecordedOnceAndSurvivesAKill() throws IOException {
        for (int i = 0; i < 2_000; i++) {
            second++;
            measures.add(new Outage(START_SECOND * 1_000, second * 1_000, Outage.Cause.NOT_READY));
            tick();
        }
        assertThat(outages()).containsExactly("0-2000 NOT_READY");

        history = open(false);
        assertThat(read(300).totalOutages().millis()).isBetween(1_960_000L, 2_000_000L);
    }
}
