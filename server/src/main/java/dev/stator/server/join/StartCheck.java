package dev.stator.server.join;

import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.NodeList;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.replication.NodeId;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.directory.DataDirectory;
import dev.stator.server.directory.NodeFiles;
import dev.stator.server.formation.Genesis;
import dev.stator.server.formation.Inquiry;
import dev.stator.server.formation.Inquiry.Activity;
import dev.stator.server.formation.Inquiry.InCluster;
import dev.stator.server.launch.StartException;
import dev.stator.server.launch.StartFailure;
import dev.stator.server.rpc.HelloSender;
import dev.stator.storage.identity.NodeIdentity;
import dev.stator.storage.identity.OlderCopyException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the {@link Inquiry} of a starting node, and refuses the start by {@link StartRules}. An
 * unreachable node raises no objection, so the nodes of a cluster can start in any order.
 */
final class StartCheck implements Standing.Check {
    private static final Logger LOG = LoggerFactory.getLogger(StartCheck.class);

    /** A member asks at most this many nodes. One node that hears a namesake is enough. */
    private static final int ASKED_BY_MEMBER_MAX = 16;

    /** A node that hangs delays the start of a member by this time. */
    private static final long MEMBER_WAIT_MILLIS_MAX = 2_500;

    private static final long NEWCOMER_WAIT_MILLIS_MAX = 5_000;

    /**
     * A refusal must be confirmed after this time, because a newer list of nodes may be on its way.
     */
    private static final long CONFIRM_AFTER_MILLIS = 300;

    /** A silent connection times out within this many inquiries. */
    private static final int INQUIRIES_MAX = 6;

    private final NodeConfig config;
    private final DataDirectory directory;
    private final HelloSender sender;

    /** Whether a node closed the connection on the last inquiry, as earlier versions do. */
    private boolean isUnanswered;

    StartCheck(NodeConfig config, DataDirectory directory, HelloSender sender) {
        this.config = config;
        this.directory = directory;
        this.sender = sender;
    }

    @Override
    public Standing run() throws StartException, IOException, InterruptedException {
        Optional<NodeIdentity> identity = directory.identity();
        Optional<NodeId> node = identity.map(NodeFiles::nodeId);
        Optional<Genesis> genesis = directory.genesis();
        if (identity.isEmpty() || genesis.isEmpty()) {
            return judge(
                    new StartRules(config, node, Optional.empty(), directory.isUnused()),
                    configured());
        }
        NodeId self = node.orElseThrow();
        KnownNodes known = KnownNodes.open(directory.disk(), genesis.get());
        known.checkNameOf(config, self);
        NodeList nodes = known.present();
        boolean isListed = nodes.find(self).isPresent();
        if (isListed && identity.get().level() < FeatureLevel.START_INQUIRY) {
            return Standing.UNCHECKED;
        }
        StartRules.Membership membership =
                new StartRules.Membership(genesis.get().clusterId(), nodes.version(), isListed);
        return judge(
                new StartRules(config, node, Optional.of(membership), false),
                isListed ? askedByMember(nodes, self) : configured());
    }

    /** Returns the names of the other nodes of the configuration, by their addresses. */
    private Map<Endpoint, String> configured() {
        Map<Endpoint, String> others = new LinkedHashMap<>();
        config.nodes().forEach(other -> others.put(other.rpc(), other.name()));
        others.remove(config.self().rpc());
        return others;
    }

    /**
     * Returns the nodes that a member asks. Its own last address comes first: if this directory is
     * a copy, the original answers there.
     */
    private Map<Endpoint, String> askedByMember(NodeList nodes, NodeId self) {
        Map<Endpoint, String> all = new LinkedHashMap<>();
        nodes.find(self).ifPresent(own -> addListed(all, own));
        all.putAll(configured());
        nodes.nodes().forEach(other -> addListed(all, other));
        all.remove(config.self().rpc());
        all.keySet().retainAll(all.keySet().stream().limit(ASKED_BY_MEMBER_MAX).toList());
        return all;
    }

