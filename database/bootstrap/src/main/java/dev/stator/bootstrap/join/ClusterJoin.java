package dev.stator.bootstrap.join;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.bootstrap.formation.JoinMessage;
import dev.stator.bootstrap.join.EntryPort.Continuation;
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
    private static final long LOG_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final EntryConfig config;
    private final IdentityFiles files;
    private final EntryPort port;
    private final Inbox inbox;
    private final StartCheckResult.Check check;
    private long loggedAtNanos;

    /**
     * @param check runs before each request, because the control plane accepts any zone
     */
    ClusterJoin(
            EntryConfig config,
            IdentityFiles files,
            EntryPort port,
            Inbox inbox,
            StartCheckResult.Check check) {
        this.config = config;
        this.files = files;
        this.port = port;
        this.inbox = inbox;
        this.check = check;
        this.loggedAtNanos = port.nanos() - LOG_EVERY_NANOS;
    }

    /**
     * Returns whether the node has to join: it is in no cluster, or was removed from its cluster. A
     * node whose new roles would lose its replicas has to join too. Those roles are valid only
     * after a removal, of which the node may not know.
     */
    static boolean isNeeded(EntryConfig config, IdentityFiles files, NodeId self)
            throws IOException {
        Optional<InitialCluster> initialCluster = files.initialCluster();
        return initialCluster.isEmpty()
                || KnownNodes.open(files.disk(), initialCluster.get())
                        .current()
                        .find(self)
                        .filter(known -> !known.roles().loseReplicasAs(config.self().roles()))
                        .isEmpty();
    }

    /** Continues once a member has accepted the node. */
    void run(NodeId self, Continuation then) throws IOException {
        inbox.clear();
        ask(new JoinMessage.Request(config.entryOf(self)).encode(), then);
    }

    private void ask(byte[] request, Continuation then) throws IOException {
        if (port.nanos() - loggedAtNanos >= LOG_EVERY_NANOS) {
            loggedAtNanos = port.nanos();
            LOG.info("node {} asks to join the cluster", config.name());
        }
        check.run(checkResult -> {
            if (checkResult != StartCheckResult.UNKNOWN) {
                config.others()
                        .forEach(other -> port.senderTo(other.name(), other.rpc()).accept(request));
            }
            awaitAnswer(request, then);
        });
    }

    private void awaitAnswer(byte[] request, Continuation then) throws IOException {
        inbox.poll(
                ASK_EVERY_NANOS,
                received -> {
                    Optional<JoinMessage> answer = received.flatMap(ClusterJoin::read);
                    if (answer.isPresent()) {
                        onAnswer(answer.get());
                        then.run();
                    } else {
                        ask(request, then);
                    }
                });
    }

    private static Optional<JoinMessage> read(byte[] received) {
        try {
            return JoinMessage.decode(received)
                    .filter(message -> !(message instanceof JoinMessage.Request));
        } catch (MalformedEncodingException e) {
            LOG.warn("an answer that cannot be read: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private void onAnswer(JoinMessage answer) throws IOException {
        if (answer instanceof JoinMessage.Refused refused) {
            throw failure(refused);
        }
        if (answer instanceof JoinMessage.JoinAccepted acceptance) {
            refuseOtherCluster(acceptance);
            enter(files, acceptance);
            LOG.info(
                    "node {} has joined cluster {} by way of {}",
                    config.name(),
                    acceptance.initialCluster().clusterId(),
                    acceptance.name());
        }
    }

    /** Refuses a directory of another cluster, because the group ids of two clusters collide. */
    private void refuseOtherCluster(JoinMessage.JoinAccepted acceptance) throws IOException {
        Optional<UUID> other =
                files.initialCluster()
                        .map(InitialCluster::clusterId)
                        .filter(own -> !own.equals(acceptance.initialCluster().clusterId()));
        if (other.isPresent()) {
            throw StartRefusedException.notInCluster(
                    "the data directory %s belongs to cluster %s, but node '%s' to another one: drain and remove '%s' there, then start with an empty directory and --join"
                            .formatted(
                                    config.directory(),
                                    other.get(),
                                    acceptance.name(),
                                    config.name()));
        }
    }

    static StartRefusedException failure(JoinMessage.Refused refused) {
        return StartRefusedException.notInCluster(
                "node '%s' answers: %s".formatted(refused.name(), refused.reason()));
    }

    /**
     * Records the membership. The initial cluster is written last, so an interrupted start joins
     * again.
     */
    static void enter(IdentityFiles files, JoinMessage.JoinAccepted acceptance) throws IOException {
        KnownNodes.begin(files.disk(), acceptance.nodes());
        files.store(acceptance.initialCluster());
    }
}
