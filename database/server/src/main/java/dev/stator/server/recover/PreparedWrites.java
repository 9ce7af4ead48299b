package dev.stator.server.recover;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.SealedRow;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.storageengine.store.IntactRows;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The writes that transactions have prepared in a key span and not finished.
 *
 * @param maxDeleteMicros the latest timestamp of a delete in the span's groups
 * @param isIntact false if every copy of the prepared rows is damaged
 */
record PreparedWrites(
        SortedMap<PlacementKey, Command.Prepared> byKey, long maxDeleteMicros, boolean isIntact) {

    static PreparedWrites of(KeySpan keySpan) throws IOException {
        for (KnownGroup.StoreCopy copy : keySpan.copies()) {
            Collector rows = new Collector(keySpan.range(), copy.state().maxDeleteMicros());
            if (rows.read(copy)) {
                keySpan.replayAbove(Optional.of(copy), rows::apply);
                return new PreparedWrites(rows.byKey, rows.maxDeleteMicros, true);
            }
        }
        Collector rows = new Collector(keySpan.range(), 0);
        keySpan.replayAbove(Optional.empty(), rows::apply);
        boolean isIntact = keySpan.copies().isEmpty() || keySpan.hasEntriesAbove(Optional.empty());
        return new PreparedWrites(rows.byKey, rows.maxDeleteMicros, isIntact);
    }

    private static final class Collector {
        private final KeyRange range;
        private final SortedMap<PlacementKey, Command.Prepared> byKey = new TreeMap<>();
        private long maxDeleteMicros;

        Collector(KeyRange range, long maxDeleteMicros) {
            this.range = range;
            this.maxDeleteMicros = maxDeleteMicros;
        }

        /** Returns false if the copy's rows are damaged. */
        boolean read(KnownGroup.StoreCopy copy) {
            if (!copy.state().records().ownRows()) {
                return true;
            }
            byte[] end = StoreKey.leadershipRowsOf(copy.group()).to();
            byte[] key = StoreKey.prepared(copy.group(), PlacementKey.FIRST);
            try {
                while (!Arrays.equals(key, end)) {
                    IntactRows chunk = copy.store().rows().read(new StoreRange(key, end));
                    if (chunk.lostTo().isPresent()) {
                        return false;
                    }
                    chunk.rows().forEach(this::apply);
                    key = chunk.end();
                }
                return true;
            } catch (IOException | MalformedEncodingException e) {
                return false;
            }
        }

        void apply(StoreBatch batch) {
            batch.writes().forEach(this::apply);
            long deleteMicros = PartitionState.decode(batch.state()).maxDeleteMicros();
            maxDeleteMicros = Math.max(maxDeleteMicros, deleteMicros);
        }

        private void apply(StoreWrite write) {
            if (!StoreKey.isRow(write.key()) || !StoreKey.isPrepared(write.key())) {
                return;
            }
            PlacementKey key = StoreKey.keyOfPrepared(write.key());
            byKey.remove(key);
            if (range.contains(key)
                    && write instanceof StoreWrite.Put put
                    && CommandCodec.decode(SealedRow.open(put.value().toArray()))
                            instanceof Command.Prepared prepared) {
                byKey.put(key, prepared);
            }
        }
    }
}
