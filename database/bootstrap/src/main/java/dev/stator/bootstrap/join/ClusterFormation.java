package dev.stator.bootstrap.join;

import dev.stator.bootstrap.formation.FormationProtocol;
import dev.stator.bootstrap.formation.Handshake;
import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.bootstrap.formation.JoinMessage;
import dev.stator.bootstrap.formation.ReplacementMessage;
import dev.stator.bootstrap.join.EntryPort.Continuation;
import dev.stator.bootstrap.join.EntryPort.ResultHandler;
import dev.stator.model.codec.MalformedEncodingException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the formation of a cluster for one node. Afterwards it answers the nodes that do not know
 * yet that the cluster is formed, and passes the other messages to {@link StartResponder}.
 */
final class ClusterFormation {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterFormation.class);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final EntryConfig config;
    private final IdentityFiles files;
    private final EntryPort port;
    private final Inbox inbox;
    private final FormationProtocol protocol;
    private final Map<String, String> addresses = new LinkedHashMap<>();
    private Optional<StartResponder> responder = Optional.empty();
    private Optional<InitialCluster> toPersist = Optional.empty();
    private Optional<String> refusal = Optional.empty();
    private long tickAtNanos;
    private long checkedAtNanos;

    ClusterFormation(
            EntryConfig config, IdentityFiles files, EntryPort port, Inbox inbox, StartingNode self)
            throws IOException {
        this.config = config;
        this.files = files;
        this.port = port;
        this.inbox = inbox;
        Map<String, String> zones = new LinkedHashMap<>();
        StringJoiner list = new StringJoiner(", ");
        for (EntryConfig.Node node : config.nodes()) {
            zones.put(node.name(), node.zone());
            addresses.put(node.name(), node.rpc());
            list.add(node.name() + " (zone " + node.zone() + ") at " + node.rpc());
        }
        this.protocol =
                new FormationProtocol(
                        new FormationProtocol.Config(
                                config.name(),
                                self.node(),
                                zones,
                                list.toString(),
                                config.self().roles(),
                                self.shards()),
                        files.initialCluster(),
                        self.clusterId(),
                        new Effects());
    }

    private final class Effects implements FormationProtocol.Port {
        @Override
        public void send(String name, Handshake handshake) {
            String address = addresses.get(name);
            if (address != null) {
                port.senderTo(name, address).accept(handshake.encode());
            }
        }

        @Override
        public void persist(InitialCluster initialCluster) {
            toPersist = Optional.of(initialCluster);
        }

        @Override
        public void refused(String reason) {
            refusal = Optional.of(reason);
        }
    }

    /**
     * Continues once this node belongs to a cluster.
     *
     * @param check is repeated during the wait, because members that were down at first ignore an
     *     unlisted node's handshakes
     */
    void await(StartCheckResult.Check check, ResultHandler<InitialCluster> then)
            throws IOException {
        inbox.clear();
        checkedAtNanos = port.nanos();
        tickAtNanos = checkedAtNanos;
        proceed(check, then);
    }

    private void proceed(StartCheckResult.Check check, ResultHandler<InitialCluster> then)
            throws IOException {
        Optional<InitialCluster> formed = protocol.formed();
        if (formed.isPresent()) {
            then.accept(formed.get());
            return;
        }
        // A tick causes several handshakes, so a tick after each handshake would multiply them.
        if (port.nanos() - tickAtNanos >= 0) {
            protocol.onTick();
            tickAtNanos = port.nanos() + TICK_NANOS;
        }
        inbox.poll(
                tickAtNanos - port.nanos(),
                handshake -> {
                    if (handshake.isPresent()) {
                        handle(handshake.get());
                    }
                    if (refusal.isPresent()) {
                        throw StartRefusedException.notInCluster(refusal.get());
                    }
                    checkIfDue(check, () -> proceed(check, then));
                });
    }

    private void checkIfDue(StartCheckResult.Check check, Continuation then) throws IOException {
        if (port.nanos() - checkedAtNanos <= RECHECK_NANOS) {
            then.run();
            return;
        }
        check.run(_ -> {
            checkedAtNanos = port.nanos();
            LOG.info("waiting for all of {} to form a cluster", addresses.keySet());
            then.run();
        });
    }

    /** Answers all messages from now on. */
    void serveWith(StartResponder handler) throws IOException {
        responder = Optional.of(handler);
        inbox.take(message -> {
            handle(message);
            serveWith(handler);
        });
    }

    private void handle(byte[] message) throws IOException {
        try {
            answer(message);
        } catch (MalformedEncodingException e) {
            LOG.warn("a handshake that cannot be read: {}", e.getMessage());
        }
        if (toPersist.isPresent()) {
            InitialCluster initialCluster = toPersist.get();
            toPersist = Optional.empty();
            files.store(initialCluster);
            protocol.onPersisted(initialCluster);
            LOG.info(
                    "node {} belongs to cluster {}; shards of each node: {}",
                    config.name(),
                    initialCluster.clusterId(),
                    initialCluster.shards());
        }
    }

    private void answer(byte[] message) {
        ReplacementMessage decoded = ReplacementMessage.decode(message).orElse(null);
        JoinMessage joining = JoinMessage.decode(message).orElse(null);
        if (decoded instanceof ReplacementMessage.Request replacement) {
            responder.ifPresent(handler -> handler.answer(replacement));
        } else if (joining instanceof JoinMessage.Request(var node)) {
            responder.ifPresent(handler -> handler.join(node));
        } else if (decoded == null && joining == null) {
            protocol.onHandshake(Handshake.decode(message));
        }
    }
}
