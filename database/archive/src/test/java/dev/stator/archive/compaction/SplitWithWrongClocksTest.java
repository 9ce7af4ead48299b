package dev.stator.archive.compaction;

import static dev.stator.archive.compaction.TestArchive.DAY;
import static dev.stator.archive.compaction.TestArchive.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.read.NotRestorableException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.archive.ArchiveStatus.Finding;
import dev.stator.protocol.format.ArchiveRecord.Entry;
import dev.stator.protocol.format.ArchiveRecord.ItemVersion;
import dev.stator.protocol.format.ArchiveRecord.Split;
import dev.stator.protocol.format.ArchiveRecord.Watermark;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.protocol.format.TimeRecord.UncertainInterval;
import dev.stator.replication.GroupId;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A partition splits, and the archive gets a later write of the parent before an earlier one. No
 * leader has recorded a jump, as when the clocks were set while the nodes were stopped.
 */
class SplitWithWrongClocksTest {
    private static final long YEAR = 365 * DAY;
    private static final long SPLIT_LSN = 4;
    private static final GroupId CHILD = new GroupId(7);
    private static final KeyRange UPPER = new KeyRange(OneGroup.key(5), null);
    private static final KeyRange LOWER = new KeyRange(PlacementKey.FIRST, UPPER.from());

    private final TestArchive archive =
            new TestArchive(
                    new FaultyStore(new Random(1)), BlockSeal.PLAIN, ArchiverOptions.of(1 << 20));
    private final OneGroup log = new OneGroup(archive, 1);

    private Watermark watermark(GroupId group, long lsn, KeyRange range) {
        TimeRecord now = new TimeRecord(archive.nowMicros, UncertainInterval.NONE);
        return new Watermark(group, log.table, lsn, range, archive.nowMicros, 0, now);
    }

    private Watermark parentsWatermark() {
        return watermark(log.group, log.lsn, LOWER);
    }

    private Watermark childsWatermark() {
        return watermark(CHILD, SPLIT_LSN, UPPER);
    }

    /** Compacts a split and the writes around it, and returns the earlier entry that is missing. */
    private Entry splitAheadBy(long micros) {
        archive.upload(0, log.put(1, "a"), watermark(log.group, log.lsn, KeyRange.ALL));
        archive.drain();
        Entry late = log.put(2, "late");
        archive.jump(micros);
        archive.upload(
                0,
                log.put(6, "inherited"),
                new Split(log.group, log.table, ++log.lsn, CHILD, UPPER),
                log.put(3, "parent"));
        archive.jump(-micros);
        archive.drain();
        return late;
    }

    /** Compacts a watermark of each half, a second later, and returns their time. */
    private long compactWatermarks() {
        archive.nowMicros += SECOND;
        archive.upload(0, parentsWatermark(), childsWatermark());
        archive.drain();
        return archive.nowMicros;
    }

