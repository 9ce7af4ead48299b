package dev.stator.simulator.cluster;

import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Chooses the replicas of a shard that observers are shown after an event, so that an event costs
 * the same however many the shard has. These are:
 *
 * <ul>
 *   <li>those that the event was for, or that have written to log or store in it;
 *   <li>on a node that stores no items, those that have none;
 *   <li>where leases are renewed or run out, which names no group: leaders that do not serve,
 *       leaders of a group that has another one, and one more in turn.
 * </ul>
 *
 * A replica writes an entry of its ballot before it serves. So each is shown at the event by which
 * it first serves, and at each by which it may serve again while another one could.
 */
final class ReplicaSelector {
    /** The shards of a cluster that lead each group. Never iterated. */
    static final class Leaders {
        private final Map<GroupId, List<ReplicaSelector>> byGroup = new HashMap<>();

        private void add(GroupId group, ReplicaSelector shard) {
            List<ReplicaSelector> all = byGroup.computeIfAbsent(group, _ -> new ArrayList<>());
            all.forEach(rival -> rival.unstableLeaders.add(group));
            all.add(shard);
        }

        private void remove(GroupId group, ReplicaSelector shard) {
            byGroup.computeIfPresent(
                    group, (_, all) -> all.remove(shard) && all.isEmpty() ? null : all);
        }

        private boolean areSeveral(GroupId group) {
            return byGroup.getOrDefault(group, List.of()).size() > 1;
        }
    }

    private final Leaders leaders;
    private final boolean storesItems;
    private final NavigableSet<GroupId> selected = new TreeSet<>();
    private final NavigableSet<GroupId> led = new TreeSet<>();
    private final NavigableSet<GroupId> unstableLeaders = new TreeSet<>();
    private GroupId lastInTurn = GroupId.SYSTEM;

    ReplicaSelector(Leaders leaders, boolean storesItems) {
        this.leaders = leaders;
        this.storesItems = storesItems;
    }

    /** The present event is about this group. */
    void touch(GroupId group) {
        selected.add(group);
    }

    /** The present event may renew leases, or be the first after some have run out. */
    void touchLeases() {
        selected.addAll(unstableLeaders);
        if (!led.isEmpty()) {
            GroupId next = led.higher(lastInTurn);
            lastInTurn = next == null ? led.first() : next;
            selected.add(lastInTurn);
        }
    }

    /** Ends the event, and returns the selected replicas in the order of their groups. */
    List<ReplicaStatus> take(Function<GroupId, Optional<ReplicaStatus>> statusOf) {
        List<ReplicaStatus> replicas = new ArrayList<>();
        selected.removeIf(group -> {
            Optional<ReplicaStatus> replica = statusOf.apply(group);
            replica.ifPresent(replicas::add);
            note(group, replica.filter(ReplicaStatus::leads).isPresent());
            if (replica.filter(this::isUnstableLeader).isPresent()) {
                unstableLeaders.add(group);
            } else {
                unstableLeaders.remove(group);
            }
            return storesItems || replica.map(ReplicaStatus::hasItems).orElse(true);
        });
        return replicas;
    }

    private void note(GroupId group, boolean leads) {
        if (leads && led.add(group)) {
            leaders.add(group, this);
        } else if (!leads && led.remove(group)) {
            leaders.remove(group, this);
        }
    }

    private boolean isUnstableLeader(ReplicaStatus replica) {
        return replica.leads() && (!replica.serves() || leaders.areSeveral(replica.group()));
    }

    /** The shard's process has ended. */
    void end() {
        led.forEach(group -> leaders.remove(group, this));
    }
}
