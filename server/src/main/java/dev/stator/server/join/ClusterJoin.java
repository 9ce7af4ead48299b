package dev.stator.server.join;

import dev.stator.core.wire.ClusterNode;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.replication.NodeId;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.directory.DataDirectory;
import dev.stator.server.directory.NodeFiles;
import dev.stator.server.formation.Genesis;
import dev.stator.server.formation.JoinMessage;
import dev.stator.server.launch.StartException;
import dev.stator.server.launch.StartFailure;
import dev.stator.server.rpc.HelloSender;
import dev.stator.server.rpc.RpcServer;
import dev.stator.storage.disk.Disk;
import dev.stator.storage.disk.DurableFile;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Joins a node to an existing cluster. Any member can pass the request to the control plane. */
public final class ClusterJoin {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);
    private static final long ASK_EVERY_MILLIS = 1_000;
    private static final long SAY_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int ANSWERS_MAX = 256;

    private final NodeConfig config;
    private final NodeFiles files;
    private final HelloSender sender;
    private final BlockingQueue<byte[]> answers = new LinkedBlockingQueue<>(ANSWERS_MAX);

    ClusterJoin(NodeConfig config, NodeFiles files, HelloSender sender) {
        this.config = config;
        this.files = files;
        this.sender = sender;
    }

    /**
     * Returns whether the node has to join: it is in no cluster, or was removed from its cluster. A
     * node whose new roles would lose its replicas has to join too. Those roles are valid only
     * after a removal, of which the node may not have heard.
     */
    static boolean isNeeded(NodeConfig config, Disk disk, NodeId self) throws IOException {
        Optional<byte[]> genesis = new DurableFile(disk, DataDirectory.GENESIS_FILE).read();
        return genesis.isEmpty()
                || KnownNodes.open(disk, Genesis.decode(genesis.get()))
                        .present()
                        .find(self)
                        .filter(known -> !known.roles().loseReplicasAs(config.self().roles()))
                        .isEmpty();
    }

    /**
     * Waits, without bound, until a member has answered.
     *
     * @param check runs before each request, because the control plane accepts any zone
     */
    void run(RpcServer server, Standing.Check check)
            throws StartException, IOException, InterruptedException {
        server.onHello(answers::offer);
        byte[] ask = new JoinMessage.Ask(self(config, files.nodeId())).encode();
        long saidAt = System.nanoTime() - SAY_EVERY_NANOS;
        Optional<JoinMessage> answer = Optional.empty();
        while (answer.isEmpty()) {
            if (System.nanoTime() - saidAt >= SAY_EVERY_NANOS) {
                saidAt = System.nanoTime();
                LOG.info("node {} asks to join the cluster", config.name());
            }
            boolean mayAsk = check.run() != Standing.UNKNOWN;
            for (var other : config.nodes()) {
                if (mayAsk && !other.name().equals(config.name())) {
                    sender.send(other.name(), other.rpc().resolve(), ask);
                }
            }
            byte[] received = answers.poll(ASK_EVERY_MILLIS, TimeUnit.MILLISECONDS);
            answer = received == null ? Optional.empty() : read(received);
        }
        take(answer.get());
    }

    /**
     * Returns this node's entry for the list of nodes. The rack is added later, if the feature
     * level allows it.
     */
    public static ClusterNode self(NodeConfig config, NodeId node) {
        return new ClusterNode(
                node,
                config.self().zone(),
                config.name(),
                config.self().rpc().toString(),
                false,
                config.self().roles());
    }

    private static Optional<JoinMessage> read(byte[] received) {
        try {
            return JoinMessage.decode(received)
                    .filter(message -> !(message instanceof JoinMessage.Ask));
        } catch (MalformedEncodingException e) {
            LOG.warn("an answer that cannot be read: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private void take(JoinMessage answer) throws StartException, IOException {
        if (answer instanceof JoinMessage.Refused refused) {
            throw failure(refused);
        }
        if (answer instanceof JoinMessage.Welcome welcome) {
            refuseOtherCluster(welcome);
            enter(files, welcome);
            LOG.info(
                    "node {} has joined cluster {} by way of {}",
                    config.name(),
                    welcome.genesis().clusterId(),
                    welcome.name());
        }
    }

    /** Refuses a directory of another cluster, because the group ids of two clusters collide. */
    private void refuseOtherCluster(JoinMessage.Welcome welcome)
            throws StartException, IOException {
        Optional<UUID> other =
                new DurableFile(files.disk(), DataDirectory.GENESIS_FILE)
                        .read()
                        .map(genesis -> Genesis.decode(genesis).clusterId())
                        .filter(own -> !own.equals(welcome.genesis().clusterId()));
        if (other.isPresent()) {
            throw new StartException(
                    new StartFailure.NotInCluster(
                            "the data directory %s belongs to cluster %s, but node '%s' to another one: drain and remove '%s' there, then start with an empty directory and --join"
                                    .formatted(
                                            config.self().dataDir(),
                                            other.get(),
                                            welcome.name(),
                                            config.name())));
        }
    }

    static StartException failure(JoinMessage.Refused refused) {
        return new StartException(
                new StartFailure.NotInCluster(
                        "node '%s' answers: %s".formatted(refused.name(), refused.reason())));
    }

    /** Records the membership. The genesis is written last, so an interrupted start joins again. */
    static void enter(NodeFiles files, JoinMessage.Welcome welcome) throws IOException {
        KnownNodes.begin(files.disk(), welcome.nodes());
        new DurableFile(files.disk(), DataDirectory.GENESIS_FILE)
                .replace(welcome.genesis().encode());
    }
}