    private void assertWholeAt(long micros) throws IOException {
        assertThat(log.textsAt(micros)).containsExactly("a", "late", "parent", "inherited");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theChildCorrectsWhatItHasInherited(boolean isItsWatermarkFirst) throws IOException {
        archive.upload(1, splitAheadBy(YEAR));
        archive.drain();
        archive.succeed();
        List<Watermark> watermarks = List.of(parentsWatermark(), childsWatermark());
        for (Watermark each : isItsWatermarkFirst ? watermarks.reversed() : watermarks) {
            archive.upload(0, each);
            archive.drain();
        }
        long first = archive.nowMicros;
        if (log.window().contains(first)) {
            assertWholeAt(first);
        } else {
            assertThatThrownBy(() -> log.textsAt(first)).isInstanceOf(NotRestorableException.class);
        }

        assertWholeAt(compactWatermarks());
        compactWatermarks();
        assertThat(archive.drain().findings()).singleElement().matches(each -> !each.isOpen());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itDoesSoIfTheArchiversClockWasAheadToo(boolean hasWatermarksAhead) throws IOException {
        Entry late = splitAheadBy(YEAR);
        archive.jump(YEAR);
        archive.upload(1, late);
        archive.drain();
        if (hasWatermarksAhead) {
            compactWatermarks();
        }
        archive.jump(-YEAR);
        archive.succeed();
        compactWatermarks();
        archive.confirmClock();
        compactWatermarks();

        assertWholeAt(compactWatermarks());
        assertThat(archive.drain().findings()).noneMatch(Finding::isOpen);
    }

    @Test
    void itDoesSoAfterAWriteOfItsOwnByTheRightClock() throws IOException {
        archive.upload(1, splitAheadBy(YEAR));
        archive.drain();
        ItemVersion own = new ItemVersion(OneGroup.key(7), archive.nowMicros, OneGroup.item("own"));
        archive.upload(
                0,
                new Entry(CHILD, log.table, SPLIT_LSN + 1, List.of(own)),
                parentsWatermark(),
                watermark(CHILD, SPLIT_LSN + 1, UPPER));
        archive.drain();

        assertThat(log.textsAt(archive.nowMicros))
                .containsExactly("a", "late", "parent", "inherited", "own");
    }

    @Test
    void itsOwnWriteThatIsAheadWaitsForAWatermarkAfterIt() throws IOException {
        Entry late = splitAheadBy(0);
        ItemVersion own =
                new ItemVersion(OneGroup.key(7), archive.nowMicros + YEAR, OneGroup.item("own"));
        archive.upload(
                0, childsWatermark(), new Entry(CHILD, log.table, SPLIT_LSN + 1, List.of(own)));
        archive.jump(YEAR);
        Entry later = log.put(3, "parent");
        archive.jump(-YEAR);
        archive.upload(0, later);
        archive.drain();
        archive.upload(1, late, parentsWatermark());
        archive.drain();
        archive.upload(0, watermark(CHILD, SPLIT_LSN + 1, UPPER));
        archive.drain();

        assertThat(log.textsAt(archive.nowMicros))
                .containsExactly("a", "late", "parent", "inherited", "own");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, YEAR})
    void aGrandchildIsTreatedLikeTheChild(long aheadMicros) throws IOException {
        GroupId grandchild = new GroupId(8);
        KeyRange top = new KeyRange(OneGroup.key(6), null);
        KeyRange middle = new KeyRange(UPPER.from(), top.from());
        Entry late = splitAheadBy(aheadMicros);
        archive.jump(-SECOND);
        Watermark older = watermark(grandchild, SPLIT_LSN + 1, top);
        archive.jump(SECOND);
        archive.upload(1, late, new Split(CHILD, log.table, SPLIT_LSN + 1, grandchild, top), older);
        archive.drain();
        archive.upload(
                0,
                parentsWatermark(),
                watermark(CHILD, SPLIT_LSN + 1, middle),
                watermark(grandchild, SPLIT_LSN + 1, top));
        archive.drain();

        assertWholeAt(archive.nowMicros);
        assertThat(log.window().gaps().isEmpty()).isEqualTo(aheadMicros == 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withRightClocksAWatermarkFromBeforeTheParentsWriteLeavesNoGap(boolean hasEarlierGap)
            throws IOException {
        long earlier = archive.nowMicros + SECOND;
        archive.nowMicros += 60 * SECOND;
        UncertainInterval jump =
                hasEarlierGap
                        ? new UncertainInterval(earlier, earlier + SECOND, false)
                        : UncertainInterval.NONE;
        TimeRecord now = new TimeRecord(archive.nowMicros, jump);
        archive.upload(
                0, new Watermark(log.group, log.table, 0, KeyRange.ALL, now.micros(), 0, now));
        archive.drain();
        Entry late = splitAheadBy(0);
        Watermark older = childsWatermark();
        archive.nowMicros += 60 * SECOND;
        archive.upload(0, log.put(3, "parent"));
        archive.drain();
        archive.upload(1, late, older);
        archive.drain();

        assertWholeAt(compactWatermarks());
        assertThat(log.window().gaps()).noneMatch(gap -> gap.toMicros() > now.micros());
        assertThat(archive.drain().findings()).hasSize(hasEarlierGap ? 1 : 0);
    }
}
