package dev.stator.storagenode.shard.leadership;

import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Transfers the leaderships of a node that has withdrawn, is slow, or whose links flap. A group
 * that has no other member to lead it stays, since a bad leader is better than none.
 */
final class LeadershipWithdrawal {
    static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The pause before another attempt, if a leadership has come back. */
    static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The order of this map has no effect. */
    private final Map<GroupId, Long> triedAtNanos = new HashMap<>();

    private boolean hasBegun;
    private long stepAtNanos;

    void advance(
            Collection<HostedReplica> replicas,
            Predicate<HostedReplica> shouldTransfer,
            long nowNanos) {
        if (hasBegun && nowNanos - stepAtNanos < STEP_NANOS) {
            return;
        }
        hasBegun = true;
        stepAtNanos = nowNanos;
        triedAtNanos.values().removeIf(atNanos -> nowNanos - atNanos >= RETRY_NANOS);
        replicas.stream()
                .filter(replica ->
                        replica.group().hasSuccessor(nowNanos)
                                && !triedAtNanos.containsKey(replica.id())
                                && shouldTransfer.test(replica))
                .limit(ShardLeadership.GROUPS_MAX)
                .toList()
                .forEach(replica -> {
                    triedAtNanos.put(replica.id(), nowNanos);
                    replica.transferLeadership(nowNanos);
                });
    }
}
