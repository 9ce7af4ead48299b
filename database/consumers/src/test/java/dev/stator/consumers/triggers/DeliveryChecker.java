package dev.stator.consumers.triggers;

import dev.stator.consumers.streams.Cursor;
import dev.stator.consumers.triggers.FunctionPort.FailedBatch;
import dev.stator.consumers.triggers.TriggerFixture.Event;
import dev.stator.consumers.triggers.TriggerFixture.Host;
import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.Mapping;
import dev.stator.router.consumertable.MappingProgress;
import dev.stator.router.consumertable.MappingSettings;
import dev.stator.router.consumertable.MappingStore;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.FakeCluster;
import dev.stator.router.operations.items.UpdateItemRequest;
import dev.stator.router.operations.streams.StreamPositions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Judges each effect of one mapping by the settings that were confirmed at its time. A revision is
 * confirmed once the mapping's State shows it as applied.
 *
 * <p>A record is <i>settled</i> once the function has taken it, or once a revision that is not
 * older than the confirmed one has filtered it out or given it up. What a deposed process decides
 * by an older revision settles nothing. No saved cursor may pass a record that is neither settled
 * nor counted as trimmed. {@link CallChecker} checks that nothing is done too often.
 */
final class DeliveryChecker {
    private static final Pattern GIVEN_UP =
            Pattern.compile("gave up \\d+ records of (\\S+), from (\\d+) to (\\d+)");

    private final TriggerFixture fixture;
    private final String uuid;
    private final CallChecker calls;
    private final List<Written> written = new ArrayList<>();

    /** The first revision comes first. */
    private final List<MappingSettings> revisions = new ArrayList<>();

    private final Map<Host, Mapping> lastRead = new HashMap<>();
    private MappingProgress saved = MappingProgress.NONE;

    /** Whether the starting position is fixed, so that each new record is owed. */
    private boolean hasStarted;

    private static final class Written {
        final int number;
        final String key;
        final long group;
        final long lsn;
        final long atMillis;
        final Map<Long, Integer> failuresByRevision = new HashMap<>();
        boolean isSettled;
        boolean isDelivered;

        /** Whether any process has filtered it out or given it up, by any revision. */
        boolean isPassedOver;

        boolean isTrimmed;
        boolean isBeforeStart;

        Written(int number, String key, long group, long lsn, long atMillis) {
            this.number = number;
            this.key = key;
            this.group = group;
            this.lsn = lsn;
            this.atMillis = atMillis;
        }

        @Override
        public String toString() {
            return "record %d (key %s, group %d, LSN %d)".formatted(number, key, group, lsn);
        }
    }

    DeliveryChecker(TriggerFixture fixture, String uuid) {
        this.fixture = fixture;
        this.uuid = uuid;
        calls = new CallChecker(fixture);
    }

    // ---- What clients and the function do

    void revised(MappingSettings settings) {
        revisions.add(settings);
    }

    MappingSettings latest() {
        return revisions.getLast();
    }

    /**
     * @param before the ends of the logs before the write
     * @param isListed whether the control plane knows the record's shard. LATEST takes one that it
     *     does not know yet from its start
     */
    void written(String key, Map<Long, Long> before, boolean isListed) {
        Map.Entry<Long, Long> end =
                fixture.cluster.streams.lastLsns().entrySet().stream()
                        .filter(each -> !each.getValue().equals(before.get(each.getKey())))
                        .findFirst()
                        .orElseThrow();
        Written record =
                new Written(
                        written.size() + 1,
                        key,
                        end.getKey(),
                        end.getValue(),
                        fixture.cluster.nowMillis);
        record.isSettled = startsAtLatest() && !hasStarted;
        record.isBeforeStart =
                isListed
                        && startsAtLatest()
                        && revisions.stream().noneMatch(MappingSettings::isEnabled);
        written.add(record);
    }

    /** Records that are trimmed before the starting position is fixed would not be counted. */
    boolean hasStarted() {
        return hasStarted;
    }

    void trimmed() {
        written.forEach(record -> record.isTrimmed = true);
    }

    /** The function has taken so many records of a call, and has failed on the rest. */
    void processed(Event event, int taken) {
        List<Written> batch = recordsOf(event.numbers());
        calls.processed(event, taken);
        for (Written record : batch.subList(0, taken)) {
            record.isSettled = true;
            record.isDelivered = true;
        }
        batch.subList(taken, batch.size())
                .forEach(record ->
                        record.failuresByRevision.merge(
                                event.mapping().revision(), 1, Integer::sum));
    }

