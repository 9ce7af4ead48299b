package dev.stator.server.join;

import dev.stator.replication.NodeId;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.directory.DataDirectory;
import dev.stator.server.directory.NodeFiles;
import dev.stator.server.formation.Genesis;
import dev.stator.server.formation.JoinMessage;
import dev.stator.server.launch.StartException;
import dev.stator.server.rpc.HelloSender;
import dev.stator.server.rpc.RpcServer;
import dev.stator.storage.disk.Disk;
import java.io.IOException;
import java.util.Optional;

/**
 * Runs the steps by which a starting node enters a cluster. It first checks the start with the
 * other nodes. Then the node is a member already, refills a replaced disk, joins, or forms a
 * cluster with the others.
 */
public final class ClusterEntry {
    private final NodeConfig config;
    private final DataDirectory directory;
    private final RpcServer rpc;
    private final HelloSender hellos;
    private final StartCheck check;

    /** Whether the node has to join, whatever its directory says. */
    private boolean isUnlisted;

    /** The cluster that the node has entered, and the formation, which goes on answering hellos. */
    public record Entered(Genesis genesis, ClusterFormation formation) {}

    public ClusterEntry(
            NodeConfig config, DataDirectory directory, RpcServer rpc, HelloSender hellos) {
        this.config = config;
        this.directory = directory;
        this.rpc = rpc;
        this.hellos = hellos;
        this.check = new StartCheck(config, directory, hellos);
    }

    /** Begins a run in the directory. Nothing is written before the start has passed its check. */
    public NodeFiles openFiles() throws StartException, IOException, InterruptedException {
        Optional<JoinMessage.Welcome> welcome = Optional.empty();
        if (config.mayBeRefilled() && directory.isUnused()) {
            welcome = new DiskReplacement(config, directory, hellos, check).run(rpc);
        } else {
            isUnlisted = check.run() == Standing.UNLISTED;
            checkPlace();
        }
        NodeFiles files = NodeFiles.open(directory, config.self().roles().hostReplicas());
        if (welcome.isPresent()) {
            ClusterJoin.enter(files, welcome.get());
        }
        return files;
    }

    /** Checks the zone and the roles of a member. A node that joins has no place yet. */
    private void checkPlace() throws StartException, IOException {
        Optional<NodeId> self = directory.identity().map(NodeFiles::nodeId);
        Optional<Genesis> genesis = directory.genesis();
        if (self.isPresent() && genesis.isPresent() && !joins(directory.disk(), self.get())) {
            KnownNodes.open(directory.disk(), genesis.get()).checkPlaceOf(config, self.get());
        }
    }

    private boolean joins(Disk disk, NodeId self) throws IOException {
        return config.mayJoin() && (isUnlisted || ClusterJoin.isNeeded(config, disk, self));
    }

    /**
     * Waits, without bound, until the node belongs to a cluster.
     *
     * @param shards the largest number of shards that this node accepts for a new cluster
     */
    public Entered enter(NodeFiles files, int shards)
            throws StartException, IOException, InterruptedException {
        if (joins(files.disk(), files.nodeId())) {
            new ClusterJoin(config, files, hellos).run(rpc, check);
        }
        ClusterFormation formation = new ClusterFormation(config, files, hellos, shards);
        return new Entered(formation.await(rpc, check), formation);
    }
}
