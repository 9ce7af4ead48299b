package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.read.NotRestorableException;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.archive.RestorableSpans.TableProgress;
import dev.stator.protocol.format.ArchiveRecord;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What backups need of the archiver: how far it has a table, and pins that nothing changes. */
class PinnedTimesTest {
    private static final long SECOND = TestArchive.SECOND;
    private static final long DAY = TestArchive.DAY;
    private static final int BOUND_BYTES = 400_000;

    private final FaultyStore store = new FaultyStore(new Random(1));
    private final TestArchive archive =
            new TestArchive(
                    store,
                    BlockSeal.PLAIN,
                    ArchiverOptions.of(1 << 20).withSizeBoundBytes(BOUND_BYTES));
    private final OneGroup log = new OneGroup(archive, 1);

    private Pin pinNow() {
        Pin pin = new Pin(log.table, archive.nowMicros);
        archive.pins.add(pin);
        assertThat(archive.drain().spans().intactPins()).contains(pin);
        return pin;
    }

    private TableProgress progress() {
        return archive.drain().spans().progressOf(log.table);
    }

    @Test
    void anUploadRequestIsReachedOnceAllEntriesBelowItsWatermarkAreCompacted() {
        archive.upload(0, log.put(1, "a"), log.watermark(3));
        assertThat(progress()).isEqualTo(new TableProgress(3, archive.nowMicros));

        ArchiveRecord.Entry second = log.put(2, "b");
        archive.upload(0, log.watermark(4));
        assertThat(progress().uploadRequest()).isEqualTo(3);

        ArchiveRecord.Entry third = log.put(3, "c");
        archive.upload(0, second, log.watermark(5));
        assertThat(progress().uploadRequest()).isEqualTo(4);

        archive.upload(0, third);
        assertThat(progress()).isEqualTo(new TableProgress(5, archive.nowMicros));
        archive.succeed();
        assertThat(progress()).isEqualTo(new TableProgress(0, archive.nowMicros));
    }

    @Test
    void theLastWatermarkClosesBeyondAWriteThatIsAheadOfIt() throws IOException {
        ArchiveRecord.Entry ahead = log.put(1, "a");
        long stamped = archive.nowMicros;
        archive.nowMicros -= SECOND;
        archive.upload(0, ahead, log.watermark(ArchiveRecord.Watermark.LAST));
        archive.drain();

        assertThat(log.textsAt(stamped + 999)).containsExactly("a");
    }

    @Test
    void aLateWriteIsNotDatedByClocksThatAreDaysBehind() throws IOException {
        archive.upload(0, log.put(1, "a"), log.watermark());
        archive.drain();
        long rightMillis = archive.nowMicros / 1000;

        archive.jump(-3 * DAY);
        archive.upload(0, log.put(1, "late"), log.watermark());

        assertThat(archive.drain().findings())
                .filteredOn(finding -> finding.kind() == Kind.LATE_WRITE)
                .singleElement()
                .matches(finding -> finding.foundMillis() >= rightMillis - 120_000);
    }

    @Test
    void aWriteFromAClockThatIsBehindChangesNoPin() throws IOException {
        archive.upload(0, log.put(1, "a"), log.put(2, "b"), log.watermark());
        Pin pin = pinNow();

        archive.nowMicros -= 30 * SECOND;
        ArchiveRecord.Entry overwrite = log.put(1, "late");
        ArchiveRecord.Entry insert = log.put(3, "new");
        archive.nowMicros += 60 * SECOND;
        archive.upload(0, overwrite, insert, log.watermark());

        assertThat(archive.drain().findings())
                .extracting(ArchiveStatus.Finding::kind)
                .containsExactly(Kind.LATE_WRITE);
        assertKeptThroughMerges(pin, "a", "b");
        assertThat(log.textsAt(archive.nowMicros)).containsExactly("late", "b", "new");
    }

    @Test
    void writesAfterTheClocksWentBackChangeNoPin() throws IOException {
        archive.upload(0, log.put(1, "a"), log.watermark());
        archive.drain();
        archive.jump(DAY / 2);
        archive.upload(0, log.put(2, "b"), log.watermark());
        Pin pin = pinNow();

        archive.jump(-DAY / 2);
        archive.confirmClock();
        archive.upload(0, log.watermark(), log.put(1, "later"), log.put(3, "new"), log.watermark());
        archive.drain();

        assertThat(log.window().latestMicros()).isEqualTo(archive.nowMicros);
        assertKeptThroughMerges(pin, "a", "b");
    }

    @Test
    void aPinOutlastsClocksThatWereAheadByMoreThanTheWindow() throws IOException {
        archive.upload(0, log.put(1, "a"), log.watermark());
        Pin pin = pinNow();
        archive.nowMicros += 30 * DAY;
        archive.upload(0, log.watermark());
        archive.drain();

        archive.jump(-30 * DAY);
        archive.confirmClock();
        archive.upload(0, log.watermark());

        assertThat(archive.drain().wantedFullCopies()).isEmpty();
        assertKeptThroughMerges(pin, "a");
    }

