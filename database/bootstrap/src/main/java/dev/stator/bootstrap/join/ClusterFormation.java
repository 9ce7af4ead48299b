package dev.stator.bootstrap.join;

import dev.stator.bootstrap.formation.DiskQuestion;
import dev.stator.bootstrap.formation.FormationProtocol;
import dev.stator.bootstrap.formation.Genesis;
import dev.stator.bootstrap.formation.Hello;
import dev.stator.bootstrap.formation.JoinMessage;
import dev.stator.bootstrap.join.EntryPort.Next;
import dev.stator.bootstrap.join.EntryPort.Step;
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
 * Runs the formation of a cluster for one node. Afterwards it answers the nodes that have not heard
 * that the cluster is formed, and passes the other messages to {@link Newcomers}.
 */
final class ClusterFormation {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterFormation.class);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final EntryConfig config;
    private final IdentityFiles files;
    private final EntryPort port;
    private final Inbox inbox;
    private final FormationProtocol protocol;
    private final Map<String, String> addresses = new LinkedHashMap<>();
    private Optional<Newcomers> newcomers = Optional.empty();
    private Optional<Genesis> toPersist = Optional.empty();
    private Optional<String> refusal = Optional.empty();
    private long tickAtNanos;
    private long toldAtNanos;

    ClusterFormation(
            EntryConfig config, IdentityFiles files, EntryPort port, Inbox inbox, Candidate self)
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
                        new FormationProtocol.Place(
                                config.name(),
                                self.node(),
                                zones,
                                list.toString(),
                                config.self().roles(),
                                self.shards()),
                        files.genesis(),
                        self.clusterId(),
                        new Effects());
    }

    private final class Effects implements FormationProtocol.Port {
        @Override
        public void send(String name, Hello hello) {
            String address = addresses.get(name);
            if (address != null) {
                port.senderTo(name, address).accept(hello.encode());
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
     * Continues once this node belongs to a cluster.
     *
     * @param check is repeated during the wait, because members that were down at first ignore a
     *     stranger's hellos
     */
    void await(Standing.Check check, Next<Genesis> then) throws IOException {
        inbox.clear();
        toldAtNanos = port.nanos();
        tickAtNanos = toldAtNanos;
        proceed(check, then);
    }

    private void proceed(Standing.Check check, Next<Genesis> then) throws IOException {
        Optional<Genesis> formed = protocol.formed();
        if (formed.isPresent()) {
            then.accept(formed.get());
            return;
        }
        // A tick causes several hellos, so a tick after each hello would multiply them.
        if (port.nanos() - tickAtNanos >= 0) {
            protocol.onTick();
            tickAtNanos = port.nanos() + TICK_NANOS;
        }
        inbox.poll(
                tickAtNanos - port.nanos(),
                hello -> {
                    if (hello.isPresent()) {
                        take(hello.get());
                    }
                    if (refusal.isPresent()) {
                        throw StartRefusedException.notInCluster(refusal.get());
                    }
                    checkIfDue(check, () -> proceed(check, then));
                });
    }

    private void checkIfDue(Standing.Check check, Step then) throws IOException {
        if (port.nanos() - toldAtNanos <= PATIENCE_NANOS) {
            then.run();
            return;
        }
        check.run(_ -> {
            toldAtNanos = port.nanos();
            LOG.info("waiting for all of {} to form a cluster", addresses.keySet());
            then.run();
        });
    }

    /** Answers all messages from now on. */
    void answerBy(Newcomers reception) throws IOException {
        newcomers = Optional.of(reception);
        inbox.take(message -> {
            take(message);
            answerBy(reception);
        });
    }

    private void take(byte[] message) throws IOException {
        try {
            answer(message);
        } catch (MalformedEncodingException e) {
            LOG.warn("a hello that cannot be read: {}", e.getMessage());
        }
        if (toPersist.isPresent()) {
            Genesis genesis = toPersist.get();
            toPersist = Optional.empty();
            files.store(genesis);
            protocol.onPersisted(genesis);
            LOG.info(
                    "node {} belongs to cluster {}; shards of each node: {}",
                    config.name(),
                    genesis.clusterId(),
                    genesis.shards());
        }
    }

    private void answer(byte[] message) {
        DiskQuestion question = DiskQuestion.decode(message).orElse(null);
        JoinMessage joining = JoinMessage.decode(message).orElse(null);
        if (question instanceof DiskQuestion.Ask ask) {
            newcomers.ifPresent(reception -> reception.answer(ask));
        } else if (joining instanceof JoinMessage.Ask(var node)) {
            newcomers.ifPresent(reception -> reception.join(node));
        } else if (question == null && joining == null) {
            protocol.onHello(Hello.decode(message));
        }
    }
}
