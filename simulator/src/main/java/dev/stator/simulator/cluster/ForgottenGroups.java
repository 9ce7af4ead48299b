package dev.stator.simulator.cluster;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MembershipMessage;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.Recipients;
import dev.stator.protocol.messages.SplitMessage;
import dev.stator.replication.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Replays the requests that created replicas of groups which a WAL has since forgotten. They arrive
 * later than any network would deliver them: as soon as the group is forgotten, and at every start.
 * They must not create the replica again.
 */
final class ForgottenGroups {
    private final Map<GroupId, Envelope> requests = new TreeMap<>();
    private final SortedMap<GroupId, List<Envelope>> forgotten = new TreeMap<>();

    void arriving(Envelope envelope) {
        Message message = envelope.message();
        GroupId group = Recipients.groupOf(message);
        if (group != null
                && (message instanceof Message.HostReplica
                        || message instanceof SplitMessage.HostChild
                        || message instanceof MembershipMessage.JoinGroup)) {
            requests.put(group, envelope);
        }
    }

    /** Records that the WAL has durably forgotten a group, and returns the requests to replay. */
    List<Envelope> onForgotten(GroupId group) {
        Envelope request = requests.remove(group);
        return forgotten.computeIfAbsent(
                group, _ -> request == null ? List.of() : List.of(request));
    }

    List<Envelope> lateRequests() {
        List<Envelope> all = new ArrayList<>();
        forgotten.values().forEach(all::addAll);
        return all;
    }

    /** Throws if a forgotten group has a replica again. That stops the node, and is a violation. */
    void written(GroupId group, ReplicaRecord record) {
        if (forgotten.containsKey(group)) {
            throw new IllegalStateException(
                    "%s was forgotten, and is back: the WAL gets its record %s"
                            .formatted(group, record.getClass().getSimpleName()));
        }
    }

    /** Called when the disk is replaced, or restored from a copy. */
    void clear() {
        forgotten.clear();
    }
}
