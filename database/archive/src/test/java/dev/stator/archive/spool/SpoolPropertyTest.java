package dev.stator.archive.spool;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.log.LogObjectReader;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveOrders.CompactedLsn;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.Watermark;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.shard.spool.Watermarks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A node leads and follows some groups in turn, while its orders change, the store fails, and the
 * power is cut. Every entry must reach the archive, unless a manifest has it already, and before
 * any watermark above it. An upload request is served only when its watermarks are there.
 */
class SpoolPropertyTest extends SpoolFixture {
    private static final int STEPS = 400;

    private final List<Log> logs = List.of(new Log(1), new Log(2), new Log(3));
    private final Map<Long, Long> readSequences = new TreeMap<>();
    private final Set<Watermark> uploadedWatermarks = new HashSet<>();

    /** The first watermarks that each upload request has got in this incarnation. */
    private final Map<Long, List<Watermark>> requestedWatermarks = new TreeMap<>();

    private Random random = new Random(0);
    private long request;

    private static final class Log {
        final GroupId group;

        /** The entries that neither a log object nor a manifest has. */
        final NavigableSet<Long> owed = new TreeSet<>();

        /** A node gives these again when it starts. */
        final List<LogEntry> unflushed = new ArrayList<>();

        long lsn;
        long compactedLsn;
        boolean leads;

        Log(int number) {
            group = new GroupId(number);
        }
    }

    static LongStream seeds() {
        long first = Long.getLong("stator.seed", 1);
        return LongStream.range(first, first + Long.getLong("stator.seeds", 30));
    }

    @ParameterizedTest(name = "-Dstator.seed={0} -Dstator.seeds=1")
    @MethodSource("seeds")
    void everyEntryIsUploadedBeforeTheWatermarksAboveIt(long seed) throws IOException {
        random = new Random(new SplittableRandom(seed).nextLong());
        options = new SpoolOptions(true, 100 << random.nextInt(4), 1 << 20, 1 << 20);
        start();
        for (int step = 0; step < STEPS; step++) {
            act(logs.get(random.nextInt(logs.size())));
            checkUploads();
        }
        store = Store.ANSWERS;
        for (int period = 0; period <= Uploader.HOLD_PERIODS; period++) {
            passPeriod();
        }
        checkUploads();

        assertThat(logs)
                .flatMap(log -> log.owed)
                .as("the entries that were never uploaded")
                .isEmpty();
        assertThat(spool.lostBytes()).isZero();
        assertThat(files()).isEmpty();
    }

    private void act(Log log) throws IOException {
        switch (random.nextInt(24)) {
            case 0, 1, 2, 3, 4, 5, 6 -> apply(log);
            case 7 -> log.leads = random.nextInt(3) == 0;
            case 8 -> {
                spool.flush();
                logs.forEach(each -> each.unflushed.clear());
            }
            case 9 -> spool.write();
            case 10 ->
                    store =
                            random.nextInt(3) > 0
                                    ? Store.ANSWERS
                                    : random.nextBoolean() ? Store.IS_DOWN : Store.LOSES_ANSWERS;
            case 11, 12 -> nowNanos += random.nextLong(PERIOD_NANOS);
            case 13, 14 -> order(log);
            case 15 -> {
                if (random.nextInt(3) == 0) {
                    cutPower();
                }
            }
            default -> step();
        }
    }

    private void apply(Log log) {
        log.lsn += !log.leads && random.nextInt(10) == 0 ? 3 : 1; // A snapshot skips entries.
        LogEntry entry =
                new LogEntry(log.lsn, Ballot.NONE, LogEntry.Kind.BALLOT_START, new byte[0]);
        spool.submit(log.group, TABLE.value(), entry, log.leads);
        log.unflushed.add(entry);
        log.owed.add(log.lsn);
    }

    private void step() {
        try {
            var _ = uploader.step(nowNanos);
        } catch (IOException e) {
            assertThat(e).hasMessage("no answer");
        }
    }

    /** The manifest has more of one group, by the uploads of other nodes. */
    private void order(Log log) {
        log.compactedLsn = random.nextLong(log.compactedLsn, log.lsn + 1);
        log.owed.headSet(log.compactedLsn, true).clear();
        request += random.nextInt(2);
        List<CompactedLsn> reported =
                logs.stream()
                        .map(each ->
                                new CompactedLsn(
                                        each.group,
                                        random.nextInt(10) == 0
                                                ? CompactedLsn.HOLE
                                                : each.compactedLsn))
                        .toList();
        Optional<ArchiveOrders.CompactedLogs> compacted =
                Optional.of(new ArchiveOrders.CompactedLogs(reported))
                        .filter(_ -> random.nextInt(8) > 0);
        uploader.apply(
                new ArchiveOrders(
                        1,
                        true,
                        List.of(),
                        List.of(),
                        request,
                        Optional.of(new ArchiveOrders.Detail(compacted, List.of()))));
    }

    private void cutPower() throws IOException {
        disk.crashLosingUnsynced();
        start();
        requestedWatermarks.clear();
        for (Log log : logs) {
            log.leads = false;
            spool.resubmit(log.group, TABLE, log.unflushed);
        }
    }

    @Override
    public void collectWatermarks(Watermarks.Order order, Runnable then) {
        List<Watermark> given =
                logs.stream()
                        .filter(log -> log.leads)
                        .map(log ->
                                new Watermark(
                                        log.group,
                                        TABLE,
                                        log.lsn,
                                        KeyRange.ALL,
                                        order.wantedMicros(),
                                        order.uploadRequest()))
                        .toList();
        given.forEach(spool::submit);
        requestedWatermarks.putIfAbsent(order.uploadRequest(), given);
        then.run();
    }

    private void checkUploads() throws IOException {
        ArchiveReport report = uploader.report();
        for (ArchiveReport.Uploaded each : report.uploads()) {
            for (long next = readSequences.getOrDefault(each.incarnation(), 0L) + 1;
                    next <= each.sequence();
                    next++) {
                read(new LogObjectName("c", NODE, each.incarnation(), next));
            }
            readSequences.put(each.incarnation(), each.sequence());
        }
        if (report.servedRequest() > 0) {
            assertThat(requestedWatermarks.get(report.servedRequest()))
                    .as("the marks of a served demand")
                    .allMatch(uploadedWatermarks::contains);
        }
    }

    private void read(LogObjectName name) throws IOException {
        LogObjectReader reader =
                new LogObjectReader(name, objects.read(name.toString()), BlockSeal.PLAIN);
        for (ArchiveRecord record = reader.next(); record != null; record = reader.next()) {
            Log log = logs.get((int) record.group().value() - 1);
            if (record instanceof Watermark watermark) {
                assertThat(log.owed.headSet(watermark.lsn(), true))
                        .as("the entries that %s has overtaken", watermark)
                        .isEmpty();
                uploadedWatermarks.add(watermark);
            } else if (record instanceof ArchiveRecord.Entry) {
                log.owed.remove(record.lsn());
            }
        }
    }
}
