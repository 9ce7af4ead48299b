package dev.stator.server.recover;

import dev.stator.interchange.DisplayText;
import dev.stator.model.Item;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.store.StoreValue;
import dev.stator.storageengine.store.ReadOnlyStore;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** Reads all items of a table in the order of their keys, and reports what they may lack. */
final class TableItems {
    private final List<KeySpan> keySpans;
    private final LogOverlay committed;
    private final KeyCoverage coverage = new KeyCoverage();
    private long count;
    private long newestMicros;

    /** Receives the items, each with its key in the store. */
    interface ItemSink {
        void accept(byte[] key, Item item) throws IOException;
    }

    /**
     * Creates a reader.
     *
     * @param committed the changes of transactions that were committed and not finished
     */
    TableItems(List<KeySpan> keySpans, LogOverlay committed) {
        this.keySpans = keySpans;
        this.committed = committed;
    }

    /** Creates a reader for a table that takes part in no transaction. */
    TableItems(List<KeySpan> keySpans) {
        this(keySpans, new LogOverlay(ReadOnlyStore.ALL_KEYS, 0));
    }

    void read(ItemSink sink, ProgressReporter progress) throws IOException {
        read(sink, VerifyState.none(), progress);
    }

    /** Reads the table from the saved checkpoints on. The items below them are only counted. */
    void read(ItemSink sink, VerifyState state, ProgressReporter progress) throws IOException {
        for (KeySpan keySpan : keySpans) {
            read(keySpan, sink, state, progress);
        }
    }

    private void read(KeySpan keySpan, ItemSink sink, VerifyState state, ProgressReporter progress)
            throws IOException {
        String name = "items " + HexFormat.of().formatHex(keySpan.storeKeys().from());
        long countBefore = count;
        long problemsBefore = coverage.problemCount();
        KeySpanReader reader = new KeySpanReader(keySpan, coverage);
        state.cursorOf(name)
                .ifPresent(saved -> {
                    reader.skipTo(saved.key());
                    count += saved.count();
                    newestMicros = Math.max(newestMicros, saved.measure());
                });
        for (var next = reader.next(); next.isPresent(); next = reader.next()) {
            RowPage page = next.get();
            committed.changesOf(page.keys()).forEach(page::apply);
            for (Map.Entry<byte[], StoreValue> row : page.rows().entrySet()) {
                accept(row.getKey(), row.getValue(), sink);
            }
            byte[] end = page.keys().to();
            if (coverage.problemCount() == problemsBefore
                    && (state.isDue() || Arrays.equals(end, keySpan.storeKeys().to()))) {
                state.saveCursor(
                        name, new VerifyState.Cursor(end, count - countBefore, newestMicros));
            }
            progress.update(KeyCoverage.shareBelow(end, keySpan.tableId()), count);
        }
    }

    private void accept(byte[] key, StoreValue value, ItemSink sink) throws IOException {
        try {
            StoredItem stored = StoredItem.parse(value);
            sink.accept(key, stored.item());
            newestMicros = Math.max(newestMicros, stored.timestampMicros());
            count++;
        } catch (MalformedEncodingException e) {
            coverage.undecodable();
        }
    }

    long count() {
        return count;
    }

    /** Returns when the newest item was written; zero without items. */
    long newestMicros() {
        return newestMicros;
    }

    /** Returns what the items that were read may lack. */
    List<RecoveryFinding> findings() {
        List<RecoveryFinding> all = coverage.findings();
        long unconfirmed = keySpans.stream().filter(keySpan -> !keySpan.isConfirmed()).count();
        if (unconfirmed > 0) {
            all.add(
                    new RecoveryFinding(
                            RecoveryFinding.Kind.UNCONFIRMED,
                            "the items may be stale, because other nodes may have later writes of %d of %s%s"
                                    .formatted(
                                            unconfirmed,
                                            DisplayText.counted(keySpans.size(), "partition"),
                                            count == 0
                                                    ? ""
                                                    : "; the newest item here was written at "
                                                            + Instant.ofEpochMilli(
                                                                    newestMicros / 1_000))));
        }
        return all;
    }
}
