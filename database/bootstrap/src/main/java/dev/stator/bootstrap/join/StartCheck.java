package dev.stator.bootstrap.join;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.bootstrap.formation.StartCheckMessage;
import dev.stator.bootstrap.formation.StartCheckMessage.Activity;
import dev.stator.bootstrap.formation.StartCheckMessage.InCluster;
import dev.stator.bootstrap.identity.NodeIdentity;
import dev.stator.bootstrap.identity.StaleCopyException;
import dev.stator.bootstrap.join.EntryPort.Reply;
import dev.stator.bootstrap.join.EntryPort.ResultHandler;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.replication.NodeId;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks other nodes whether this node may start, before it writes to its directory. The check
 * catches a copied or stale directory, a name that is in use, and a directory of another cluster.
 * {@link StartRules} evaluates the answers. An unreachable node never causes a refusal, so the
 * nodes of a cluster can start in any order.
 */
final class StartCheck implements StartCheckResult.Check {
    private static final Logger LOG = LoggerFactory.getLogger(StartCheck.class);

    /**
     * A member asks at most this many nodes. One answer suffices to detect a running node of the
     * same name.
     */
    private static final int ASKED_BY_MEMBER_MAX = 16;

    /** A node that hangs delays the start of a member by this time. */
    private static final long MEMBER_WAIT_MILLIS_MAX = 2_500;

    private static final long JOINING_WAIT_MILLIS_MAX = 5_000;

    /**
     * A refusal must be confirmed after this time, because a newer list of nodes may be on its way.
     */
    private static final long CONFIRM_AFTER_MILLIS = 300;

    /** An unresponsive connection times out within this many attempts. */
    private static final int ATTEMPTS_MAX = 6;

    private final EntryConfig config;
    private final IdentityFiles directory;
    private final EntryPort port;

    /** Whether a node closed the connection on the last request, as earlier versions do. */
    private boolean isUnanswered;

    StartCheck(EntryConfig config, IdentityFiles directory, EntryPort port) {
        this.config = config;
        this.directory = directory;
        this.port = port;
    }

    @Override
    public void run(ResultHandler<StartCheckResult> then) throws IOException {
        Optional<NodeIdentity> identity = directory.identity();
        Optional<NodeId> node = identity.map(NodeIdentity::nodeId);
        Optional<InitialCluster> initialCluster = directory.initialCluster();
        if (identity.isEmpty() || initialCluster.isEmpty()) {
            evaluate(
                    new StartRules(config, node, Optional.empty(), directory.isUnused()),
                    configured(),
                    then);
            return;
        }
        NodeId self = node.orElseThrow();
        KnownNodes known = KnownNodes.open(directory.disk(), initialCluster.get());
        known.checkNameOf(config, self);
        NodeList nodes = known.current();
        boolean isListed = nodes.find(self).isPresent();
        if (isListed && identity.get().level() < FeatureLevel.START_CHECK) {
            then.accept(StartCheckResult.UNCHECKED);
            return;
        }
        StartRules.Membership membership =
                new StartRules.Membership(
                        initialCluster.get().clusterId(), nodes.version(), isListed);
        evaluate(
                new StartRules(config, node, Optional.of(membership), false),
                isListed ? askedByMember(nodes, self) : configured(),
                then);
    }

    /** Returns the names of the other nodes of the configuration, by their addresses. */
    private Map<String, String> configured() {
        Map<String, String> others = new LinkedHashMap<>();
        config.nodes().forEach(other -> others.put(other.rpc(), other.name()));
        others.remove(config.self().rpc());
        return others;
    }

    /**
     * Returns the nodes that a member asks. Its own last address comes first: if this directory is
     * a copy, the original answers there.
     */
    private Map<String, String> askedByMember(NodeList nodes, NodeId self) {
        Map<String, String> all = new LinkedHashMap<>();
        nodes.find(self).ifPresent(own -> addListed(all, own));
        all.putAll(configured());
        nodes.nodes().forEach(other -> addListed(all, other));
        all.remove(config.self().rpc());
        all.keySet().retainAll(all.keySet().stream().limit(ASKED_BY_MEMBER_MAX).toList());
        return all;
    }

    private static void addListed(Map<String, String> all, ClusterNode listed) {
        if (!listed.rpc().isEmpty()) {
            all.putIfAbsent(listed.rpc(), listed.name());
        }
    }

