package dev.stator.archive.spool;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.log.Digests;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveOrders.CompactedLogs;
import dev.stator.protocol.archive.ArchiveOrders.CompactedLsn;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.EntriesDigest;
import dev.stator.protocol.format.ArchiveRecord.Watermark;
import dev.stator.replication.GroupId;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a follower does with its copies of ten entries. */
class HeldCopiesTest extends SpoolFixture {
    private static final Watermark OF_ANOTHER_GROUP =
            new Watermark(new GroupId(9), TABLE, 1, KeyRange.ALL, 1, 0);

    @BeforeEach
    void follow() {
        leads = false;
        compactedUpTo(0);
        give(10);
        spool.submit(OF_ANOTHER_GROUP);
        passPeriod();
    }

    private void compactedUpTo(long lsn) {
        CompactedLogs compacted = new CompactedLogs(List.of(new CompactedLsn(GROUP, lsn)));
        uploader.apply(
                new ArchiveOrders(
                        1,
                        true,
                        List.of(),
                        List.of(),
                        0,
                        Optional.of(new ArchiveOrders.Detail(Optional.of(compacted), List.of()))));
        work();
    }

    @Test
    void theyStayUntilAManifestHasThemAll() throws IOException {
        compactedUpTo(9);
        assertThat(files()).hasSize(1);
        assertThat(uploader.report().heldGroups()).containsExactly(GROUP);
        assertThat(uploader.report().spool().bytes()).as("waits for an upload").isZero();

        compactedUpTo(10);
        assertThat(files()).isEmpty();
        assertThat(uploader.report().heldGroups()).isEmpty();
        passPeriod();
        assertThat(uploadedLsns()).isEmpty();
        assertThat(uploaded().getLast())
                .isInstanceOfSatisfying(
                        EntriesDigest.class,
                        digest -> {
                            assertThat(digest.lsn()).isEqualTo(10);
                            assertThat(digest.entries()).isEqualTo(10);
                            assertThat(Digests.oldestMicros(digest.digest())).isZero();
                        });
    }

    @Test
    void theyAreUploadedWhenTheirTimeIsOver() throws IOException {
        for (int period = 0; period < Uploader.HOLD_PERIODS; period++) {
            assertThat(uploadedLsns()).isEmpty();
            passPeriod();
        }

        assertThat(uploadedLsns()).isEqualTo(lsns(1, 10));
        assertThat(files()).isEmpty();
    }

    @Test
    void theyAreUploadedAtOnceWhenTheManifestHasAHole() throws IOException {
        compactedUpTo(CompactedLsn.HOLE);

        assertThat(uploadedLsns()).isEqualTo(lsns(1, 10));
        assertThat(files()).isEmpty();
    }

    @Test
    void aNewLeaderUploadsThemBeforeItsWatermark() throws IOException {
        give(5);
        leads = true;
        passPeriod();

        assertThat(uploadedLsns()).isEqualTo(lsns(1, 15));
        assertThat(uploaded().getLast()).isInstanceOf(Watermark.class);
        assertThat(files()).isEmpty();
    }

    @Test
    void theyOutlastAFailedUpload() throws IOException {
        store = Store.IS_DOWN;
        for (int period = 0; period <= Uploader.HOLD_PERIODS; period++) {
            passPeriod();
        }
        store = Store.ANSWERS;
        work();

        assertThat(uploadedLsns()).isEqualTo(lsns(1, 10));
    }

    @Test
    void theNextIncarnationUploadsThemAndRepeatsNoWatermark() throws IOException {
        start();
        compactedUpTo(0);

        assertThat(uploadedLsns()).isEqualTo(lsns(1, 10));
        assertThat(uploaded()).containsOnlyOnce(OF_ANOTHER_GROUP);
        assertThat(files()).isEmpty();
    }

    @Test
    void aNodeThatMayNotHoldThemUploadsThemBeforeItServesAnUploadRequest() throws IOException {
        uploader.apply(new ArchiveOrders(1, true, List.of(), List.of(), 7));
        while (uploader.report().servedRequest() != 7) {
            uploader.step(nowNanos);
        }

        assertThat(uploadedLsns()).isEqualTo(lsns(1, 10));
    }

    @Test
    void theOldestAreUploadedWhenTheyTakeAQuarterOfTheSpool() throws IOException {
        for (int i = 0; i < 100; i++) {
            give(10);
            spool.write();
            work();
        }

        assertThat(spool.lostBytes()).isZero();
        assertThat(files()).hasSizeBetween(2, 4);
        assertThat(uploadedLsns())
                .hasSizeGreaterThan(800)
                .isEqualTo(lsns(1, uploadedLsns().size()));
    }

    @Test
    void theyGiveWayToAFullDiskBeforeWhatWaitsForAnUpload() throws IOException {
        store = Store.IS_DOWN;
        leads = true;
        give(62);
        spool.flush();
        spareBytes = -1;
        spool.write();
        spareBytes = Long.MAX_VALUE;
        store = Store.ANSWERS;
        passPeriod();

        assertThat(spool.lostBytes()).isPositive();
        assertThat(uploadedLsns()).isEqualTo(lsns(11, 72));
        assertThat(files()).isEmpty();
    }

    @Test
    void manyGroupsTakeTurnsInTheReports() throws IOException {
        options = new SpoolOptions(true, 1 << 20, 1 << 20, 1 << 24);
        start();
        compactedUpTo(0);
        int count = ArchiveReport.HELD_MAX + 10;
        for (int i = 0; i < count; i++) {
            spool.submit(new ArchiveRecord.Entry(new GroupId(100 + i), TABLE, 1, List.of()));
        }
        passPeriod();
        Set<GroupId> asked = new HashSet<>();
        for (int round = 0; round < 2; round++) {
            compactedUpTo(0);
            assertThat(uploader.report().heldGroups().size()).isLessThan(count);
            asked.addAll(uploader.report().heldGroups());
        }
        assertThat(asked).hasSize(count);
    }
}
