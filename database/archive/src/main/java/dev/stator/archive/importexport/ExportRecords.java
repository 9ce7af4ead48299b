package dev.stator.archive.importexport;

import dev.stator.archive.jobs.CursorFeed;
import dev.stator.archive.jobs.ItemSource;
import dev.stator.archive.jobs.ResumingCursor;
import dev.stator.interchange.ExportRecord;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.importexport.ExportFilter;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobScope;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The records of an export, in the order of their keys. An incremental export compares the table at
 * its two times, so it needs no old images in the log.
 */
final class ExportRecords {
    /**
     * The result for one key.
     *
     * @param record empty if the item is unchanged or filtered out
     * @param readBytes the size of the images that were read
     * @param sizeBytes the size of the images in the record
     */
    record KeyResult(
            PlacementKey key, Optional<ExportRecord> record, long readBytes, long sizeBytes) {}

    private final ImportExport export;
    private final ImportExportSpec.Export spec;
    private final ExportFilter.Bound filter;
    private final ItemSource.Cursor present;
    private final ItemSource.Cursor past;
    private ItemSource.@Nullable Entry nextPresent;
    private ItemSource.@Nullable Entry nextPast;
    private boolean needsPresent = true;
    private boolean needsPast = true;

    ExportRecords(ItemSource archive, JobOrder.Export task, JobScope scope, JobProgress from) {
        export = task.importExport();
        spec = (ImportExportSpec.Export) export.spec();
        filter = spec.filter().bindTo(export.table().key());
        Optional<KeyRange> rest = CursorFeed.rest(scope, from).flatMap(filter.range()::intersect);
        present = open(archive, task, Optional.of(export.atMicros()), rest);
        past = open(archive, task, export.fromMicros(), rest);
    }

    private static ItemSource.Cursor open(
            ItemSource archive,
            JobOrder.Export task,
            Optional<Long> micros,
            Optional<KeyRange> range) {
        return micros.isEmpty()
                ? () -> null
                : ResumingCursor.of(archive, task.sourceAt(micros.get()), range);
    }

    /**
     * Returns the result for the next key, or null after the last one. A failed call can be
     * retried.
     */
    @Nullable KeyResult next() throws IOException {
        nextPresent = needsPresent ? present.next() : nextPresent;
        needsPresent = false;
        nextPast = needsPast ? past.next() : nextPast;
        needsPast = false;
        ItemSource.Entry after = nextPresent;
        ItemSource.Entry before = nextPast;
        if (after != null && before != null) {
            int order = after.key().compareTo(before.key());
            after = order <= 0 ? after : null;
            before = order >= 0 ? before : null;
        }
        ItemSource.Entry either = after == null ? before : after;
        if (either == null) {
            return null;
        }
        needsPresent = after != null;
        needsPast = before != null;
        Optional<StoredItem> newImage = Optional.ofNullable(after).map(ItemSource.Entry::item);
        Optional<StoredItem> oldImage = Optional.ofNullable(before).map(ItemSource.Entry::item);
        Optional<ExportRecord> record =
                spec.increment().isEmpty()
                        ? newImage.map(StoredItem::item)
                                .filter(filter::matches)
                                .map(item -> new ExportRecord.Full(filter.project(item)))
                        : changeOf(either.item().item(), newImage, oldImage);
        long readBytes =
                newImage.map(StoredItem::sizeBytes).orElse(0)
                        + (long) oldImage.map(StoredItem::sizeBytes).orElse(0);
        return new KeyResult(
                either.key(), record, readBytes, record.map(ExportRecords::sizeOf).orElse(0L));
    }

    /**
     * Returns an item's change for an incremental export. The reader does not know when an item was
     * deleted, so a delete gets the period's last timestamp. So does an item that a wrong clock has
     * stamped later.
     */
    private Optional<ExportRecord> changeOf(
            Item keyed, Optional<StoredItem> after, Optional<StoredItem> before) {
        Optional<Long> writtenMicros = after.map(StoredItem::timestampMicros);
        if (writtenMicros.equals(before.map(StoredItem::timestampMicros))
                || Stream.concat(after.stream(), before.stream())
                        .map(StoredItem::item)
                        .noneMatch(filter::matches)) {
            return Optional.empty();
        }
        boolean hasOld =
                spec.increment().orElseThrow().view() == ImportExportSpec.View.NEW_AND_OLD_IMAGES;
        return Optional.of(
                new ExportRecord.Incremental(
                        Math.min(export.atMicros(), writtenMicros.orElse(export.atMicros())),
                        export.table().key().keyOf(keyed),
                        after.map(image -> filter.project(image.item())),
                        before.filter(_ -> hasOld).map(image -> filter.project(image.item()))));
    }

    private static long sizeOf(ExportRecord record) {
        return switch (record) {
            case ExportRecord.Full(Item item) -> ItemSize.of(item);
            case ExportRecord.Incremental changed ->
                    ItemSize.of(changed.newImage().orElse(changed.keys()))
                            + (long) changed.oldImage().map(ItemSize::of).orElse(0);
        };
    }
}
