package dev.stator.storageengine.changelog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.replication.GroupId;
import dev.stator.storageengine.disk.DeviceReads;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import dev.stator.storageengine.disk.FileDisk;
import dev.stator.storageengine.disk.ForwardingDisk;
import dev.stator.storageengine.disk.ForwardingFile;
import dev.stator.storageengine.disk.OtherFormatException;
import dev.stator.storageengine.disk.SimulatedDisk;
import dev.stator.storageengine.disk.SimulatedDisk.Fault;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage to what was flushed costs the block that it hits, and readers are notified. */
class ChangeLogDamageTest {
    private static final ChangeLogOptions NEVER_SEALED =
            new ChangeLogOptions(1 << 20, Long.MAX_VALUE, Long.MAX_VALUE, 1 << 20);
    private static final ChangeLogOptions SEALED_AT_ONCE =
            new ChangeLogOptions(1, Long.MAX_VALUE, Long.MAX_VALUE, 1 << 20);
    private static final int GROUPS = 3;
    private static final int ENTRIES = 4;

    /** Of one group, in one section. */
    private static final int SECTIONS = 3;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final GivenHistory history = new GivenHistory();

    private static ChangeLogOptions options(boolean sealed) {
        return sealed ? SEALED_AT_ONCE : NEVER_SEALED;
    }

