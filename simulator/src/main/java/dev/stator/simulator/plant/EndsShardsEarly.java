package dev.stator.simulator.plant;

import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.streams.StreamBounds;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * A partition that has ended a stream shard reports too early an LSN for the next one to
 * auto-admin.
 */
final class EndsShardsEarly implements ShardInterceptor {
    private static final int ENTRIES = 10;

    /** Calls that ask for the end of a shard. */
    private final Set<Long> asked = new HashSet<>();

    @Override
    public Optional<Envelope> arriving(Envelope envelope) {
        if (envelope.message() instanceof IndexMessage.EndStreamShard end) {
            asked.add(end.callId());
        }
        return Optional.of(envelope);
    }

    @Override
    public Envelope leaving(Envelope envelope) {
        return envelope.message() instanceof IndexMessage.TableDefined answer
                        && asked.remove(answer.callId())
                ? new Envelope(envelope.from(), envelope.to(), early(answer))
                : envelope;
    }

    private static IndexMessage early(IndexMessage.TableDefined answer) {
        return new IndexMessage.TableDefined(
                answer.callId(),
                answer.group(),
                answer.version(),
                answer.backfilled(),
                answer.stream()
                        .map(shard ->
                                new StreamBounds(
                                        shard.label(),
                                        Math.max(1, shard.sinceLsn() - ENTRIES),
                                        shard.untilLsn())));
    }
}
