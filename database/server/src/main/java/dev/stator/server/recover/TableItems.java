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

/** Reads all items of a table in the order of their keys, and tells what they may lack. */
final class TableItems {
    private final List<Piece> pieces;
    private final Overlay committed;
    private final Coverage coverage = new Coverage();
    private long count;
    private long newestMicros;

    /** Takes the items, each with its key in the store. */
    interface Receiver {
        void take(byte[] key, Item item) throws IOException;
    }

    /**
     * @param committed the changes of transactions that were committed and not finished
     */
    TableItems(List<Piece> pieces, Overlay committed) {
        this.pieces = pieces;
        this.committed = committed;
    }

    /** Reads a table in which no transaction takes part. */
    TableItems(List<Piece> pieces) {
        this(pieces, new Overlay(ReadOnlyStore.ALL_KEYS, 0));
    }

    void read(Receiver receiver, Progress progress) throws IOException {
        read(receiver, VerifyState.none(), progress);
    }

    /** The items below the checkpoints are counted, and neither read nor passed on. */
    void read(Receiver receiver, VerifyState state, Progress progress) throws IOException {
        for (Piece piece : pieces) {
            read(piece, receiver, state, progress);
        }
    }

    private void read(Piece piece, Receiver receiver, VerifyState state, Progress progress)
            throws IOException {
        String name = "items " + HexFormat.of().formatHex(piece.storeKeys().from());
        long countBefore = count;
        long flawsBefore = coverage.flaws();
        PieceReader reader = new PieceReader(piece, coverage);
        state.cursorOf(name)
                .ifPresent(saved -> {
                    reader.skipTo(saved.key());
                    count += saved.count();
                    newestMicros = Math.max(newestMicros, saved.measure());
                });
        for (var next = reader.next(); next.isPresent(); next = reader.next()) {
            Page page = next.get();
            committed.changesOf(page.keys()).forEach(page::apply);
            for (Map.Entry<byte[], StoreValue> row : page.rows().entrySet()) {
                take(row.getKey(), row.getValue(), receiver);
            }
            byte[] end = page.keys().to();
            if (coverage.flaws() == flawsBefore
                    && (state.isDue() || Arrays.equals(end, piece.storeKeys().to()))) {
                state.note(name, new VerifyState.Cursor(end, count - countBefore, newestMicros));
            }
            progress.now(Coverage.shareBelow(end, piece.tableId()), count);
        }
    }

    private void take(byte[] key, StoreValue value, Receiver receiver) throws IOException {
        try {
            StoredItem stored = StoredItem.parse(value);
            receiver.take(key, stored.item());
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
    List<Finding> findings() {
        List<Finding> all = coverage.findings();
        long unconfirmed = pieces.stream().filter(piece -> !piece.isConfirmed()).count();
        if (unconfirmed > 0) {
            all.add(
                    new Finding(
                            Finding.Kind.UNCONFIRMED,
                            "the items may be stale, because other nodes may have later writes of %d of %s%s"
                                    .formatted(
                                            unconfirmed,
                                            DisplayText.counted(pieces.size(), "partition"),
                                            count == 0
                                                    ? ""
                                                    : "; the newest item here was written at "
                                                            + Instant.ofEpochMilli(
                                                                    newestMicros / 1_000))));
        }
        return all;
    }
}