    private String write(boolean sealed) throws IOException {
        ChangeLog log = GivenHistory.open(disk, options(sealed));
        for (int section = 0; section < SECTIONS; section++) {
            for (int i = 0; i < ENTRIES; i++) {
                for (long group = 1; group <= GROUPS; group++) {
                    long lsn = history.lastLsn(group) + 2;
                    log.add(new GroupId(group), history.next(group, lsn), GivenHistory.MILLIS);
                }
            }
            log.flush();
        }
        log.cleanUp(GivenHistory.MILLIS, _ -> true);
        log.close();
        disk.killProcess();
        String file = GivenHistory.files(disk).getFirst();
        assertThat(file).endsWith(sealed ? ".sealed" : ".open");
        return GivenHistory.path(file);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anyFlippedBitCostsItsBlockAtMostAndIsReported(boolean sealed) throws IOException {
        String file = write(sealed);
        SimulatedDisk.Image whole = disk.image();
        int size = disk.content(file).length;
        int entriesOfBlock = sealed ? ENTRIES * SECTIONS : ENTRIES;
        int damagedBlocks = 0;
        for (int at = 0; at < size; at++) {
            disk.restore(whole);
            disk.flipBit(file, at * 8L + at % 8);
            ChangeLog log = GivenHistory.open(disk, options(sealed));
            assertThat(log.isComplete()).as("byte %s", at).isTrue();
            int missing = 0;
            for (long group = 1; group <= GROUPS; group++) {
                long completeFrom = history.check(log, group, 0, history.lastLsn(group));
                int lacks = GROUPS_ENTRIES - GivenHistory.lsns(log, group).size();
                assertThat(completeFrom > 0).as("byte %s, told", at).isEqualTo(lacks > 0);
                missing += lacks;
            }
            assertThat(missing).as("byte %s", at).isIn(0, entriesOfBlock);
            damagedBlocks += missing > 0 ? 1 : 0;
            disk.killProcess();
        }
        assertThat(damagedBlocks).isBetween(size / 2, size - 1);
    }

    private static final int GROUPS_ENTRIES = ENTRIES * SECTIONS;

    /** Two heads and the index that repeats them: nobody knows what was there. */
    @Test
    void damageThatHidesWhatIsMissingIsReported() throws IOException {
        String file = write(true);
        int size = disk.content(file).length;
        disk.flipBit(file, ChangeFile.HEADER_BYTES * 8L);
        disk.flipBit(file, (size - RecordFormat.HEAD_BYTES - 1) * 8L);
        ChangeLog log = GivenHistory.open(disk, SEALED_AT_ONCE);
        assertThat(log.isComplete()).isFalse();
        log.beginAt(new GroupId(1), history.lastLsn(1), GivenHistory.MILLIS);
        assertThat(history.check(log, 1, 0, history.lastLsn(1))).isEqualTo(history.lastLsn(1));
        assertThat(history.check(log, 2, 0, history.lastLsn(2))).isZero();
    }

    /** The damaged file is the only evidence until then. */
    @ParameterizedTest
    @EnumSource(Fault.class)
    void thatSomethingIsMissingIsKnownAfterACrashAtAnyWrite(Fault fault) throws IOException {
        String file = write(true);
        SimulatedDisk.Image whole = disk.image();
        int size = disk.content(file).length;
        long last = history.lastLsn(1);
        boolean repaired = false;
        for (int passing = 0; !repaired; passing++) {
            disk.restore(whole);
            disk.flipBit(file, ChangeFile.HEADER_BYTES * 8L);
            disk.flipBit(file, (size - RecordFormat.HEAD_BYTES - 1) * 8L);
            ChangeLog log = GivenHistory.open(disk, SEALED_AT_ONCE);
            disk.armAfter(fault, passing);
            repaired = repair(log, last);
            disk.crashLosingUnsynced();
            ChangeLog again = GivenHistory.open(disk, SEALED_AT_ONCE);
            if (again.isComplete()) {
                assertThat(history.check(again, 1, 0, last)).isEqualTo(last);
                assertThat(history.check(again, 2, 0, history.lastLsn(2))).isZero();
            } else {
                assertThat(repaired).as("with %s passing", passing).isFalse();
            }
            disk.killProcess();
        }
    }

    private static boolean repair(ChangeLog log, long lastLsn) {
        try {
            log.beginAt(new GroupId(1), lastLsn, GivenHistory.MILLIS);
            log.salvageIncomplete();
            return true;
        } catch (IOException injected) {
            return false;
        }
    }

    @Test
    void theCheckReadsCachedFilesFromTheDevice(@TempDir Path directory) throws IOException {
        DeviceReads.assumeCountedIn(directory);
        try (FileDisk files = FileDisk.open(directory);
                ChangeLog log =
                        ChangeLog.open(
                                files.subdirectory("changes"),
                                new UUID(1, 1),
                                NEVER_SEALED,
                                _ -> {})) {
            log.add(new GroupId(1), history.next(1, 1), GivenHistory.MILLIS);
            log.flush();
            assertThat(log.check(_ -> true)).isEmpty();

            assertThat(DeviceReads.of(() -> log.check(_ -> true))).isPositive();
        }
    }

    /** A directory in whose files one page cannot be read. */
    private static final class BadPage extends ForwardingDisk {
        private final long from;

        BadPage(Disk disk, int page) {
            super(disk);
            this.from = (long) page * DiskFile.PAGE_BYTES;
        }

        @Override
        protected DiskFile opened(DiskFile opened) {
            return new ForwardingFile(opened) {
                @Override
                public void read(ByteBuffer target, long position) throws IOException {
                    if (position < from + DiskFile.PAGE_BYTES
                            && position + target.remaining() > from) {
                        throw new IOException("Input/output error");
                    }
                    super.read(target, position);
                }
            };
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPageThatCannotBeReadIsDamageLikeAnyOther(boolean sealed) throws IOException {
        int rounds = 60;
        for (int i = 0; i < rounds; i++) {
            write(false);
        }
        ChangeLog written = GivenHistory.open(disk, options(sealed));
        written.cleanUp(GivenHistory.MILLIS, _ -> true);
        written.close();
        disk.killProcess();
        SimulatedDisk.Image whole = disk.image();
        String file = GivenHistory.path(GivenHistory.files(disk).getFirst());
        int pages = disk.content(file).length / DiskFile.PAGE_BYTES + 1;
        assertThat(pages).isGreaterThan(10);
        for (int page = 0; page < pages; page++) {
            disk.restore(whole);
            Disk bad = new BadPage(disk.open().subdirectory("changes"), page);
            ChangeLog log = ChangeLog.open(bad, GivenHistory.NODE, options(sealed), _ -> {});
            if (!log.isComplete()) {
                for (long group = 1; group <= GROUPS; group++) {
                    log.beginAt(new GroupId(group), history.lastLsn(group), GivenHistory.MILLIS);
                }
                log.salvageIncomplete();
            }
            int missing = 0;
            for (long group = 1; group <= GROUPS; group++) {
                long completeFrom = history.check(log, group, 0, history.lastLsn(group));
                int lacks = rounds * GROUPS_ENTRIES - GivenHistory.lsns(log, group).size();
                assertThat(completeFrom > 0).as("page %s, told", page).isEqualTo(lacks > 0);
                missing += lacks;
            }
            assertThat(missing).isLessThan(GROUPS * rounds * GROUPS_ENTRIES);
            disk.killProcess();
        }
    }

    @Test
    void aFileThatWasCutLosesItsEndOnly() throws IOException {
        String file = write(true);
        disk.truncate(file, disk.content(file).length / 2);
        ChangeLog log = GivenHistory.open(disk, SEALED_AT_ONCE);
        assertThat(log.isComplete()).isFalse();
        assertThat(GivenHistory.lsns(log, 1)).hasSize(GROUPS_ENTRIES);
    }

    @Test
    void damageThatComesWhileTheLogIsOpenIsReported() throws IOException {
        String file = write(true);
        ChangeLog log = GivenHistory.open(disk, SEALED_AT_ONCE);
        disk.flipBit(file, (ChangeFile.HEADER_BYTES + RecordFormat.HEAD_BYTES) * 8L);
        long last = history.lastLsn(1);
        log.add(new GroupId(1), history.next(1, last + 5), GivenHistory.MILLIS);
        List<Long> lsns = new ArrayList<>();
        long completeFrom =
                log.read(new GroupId(1), 0, last + 5, (entry, _) -> lsns.add(entry.lsn()));
        assertThat(completeFrom).isEqualTo(last);
        assertThat(lsns).containsExactly(last + 5);
        assertThat(log.status().damagedBlocks()).isEqualTo(1);
    }

    @Test
    void aFileOfALaterFormatIsRefused() throws IOException {
        String file = write(true);
        disk.killProcess();
        ChangeFile.Name name = ChangeFile.Name.parse(GivenHistory.files(disk).getFirst());
        try (var raw = disk.open().subdirectory("changes").open(name.toString())) {
            name.writeHeader(raw, GivenHistory.NODE, 2);
        }
        disk.killProcess();
        assertThat(file).isNotEmpty();
        assertThatThrownBy(() -> GivenHistory.open(disk, SEALED_AT_ONCE))
                .isInstanceOf(OtherFormatException.class);
    }
}
