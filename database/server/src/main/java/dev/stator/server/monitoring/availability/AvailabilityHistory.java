package dev.stator.server.monitoring.availability;

import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.availability.HistoryQuery;
import dev.stator.protocol.availability.NodeHistory;
import dev.stator.protocol.availability.Outage;
import dev.stator.protocol.availability.Subject;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Stores the availability of one process in its own directory: request counts, outages and a
 * heartbeat.
 *
 * <p>A process cannot record an outage while it is down. So each tick overwrites the heartbeat file
 * with the time up to which the process has served, and the next incarnation records the time since
 * then as an outage. Its cause is:
 *
 * <ul>
 *   <li>stopped, if a clean stop wrote the heartbeat;
 *   <li>died, if a tick wrote it;
 *   <li>unmeasured, if the heartbeat is lost or a version without a history may have run in
 *       between;
 *   <li>absent, if this is the first start.
 * </ul>
 *
 * <p>An ongoing outage is appended repeatedly with the same start, and readers keep the longest
 * record. Damaged or unwritable files never stop the history. One thread owns it.
 */
final class AvailabilityHistory {
    private static final String HEARTBEAT_FILE = "pulse";
    private static final int HEARTBEAT_BYTES_MAX = 64;

    /** An answer holds at most this many outages, the newest ones. */
    private static final int OUTAGES_MAX = 1_000;

    /** The size limit of each other series is that of the tables' series divided by this number. */
    private static final int OTHERS_SIZE_DIVISOR = 8;

    /** A shorter freeze is recorded, and raises no alarm. */
    private static final long ALARM_FREEZE_MILLIS = 5_000;

    /**
     * An ongoing outage is written again when its unwritten part exceeds its length divided by this
     * number.
     */
    private static final int REWRITE_DIVISOR = 50;

    private static final int DAY_SECONDS = 86_400;

    /**
     * One run of the process.
     *
     * @param number counts the starts on the data directory
     * @param mayFollowOlderVersion whether a version that keeps no history can open the directory
     */
    record Incarnation(long number, boolean mayFollowOlderVersion) {}

    private record Heartbeat(long millis, long incarnation, boolean isStop) {}

    private final Disk disk;
    private final Incarnation incarnation;
    private final Map<Subject.Kind, CountSeries> series = new EnumMap<>(Subject.Kind.class);
    private final RecordFiles outages;
    private Optional<Outage> lastFault = Optional.empty();

    /** The latest outage, if it has grown since it was last written. */
    private Optional<Outage> unwritten = Optional.empty();

    private Outage written = new Outage(0, 0, Outage.Cause.ABSENT);
    private boolean hasHeartbeatFile;
    private Optional<IOException> heartbeatFailure = Optional.empty();

    /**
     * Opens the files, and records the outage before this incarnation.
     *
     * @param bytesMax bounds the tables' per-period files; the other bounds follow from it
     */
    AvailabilityHistory(Disk disk, Incarnation incarnation, long bytesMax, long nowMillis)
            throws IOException {
        this.disk = disk;
        this.incarnation = incarnation;
        for (Subject.Kind kind : Subject.Kind.values()) {
            long ofKind = kind == Subject.Kind.TABLE ? bytesMax : bytesMax / OTHERS_SIZE_DIVISOR;
            series.put(kind, new CountSeries(disk, kind, ofKind));
        }
        this.outages =
                new RecordFiles(
                        disk,
                        "silences",
                        new RecordFiles.FileLimits(
                                DAY_SECONDS,
                                HistoryQuery.KEPT_SECONDS,
                                bytesMax / OTHERS_SIZE_DIVISOR));
        this.hasHeartbeatFile = disk.list().contains(HEARTBEAT_FILE);
        record(outageBefore(nowMillis));
        writeHeartbeat(nowMillis, false);
    }

    private Outage outageBefore(long nowMillis) {
        Heartbeat last = readHeartbeat().orElse(null);
        long known = last == null ? 0 : last.incarnation;
        boolean isUnmeasured = incarnation.mayFollowOlderVersion && incarnation.number > known + 1;
        if (last == null) {
            long second = files().mapToLong(RecordFiles::lastSecond).max().orElse(0);
            return new Outage(
                    second == 0 ? 0 : TimeUnit.SECONDS.toMillis(second + 1),
                    nowMillis,
                    isUnmeasured || second > 0 ? Outage.Cause.UNMEASURED : Outage.Cause.ABSENT);
        }
        Outage.Cause ended = last.isStop ? Outage.Cause.STOPPED : Outage.Cause.DIED;
        return new Outage(last.millis, nowMillis, isUnmeasured ? Outage.Cause.UNMEASURED : ended);
    }

