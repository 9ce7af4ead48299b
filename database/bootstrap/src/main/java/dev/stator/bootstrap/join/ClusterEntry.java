package dev.stator.bootstrap.join;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.bootstrap.formation.JoinMessage.JoinAccepted;
import dev.stator.bootstrap.identity.NodeIdentity;
import dev.stator.bootstrap.join.EntryPort.Continuation;
import dev.stator.bootstrap.join.EntryPort.ResultHandler;
import dev.stator.replication.NodeId;
import dev.stator.storageengine.disk.Disk;
import java.io.IOException;
import java.util.Optional;

/**
 * Runs the steps by which a starting node enters a cluster.
 *
 * <pre>
 * check    asks the other nodes whether the node may start, or prepares a replaced disk
 *          (the caller then begins an incarnation in the directory)
 * enter    the node is a member already, joins, or forms a cluster with the others
 * serve    the member answers other nodes that start
 * </pre>
 *
 * <p>The first two wait without bound. Any call or callback may end the start with a {@link
 * StartRefusedException}. The owner of the {@link EntryPort} makes all calls.
 */
public final class ClusterEntry {
    private final EntryConfig config;
    private final IdentityFiles directory;
    private final EntryPort port;
    private final Inbox inbox;
    private final StartCheck check;

    /** Whether the node has to join, whatever its directory says. */
    private boolean isUnlisted;

    /** The control plane's answer to a member whose disk was replaced. */
    private Optional<JoinAccepted> acceptance = Optional.empty();

    private Optional<ClusterFormation> formation = Optional.empty();

    /** The cluster that the node has entered. */
    public record Entered(InitialCluster initialCluster, KnownNodes nodes) {}

    public ClusterEntry(EntryConfig config, IdentityFiles directory, EntryPort port) {
        this.config = config;
        this.directory = directory;
        this.port = port;
        this.inbox = new Inbox(port);
        this.check = new StartCheck(config, directory, port);
    }

    /** Takes a message that another node has sent by {@link EntryPort#senderTo}. */
    public void onMessage(byte[] message) throws IOException {
        inbox.add(message);
    }

    /**
     * Continues once the node may begin an incarnation. Nothing is written before the start check
     * has passed.
     */
    public void check(Continuation then) throws IOException {
        if (config.flags().diskReplaced() && directory.isUnused()) {
            new DiskReplacement(config, directory, port, inbox, check)
                    .run(answer -> {
                        acceptance = answer;
                        then.run();
                    });
        } else {
            check.run(checkResult -> {
                isUnlisted = checkResult == StartCheckResult.UNLISTED;
                checkZoneAndRoles();
                then.run();
            });
        }
    }

    /** Checks the zone and the roles of a member. A joining node is not listed yet. */
    private void checkZoneAndRoles() throws IOException {
        Optional<NodeId> self = directory.identity().map(NodeIdentity::nodeId);
        Optional<InitialCluster> initialCluster = directory.initialCluster();
        if (self.isPresent() && initialCluster.isPresent() && !joins(directory, self.get())) {
            KnownNodes.open(directory.disk(), initialCluster.get())
                    .checkConfigOf(config, self.get());
        }
    }

    private boolean joins(IdentityFiles files, NodeId self) throws IOException {
        return config.flags().join() && (isUnlisted || ClusterJoin.isNeeded(config, files, self));
    }

    /**
     * Continues once the node belongs to a cluster.
     *
     * @param disk the directory, as the new incarnation writes to it
     */
    public void enter(Disk disk, StartingNode self, ResultHandler<Entered> then)
            throws IOException {
        IdentityFiles files = new IdentityFiles(disk);
        if (acceptance.isPresent()) {
            ClusterJoin.enter(files, acceptance.get());
        }
        if (joins(files, self.node())) {
            new ClusterJoin(config, files, port, inbox, check)
                    .run(self.node(), () -> form(files, self, then));
        } else {
            form(files, self, then);
        }
    }

    private void form(IdentityFiles files, StartingNode self, ResultHandler<Entered> then)
            throws IOException {
        ClusterFormation forming = new ClusterFormation(config, files, port, inbox, self);
        formation = Optional.of(forming);
        forming.await(
                check,
                initialCluster -> {
                    KnownNodes nodes = KnownNodes.open(files.disk(), initialCluster);
                    nodes.checkConfigOf(config, self.node());
                    then.accept(new Entered(initialCluster, nodes));
                });
    }

    /**
     * Answers the messages of other nodes from now on.
     *
     * @return the part to which the caller passes their start check requests
     */
    public StartResponder serve(Entered entered, MemberPort member) {
        StartResponder responder =
                new StartResponder(config, entered.initialCluster(), entered.nodes(), port, member);
        port.after(0, () -> formation.orElseThrow().serveWith(responder));
        return responder;
    }
}