    private void evaluate(
            StartRules rules, Map<String, String> others, ResultHandler<StartCheckResult> then) {
        askUntilCertain(
                rules,
                others,
                1,
                answers -> {
                    if (rules.refusal(answers).isEmpty()) {
                        then.accept(resultOf(rules, answers));
                        return;
                    }
                    ResultHandler<List<InCluster>> confirmed =
                            again ->
                                    then.accept(resultOf(rules, again.isEmpty() ? answers : again));
                    port.after(
                            TimeUnit.MILLISECONDS.toNanos(CONFIRM_AFTER_MILLIS),
                            () -> askUntilCertain(rules, others, 1, confirmed));
                });
    }

    private StartCheckResult resultOf(StartRules rules, List<InCluster> answers)
            throws IOException {
        Optional<String> refusal = rules.refusal(answers);
        if (refusal.isPresent()) {
            throw StartRefusedException.notInCluster(refusal.get());
        }
        if (rules.membership().isPresent()) {
            refuseStaleCopy(rules, answers);
        }
        if (rules.ofOwnCluster(answers).isEmpty()) {
            return isUnanswered ? StartCheckResult.UNCHECKED : StartCheckResult.UNKNOWN;
        }
        return rules.isListed(answers) ? StartCheckResult.LISTED : StartCheckResult.UNLISTED;
    }

    /**
     * Refuses a stale copy and marks its directory, because the node that has detected it may be
     * down at the next start.
     */
    private void refuseStaleCopy(StartRules rules, List<InCluster> answers) throws IOException {
        directory.checkNotStaleCopy();
        Optional<String> reporter =
                directory
                        .incarnations()
                        .flatMap(history -> rules.reporterOfStaleCopy(answers, history));
        if (reporter.isPresent()) {
            String reason =
                    "node '%s' has seen a start of this node that its directory does not record"
                            .formatted(reporter.get());
            try {
                directory.markStaleCopy(reason);
            } catch (IOException e) {
                LOG.error("the directory could not be marked as a stale copy: {}", e.getMessage());
            }
            throw new StaleCopyException(reason);
        }
    }

    /**
     * Retries while the listed node of this name is unresponsive, because it may have lost power or
     * may only be paused.
     */
    private void askUntilCertain(
            StartRules rules,
            Map<String, String> others,
            int attempt,
            ResultHandler<List<InCluster>> then) {
        long waitMillis =
                rules.membership().isPresent() ? MEMBER_WAIT_MILLIS_MAX : JOINING_WAIT_MILLIS_MAX;
        ResultHandler<List<InCluster>> answered =
                answers -> {
                    List<Activity> activities =
                            rules.ofOwnCluster(answers).stream().map(InCluster::activity).toList();
                    if (activities.contains(Activity.RUNNING)
                            || !activities.contains(Activity.UNRESPONSIVE)
                            || attempt == ATTEMPTS_MAX) {
                        then.accept(answers);
                    } else {
                        askUntilCertain(rules, others, attempt + 1, then);
                    }
                };
        new Round(answered).ask(others, waitMillis);
    }

    /** One request to each node. It ends with the last reply, or when its time is up. */
    private final class Round {
        private final ResultHandler<List<InCluster>> then;

        /** The answers by the order in which the nodes were asked. */
        private final SortedMap<Integer, InCluster> answers = new TreeMap<>();

        private int pending;
        private boolean isOver;

        Round(ResultHandler<List<InCluster>> then) {
            this.then = then;
        }

        void ask(Map<String, String> others, long waitMillis) {
            byte[] request = new StartCheckMessage.Request(config.name()).encode();
            isUnanswered = false;
            others.forEach((address, name) -> {
                int index = pending++;
                port.ask(name, address, request, reply -> onReply(index, reply));
            });
            port.after(others.isEmpty() ? 0 : TimeUnit.MILLISECONDS.toNanos(waitMillis), this::end);
        }

        private void onReply(int index, Reply reply) throws IOException {
            if (isOver) {
                return;
            }
            switch (reply) {
                case Reply.Answer(var content) -> read(index, content.toArray());
                case Reply.HungUp() -> isUnanswered = true;
                case Reply.Unreachable(String reason) ->
                        LOG.debug("a start check request has no answer: {}", reason);
            }
            pending--;
            if (pending == 0) {
                end();
            }
        }

        private void read(int index, byte[] answer) {
            try {
                if (StartCheckMessage.decode(answer) instanceof InCluster member) {
                    answers.put(index, member);
                }
            } catch (MalformedEncodingException e) {
                LOG.warn("an answer that cannot be read: {}", e.getMessage());
            }
        }

        private void end() throws IOException {
            if (!isOver) {
                isOver = true;
                then.accept(List.copyOf(answers.values()));
            }
        }
    }
}
