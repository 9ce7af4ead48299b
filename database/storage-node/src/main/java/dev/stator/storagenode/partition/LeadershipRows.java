package dev.stator.storagenode.partition;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.SealedRow;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.partitions.FeedPosition;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects the rows that a new leader needs before it evaluates writes: the table's metadata, the
 * feeds' positions, and the intents.
 */
final class LeadershipRows implements PartitionHost.Collector {
    private final Map<GroupId, FeedPosition> positions = new TreeMap<>();
    private final List<Command.Prepared> prepared = new ArrayList<>();
    private @Nullable TableMetadata metadata;
    private PageCollector.@Nullable CorruptRow corrupt;

    @Override
    public boolean collect(byte[] key, byte[] value) {
        try {
            Optional<GroupId> source = StoreKey.sourceOf(key);
            if (source.isPresent()) {
                positions.put(source.get(), SealedRow.position(value));
            } else if (StoreKey.isPrepared(key)) {
                prepared.add(preparedIn(value));
            } else if (CommandCodec.decode(SealedRow.open(value))
                    instanceof Command.TableDefined(TableMetadata found, var _)) {
                metadata = found;
            } else {
                throw new MalformedEncodingException("not a catalog of indexes");
            }
            return true;
        } catch (MalformedEncodingException e) {
            corrupt = new PageCollector.CorruptRow(key, String.valueOf(e.getMessage()));
            return false;
        }
    }

    private static Command.Prepared preparedIn(byte[] value) {
        if (CommandCodec.decode(SealedRow.open(value)) instanceof Command.Prepared found) {
            return found;
        }
        throw new MalformedEncodingException("not what a transaction has prepared");
    }

    List<Command.Prepared> prepared() {
        return prepared;
    }

    Map<GroupId, FeedPosition> positions() {
        return positions;
    }

    @Nullable TableMetadata metadata() {
        return metadata;
    }

    /** Returns null if all rows could be decoded. */
    PageCollector.@Nullable CorruptRow corrupt() {
        return corrupt;
    }
}
