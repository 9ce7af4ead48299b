package dev.stator.archive.spool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.replication.Ballot;
import dev.stator.replication.LogEntry;
import dev.stator.storageengine.disk.SimulatedDisk;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a spool keeps across crashes, and what gives way. */
class SpoolTest extends SpoolFixture {
    @Test
    void whatWasFlushedSurvivesPowerCuts() throws IOException {
        for (long seed = 1; seed <= 40; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            long first = lastLsn + 1;
            give(random.nextInt(1, 80));
            spool.flush();
            long flushed = lastLsn;
            give(random.nextInt(40));
            spool.write();
            if (random.nextBoolean()) {
                work();
            }
            disk.crash(random);
            start();
            work();

            assertThat(uploadedLsns().stream().filter(lsn -> lsn >= first).distinct())
                    .as("seed %d", seed)
                    .containsAll(lsns(first, flushed));
            assertThat(files()).isEmpty();
            assertThat(spool.lostBytes()).isZero();
        }
    }

    @Test
    void aCloseFlushes() throws IOException {
        give(3);
        spool.close();
        disk.crashLosingUnsynced();
        start();
        work();
        assertThat(uploadedLsns()).isEqualTo(lsns(1, 3));
    }

    @Test
    void theOrderedTablesOutlastARestart() throws IOException {
        options = new SpoolOptions(false, FILE_BYTES, 1 << 20, 1 << 20);
        start();
        uploader.apply(ArchiveOrders.NONE);
        passPeriod();
        assertThat(spool.isArchived(TABLE.value())).isFalse();
        assertThat(disk.list("")).as("an unused spool").isEmpty();

        uploader.apply(new ArchiveOrders(1, false, List.of(TABLE), List.of(), 0));
        spool.flush();
        disk.crashLosingUnsynced();
        start();
        assertThat(spool.isArchived(TABLE.value())).isTrue();
        assertThat(spool.isArchived(TABLE.value() + 1)).isFalse();
    }

    @Test
    void nothingIsWrittenBelowTheFeatureLevel() throws IOException {
        isAllowed = false;
        passPeriod();
        assertThat(spool.isArchived(TABLE.value())).isFalse();
        assertThat(disk.list("")).isEmpty();
    }

    @Test
    void aFullSpoolKeepsTheOldestEntriesAndTakesNewOnesAfterAnUpload() throws IOException {
        store = Store.IS_DOWN;
        for (int i = 0; i < 100; i++) {
            give(10);
            spool.write();
        }
        assertThat(uploader.report().spool().bytes()).isLessThanOrEqualTo(options.bytesMax());
        assertThat(files()).hasSizeLessThanOrEqualTo(12);
        assertThat(uploader.report().spool().lostBytes()).isPositive();
        assertThat(spool.hasSpaceForFullCopy()).isFalse();
        assertThat(reported).singleElement().asString().contains("it is full");

        store = Store.ANSWERS;
        work();
        assertThat(spool.hasSpaceForFullCopy()).isTrue();
        give(1);
        passPeriod();
        assertThat(uploadedLsns()).containsAll(lsns(1, 300)).doesNotContain(999L).endsWith(1001L);
    }

    @Test
    void theNewestFilesGiveWayToAFullDisk() throws IOException {
        give(250);
        spool.flush();
        spareBytes = -1 << 20;
        spool.write();
        assertThat(uploader.report().spool().bytes()).isBetween(1L, 2L * FILE_BYTES);
        assertThat(spool.lostBytes()).isPositive();

        work();
        give(1);
        passPeriod();
        assertThat(uploadedLsns()).containsAll(lsns(1, 30)).doesNotContain(250L).endsWith(251L);
    }

    @Test
    void aDiskThatDoesNotKeepUpCostsBoundedHeap() throws IOException {
        options = new SpoolOptions(true, FILE_BYTES, 10_000, 1 << 20);
        start();
        give(1_000);
        assertThat(reported).singleElement().asString().contains("does not keep up");
        spool.write();
        passPeriod();
        assertThat(uploadedLsns()).hasSizeBetween(30, 50).startsWith(1L);
    }

    @ParameterizedTest
    @EnumSource
    void aFailureOfTheDiskIsALossAndTheSpoolGoesOn(SimulatedDisk.Fault fault) throws IOException {
        give(1);
        passPeriod();
        disk.arm(fault);
        give(1);
        spool.flush();
        assertThat(spool.lostBytes()).isPositive();
        assertThat(reported).hasSize(1);

        give(1);
        spool.flush();
        disk.crashLosingUnsynced();
        start();
        work();
        assertThat(uploadedLsns()).contains(1L, 3L);
    }

    @Test
    void damageLosesTheRestOfItsFileOnly() throws IOException {
        give(100);
        spool.flush();
        disk.flipBit("spool/" + files().getFirst(), 2_000 * Byte.SIZE);
        passPeriod();

        assertThat(uploadedLsns()).contains(1L, 100L).doesNotContain(25L);
        assertThat(reported).singleElement().asString().contains("is not intact");
        assertThat(files()).isEmpty();
    }

    @Test
    void aFileThatCannotBeOpenedIsKeptForAWhile() throws IOException {
        give(1);
        opensFiles = false;
        passPeriod();
        passPeriod();
        opensFiles = true;
        work();
        assertThat(uploadedLsns()).containsExactly(1L);
        assertThat(spool.lostBytes()).isZero();

        opensFiles = false;
        passPeriod();
        nowNanos += Spool.UNREADABLE_MILLIS_MAX * 1_000_000;
        work();
        assertThat(reported).singleElement().asString().contains("too many open files");
    }

    @Test
    void aFlushAfterAFailedWriteHasTheNewestEntries() throws IOException {
        hasBug = true;
        give(20);
        assertThatThrownBy(spool::write).hasMessage("a bug");
        assertThat(spool.lostBytes()).isPositive();

        hasBug = false;
        give(1);
        spool.flush();
        disk.crashLosingUnsynced();
        start();
        work();
        assertThat(uploadedLsns()).endsWith(20L, 21L);
    }

    @Test
    void aDamagedStateConfirmsNothing() throws IOException {
        give(1);
        passPeriod();
        disk.flipBit("spool/state", 180);
        start();

        assertThat(uploader.report().uploads()).isEmpty();
        assertThat(reported).singleElement().asString().contains("forgotten its earlier uploads");
    }

    @Test
    void anEntryThatCannotBeDecodedIsLostAlone() throws IOException {
        byte[] unknown = {(byte) 0xEE, 1};
        spool.submit(GROUP, 6, new LogEntry(9, Ballot.NONE, LogEntry.Kind.COMMAND, unknown), true);
        give(1);
        passPeriod();

        assertThat(uploadedLsns()).containsExactly(1L);
        assertThat(reported).singleElement().asString().contains("cannot be decoded");
    }
}
