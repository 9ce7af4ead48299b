package dev.stator.server.join;

import dev.stator.core.wire.ClusterNode;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.replication.NodeId;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.directory.DataDirectory;
import dev.stator.server.directory.NodeFiles;
import dev.stator.server.formation.DiskQuestion;
import dev.stator.server.formation.FormationProtocol;
import dev.stator.server.formation.Genesis;
import dev.stator.server.formation.Hello;
import dev.stator.server.formation.JoinMessage;
import dev.stator.server.launch.StartException;
import dev.stator.server.launch.StartFailure;
import dev.stator.server.rpc.HelloSender;
import dev.stator.server.rpc.RpcServer;
import dev.stator.storage.disk.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the formation of a cluster for one node. The starting thread runs it until the node belongs
 * to a cluster. After that, {@link #answerLater} answers the nodes that still ask.
 */
public final class ClusterFormation {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterFormation.class);
    private static final long TICK_MILLIS = 200;
    private static final long PATIENCE_MILLIS = 10_000;

    /** The bound of the queue of hellos. Further hellos are dropped, and their senders retry. */
    private static final int HELLOS_MAX = 256;

    private final NodeConfig config;
    private final NodeId self;
    private final DurableFile file;
    private final FormationProtocol protocol;
    private final HelloSender sender;
    private final Map<String, Endpoint> addresses = new LinkedHashMap<>();
    private final BlockingQueue<byte[]> hellos = new LinkedBlockingQueue<>(HELLOS_MAX);
    private Reception reception = new Reception() {};
    private Optional<Genesis> toPersist = Optional.empty();
    private Optional<String> refusal = Optional.empty();

    /**
     * @param shards the largest number of shards that this node accepts for a new cluster
     */
    ClusterFormation(NodeConfig config, NodeFiles files, HelloSender sender, int shards)
            throws IOException {
        this.config = config;
        this.self = files.nodeId();
        this.sender = sender;
        this.file = new DurableFile(files.disk(), DataDirectory.GENESIS_FILE);
        Map<String, String> zones = new LinkedHashMap<>();
        StringBuilder list = new StringBuilder();
        for (var node : config.nodes()) {
            zones.put(node.name(), node.zone());
            addresses.put(node.name(), node.rpc());
            list.append(list.isEmpty() ? "" : ", ")
                    .append(node.name())
                    .append(" (zone ")
                    .append(node.zone())
                    .append(") at ")
                    .append(node.rpc());
        }
        this.protocol =
                new FormationProtocol(
                        new FormationProtocol.Place(
                                config.name(),
                                self,
                                zones,
                                list.toString(),
                                config.self().roles(),
                                shards),
                        file.read().map(Genesis::decode),
                        UUID.randomUUID(),
                        new Port());
    }

    private final class Port implements FormationProtocol.Port {
        @Override
        public void send(String name, Hello hello) {
            Endpoint address = addresses.get(name);
            if (address
                    != null) { // The host name is resolved each time, because its DNS record may be
                // new.
                sender.send(name, address.resolve(), hello.encode());
            }
        }

        @Override
        public void persist(Genesis genesis) {
            toPersist = Optional.of(genesis);
        }

        @Override
        public void refused(String reason) {
            refusal = Optional.of(reason);
        }
    }

    /**
     * Waits, without bound, until this node belongs to a cluster.
     *
     * @param check is repeated during the wait, because members that were down at first ignore a
     *     stranger's hellos
     */
    Genesis await(RpcServer server, Standing.Check check)
            throws StartException, IOException, InterruptedException {
        server.onHello(hellos::offer);
        long toldAt = System.nanoTime();
        long tickAt = toldAt;
        while (protocol.formed().isEmpty()) {
            // A tick causes several hellos, so a tick after each hello would multiply them.
            if (System.nanoTime() - tickAt >= 0) {
                protocol.onTick();
                tickAt = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS);
            }
            take(hellos.poll(tickAt - System.nanoTime(), TimeUnit.NANOSECONDS));
            if (refusal.isPresent()) {
                throw new StartException(new StartFailure.NotInCluster(refusal.get()));
            }
            if (System.nanoTime() - toldAt > TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS)) {
                var _ = check.run();
                toldAt = System.nanoTime();
                LOG.info("waiting for all of {} to form a cluster", addresses.keySet());
            }
        }
        return protocol.formed().orElseThrow();
    }

    private void take(byte @Nullable [] hello) throws IOException {
        if (hello != null) {
            try {
                answer(hello);
            } catch (MalformedEncodingException | ConfigException e) {
                LOG.warn("a hello that cannot be read: {}", e.getMessage());
            }
        }
        if (toPersist.isPresent()) {
            Genesis genesis = toPersist.get();
            toPersist = Optional.empty();
            file.replace(genesis.encode());
            protocol.onPersisted(genesis);
            LOG.info(
                    "node {} belongs to cluster {}; shards of each node: {}",
                    config.name(),
                    genesis.clusterId(),
                    genesis.shards());
        }
    }

    private void answer(byte[] hello) {
        DiskQuestion question = DiskQuestion.decode(hello).orElse(null);
        JoinMessage joining = JoinMessage.decode(hello).orElse(null);
        if (question instanceof DiskQuestion.Ask ask) {
            answer(ask);
        } else if (joining instanceof JoinMessage.Ask(var node)) {
            InetSocketAddress address = Endpoint.parse(node.rpc()).resolve();
            reception.join(node, answer -> sender.send(node.name(), address, answer.encode()));
        } else if (question == null && joining == null) {
            protocol.onHello(Hello.decode(hello));
        }
    }

    private void answer(DiskQuestion.Ask ask) {
        String name = ask.name();
        Optional<InetSocketAddress> told =
                ask.rpc().isEmpty()
                        ? Optional.empty()
                        : Optional.of(Endpoint.parse(ask.rpc()).resolve());
        if (reception.isStranger(name)) {
            told.ifPresent(address ->
                    sender.send(name, address, new DiskQuestion.Stranger(config.name()).encode()));
        } else {
            reception
                    .tellOf(name)
                    .ifPresent(tell ->
                            sender.send(
                                    name,
                                    told.orElseGet(() -> reception.addressOf(name)),
                                    tell.encode()));
        }
    }

    /** Answers nodes that want to join or to refill a disk. The defaults apply during the start. */
    public interface Reception {
        /** Returns whether the cluster has no node of that name. */
        default boolean isStranger(String name) {
            return false;
        }

        /** Returns what this node knows about the named member, whose disk was replaced. */
        default Optional<DiskQuestion.Tell> tellOf(String name) {
            return Optional.empty();
        }

        /** Returns the address of a member for which {@link #tellOf} has an answer. */
        default InetSocketAddress addressOf(String name) {
            throw new IllegalArgumentException("not a member: " + name);
        }

        /**
         * Asks the control plane to add a node to the cluster.
         *
         * @param answer is called at most once, on any thread; without an answer the node retries
         */
        default void join(ClusterNode node, Consumer<JoinMessage> answer) {}
    }

    /**
     * Goes on answering hellos, on a thread of its own, for nodes that did not hear that the
     * cluster is formed.
     */
    public Thread answerLater(Reception ofOthers) {
        reception = ofOthers;
        return Thread.ofPlatform()
                .daemon()
                .name("formation")
                .start(() -> {
                    try {
                        while (true) {
                            take(hellos.take());
                        }
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }
}
