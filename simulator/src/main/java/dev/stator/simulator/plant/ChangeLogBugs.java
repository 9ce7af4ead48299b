package dev.stator.simulator.plant;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.items.PartitionRequest.ReadChanges;
import dev.stator.protocol.items.PartitionResponse.ChangesRead;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message.PartitionAnswer;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.replication.GroupId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Planted bugs in which a change log without information assumes that no record is missing. */
final class ChangeLogBugs {
    private ChangeLogBugs() {}

    /** Checkpoints do not record how far the change log reaches. */
    static final class TrustsShortLog implements ShardInterceptor {
        @Override
        public byte[] written(GroupId group, byte[] record) {
            return ReplicaRecordCodec.decode(record) instanceof ReplicaRecord.Hosted hosted
                    ? ReplicaRecordCodec.encode(
                            new ReplicaRecord.Hosted(hosted.descriptor(), hosted.state()))
                    : record;
        }
    }

    /** A page that covers no entries claims to reach the end of its closed shard. */
    static final class EndsUnknownShard implements ShardInterceptor {
        private record CallKey(Address router, long id) {}

        /** The unanswered reads of closed shards. The map is never iterated. */
        private final Map<CallKey, ReadChanges> reads = new HashMap<>();

        @Override
        public Optional<Envelope> arriving(Envelope envelope) {
            if (envelope.message() instanceof PartitionCall call
                    && call.request() instanceof ReadChanges read
                    && read.ofAnyNode()
                    && read.untilLsn() != StreamBounds.OPEN) {
                reads.put(new CallKey(envelope.from(), call.callId()), read);
            }
            return Optional.of(envelope);
        }

        @Override
        public Envelope leaving(Envelope envelope) {
            if (!(envelope.message() instanceof PartitionAnswer(long id, ChangesRead page))) {
                return envelope;
            }
            ReadChanges read = reads.remove(new CallKey(envelope.to(), id));
            return read == null || !page.equals(new ChangesRead(List.of(), read.afterLsn(), 0))
                    ? envelope
                    : new Envelope(
                            envelope.from(),
                            envelope.to(),
                            new PartitionAnswer(
                                    id, new ChangesRead(List.of(), read.untilLsn(), 0)));
        }
    }
}
