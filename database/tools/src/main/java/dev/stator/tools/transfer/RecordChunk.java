package dev.stator.tools.transfer;

import dev.stator.interchange.BadRecordException;
import dev.stator.interchange.Change;
import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.Place;
import dev.stator.interchange.json.JsonWriter;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.KeySchema;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/**
 * Records that follow one another in a file, and what became of them. They are understood by one
 * thread and written by many.
 */
final class RecordChunk {
    private final List<ItemRecord> records;
    private final int sizeBytes;
    private final byte[] heading;
    private final List<BadRow> bad = new ArrayList<>();
    private final List<Row> replacing = new ArrayList<>();
    private int open;
    private int deletes;
    private boolean hasUnknownKeys;
    private long writeUnits;

    /**
     * @param heading see {@link dev.stator.interchange.RecordReader#heading}
     */
    RecordChunk(List<ItemRecord> records, int sizeBytes, byte[] heading) {
        this.heading = heading;
        this.records = records;
        this.sizeBytes = sizeBytes;
        open = records.size();
    }

    int sizeBytes() {
        return sizeBytes;
    }

    int count() {
        return records.size();
    }

    /** The rows to write; what is wrong with the other records is noted. */
    List<Row> rows(Target target, AskedTypes asked) {
        List<Row> rows = new ArrayList<>(records.size());
        for (ItemRecord record : records) {
            try {
                Change change = record.change();
                asked.see(change.attributes());
                try {
                    rows.add(row(record, change, target.table().schema()));
                } catch (ApiException e) {
                    String advice = target.advice(change.attributes());
                    refuse(record.place(), e.error().message() + advice, record);
                }
            } catch (BadRecordException e) {
                refuse(e.place(), String.valueOf(e.getMessage()), record);
            }
        }
        return rows;
    }

    private Row row(ItemRecord record, Change change, KeySchema keys) {
        change.check(keys);
        Item item = change.attributes();
        ByteArrayOutputStream request = new ByteArrayOutputStream(2 * record.sizeBytes() + 64);
        boolean put = change instanceof Change.Put;
        try (JsonGenerator json = JsonWriter.to(request)) {
            json.writeStartObject();
            json.writeName(put ? "PutRequest" : "DeleteRequest");
            json.writeStartObject();
            json.writeName(put ? "Item" : "Key");
            JsonWriter.write(item.attributes(), json);
            json.writeEndObject();
            json.writeEndObject();
        }
        long units = Math.max(1, Math.ceilDiv(ItemSize.of(item), CapacityUnits.WRITE_UNIT_BYTES));
        return new Row(keys.placementKey(item), !put, request.toByteArray(), units, record, this);
    }

    /** A record is in the table, or a later one in its place; true for the last of the chunk. */
    synchronized boolean done(Row row, long units, SeenKeys.Earlier earlier) {
        if (earlier == SeenKeys.Earlier.PUT || earlier == SeenKeys.Earlier.DELETE) {
            replacing.add(row);
        }
        deletes += (row.isDelete() ? 1 : 0) - (earlier == SeenKeys.Earlier.DELETE ? 1 : 0);
        hasUnknownKeys |= earlier == SeenKeys.Earlier.UNKNOWN;
        writeUnits += units;
        open--;
        return open == 0;
    }

    /** A record will not be in the table; true for the last of the chunk. */
    synchronized boolean refuse(Place place, String reason, ItemRecord record) {
        bad.add(new BadRow(place, reason, record.text(), heading));
        open--;
        return open == 0;
    }

    synchronized boolean isDone() {
        return open == 0;
    }

    /** In the order of the file. */
    synchronized List<BadRow> bad() {
        bad.sort(Comparator.comparingLong(row -> row.place().line()));
        return bad;
    }

    /** The rows that have the key of an earlier one, in the order of the file. */
    synchronized List<Row> replacing() {
        replacing.sort(
                Comparator.<Row>comparingLong(row -> row.source().place().line())
                        .thenComparingLong(row -> row.source().place().column()));
        return replacing;
    }

    /** Whether a row may have replaced another one unnoticed. */
    synchronized boolean hasUnknownKeys() {
        return hasUnknownKeys;
    }

    /** Adds what became of its records to what became of those before. */
    synchronized Ledger.Totals after(Ledger.Totals before, long badRowsBytes) {
        return new Ledger.Totals(
                before.records() + count(),
                before.bad() + bad.size(),
                before.writeUnits() + writeUnits,
                badRowsBytes,
                before.replaced() + replacing.size(),
                before.deletes() + deletes);
    }
}
