package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.GroupReplica;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Message.DropReplica;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Asks nodes to drop replicas until they confirm it. A node that is down throughout reports its
 * replicas when it returns, and they are then dropped as orphans.
 */
final class ReplicaDropper {
    static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** How long the workflow waits for a node that does not answer. */
    static final long WAIT_FOR_ALL_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final AdminContext context;
    private final Supplier<Collection<GroupReplica>> recorded;
    private final SortedSet<GroupReplica> confirmed = new TreeSet<>();
    private final SortedSet<GroupReplica> remaining = new TreeSet<>();
    private final SortedMap<GroupId, Integer> sizes = new TreeMap<>();
    private final SortedMap<GroupId, Integer> left = new TreeMap<>();

    /** How many groups still have a quorum of replicas. */
    private int quorums;

    private final long beganNanos;
    private long askAtNanos;

    /**
     * @param recorded is asked in each round, since a move that was in progress may end meanwhile
     */
    ReplicaDropper(AdminContext context, Supplier<Collection<GroupReplica>> recorded) {
        this.context = context;
        this.recorded = recorded;
        this.beganNanos = context.nowNanos();
        this.askAtNanos = beganNanos;
        recount();
    }

    private void recount() {
        remaining.clear();
        remaining.addAll(recorded.get());
        sizes.clear();
        for (GroupReplica replica : remaining) {
            Invariants.check(
                    !replica.group().equals(GroupId.SYSTEM), "the system group is dropped");
            sizes.merge(replica.group(), 1, Integer::sum);
        }
        left.clear();
        left.putAll(sizes);
        quorums = sizes.size();
        List.copyOf(confirmed).forEach(this::dropped);
    }

    void dropped(GroupReplica replica) {
        if (remaining.remove(replica)) {
            confirmed.add(replica);
            int half = sizes.getOrDefault(replica.group(), 0) / 2;
            quorums -= left.merge(replica.group(), -1, Integer::sum) == half ? 1 : 0;
        }
    }

    void ask() {
        if (askAtNanos - context.nowNanos() > 0) {
            return;
        }
        askAtNanos = context.nowNanos() + RETRY_NANOS;
        recount();
        for (GroupReplica replica : remaining) {
            context.send(
                    Address.storage(replica.node()),
                    new DropReplica(context.newCallId(), replica.group()));
        }
    }

    /** Returns whether no group has a quorum left, and the remaining nodes are down or late. */
    boolean isEnough() {
        return quorums == 0
                && (beganNanos + WAIT_FOR_ALL_NANOS - context.nowNanos() <= 0
                        || remaining.stream()
                                .allMatch(replica -> context.failures().isDown(replica.node())));
    }
}
