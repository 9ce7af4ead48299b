package dev.stator.simulator.plant;

import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.SnapshotMessage.SnapshotChunk;
import dev.stator.protocol.messages.SnapshotMessage.Span;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A resumed snapshot sends the rest of its own, newer rows, but not the changes to the rows that
 * the earlier snapshot has sent.
 */
final class ResumesAnotherSnapshot implements ShardInterceptor {
    private final Set<Long> resumed = new HashSet<>();

    @Override
    public Envelope leaving(Envelope envelope) {
        if (!(envelope.message() instanceof SnapshotChunk chunk) || chunk.hasRows()) {
            return envelope;
        }
        if (chunk.index() == 0) {
            resumed.add(chunk.snapshotId());
        }
        if (!resumed.contains(chunk.snapshotId())) {
            return envelope;
        }
        Span span = chunk.span().orElseThrow();
        SnapshotChunk empty =
                new SnapshotChunk(
                        chunk.group(),
                        chunk.snapshotId(),
                        chunk.index(),
                        chunk.lsn(),
                        chunk.state(),
                        List.of(),
                        false);
        return new Envelope(
                envelope.from(),
                envelope.to(),
                empty.spanning(span.from(), span.toKey(), List.of()));
    }
}
