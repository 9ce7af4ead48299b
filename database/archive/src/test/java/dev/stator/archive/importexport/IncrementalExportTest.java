package dev.stator.archive.importexport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.jobs.ItemSource;
import dev.stator.archive.objects.MissingObjectException;
import dev.stator.interchange.ExportRecord;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.importexport.BucketPath;
import dev.stator.protocol.importexport.ExportFilter;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobScope;
import dev.stator.protocol.jobs.RestorePoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The changes from the second 1 up to the second 2, wherever the export is interrupted. */
class IncrementalExportTest {
    private static final KeySchema KEY = KeySchema.of(new KeyAttribute("pk", ScalarType.S));
    private static final TableDescriptor TABLE =
            new TableDescriptor(
                    new TableIdentity("123456789012", "orders", new TableId(7), 0),
                    TableStatus.ACTIVE,
                    TableSchema.of(KEY),
                    TableSettings.of(TableSettings.Billing.onDemand(0)),
                    List.of());
    private static final long BEFORE_MICROS = 999_999;
    private static final long LAST_MICROS = 1_999_999;

    private final List<ItemSource.Entry> before = new ArrayList<>();
    private final List<ItemSource.Entry> after = new ArrayList<>();
    private final SortedMap<PlacementKey, ExportRecord> changes = new TreeMap<>();
    private int reads;
    private int failingRead;

    IncrementalExportTest() {
        for (int copy = 0; copy < 3; copy++) {
            before.add(entry("same" + copy, "old", 5));
            after.add(before.getLast());
            change(null, entry("inserted" + copy, "new", 1_000_000), 1_000_000);
            change(entry("deleted" + copy, "old", BEFORE_MICROS), null, LAST_MICROS);
            change(
                    entry("updated" + copy, "old", 5),
                    entry("updated" + copy, "new", 1_500_000),
                    1_500_000);
            change(
                    entry("rewritten" + copy, "old", 5),
                    entry("rewritten" + copy, "old", 1_600_000),
                    1_600_000);
            change(null, entry("stamped ahead" + copy, "new", 9_000_000), LAST_MICROS);
        }
    }

    private static ItemSource.Entry entry(String key, String value, long micros) {
        Item item =
                Item.of(Map.of("pk", new AttributeValue.S(key), "v", new AttributeValue.S(value)));
        return new ItemSource.Entry(
                KEY.placementKey(item), StoredItem.of(item, micros, ItemSize.of(item)));
    }

    private void change(
            ItemSource.@Nullable Entry old, ItemSource.@Nullable Entry next, long micros) {
        Optional<ItemSource.Entry> first = Optional.ofNullable(old);
        Optional<ItemSource.Entry> second = Optional.ofNullable(next);
        first.ifPresent(before::add);
        second.ifPresent(after::add);
        ItemSource.Entry either = first.or(() -> second).orElseThrow();
        changes.put(
                either.key(),
                new ExportRecord.Incremental(
                        micros,
                        KEY.keyOf(either.item().item()),
                        second.map(it -> it.item().item()),
                        first.map(it -> it.item().item())));
    }

    private ItemSource.Cursor open(RestorePoint restorePoint, KeyRange range) {
        assertThat(restorePoint.atMicros()).isIn(BEFORE_MICROS, LAST_MICROS);
        Iterator<ItemSource.Entry> entries =
                (restorePoint.atMicros() == BEFORE_MICROS ? before : after)
                        .stream()
                                .filter(entry -> range.contains(entry.key()))
                                .sorted(Comparator.comparing(ItemSource.Entry::key))
                                .iterator();
        return () -> {
            if (++reads == failingRead) {
                throw new MissingObjectException("a merged layer");
            }
            return entries.hasNext() ? entries.next() : null;
        };
    }

    private List<ExportRecord> export(ExportFilter filter, Optional<PlacementKey> checkpoint)
            throws IOException {
        ImportExportSpec spec =
                new ImportExportSpec.Export(
                        new BucketPath("own", Optional.empty(), Optional.empty()),
                        ImportExportSpec.Format.DYNAMODB_JSON,
                        true,
                        Optional.of(2_000L),
                        Optional.of(
                                new ImportExportSpec.Increment(
                                        1_000, ImportExportSpec.View.NEW_AND_OLD_IMAGES)),
                        ImportExportSpec.Sse.NONE,
                        filter);
        ImportExport export =
                new ImportExport(
                        9,
                        TABLE,
                        "local",
                        "token",
                        spec,
                        2_000,
                        2_000,
                        ImportExport.Outcome.inProgress(ImportExport.Counts.NONE));
        List<RestorePoint> restorePoints =
                export.pointsInTime().stream()
                        .map(micros -> new RestorePoint(1, TABLE.id(), micros))
                        .toList();
        ExportRecords records =
                new ExportRecords(
                        this::open,
                        new JobOrder.Export(export, restorePoints),
                        JobScope.WHOLE,
                        new JobProgress(checkpoint, 0, 0));
        List<ExportRecord> found = new ArrayList<>();
        for (ExportRecords.KeyResult next = next(records); next != null; next = next(records)) {
            next.record().ifPresent(found::add);
        }
        return found;
    }

    private static ExportRecords.@Nullable KeyResult next(ExportRecords records)
            throws IOException {
        try {
            return records.next();
        } catch (MissingObjectException _) {
            return records.next();
        }
    }

    /** Exports from the start and from each checkpoint, and lets each read fail in turn. */
    private void checkEveryInterruption(
            ExportFilter filter, SortedMap<PlacementKey, ExportRecord> wanted) throws IOException {
        checkEveryFailure(filter, Optional.empty(), wanted.values());
        for (PlacementKey key : changes.keySet()) {
            checkEveryFailure(filter, Optional.of(key), wanted.tailMap(key.next()).values());
        }
    }

    private void checkEveryFailure(
            ExportFilter filter, Optional<PlacementKey> checkpoint, Collection<ExportRecord> wanted)
            throws IOException {
        failingRead = 0;
        do {
            failingRead++;
            reads = 0;
            assertThat(export(filter, checkpoint))
                    .as("%s after %s, if read %d fails", filter.values(), checkpoint, failingRead)
                    .containsExactlyElementsOf(wanted);
        } while (reads >= failingRead);
    }

    @Test
    void eachChangeAfterTheCheckpointIsThereOnceWhicheverReadFails() throws IOException {
        checkEveryInterruption(ExportFilter.NONE, changes);
    }

    @Test
    void aKeyConditionHoldsAfterEachCheckpointWhicheverReadFails() throws IOException {
        for (var change : changes.entrySet()) {
            Item keys = ((ExportRecord.Incremental) change.getValue()).keys();
            SequencedMap<String, AttributeValue> values =
                    new TreeMap<>(Map.of(":pk", Objects.requireNonNull(keys.get("pk"))));
            ExportFilter filter =
                    new ExportFilter(
                            Optional.of("pk = :pk"),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.of(values));

            checkEveryInterruption(filter, new TreeMap<>(Map.ofEntries(change)));
        }
    }

    @ParameterizedTest
    @CsvSource({"old, 9", "new, 9", "other, 0"})
    void aFilterTakesAChangeIfEitherImageMatches(String value, int count) throws IOException {
        SequencedMap<String, AttributeValue> values =
                new TreeMap<>(Map.of(":v", new AttributeValue.S(value)));
        ExportFilter filter =
                new ExportFilter(
                        Optional.empty(),
                        Optional.of("v = :v"),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(values));

        assertThat(export(filter, Optional.empty())).hasSize(count);
    }
}