    private Optional<Heartbeat> readHeartbeat() {
        List<Heartbeat> found = new ArrayList<>();
        try (DiskFile file = disk.open(HEARTBEAT_FILE)) {
            ByteBuffer bytes =
                    ByteBuffer.allocate((int) Math.min(file.size(), HEARTBEAT_BYTES_MAX));
            file.read(bytes, 0);
            var _ =
                    HistoryFrames.read(
                            bytes.array(),
                            (_, content) ->
                                    found.add(
                                            new Heartbeat(
                                                    content.readFixed64(),
                                                    content.readFixed64(),
                                                    content.readBoolean())));
            return found.stream().findFirst();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private void writeHeartbeat(long nowMillis, boolean isStop) {
        BinaryWriter content = new BinaryWriter();
        content.writeFixed64(nowMillis);
        content.writeFixed64(incarnation.number);
        content.writeBoolean(isStop);
        byte[] frame = HistoryFrames.of(secondOf(nowMillis), content.toByteArray());
        try {
            hasHeartbeatFile = hasHeartbeatFile || disk.list().contains(HEARTBEAT_FILE);
            try (DiskFile file =
                    hasHeartbeatFile ? disk.open(HEARTBEAT_FILE) : disk.create(HEARTBEAT_FILE)) {
                file.write(ByteBuffer.wrap(frame), 0);
            }
            heartbeatFailure = Optional.empty();
        } catch (IOException e) {
            hasHeartbeatFile = false;
            heartbeatFailure = Optional.of(e);
        }
    }

    private static long secondOf(long millis) {
        return TimeUnit.MILLISECONDS.toSeconds(millis);
    }

    /** Records an outage, under the second in which it ends. */
    private void record(Outage outage) {
        long millis = outage.toMillis() - outage.fromMillis();
        if (outage.cause() == Outage.Cause.DIED
                || (outage.cause() == Outage.Cause.FROZEN && millis >= ALARM_FREEZE_MILLIS)) {
            lastFault = Optional.of(outage);
        }
        if (outage.beginning().equals(written.beginning())) {
            unwritten = Optional.of(outage);
        } else if (millis > 0) {
            unwritten.ifPresent(this::write);
            write(outage);
        }
    }

    private void write(Outage outage) {
        BinaryWriter content = new BinaryWriter();
        outage.write(content);
        outages.append(secondOf(outage.toMillis()), content.toByteArray());
        written = outage;
        unwritten = Optional.empty();
    }

    private CountSeries series(Subject.Kind kind) {
        return Objects.requireNonNull(series.get(kind));
    }

    private Stream<RecordFiles> files() {
        return Stream.concat(
                series.values().stream().flatMap(each -> each.files().stream()),
                Stream.of(outages));
    }

    /** Records what was measured, and until when the process has served. */
    void tick(Measurements measurements, long nowMillis) {
        Measurements.HistoryBatch batch = measurements.takeForHistory();
        for (CountSample sample : batch.samples()) {
            sample.kinds().forEach((kind, counts) -> series(kind).add(sample.second(), counts));
        }
        batch.outages().forEach(this::record);
        if ((nowMillis - written.toMillis()) * REWRITE_DIVISOR > nowMillis - written.fromMillis()) {
            unwritten.ifPresent(this::write);
        }
        series.values().forEach(each -> each.tick(secondOf(nowMillis)));
        files().forEach(RecordFiles::retry);
        writeHeartbeat(measurements.servedUntilMillis(nowMillis), false);
    }

    void stop(long nowMillis) {
        unwritten.ifPresent(this::write);
        series.values().forEach(CountSeries::flush);
        writeHeartbeat(nowMillis, true);
    }

    /** Returns the latest crash or long freeze that this incarnation has recorded. */
    Optional<Outage> lastFault() {
        return lastFault;
    }

    /** Returns why the history cannot be written at present. */
    Optional<IOException> failure() {
        return heartbeatFailure.or(
                () -> files().flatMap(each -> each.failure().stream()).findFirst());
    }

    /**
     * Answers a query.
     *
     * @param hasTime once it is false, older files are left out, and the answer is marked as
     *     incomplete
     */
    NodeHistory read(HistoryQuery query, String node, BooleanSupplier hasTime) {
        NodeHistory answer = new NodeHistory(query, node);
        List<RecordFiles.ReadGaps> readGaps = new ArrayList<>();
        readGaps.add(readOutages(query, answer));
        for (Subject.Kind kind : Subject.Kind.values()) {
            if (kind == query.kind() || (query.listsSubjects() && kind == query.listedKind())) {
                readGaps.addAll(
                        series(kind)
                                .read(
                                        query,
                                        kind == Subject.Kind.SERVICE ? () -> true : hasTime,
                                        (second, content) -> answer.add(kind, second, content)));
            }
        }
        readGaps.forEach(each -> answer.markIncompleteBefore(each.incompleteBeforeSecond()));
        if (readGaps.stream().anyMatch(RecordFiles.ReadGaps::isDamaged)) {
            answer.damaged();
        }
        return answer;
    }

    private RecordFiles.ReadGaps readOutages(HistoryQuery query, NodeHistory answer) {
        Map<Outage, Outage> longest = new LinkedHashMap<>();
        unwritten.ifPresent(outage -> longest.put(outage.beginning(), outage));
        RecordFiles.ReadGaps readGaps =
                outages.read(
                        query.fromSecond(),
                        Long.MAX_VALUE,
                        () -> longest.size() <= OUTAGES_MAX,
                        (_, content) -> {
                            Outage outage = Outage.read(content);
                            if (secondOf(outage.fromMillis()) < query.toSecond()) {
                                longest.merge(
                                        outage.beginning(),
                                        outage,
                                        (a, b) -> a.toMillis() < b.toMillis() ? b : a);
                            }
                        });
        List<Outage> found = new ArrayList<>(longest.values());
        found.sort(Comparator.comparingLong(Outage::fromMillis));
        int first = Math.max(0, found.size() - OUTAGES_MAX);
        if (first > 0) {
            answer.markIncompleteBefore(secondOf(found.get(first).fromMillis()));
        }
        found.subList(first, found.size()).forEach(answer::add);
        return readGaps;
    }
}