    // ---- What the processes do

    void read(Host host, Mapping mapping, int number) {
        lastRead.put(host, mapping);
        if (!TriggerFixture.passes(settingsOf(mapping), number)) {
            passOver(written.get(number - 1), mapping);
        }
    }

    private void passOver(Written record, Mapping mapping) {
        record.isPassedOver = true;
        record.isSettled |= isInForce(mapping);
    }

    void ended(Event event) {
        calls.ended(event);
    }

    void called(Event event) {
        calls.called(event);
        MappingSettings settings = settingsOf(event.mapping());
        check(
                isInForce(event.mapping()),
                "a call begins by a revision that is disabled or replaced",
                event);
        check(
                event.numbers().size() <= settings.batchSize(),
                "a batch exceeds the batch size",
                event);
        Set<Written> earlier = new HashSet<>();
        for (Written record : recordsOf(event.numbers())) {
            check(
                    !record.isBeforeStart,
                    "LATEST delivers a record from before the mapping was enabled",
                    record);
            // Ages are taken in whole seconds.
            check(
                    !isOlder(record, settings.recordAgeSecondsMax(), 1_000),
                    "a record is delivered beyond its maximum age",
                    record);
            check(
                    TriggerFixture.passes(settings, record.number),
                    "the filter is not applied",
                    record);
            for (Written other : written.subList(0, record.number - 1)) {
                if (other.key.equals(record.key) && isOwed(other) && !earlier.contains(other)) {
                    check(
                            false,
                            "an item's records are out of order",
                            record + " overtakes " + other);
                }
            }
            earlier.add(record);
        }
    }

    void reported(Mapping mapping, FailedBatch batch) {
        check(
                settingsOf(mapping).failureDestination().isPresent(),
                "a batch is reported without a destination",
                mapping);
        boolean isForAge = batch.reason() == FailedBatch.Reason.RECORD_AGE_EXCEEDED;
        check(
                isForAge || !settingsOf(mapping).bisects() || batch.records().size() == 1,
                "a batch is given up that was not bisected",
                mapping);
        for (Written record : recordsOf(TriggerFixture.numbersOf(batch.records()))) {
            check(
                    isForAge ? isTooOld(record, mapping) : hasNoRetry(record, mapping),
                    "a record is given up too early for " + batch.reason(),
                    record);
            check(
                    batch.invocations() <= failuresOf(record, mapping),
                    "a record is reported with the failures of another",
                    record);
            passOver(record, mapping);
        }
    }

    /** Only the log reports discarded records. The range may include those of other queues. */
    void warned(Host host, String message) {
        Matcher range = GIVEN_UP.matcher(message);
        Mapping mapping = lastRead.get(host);
        if (!range.find()
                || !message.contains("mapping " + uuid + " ")
                || mapping == null
                || settingsOf(mapping).failureDestination().isPresent()) {
            return;
        }
        for (Written record : written) {
            if (record.group == StreamPositions.shardName(range.group(1)).groupId()
                    && record.lsn >= StreamPositions.ofNumber(range.group(2))
                    && record.lsn <= StreamPositions.ofNumber(range.group(3))
                    && (isTooOld(record, mapping) || hasNoRetry(record, mapping))) {
                passOver(record, mapping);
            }
        }
    }

    void served(ApiRequest request) {
        ConsumerTable.ItemKey key = MappingStore.key(FakeCluster.ACCOUNT, uuid);
        if (request instanceof UpdateItemRequest write
                && ConsumerTable.ItemKey.of(write.key()).equals(key)) {
            MappingProgress next = fixture.find(uuid).orElseThrow().progress();
            check(
                    next.appliedRevision() >= saved.appliedRevision()
                            && next.delivered() >= saved.delivered()
                            && next.givenUp() >= saved.givenUp()
                            && next.trimmed() >= saved.trimmed(),
                    "the saved progress goes back",
                    next);
            saved = next;
            checkCounts();
            hasStarted |=
                    saved.appliedRevision() > 0
                            && (!startsAtLatest()
                                    || revisions
                                            .get((int) saved.appliedRevision() - 1)
                                            .isEnabled());
            fixture.table.get(
                    key,
                    item -> {
                        calls.saved(item.orElseThrow());
                        checkCursors(item.orElseThrow());
                    },
                    error -> check(false, "the mapping cannot be read", error));
        }
    }