    private void assertKeptThroughMerges(Pin pin, String... texts) throws IOException {
        for (int day = 0; day < 4; day++) {
            assertThat(log.textsAt(pin.micros())).as("day %d", day).containsExactly(texts);
            archive.succeed();
            archive.nowMicros += DAY;
            archive.upload(0, log.watermark());
            assertThat(archive.drain().spans().intactPins()).containsExactly(pin);
        }
    }

    @Test
    void aDeletedTableShrinksToWhatItsPinsShow() throws IOException {
        log.fill(0, 10, 1000);
        Pin first = pinNow();
        var items = archive.itemsAt(log.table, first.micros());
        log.fill(0, 50, 1000);
        pinNow();
        log.fill(0, 50, 1000);
        archive.tables.clear();
        archive.drain();
        archive.pins.removeLast();
        archive.drainAfter(2 * DAY);

        assertThat(archive.drainAfter(2 * DAY).manifest().storedBytes()).isLessThan(15_000);
        assertThat(archive.itemsAt(log.table, first.micros())).isEqualTo(items);
        assertThatThrownBy(() -> archive.itemsAt(log.table, first.micros() + 1))
                .isInstanceOf(NotRestorableException.class);
    }

    @Test
    void aDeletedTableOffersItsLastTimeAlsoIfThatIsOlderThanItsPeriod() throws IOException {
        archive.upload(0, log.put(1, "a"), log.watermark());
        long lastMicros = archive.nowMicros;
        archive.drain();

        archive.nowMicros += 3 * DAY;
        archive.tables.clear();
        archive.pins.add(new Pin(log.table, archive.nowMicros));

        assertThat(archive.drain().windowOf(log.table).map(Window::latestMicros))
                .contains(lastMicros);
        Pin pin = new Pin(log.table, lastMicros);
        archive.pins.set(0, pin);
        assertThat(archive.drain().spans().intactPins()).containsExactly(pin);
        archive.drainAfter(2 * DAY);
        assertThat(archive.drainAfter(2 * DAY).windowOf(log.table)).isEmpty();
        assertThat(log.textsAt(lastMicros)).containsExactly("a");
    }

    @Test
    void pinsThatFillTheArchiveRaiseAFindingUntilTheyAreGone() throws IOException {
        for (int i = 0; i < 3; i++) {
            assertThat(archive.drain().spans().isFull()).isFalse();
            log.fill(0, 90, 1000);
            pinNow();
        }

        ArchiveStatus status = archive.drain();
        assertThat(status.spans().isFull()).isTrue();
        assertThat(status.findings())
                .singleElement()
                .matches(finding -> finding.kind() == Kind.TOO_LARGE && finding.isOpen());
        assertThat(status.spans().intactPins()).hasSize(3);

        archive.pins.subList(0, 2).clear();
        status = archive.drain();
        assertThat(status.spans().isFull()).isFalse();
        assertThat(status.findings()).noneMatch(ArchiveStatus.Finding::isOpen);
        assertThat(archive.itemsAt(log.table, archive.pins.getFirst().micros())).hasSize(90);
    }

    @Test
    void aTableThatWasTooLargeGetsAWindowAgainThoughItsPinIsDatedAhead() throws IOException {
        log.fill(0, 20, 1000);
        archive.jump(40 * DAY);
        archive.upload(0, log.put(0, "ahead"), log.laterWatermark());
        var _ = pinNow();
        archive.jump(-40 * DAY);
        archive.confirmClock();
        archive.upload(0, log.laterWatermark());
        archive.drain();
        assertThat(log.fill(0, 600, 1000).spans().oversized()).containsExactly(log.table);

        archive.options = archive.options.withSizeBoundBytes(10 * BOUND_BYTES);
        archive.succeed();
        assertThat(archive.drain().wantedFullCopies()).containsExactly(log.group);
        archive.upload(0, log.fullCopy(log.put(1, "a")));
        archive.upload(0, log.laterWatermark());
        archive.drain();

        assertThat(log.window().contains(archive.nowMicros)).isTrue();
        assertThat(log.textsAt(archive.nowMicros)).containsExactly("a");
    }

    @Test
    void aTableThatOutgrowsTheBoundLosesItsWindowAndKeepsItsPin() throws IOException {
        log.fill(0, 20, 1000);
        Pin pin = pinNow();
        var items = archive.itemsAt(log.table, pin.micros());

        ArchiveStatus status = log.fill(0, 600, 1000);

        assertThat(status.spans().oversized()).containsExactly(log.table);
        assertThat(status.spans().isFull()).isFalse();
        assertThat(status.manifest().storedBytes()).isLessThan(30_000);
        assertThat(status.wantedFullCopies()).isEmpty();
        assertThat(archive.itemsAt(log.table, pin.micros())).isEqualTo(items);
    }
}
