package dev.stator.protocol.globaltables;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The state of the links over which a replicator receives writes. From feature level 11 on it is
 * appended to the stored state, and takes no bytes if it is empty.
 */
public record InboundLinks(List<InboundLink> links) {
    public static final InboundLinks NONE = new InboundLinks(List.of());

    /**
     * @param isRecovering whether writes from before the last failure of the link may be missing
     * @param normalMillis the highest staleness with a working link
     */
    public record InboundLink(String region, boolean isRecovering, long normalMillis) {}

    public Optional<InboundLink> of(String region) {
        return links.stream().filter(link -> link.region().equals(region)).findFirst();
    }

    public void write(BinaryWriter writer) {
        for (InboundLink link : links) {
            writer.writeString(link.region());
            writer.writeBoolean(link.isRecovering());
            writer.writeVarint(link.normalMillis());
        }
    }

    public static InboundLinks read(BinaryReader reader) {
        List<InboundLink> links = new ArrayList<>();
        while (reader.remaining() > 0) {
            links.add(
                    new InboundLink(
                            reader.readString(), reader.readBoolean(), reader.readVarint()));
        }
        return new InboundLinks(links);
    }
}
