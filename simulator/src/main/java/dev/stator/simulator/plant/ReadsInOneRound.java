package dev.stator.simulator.plant;

import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The versions of items that are read for a transaction are all reported as equal, so that the
 * second round of reads finds no change. Some reads take long, so that there are changes to find.
 */
final class ReadsInOneRound implements ShardInterceptor {
    private static final long STEP_NANOS = 37_000_000;
    private static final long DELAY_NANOS_MAX = 150_000_000;

    private final ShardAccess shardAccess;

    /** The calls that were already delayed. The set is never iterated. */
    private final Set<CallKey> delayed = new HashSet<>();

    private long delayNanos;

    private record CallKey(Address address, long callId) {}

    ReadsInOneRound(ShardAccess shardAccess) {
        this.shardAccess = shardAccess;
    }

    @Override
    public Optional<Envelope> arriving(Envelope envelope) {
        boolean first =
                envelope.message()
                                instanceof
                                Message.PartitionCall(
                                        long callId,
                                        var _,
                                        PartitionRequest.ReadVersion _,
                                        var _)
                        && delayed.add(new CallKey(envelope.from(), callId));
        if (!first) {
            return Optional.of(envelope);
        }
        delayNanos = (delayNanos + STEP_NANOS) % DELAY_NANOS_MAX;
        shardAccess.deliverAfter(delayNanos, envelope);
        return Optional.empty();
    }

    @Override
    public Envelope leaving(Envelope envelope) {
        if (envelope.message()
                instanceof Message.PartitionAnswer(long callId, PartitionResponse.GotVersion got)) {
            PartitionResponse same =
                    new PartitionResponse.GotVersion(got.item(), got.exists(), got.sizeBytes(), 0);
            return new Envelope(
                    envelope.from(), envelope.to(), new Message.PartitionAnswer(callId, same));
        }
        return envelope;
    }
}
