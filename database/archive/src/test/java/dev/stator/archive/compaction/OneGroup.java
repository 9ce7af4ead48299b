package dev.stator.archive.compaction;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment.Partition;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.ItemVersion;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.replication.GroupId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** A table of one group, whose log a test writes entry by entry. Keys are numbers, in order. */
final class OneGroup {
    final TableId table;
    final GroupId group;
    long lsn;
    private final TestArchive archive;

    OneGroup(TestArchive archive, int id) {
        this.archive = archive;
        table = new TableId(id);
        group = new GroupId(100 + id);
        name();
    }

    void name() {
        archive.name(table, TestArchive.DAY, List.of(new Partition(group, KeyRange.ALL)));
    }

    static PlacementKey key(long number) {
        return PlacementKey.atHash(number);
    }

    static Bytes item(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the next entry, a second later. */
    ArchiveRecord.Entry put(long key, Bytes item) {
        archive.nowMicros += TestArchive.SECOND;
        return new ArchiveRecord.Entry(
                group, table, ++lsn, List.of(new ItemVersion(key(key), archive.nowMicros, item)));
    }

    ArchiveRecord.Entry put(long key, String text) {
        return put(key, item(text));
    }

    ArchiveRecord.Watermark watermark() {
        return watermark(0);
    }

    ArchiveRecord.Watermark watermark(long request) {
        return new ArchiveRecord.Watermark(
                group, table, lsn, KeyRange.ALL, archive.nowMicros, request);
    }

    /** Returns a watermark with its leader's clock, a second later. */
    ArchiveRecord.Watermark laterWatermark() {
        long micros = archive.nowMicros += TestArchive.SECOND;
        return new ArchiveRecord.Watermark(
                group,
                table,
                lsn,
                KeyRange.ALL,
                micros,
                0,
                new TimeRecord(micros, TimeRecord.UncertainInterval.NONE));
    }

    /** Returns a full copy that has the versions of these entries. */
    ArchiveRecord[] fullCopy(ArchiveRecord.Entry... entries) {
        List<ItemVersion> items =
                Stream.of(entries).flatMap(entry -> entry.versions().stream()).toList();
        return new ArchiveRecord[] {
            new ArchiveRecord.FullCopyPage(group, table, lsn, lsn, 0, items),
            new ArchiveRecord.FullCopyEnd(
                    group, table, lsn, lsn, 1, KeyRange.ALL, items.getLast().timestampMicros()),
            watermark()
        };
    }

    /** Puts an item that does not compress under each key of a range, and compacts that. */
    ArchiveStatus fill(int from, int to, int itemBytes) {
        Random random = new Random(lsn);
        List<ArchiveRecord> records = new ArrayList<>();
        for (int key = from; key < to; key++) {
            byte[] item = new byte[itemBytes];
            random.nextBytes(item);
            records.add(put(key, Bytes.wrap(item)));
        }
        records.add(watermark());
        archive.upload(0, List.of(records));
        return archive.drain();
    }

    List<String> textsAt(long micros) throws IOException {
        return archive.itemsAt(table, micros).values().stream()
                .map(item -> new String(item.unsafeArray(), StandardCharsets.UTF_8))
                .toList();
    }

    Window window() {
        return archive.archiver.status().windowOf(table).orElseThrow();
    }
}
