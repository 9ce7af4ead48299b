package dev.stator.simulator.entry;

import dev.stator.bootstrap.identity.NodeIdentity;
import dev.stator.bootstrap.identity.Replacement;
import dev.stator.bootstrap.join.ClusterEntry.Entered;
import dev.stator.bootstrap.join.EntryConfig;
import dev.stator.bootstrap.join.IdentityFiles;
import dev.stator.bootstrap.join.KnownNodes;
import dev.stator.bootstrap.join.MemberPort;
import dev.stator.bootstrap.join.StartRefusedException;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.replication.NodeId;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Starts the processes of one machine as an operator does, and checks how each start ends. The
 * operator leaves a flag out once the node has entered.
 */
public final class NodeLauncher {
    /** The leading bits of an identity are the machine's name, so that ballots can be read. */
    public static final int NAME_SHIFT = 48;

    /** The machine, and the roles of its process. */
    public interface Machine extends EntryProcess.Machine {
        ClusterNode descriptor();

        /** Returns whether its directory may be refused. */
        boolean damaged();

        /** Other nodes may learn of this identity from now on. */
        void begins(NodeId identity);

        /** Starts the roles of a node that belongs to a cluster. */
        MemberPort startRoles(Disk disk, IdentityFiles.PlannedStart start, Entered cluster)
                throws IOException;

        /** Ends the process by a crash. */
        void crash();

        /** Ends the process, which cannot go on. */
        void failed(Exception cause);

        /** Ends the process, which the cluster has refused. */
        void refused(boolean isMember);

        void brokeMembership(String what);
    }

    private final Machine machine;
    private final StartContext context;
    private final MembershipChecker membership;
    private final SimulatedDisk disk;
    private final SplittableRandom random;
    private List<ClusterNode> configured;
    private boolean joins;
    private boolean replacesDisk;

    /** Whether the node was started to join while the feature level might not allow that. */
    private boolean mayBeRefusedToJoin;

    private boolean hasStartedBefore;
    private boolean hasEntered;
    private boolean isEmptied;
    private boolean crashesInWrite;
    private @Nullable EntryProcess process;
    private @Nullable KnownNodes known;

    public NodeLauncher(
            Machine machine,
            StartContext context,
            SimulatedDisk disk,
            List<ClusterNode> initialNodes) {
        this.machine = machine;
        this.context = context;
        this.membership = context.membership();
        this.disk = disk;
        this.random = context.simulation().split();
        this.configured = initialNodes;
    }

    /** Returns a new identity for the machine that has this one. */
    public static NodeId renew(NodeId former, SplittableRandom random) {
        long name = former.high() >>> NAME_SHIFT << NAME_SHIFT;
        return new NodeId(
                name | (random.nextLong() >>> (Long.SIZE - NAME_SHIFT)), random.nextLong());
    }

    /** Returns whether a process exists, whether or not it has entered. */
    public boolean hasProcess() {
        return process != null;
    }

    /** Returns whether the present start has to join, or to replace a disk. */
    public boolean hasFlags() {
        return joins || replacesDisk;
    }

    /** Returns whether the directory was emptied, and no node has entered with it since. */
    public boolean isEmptied() {
        return isEmptied;
    }

    /** Returns whether a process of this machine has ever entered a cluster. */
    public boolean hasEntered() {
        return hasEntered;
    }

