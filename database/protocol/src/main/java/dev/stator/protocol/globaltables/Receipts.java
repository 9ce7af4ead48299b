package dev.stator.protocol.globaltables;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a replicator knows of the writes that it gets, beyond their time. They end a stored state
 * from feature level 11 on, and take no bytes if there are none.
 */
public record Receipts(List<Receipt> peers) {
    public static final Receipts NONE = new Receipts(List.of());

    /**
     * @param isRecovering whether writes from before the last failure of the link may be missing
     * @param normalMillis the highest staleness with a working link
     */
    public record Receipt(String region, boolean isRecovering, long normalMillis) {}

    public Optional<Receipt> of(String region) {
        return peers.stream().filter(peer -> peer.region().equals(region)).findFirst();
    }

    public void write(BinaryWriter writer) {
        for (Receipt peer : peers) {
            writer.writeString(peer.region());
            writer.writeBoolean(peer.isRecovering());
            writer.writeVarint(peer.normalMillis());
        }
    }

    public static Receipts read(BinaryReader reader) {
        List<Receipt> peers = new ArrayList<>();
        while (reader.remaining() > 0) {
            peers.add(new Receipt(reader.readString(), reader.readBoolean(), reader.readVarint()));
        }
        return new Receipts(peers);
    }
}
