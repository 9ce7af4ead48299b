package dev.stator.bootstrap.join;

import dev.stator.bootstrap.formation.Genesis;
import dev.stator.bootstrap.formation.JoinMessage;
import dev.stator.bootstrap.join.EntryPort.Step;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.replication.NodeId;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Joins a node to an existing cluster. Any member can pass the request to the control plane. */
final class ClusterJoin {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);
    private static final long ASK_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SAY_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final EntryConfig config;
    private final IdentityFiles files;
    private final EntryPort port;
    private final Inbox inbox;
    private final Standing.Check check;
    private long saidAtNanos;

    /**
     * @param check runs before each request, because the control plane accepts any zone
     */
    ClusterJoin(
            EntryConfig config,
            IdentityFiles files,
            EntryPort port,
            Inbox inbox,
            Standing.Check check) {
        this.config = config;
        this.files = files;
        this.port = port;
        this.inbox = inbox;
        this.check = check;
        this.saidAtNanos = port.nanos() - SAY_EVERY_NANOS;
    }

    /**
     * Returns whether the node has to join: it is in no cluster, or was removed from its cluster. A
     * node whose new roles would lose its replicas has to join too. Those roles are valid only
     * after a removal, of which the node may not have heard.
     */
    static boolean isNeeded(EntryConfig config, IdentityFiles files, NodeId self)
            throws IOException {
        Optional<Genesis> genesis = files.genesis();
        return genesis.isEmpty()
                || KnownNodes.open(files.disk(), genesis.get())
                        .present()
                        .find(self)
                        .filter(known -> !known.roles().loseReplicasAs(config.self().roles()))
                        .isEmpty();
    }

    /** Continues once a member has welcomed the node. */
    void run(NodeId self, Step then) throws IOException {
        inbox.clear();
        ask(new JoinMessage.Ask(config.entryOf(self)).encode(), then);
    }

    private void ask(byte[] request, Step then) throws IOException {
        if (port.nanos() - saidAtNanos >= SAY_EVERY_NANOS) {
            saidAtNanos = port.nanos();
            LOG.info("node {} asks to join the cluster", config.name());
        }
        check.run(standing -> {
            if (standing != Standing.UNKNOWN) {
                config.others()
                        .forEach(other -> port.senderTo(other.name(), other.rpc()).accept(request));
            }
            awaitAnswer(request, then);
        });
    }

    private void awaitAnswer(byte[] request, Step then) throws IOException {
        inbox.poll(
                ASK_EVERY_NANOS,
                received -> {
                    Optional<JoinMessage> answer = received.flatMap(ClusterJoin::read);
                    if (answer.isPresent()) {
                        take(answer.get());
                        then.run();
                    } else {
                        ask(request, then);
                    }
                });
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

    private void take(JoinMessage answer) throws IOException {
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
    private void refuseOtherCluster(JoinMessage.Welcome welcome) throws IOException {
        Optional<UUID> other =
                files.genesis()
                        .map(Genesis::clusterId)
                        .filter(own -> !own.equals(welcome.genesis().clusterId()));
        if (other.isPresent()) {
            throw StartRefusedException.notInCluster(
                    "the data directory %s belongs to cluster %s, but node '%s' to another one: drain and remove '%s' there, then start with an empty directory and --join"
                            .formatted(
                                    config.directory(),
                                    other.get(),
                                    welcome.name(),
                                    config.name()));
        }
    }

    static StartRefusedException failure(JoinMessage.Refused refused) {
        return StartRefusedException.notInCluster(
                "node '%s' answers: %s".formatted(refused.name(), refused.reason()));
    }

    /** Records the membership. The genesis is written last, so an interrupted start joins again. */
    static void enter(IdentityFiles files, JoinMessage.Welcome welcome) throws IOException {
        KnownNodes.begin(files.disk(), welcome.nodes());
        files.store(welcome.genesis());
    }
}
