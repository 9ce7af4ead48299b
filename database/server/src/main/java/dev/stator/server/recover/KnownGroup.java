package dev.stator.server.recover;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.Configuration;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/** The log and the store copies of one group, collected from all directories. */
final class KnownGroup {
    private final GroupId id;
    private final List<StoppedNode> nodes;
    private final List<StoreCopy> copies = new ArrayList<>();
    private final MergedLog log;

    /** The group's descriptor, with the widest range that the group is known to have had. */
    private ReplicaDescriptor origin;

    private OptionalLong splitLsn = OptionalLong.empty();

    /** A store that has the group's items at an LSN, except for damaged ranges. */
    record StoreCopy(GroupId group, StoppedNode.Store store, long lsn, PartitionState state) {}

    KnownGroup(ReplicaDescriptor origin, List<StoppedNode> nodes) {
        this.id = origin.group();
        this.origin = origin;
        this.nodes = nodes;
        List<LogRange> ranges = new ArrayList<>();
        for (StoppedNode node : nodes) {
            node.log(id).ifPresent(found -> ranges.addAll(found.ranges()));
            node.stores().forEach(store -> addCopy(node, store));
        }
        this.log =
                new MergedLog(
                        ranges,
                        copies.stream()
                                .map(it ->
                                        new MergedLog.EntryId(it.lsn(), it.state().appliedBallot()))
                                .toList());
    }

    private void addCopy(StoppedNode node, StoppedNode.Store store) {
        StorePosition position = store.positions().getOrDefault(id.value(), StorePosition.NONE);
        if (position.isNoStore() || position.appliedLsn() == 0) {
            return;
        }
        try {
            PartitionState state = PartitionState.decode(position.state());
            copies.add(new StoreCopy(id, store, position.appliedLsn(), state));
        } catch (MalformedEncodingException e) {
            node.findings()
                    .add(
                            new RecoveryFinding(
                                    RecoveryFinding.Kind.DAMAGED,
                                    "store: the log position of partition %d cannot be decoded"
                                            .formatted(id.value())));
        }
    }

    /** Merges a descriptor of the group from another source. */
    void mergeDescriptor(ReplicaDescriptor other) {
        if (other.range().contains(origin.range())) {
            origin = origin.withRange(other.range());
        }
        if (origin.members().isEmpty()) {
            origin = origin.withMembers(other.members());
        }
    }

    void setSplitLsn(long lsn) {
        splitLsn = OptionalLong.of(lsn);
    }

    /** Returns the LSN in its parent's log above which its own begins, if that is known. */
    OptionalLong splitLsn() {
        return splitLsn;
    }

    ReplicaDescriptor origin() {
        return origin;
    }

    MergedLog log() {
        return log;
    }

    /** Returns the copies that have all keys of a range. */
    Stream<StoreCopy> copiesOf(KeyRange range) {
        return copies.stream()
                .filter(copy -> copy.state().splits().narrow(origin).range().contains(range));
    }

    /** Passes each known child, with the LSN of its split. */
    void forEachChild(ObjLongConsumer<ReplicaDescriptor> each) {
        for (LogEntry entry : log.controlEntries()) {
            if (LogRange.isSplit(entry)
                    && CommandCodec.decode(entry.payload()) instanceof Command.SplitOff split) {
                each.accept(child(split.child(), split.range(), split.members()), entry.lsn());
            }
        }
        for (StoreCopy copy : copies) {
            copy.state()
                    .splits()
                    .last()
                    .ifPresent(
                            it -> each.accept(child(it.child(), it.range(), List.of()), it.lsn()));
        }
    }

    private ReplicaDescriptor child(GroupId child, KeyRange range, List<Member> members) {
        return new ReplicaDescriptor(child, origin.tableId(), range, members, origin.localSchema());
    }

    /** Returns whether a directory has the end of a member's log. */
    boolean hasIntactLog() {
        return nodes.stream().anyMatch(node -> node.hasIntactLog(id));
    }

    /** Returns whether a node still had a replica, or its store has one. */
    boolean isPresent() {
        return !copies.isEmpty()
                || nodes.stream()
                        .anyMatch(it -> it.log(id).filter(NodeLogs.GroupLog::isHosted).isPresent());
    }

    /** Returns whether a store has applied the entry at an LSN. */
    boolean hasApplied(long lsn) {
        return copies.stream().anyMatch(copy -> copy.lsn() >= lsn);
    }

    /** Returns whether the members without a directory here are too few to have committed alone. */
    boolean isConfirmed() {
        Configuration members = configuration();
        List<NodeId> others = new ArrayList<>(members.all().stream().map(Member::node).toList());
        nodes.forEach(node -> node.asCompleteMemberOf(id).ifPresent(others::remove));
        return !members.all().isEmpty() && !members.isQuorum(others);
    }

    private Configuration configuration() {
        Stream<Configuration> logged =
                log.controlEntries().stream()
                        .filter(entry -> entry.kind() == LogEntry.Kind.CONFIGURATION)
                        .map(Configuration::of);
        return Stream.concat(
                        logged, copies.stream().flatMap(it -> it.state().configuration().stream()))
                .max(Comparator.comparingLong(Configuration::lsn))
                .orElse(Configuration.first(origin.members()));
    }
}
