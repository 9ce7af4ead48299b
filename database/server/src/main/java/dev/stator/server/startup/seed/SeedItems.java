package dev.stator.server.startup.seed;

import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.BatchWriteItemResponse;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.KeyType;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.TableDescription;
import dev.stator.api.shapes.WriteRequest;
import dev.stator.interchange.BadRecordException;
import dev.stator.interchange.Change;
import dev.stator.interchange.FilePosition;
import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.RecordReader;
import dev.stator.interchange.csv.CellType;
import dev.stator.interchange.csv.CsvOptions;
import dev.stator.interchange.files.ItemFile;
import dev.stator.interchange.json.TypeOverrides;
import dev.stator.model.error.ApiException;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import dev.stator.router.operations.items.BatchWriteItemRequest;
import dev.stator.server.startup.seed.SeedFolder.ItemSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;

/** Writes the items of files into one table, in their order. */
final class SeedItems {
    /** The item limit of BatchWriteItem. */
    private static final int BATCH_ITEMS = 25;

    /** The approximate JSON size of a batch, well below a request's limit of 16 MB. */
    private static final int BATCH_BYTES = 2 << 20;

    /**
     * Bounds the keys that are kept to detect duplicates. They also take at most an eighth of the
     * heap.
     */
    private static final long KEY_BYTES_MAX = 128 << 20;

    private final LocalCalls calls;
    private final Consumer<String> report;
    private final ReplacedRows replaced;
    private final String table;
    private final KeySchema key;
    private final Map<String, CellType> types = new HashMap<>();
    private final SequencedMap<PlacementKey, PendingWrite> batch = new LinkedHashMap<>();
    private int batchBytes;

    private record PendingWrite(FilePosition position, WriteRequest request) {}

    SeedItems(LocalCalls calls, TableDescription description, Consumer<String> report) {
        this.calls = calls;
        this.report = report;
        replaced =
                new ReplacedRows(
                        Math.min(KEY_BYTES_MAX, Runtime.getRuntime().maxMemory() / 8), report);
        table = description.tableName();
        Map<String, ScalarType> defined = new HashMap<>();
        for (AttributeDefinition each : description.attributeDefinitions()) {
            defined.put(each.attributeName(), each.attributeType());
            types.put(each.attributeName(), CellType.valueOf(each.attributeType().name()));
        }
        KeyAttribute partitionKey = null;
        KeyAttribute sortKey = null;
        for (KeySchemaElement each : description.keySchema()) {
            String name = each.attributeName();
            KeyAttribute attribute =
                    new KeyAttribute(name, defined.getOrDefault(name, ScalarType.S));
            if (each.keyType() == KeyType.HASH) {
                partitionKey = attribute;
            } else {
                sortKey = attribute;
            }
        }
        if (partitionKey == null) {
            throw new IllegalStateException("a table without a key: " + description);
        }
        key = new KeySchema(partitionKey, sortKey);
    }

    void load(List<ItemSource> files) throws IOException, InterruptedException, SeedException {
        CsvOptions options = new CsvOptions(null, List.of(), types, key.names(), false);
        for (ItemSource source : files) {
            Path file = source.path();
            SeedWarnings warnings = new SeedWarnings(report, source.isShared());
            ItemFile items =
                    new ItemFile(
                            file,
                            new ItemFile.Options(null, null, options, TypeOverrides.NONE, table));
            long rows = 0;
            try (RecordReader reader = items.open(warnings, bytes -> {})) {
                for (ItemRecord next = reader.next(); next != null; next = reader.next()) {
                    add(next);
                    rows++;
                }
            }
            report.accept(table + ": rows in " + file + ": " + rows);
        }
        write();
        replaced.reportTotal(table);
    }

    private void add(ItemRecord record) throws InterruptedException, SeedException {
        try {
            Change change = record.change();
            change.check(key);
            WriteRequest request =
                    switch (change) {
                        case Change.Put(var item, var _) -> new WriteRequest.Put(item);
                        case Change.Delete(var attributes) -> new WriteRequest.Delete(attributes);
                    };
            if (batch.size() == BATCH_ITEMS || batchBytes + record.sizeBytes() > BATCH_BYTES) {
                write();
            }
            PlacementKey placement = key.placementKey(change.attributes());
            replaced.add(placement, record.position());
            batch.put(placement, new PendingWrite(record.position(), request));
            batchBytes += record.sizeBytes();
        } catch (BadRecordException e) {
            throw new SeedException(e.position() + ": " + e.reason().withoutFlags());
        } catch (ApiException e) {
            throw new SeedException(record.position() + ": " + e.error().message());
        }
    }

    private void write() throws InterruptedException, SeedException {
        List<WriteRequest> unprocessed =
                batch.values().stream().map(PendingWrite::request).toList();
        try {
            while (!unprocessed.isEmpty()) {
                unprocessed = write(unprocessed);
            }
        } catch (ApiException e) {
            throw new SeedException(findRejectedItem() + ": " + e.error().message());
        }
        batch.clear();
        batchBytes = 0;
    }

    /** Writes a batch, and returns the unprocessed requests. */
    private List<WriteRequest> write(List<WriteRequest> requests) throws InterruptedException {
        SequencedMap<String, List<WriteRequest>> items = new LinkedHashMap<>();
        items.put(table, requests);
        BatchWriteItemRequest request =
                new BatchWriteItemRequest(
                        items, ReturnConsumedCapacity.NONE, ReturnItemCollectionMetrics.NONE);
        return calls.call(request) instanceof BatchWriteItemResponse response
                ? response.unprocessedItems().getOrDefault(table, List.of())
                : List.of();
    }

    /**
     * Returns the position of the item for which a batch was rejected. Nothing of the batch was
     * written, so it retries the items one by one.
     */
    private FilePosition findRejectedItem() throws InterruptedException {
        for (PendingWrite write : batch.values()) {
            try {
                write(List.of(write.request));
            } catch (ApiException e) {
                return write.position;
            }
        }
        return batch.firstEntry().getValue().position();
    }
}
