package dev.stator.simulator.check;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.messages.AdminMessage;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.partitions.SnapshotCursor;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import dev.stator.simulator.cluster.NodeVersions;
import dev.stator.simulator.cluster.ShardMonitor;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks an upgrade. No node is sent a message that its version cannot read. Nothing is written or
 * sent above the level in force, which the checker reads from the system group. The level rises
 * only when every node runs a version that knows it, and no rollout holds it.
 *
 * <p>In every history it also checks that no message declares the level of a release that cannot
 * read it.
 */
public final class LevelChecker implements ShardMonitor {

    private final Violations violations;
    private int inForce = FeatureLevel.HIGHEST;
    private boolean isHeld;

    /** Null unless the history is an upgrade. */
    private @Nullable SimulatedCluster upgraded;

    LevelChecker(Violations violations) {
        this.violations = violations;
    }

    /** The cluster begins with the release of this level. */
    public void monitorUpgrade(SimulatedCluster cluster, int level) {
        upgraded = cluster;
        inForce = level;
    }

    /** A hold counts from its acknowledgement until its end is asked for. */
    public void setHeld(boolean held) {
        isHeld = held;
    }

    void sent(Envelope envelope) {
        Message message = envelope.message();
        int needed = ReleasedMessages.levelOf(message);
        if (needed == FeatureLevel.FIRST) {
            return;
        }
        int stated = Compatibility.levelOf(message);
        for (int release : NodeVersions.RELEASED) {
            if (stated <= release && release < needed) {
                violations.add(
                        Property.FEATURE_LEVEL,
                        "level %d cannot read this message of level %d: %s"
                                .formatted(release, stated, Descriptions.of(message)));
            }
        }
        if (upgraded != null) {
            checkReceiver(upgraded, envelope, needed);
            if (!isSentAtAnyLevel(message)) {
                check(needed, () -> Descriptions.of(message));
            }
        }
    }

    private void checkReceiver(SimulatedCluster cluster, Envelope envelope, int needed) {
        SimulatedNode receiver = cluster.node(envelope.to().node());
        int known = cluster.versions().offeredBy(receiver);
        if (needed > known
                && !envelope.from().node().equals(receiver.id())
                && !cluster.versions().isHeldBack(envelope)) {
            violations.add(
                    Property.FEATURE_LEVEL,
                    "%s runs the version of level %d, and is sent %s"
                            .formatted(
                                    receiver.name(), known, Descriptions.of(envelope.message())));
        }
    }

    /**
     * Returns whether the sender leaves it to the transport to keep the message from older nodes,
     * and copes with that. Every other message must wait until its level is in force.
     */
    static boolean isSentAtAnyLevel(Message message) {
        return switch (message) {
            case AdminMessage.AdminCall _,
                    AdminMessage.AdminAnswer(var _, AdminResponse.ReplicaCounts _),
                    AdminMessage.AdminAnswer(var _, AdminResponse.Replicas _),
                    AdminMessage.AdminAnswer(var _, AdminResponse.Diagnostics _),
                    AdminMessage.AdminAnswer(var _, AdminResponse.NodeMetrics _),
                    AdminMessage.AdminAnswer(var _, AdminResponse.TableMetrics _),
                    MetadataMessage.FindGroup _,
                    MetadataMessage.GroupFound _,
                    MetadataMessage.CompareRoutes _,
                    MetadataMessage.RoutesCompared _,
                    MetadataMessage.PushNodes _,
                    MetadataMessage.ProgressReported _,
                    Message.Replication(var _, GroupMessage.LeadershipTransfer _),
                    Message.Replication(var _, GroupMessage.StoreEmpty _) ->
                    true;
            default -> false;
        };
    }

    @Override
    public void written(GroupId group, ReplicaRecord record) {
        if (inForce < FeatureLevel.HIGHEST) {
            check(
                    StoredLevels.ofRecord(record),
                    () -> describe(record) + " in the WAL of group " + group);
        }
    }

    @Override
    public void applying(StoreBatch batch) {
        if (inForce == FeatureLevel.HIGHEST) {
            return;
        }
        StorePosition position = new StorePosition(batch.appliedLsn(), batch.state());
        if (!SnapshotCursor.at(position).isStart()) {
            check(5, () -> "the cursor of a snapshot");
        } else if (!position.isNoStore() && batch.state().length > 0) {
            PartitionState state = PartitionState.decode(batch.state());
            check(
                    StoredLevels.ofState(state),
                    () ->
                            "the state of group %s at LSN %d"
                                    .formatted(new GroupId(batch.groupId()), batch.appliedLsn()));
        }
        if (batch.groupId() == GroupId.SYSTEM.value()) {
            for (StoreWrite write : batch.writes()) {
                if (write instanceof StoreWrite.Put(var key, var value) && StoreKey.isItem(key)) {
                    stored(StoredItem.parse(value).item());
                }
            }
        }
    }

    private void stored(Item ofSystem) {
        OptionalInt needed = StoredLevels.ofSystemItem(ofSystem);
        if (needed.isEmpty()) {
            violations.add(
                    Property.FEATURE_LEVEL,
                    "StoredLevels states no level for " + Descriptions.of(ofSystem));
        } else if (ofSystem.get("Level") instanceof AttributeValue.N level) {
            risen(Integer.parseInt(level.value().toString()));
        } else {
            check(needed.getAsInt(), () -> "the system item " + Descriptions.of(ofSystem));
        }
    }

    private void risen(int level) {
        if (level <= inForce || upgraded == null) {
            return;
        }
        inForce = level;
        if (isHeld) {
            violations.add(
                    Property.FEATURE_LEVEL,
                    "level %d comes into force while it is held".formatted(level));
        }
        NodeVersions versions = upgraded.versions();
        for (SimulatedNode node : versions.members()) {
            if (versions.offeredBy(node) < level) {
                violations.add(
                        Property.FEATURE_LEVEL,
                        "level %d comes into force before %s is upgraded"
                                .formatted(level, node.name()));
            }
        }
    }

    private static String describe(ReplicaRecord record) {
        if (!(record instanceof ReplicaRecord.Progress(GroupRecord progress))) {
            return "the record " + Descriptions.kindOf(record);
        }
        return progress instanceof GroupRecord.Appended(var entries)
                ? "the entries " + Descriptions.list(entries, LevelChecker::describe)
                : "the record " + Descriptions.kindOf(progress);
    }

    private static String describe(LogEntry entry) {
        String kind =
                entry.kind() == LogEntry.Kind.COMMAND
                        ? Descriptions.kindOf(CommandCodec.read(new BinaryReader(entry.payload())))
                        : Descriptions.of(entry.kind());
        return kind + " at LSN " + entry.lsn();
    }

    private void check(int level, Supplier<String> what) {
        if (level > inForce) {
            violations.add(
                    Property.FEATURE_LEVEL,
                    "level %d is in force, and this is of %d: %s"
                            .formatted(inForce, level, what.get()));
        }
    }
}
