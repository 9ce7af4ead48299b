package dev.stator.archive.spool;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.archive.ArchiveReport.Uploaded;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.replication.GroupId;
import dev.stator.storageengine.disk.SimulatedDisk;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UploaderTest extends SpoolFixture {
    private void order(long request, ArchiveOrders.FullCopyOrder... fullCopies) {
        uploader.apply(new ArchiveOrders(1, true, List.of(), List.of(fullCopies), request));
    }

    private ArchiveReport report() {
        return uploader.report();
    }

    @Test
    void aPeriodMakesOneObjectThatEndsWithTheWatermarks() throws IOException {
        give(3);
        work();
        assertThat(report().uploads()).isEmpty();

        passPeriod();
        assertThat(report().uploads()).containsExactly(new Uploaded(run, 1));
        long closedMicros = wallClockMillis() * 1000 - LAG_MICROS;
        assertThat(uploaded())
                .hasSize(4)
                .endsWith(
                        new ArchiveRecord.Watermark(
                                GROUP, TABLE, 3, KeyRange.ALL, closedMicros, 0));
        assertThat(report().spool()).isEqualTo(ArchiveReport.Spool.EMPTY);
    }

    @Test
    void anUploadRequestForSomeTablesDoesNotPutOffTheWatermarksOfAll() throws IOException {
        give(1);
        var detail = Optional.of(new ArchiveOrders.Detail(Optional.empty(), List.of(TABLE)));
        for (int request = 1; request <= 3; request++) {
            nowNanos += PERIOD_NANOS / 3;
            uploader.apply(new ArchiveOrders(1, true, List.of(), List.of(), request, detail));
            work();
            assertThat(report().servedRequest()).isEqualTo(request);
        }
        assertThat(markedTables).containsExactly(List.of(TABLE), List.of(TABLE), List.of());
    }

    @Test
    void aFullFileDoesNotWaitForThePeriod() throws IOException {
        give(50);
        spool.write();
        work();
        assertThat(uploadedLsns()).containsAll(lsns(1, 30));
    }

    @Test
    void anUploadRequestIsServedOnceAndOnlyByAnUpload() throws IOException {
        store = Store.IS_DOWN;
        give(1);
        order(7);
        work();
        give(1);
        order(8);
        work();
        assertThat(report().servedRequest()).isZero();

        store = Store.ANSWERS;
        work();
        assertThat(report().servedRequest()).isEqualTo(8);
        assertThat(uploadedLsns()).isEqualTo(lsns(1, 2));
        List<Uploaded> uploads = report().uploads();
        order(8);
        work();
        assertThat(report().uploads()).isEqualTo(uploads);
    }

    @Test
    void aShardThatGivesNoWatermarksHoldsAnUploadUpBriefly() throws IOException {
        givesWatermarks = false;
        give(1);
        passPeriod();
        assertThat(uploadedLsns()).isEmpty();

        nowNanos += Uploader.WATERMARKS_NANOS_MAX;
        work();
        assertThat(uploadedLsns()).containsExactly(1L);
    }

    @Test
    void anHourWithoutTheStoreLeavesAllWatermarksInFewFiles() throws IOException {
        store = Store.IS_DOWN;
        for (int period = 0; period < 120; period++) {
            give(1);
            passPeriod();
        }
        assertThat(files()).hasSizeLessThan(10);
        assertThat(report().spool().ageMillis()).isEqualTo(119 * 30_000);
        assertThat(report().spool().lastError()).isEqualTo("no answer");

        store = Store.ANSWERS;
        work();
        assertThat(uploadedLsns()).isEqualTo(lsns(1, 120));
        assertThat(uploaded()).hasSize(240);
        assertThat(report().spool()).isEqualTo(ArchiveReport.Spool.EMPTY);
    }

    @Test
    void aLostAnswerMakesNoSecondObject() throws IOException {
        store = Store.LOSES_ANSWERS;
        give(1);
        passPeriod();
        assertThat(report().uploads()).isEmpty();

        store = Store.ANSWERS;
        work();
        assertThat(uploadedLsns()).containsExactly(1L);
    }

    @Test
    void aFileWhoseNameHasOtherBytesGetsTheNextOne() throws IOException {
        store = Store.LOSES_ANSWERS;
        give(20);
        spool.flush();
        String file = "spool/" + files().getFirst();
        disk.flipBit(file, 2_000 * Byte.SIZE);
        passPeriod();
        disk.flipBit(file, 2_000 * Byte.SIZE);

        store = Store.ANSWERS;
        work();
        assertThat(report().uploads()).containsExactly(new Uploaded(run, 2));
        assertThat(uploadedLsns()).containsAll(lsns(1, 20));
    }

    @Test
    void anUploadIsReportedOnlyOnceTheDirectoryHasIt() throws IOException {
        give(1);
        disk.armAfter(SimulatedDisk.Fault.SYNC, 1);
        passPeriod();
        assertThat(objects.list("c/", "", 10)).hasSize(1);
        assertThat(report().uploads()).isEmpty();

        disk.crashLosingUnsynced();
        start();
        work();
        assertThat(report().uploads()).containsExactly(new Uploaded(run, 1));
        assertThat(uploadedLsns()).containsExactly(1L);
    }

    @Test
    void aReportHasTheLatestRuns() throws IOException {
        for (int i = 0; i <= ArchiveReport.INCARNATIONS_MAX; i++) {
            passPeriod();
            disk.crashLosingUnsynced();
            start();
        }
        assertThat(report().uploads()).hasSize(ArchiveReport.INCARNATIONS_MAX);
        assertThat(report().uploads().getLast().incarnation()).isEqualTo(run - 1);
    }

    @Test
    void aFullCopyIsInFlightUntilItsEndIsUploadedOrItIsGivenUp() throws IOException {
        var taken = new ArchiveOrders.FullCopyOrder(GROUP, 1);
        var refused = new ArchiveOrders.FullCopyOrder(new GroupId(9), 2);
        order(0, taken, refused);
        assertThat(fullCopyOrders).containsExactly(taken, refused);
        assertThat(report().fullCopiesInProgress()).containsExactly(GROUP, refused.group());

        store = Store.IS_DOWN;
        var end = new ArchiveRecord.FullCopyEnd(GROUP, TABLE, 4, 1, 0, KeyRange.ALL, 0);
        spool.submit(end);
        fullCopyListener.ended(taken, true);
        fullCopyListener.ended(refused, false);
        work();
        assertThat(report().fullCopiesInProgress()).containsExactly(GROUP);

        store = Store.ANSWERS;
        work();
        order(0, taken, refused);
        assertThat(report().fullCopiesInProgress()).isEmpty();
        assertThat(uploaded()).containsExactly(end);
    }
}
