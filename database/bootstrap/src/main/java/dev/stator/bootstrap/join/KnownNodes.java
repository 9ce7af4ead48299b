package dev.stator.bootstrap.join;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.replication.NodeId;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DurableFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest list of the cluster's nodes that this node has received. The list is stored in the
 * data directory, so that the node finds the others after a restart. It is thread-safe.
 */
public final class KnownNodes {
    private static final Logger LOG = LoggerFactory.getLogger(KnownNodes.class);

    private final DurableFile file;
    private volatile NodeList current;
    private Consumer<NodeList> listener = _ -> {};

    private KnownNodes(DurableFile file, NodeList current) {
        this.file = file;
        this.current = current;
    }

    /** Reads the stored list. Without one, the list holds the initial nodes. */
    public static KnownNodes open(Disk disk, InitialCluster initialCluster) throws IOException {
        DurableFile file = new DurableFile(disk, IdentityFiles.NODES_FILE);
        return new KnownNodes(
                file,
                file.read().map(NodeList::decode).orElse(new NodeList(0, initialCluster.nodes())));
    }

    /** Stores the first list of a node that has just joined. */
    static void begin(Disk disk, NodeList nodes) throws IOException {
        new DurableFile(disk, IdentityFiles.NODES_FILE).replace(nodes.encode());
    }

    /**
     * Refuses the start if the directory belongs to another or a removed node, or if the configured
     * zone or roles are not allowed for it.
     */
    void checkConfigOf(EntryConfig config, NodeId self) throws StartRefusedException {
        checkNameOf(config, self);
        Optional<ClusterNode> known = current.find(self);
        if (known.isEmpty()) {
            throw StartRefusedException.notInCluster(StartRules.removedNode(config.name()));
        }
        if (!known.get().zone().equals(config.self().zone())) {
            throw StartRefusedException.notInCluster(
                    StartRules.otherZone(known.get(), config.self().zone()));
        }
        checkRolesOf(config, known.get());
    }

    /** Refuses the start if the cluster knows the directory's node under another name. */
    void checkNameOf(EntryConfig config, NodeId self) throws StartRefusedException {
        Optional<String> name = nameOf(self).filter(listed -> !listed.equals(config.name()));
        if (name.isPresent()) {
            throw StartRefusedException.notInCluster(
                    "the data directory %s is that of node '%s', not of '%s': a node keeps its name, so correct the name or the directory"
                            .formatted(config.directory(), name.get(), config.name()));
        }
    }

    private void checkRolesOf(EntryConfig config, ClusterNode known) throws StartRefusedException {
        NodeRoles wanted = config.self().roles();
        if (known.roles().loseReplicasAs(wanted)) {
            throw StartRefusedException.notInCluster(
                    "node '%s' may have replicas, which the role %s cannot keep: start it with the role %s, then 'stator admin drain %s' and 'stator admin remove %s', and start it with --join"
                            .formatted(
                                    config.name(),
                                    wanted,
                                    known.roles(),
                                    config.name(),
                                    config.name()));
        }
        List<NodeRole> needed =
                current.rolesOnlyOf(known).stream().filter(role -> !wanted.has(role)).toList();
        if (!needed.isEmpty()) {
            throw StartRefusedException.notInCluster(
                    "node '%s' is the only one of the cluster with the role %s: start another one with it first"
                            .formatted(config.name(), new NodeRoles(needed)));
        }
    }

    public NodeList current() {
        return current;
    }

    public Optional<String> nameOf(NodeId node) {
        return current.find(node).map(ClusterNode::name);
    }

    /**
     * @param subscriber receives the present list at once, and then each change
     */
    public synchronized void subscribe(Consumer<NodeList> subscriber) {
        listener = subscriber;
        subscriber.accept(current);
    }

    /**
     * Takes a list from auto-admin unless it is outdated. A newer list blocks until it is on disk.
     */
    public void update(NodeList received) {
        if (received.version() > current.version()) {
            change(received);
        }
    }

    private synchronized void change(NodeList received) {
        if (received.version() <= current.version()) {
            return;
        }
        try {
            file.replace(received.encode());
        } catch (IOException e) {
            LOG.warn("the list of nodes could not be kept: {}", e.toString());
        }
        current = received;
        listener.accept(received);
    }
}
