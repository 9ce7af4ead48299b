package dev.stator.server.monitoring;

import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.protocol.partitions.ReplicaReport.Content;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Names the partitions and replicas behind one node's alarms NoLeader and ReplicasMissing. Splits
 * and moves affect one partition after another, and their durations must not add up to an alarm.
 *
 * @param name the subject of the node's conditions
 */
record ReplicaCauses(
        String name, NodeId id, List<ReplicaStatus> replicas, Reachability reachability) {
    /**
     * Returns the conditions with this node's causes attached. Members that are down while a node
     * is unreachable get a separate condition, which the alarm NodeUnheard covers.
     */
    List<Condition> addTo(List<Condition> conditions) {
        List<Condition.Key> unreachable =
                reachability.names(false).stream()
                        .map(node -> new Condition.Key(AlarmKind.NODE_UNREACHABLE, node))
                        .toList();
        List<String> down = downMembers();
        List<Condition> all = new ArrayList<>();
        for (Condition each : conditions) {
            if (each.key().equals(new Condition.Key(AlarmKind.NO_LEADER, name))) {
                all.add(each.withCauses(leaderless()));
            } else if (each.key().equals(new Condition.Key(AlarmKind.REPLICAS_MISSING, name))) {
                Stream<String> elsewhere = unreachable.isEmpty() ? down.stream() : Stream.empty();
                all.add(each.withCauses(Stream.concat(incomplete(), elsewhere).toList()));
            } else {
                all.add(each);
            }
        }
        if (!unreachable.isEmpty() && !down.isEmpty()) {
            String message = "replicas on other nodes are absent";
            all.add(new Condition(AlarmKind.REPLICAS_MISSING, name, message, down, unreachable));
        }
        return all;
    }

    private List<String> leaderless() {
        return oldest(replica -> !reachability.hasLeader(replica))
                .map(replica -> replica.group().toString())
                .toList();
    }

    private Stream<String> incomplete() {
        Member log = new Member(id, Member.Role.LOG);
        return oldest(replica ->
                        replica.content() != Content.INTACT
                                && !replica.configuration().members().contains(log))
                .map(replica -> cause(replica, id));
    }

    private List<String> downMembers() {
        return oldest(replica -> replica.leads() && downMembersOf(replica).findAny().isPresent())
                .flatMap(replica ->
                        downMembersOf(replica).map(member -> cause(replica, member.node())))
                .toList();
    }

    private Stream<Member> downMembersOf(ReplicaStatus replica) {
        return replica.configuration().members().stream().filter(reachability::isDown);
    }

    /**
     * Returns the matching replicas with the lowest group IDs, so that each poll names the same
     * causes.
     */
    private Stream<ReplicaStatus> oldest(Predicate<ReplicaStatus> test) {
        return replicas.stream()
                .filter(test)
                .sorted(Comparator.comparing(ReplicaStatus::group))
                .limit(Condition.CAUSES_MAX);
    }

    private static String cause(ReplicaStatus replica, NodeId node) {
        return replica.group() + " on " + node;
    }
}