    public void start() {
        EntryConfig config =
                new EntryConfig(
                        entryOf(machine.descriptor()),
                        configured.stream().map(NodeLauncher::entryOf).toList(),
                        "the directory of " + machine.descriptor().name(),
                        new EntryConfig.Flags(joins, joins, replacesDisk));
        try {
            process = new EntryProcess(machine, new StartListener(), context, config, disk.open());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        process.start();
    }

    private static EntryConfig.Node entryOf(ClusterNode node) {
        return new EntryConfig.Node(node.name(), node.zone(), node.name(), node.roles(), "");
    }

    public void end() {
        if (process != null) {
            process.end();
        }
        process = null;
        known = null;
        crashesInWrite = false;
    }

    /** Passes a list of nodes from auto-admin to the directory. */
    public void setNodes(NodeList nodes) {
        if (known != null) {
            known.update(nodes);
        }
    }

    /**
     * Gives the next starts {@code --join}, {@code --new-zone} and these nodes.
     *
     * @param isAllowed whether all nodes know a feature level that lets nodes join
     */
    public void join(List<ClusterNode> present, boolean isAllowed) {
        configured = present;
        joins = true;
        mayBeRefusedToJoin |= !isAllowed;
    }

    /** Gives the next starts {@code --disk-replaced}. */
    public void replaceDisk() {
        replacesDisk = true;
    }

    /** Crashes a node that has not entered, in an operation on its disk after so many others. */
    public void crashInWrite(SimulatedDisk.Fault fault, int passing) {
        if (process != null && known == null) {
            crashesInWrite = true;
            disk.armAfter(fault, passing);
        }
    }

    public void diskEmptied() {
        isEmptied = true;
        if (hasEntered) {
            membership.diskLost(machine.descriptor());
        }
    }

    public void diskRestored() {
        isEmptied = false;
        membership.diskRestored(machine.descriptor().node());
    }

    /** The machine has got a copy of another one's disk. */
    public void diskCopiedFrom(NodeLauncher original) {
        configured = original.configured;
        joins = original.joins;
        replacesDisk = original.replacesDisk;
        isEmptied = original.isEmptied;
        hasStartedBefore = true;
    }

    /** Gives an empty directory the node's identity, and nothing else. It is a planted bug. */
    public void forgeIdentity() {
        try (Disk empty = disk.open()) {
            NodeIdentity.openOrCreate(empty, uuidOf(machine.descriptor().node()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static UUID uuidOf(NodeId node) {
        return new UUID(node.high(), node.low());
    }

    private final class StartListener implements EntryProcess.StartListener {
        @Override
        public UUID freshIdentity() {
            NodeId own = machine.descriptor().node();
            return uuidOf(hasStartedBefore ? renew(own, random) : own);
        }

        @Override
        public void begins(NodeId identity) {
            hasStartedBefore = true;
            machine.begins(identity);
        }

        @Override
        public MemberPort entered(Disk directory, IdentityFiles.PlannedStart start, Entered cluster)
                throws IOException {
            crashesInWrite = false;
            disk.disarm();
            ClusterNode self =
                    new ClusterNode(
                            start.identity().nodeId(),
                            machine.descriptor().zone(),
                            machine.descriptor().name(),
                            "",
                            false);
            OptionalLong lastGroupLost = Replacement.lastGroupLost(directory);
            membership
                    .enters(
                            self,
                            cluster.initialCluster(),
                            cluster.nodes().current(),
                            lastGroupLost)
                    .ifPresent(machine::brokeMembership);
            if (isEmptied && lastGroupLost.isPresent()) {
                context.simulation().happened(RareEvent.DISK_REPLACED);
            } else if (joins) {
                context.simulation().happened(RareEvent.NODE_JOINED);
            }
            known = cluster.nodes();
            MemberPort member = machine.startRoles(directory, start, cluster);
            hasEntered = true;
            isEmptied = false;
            joins = false;
            replacesDisk = false;
            return member;
        }

        @Override
        public void failed(Exception cause) {
            if (cause instanceof StartRefusedException refusal) {
                checkRefusal(refusal);
            } else if (crashesInWrite && cause.getClass() == IOException.class) {
                machine.crash();
            } else {
                machine.failed(cause);
            }
        }
    }

    /** A node that is started as the manual says, with its own or a new disk, is not refused. */
    private void checkRefusal(StartRefusedException refusal) {
        String name = machine.descriptor().name();
        boolean isMember = membership.isListed(name);
        boolean hasWrongDirectory = machine.damaged() && !(isEmptied && replacesDisk && isMember);
        if (!hasWrongDirectory && (joins ? !mayBeRefusedToJoin : isMember)) {
            machine.brokeMembership(
                    "a node that is started as the manual says must enter, but %s is refused: %s"
                            .formatted(name, refusal.getMessage()));
        }
        context.simulation().note("node " + name + " is refused: " + refusal.getMessage());
        machine.refused(isMember);
    }
}