    /** A record that is repeated after a takeover counts once, since its cursor was not saved. */
    private void checkCounts() {
        long delivered = count(record -> record.isDelivered);
        check(
                saved.delivered() <= delivered,
                "more records count as delivered than are",
                delivered);
        long ended = count(record -> record.isDelivered || record.isPassedOver);
        check(
                saved.delivered() + saved.givenUp() <= ended,
                "more records count as delivered or given up than are",
                ended);
        check(
                saved.trimmed() == 0 || count(record -> record.isTrimmed) > 0,
                "records count as trimmed, but none is",
                uuid);
    }

    private long count(Predicate<Written> counts) {
        return written.stream().filter(counts).count();
    }

    private void checkCursors(Item item) {
        long lost = 0;
        for (Cursor cursor : cursorsIn(item)) {
            long group = StreamPositions.shardName(cursor.shardId()).groupId();
            long lsn = Math.min(cursor.lowestLsn(), cursor.endLsn());
            for (Written record : written) {
                if (record.group == group && record.lsn <= lsn && !record.isSettled) {
                    check(
                            record.isTrimmed,
                            "a saved cursor has passed a record that is still owed",
                            record + ", " + cursor);
                    lost++;
                }
            }
        }
        check(
                lost <= saved.trimmed(),
                "the saved cursors have passed more trimmed records than are counted",
                lost);
    }

    private static List<Cursor> cursorsIn(Item item) {
        List<Cursor> cursors = new ArrayList<>();
        if (item.get("checkpoint") instanceof AttributeValue.B(Bytes bytes)) {
            // The format and the totals come first.
            BinaryReader reader = new BinaryReader(bytes);
            var _ =
                    List.of(
                            reader.readByte(),
                            reader.readVarint(),
                            reader.readVarint(),
                            reader.readString(),
                            reader.readZigzag(),
                            reader.readVarint(),
                            reader.readVarint());
            while (reader.remaining() > 0) {
                cursors.add(Cursor.read(reader));
            }
        }
        return cursors;
    }

    /**
     * Returns what is left to do; nothing once the last revision is confirmed and all is settled.
     */
    List<String> unfinished() {
        List<String> left = new ArrayList<>();
        written.stream()
                .filter(DeliveryChecker::isOwed)
                .forEach(record -> left.add(record + " is owed"));
        if (saved.appliedRevision() < revisions.size()) {
            left.add("the last revision is not confirmed");
        }
        if (count(record -> !record.isSettled) > saved.trimmed()) {
            left.add("lost records are not counted");
        }
        if (count(it -> it.isDelivered && !it.isPassedOver && !it.isTrimmed) > saved.delivered()) {
            left.add("delivered records are not counted");
        }
        return left;
    }

    private static boolean isOwed(Written record) {
        return !record.isSettled && !record.isTrimmed;
    }

    private boolean startsAtLatest() {
        return fixture.settings.start == Mapping.StartingPosition.LATEST;
    }

    private MappingSettings settingsOf(Mapping mapping) {
        MappingSettings given = revisions.get((int) mapping.revision() - 1);
        check(
                given.equals(mapping.settings()),
                "a process has other settings than the client gave",
                mapping);
        return given;
    }

    private boolean isInForce(Mapping mapping) {
        return mapping.revision() >= saved.appliedRevision() && settingsOf(mapping).isEnabled();
    }

    private boolean isTooOld(Written record, Mapping mapping) {
        return isOlder(record, settingsOf(mapping).recordAgeSecondsMax(), 0);
    }

    private boolean isOlder(Written record, int seconds, long marginMillis) {
        return seconds != MappingSettings.UNLIMITED
                && fixture.cluster.nowMillis - record.atMillis > seconds * 1_000L + marginMillis;
    }

    private boolean hasNoRetry(Written record, Mapping mapping) {
        int retries = settingsOf(mapping).retriesMax();
        return retries != MappingSettings.UNLIMITED && failuresOf(record, mapping) > retries;
    }

    private static int failuresOf(Written record, Mapping mapping) {
        return record.failuresByRevision.getOrDefault(mapping.revision(), 0);
    }

    private List<Written> recordsOf(List<Integer> numbers) {
        return numbers.stream().map(number -> written.get(number - 1)).toList();
    }

    private void check(boolean holds, String violation, Object subject) {
        if (!holds) {
            throw new AssertionError(
                    "%s: %s. The mapping has saved %s".formatted(violation, subject, saved));
        }
    }
}