    private static void addListed(Map<Endpoint, String> all, ClusterNode listed) {
        if (!listed.rpc().isEmpty()) {
            all.putIfAbsent(Endpoint.parse(listed.rpc()), listed.name());
        }
    }

    private Standing judge(StartRules rules, Map<Endpoint, String> others)
            throws StartException, IOException, InterruptedException {
        List<InCluster> answers = askUntilCertain(rules, others);
        if (rules.refusal(answers).isPresent()) {
            Thread.sleep(CONFIRM_AFTER_MILLIS);
            List<InCluster> again = askUntilCertain(rules, others);
            answers = again.isEmpty() ? answers : again;
        }
        Optional<String> refusal = rules.refusal(answers);
        if (refusal.isPresent()) {
            throw new StartException(new StartFailure.NotInCluster(refusal.get()));
        }
        if (rules.membership().isPresent()) {
            refuseOlderCopy(rules, answers);
        }
        if (rules.ofOwnCluster(answers).isEmpty()) {
            return isUnanswered ? Standing.UNCHECKED : Standing.UNKNOWN;
        }
        return rules.isListed(answers) ? Standing.LISTED : Standing.UNLISTED;
    }

    /** The mark is the one trace of this refusal: the witness may be down at the next start. */
    private void refuseOlderCopy(StartRules rules, List<InCluster> answers) throws IOException {
        DataDirectory.checkNotForgetful(directory.disk());
        Optional<String> witness =
                directory.runs().flatMap(runs -> rules.witnessOfLaterRun(answers, runs));
        if (witness.isPresent()) {
            String reason =
                    "node '%s' has seen a start of this node that its directory does not record"
                            .formatted(witness.get());
            try {
                DataDirectory.markForgetful(directory.disk(), reason);
            } catch (IOException e) {
                LOG.error("the directory could not be marked as an older copy: {}", e.getMessage());
            }
            throw new OlderCopyException(reason);
        }
    }

    /**
     * Repeats the inquiry while a namesake is silent, because it may have lost power or may only
     * pause.
     */
    private List<InCluster> askUntilCertain(StartRules rules, Map<Endpoint, String> others)
            throws InterruptedException {
        long waitMillis =
                rules.membership().isPresent() ? MEMBER_WAIT_MILLIS_MAX : NEWCOMER_WAIT_MILLIS_MAX;
        for (int asked = 1; ; asked++) {
            List<InCluster> answers = ask(others, waitMillis);
            List<Activity> heard =
                    rules.ofOwnCluster(answers).stream().map(InCluster::activity).toList();
            if (heard.contains(Activity.RUNNING)
                    || !heard.contains(Activity.SILENT)
                    || asked == INQUIRIES_MAX) {
                return answers;
            }
        }
    }

    private List<InCluster> ask(Map<Endpoint, String> others, long waitMillis)
            throws InterruptedException {
        byte[] question = new Inquiry.Ask(config.name()).encode();
        List<CompletableFuture<Optional<byte[]>>> pending = new ArrayList<>();
        // A host name may be slow to resolve, which must not delay the other inquiries.
        others.forEach((address, name) ->
                pending.add(
                        CompletableFuture.supplyAsync(address::resolve, Thread::startVirtualThread)
                                .thenCompose(resolved -> sender.ask(name, resolved, question))));
        long untilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
        List<InCluster> answers = new ArrayList<>();
        isUnanswered = false;
        for (CompletableFuture<Optional<byte[]>> each : pending) {
            try {
                Optional<byte[]> answer =
                        each.get(untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                isUnanswered |= answer.isEmpty();
                if (answer.isPresent()
                        && Inquiry.decode(answer.get()) instanceof InCluster member) {
                    answers.add(member);
                }
            } catch (ExecutionException | TimeoutException unreachable) {
                LOG.debug("an inquiry has no answer: {}", unreachable.toString());
            } catch (MalformedEncodingException e) {
                LOG.warn("an answer that cannot be read: {}", e.getMessage());
            }
        }
        return answers;
    }
}
