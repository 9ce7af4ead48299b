package dev.stator.bootstrap.join;

import dev.stator.bootstrap.formation.Handshake;
import dev.stator.bootstrap.formation.JoinMessage;
import dev.stator.bootstrap.formation.JoinMessage.JoinAccepted;
import dev.stator.bootstrap.formation.ReplacementMessage;
import dev.stator.bootstrap.formation.ReplacementMessage.MemberInfo;
import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.bootstrap.identity.Replacement;
import dev.stator.bootstrap.join.EntryPort.ResultHandler;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.nodes.ClusterNode;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives an empty directory the identity of the member whose disk was lost, see {@link Replacement}.
 * Every other node has to report what it knows about the member, because a single node may know its
 * latest incarnation or group. Drained nodes, and those that have lost their disks too, are exempt
 * once the control plane has answered. There is nothing to rebuild if the other nodes belong to no
 * cluster yet, or do not know this node.
 *
 * <p>The configuration may list only some nodes, or nodes that are gone. So, once a node has
 * reported the member's identity, the member asks to join, and the control plane answers with the
 * list of nodes.
 */
final class DiskReplacement {
    private static final Logger LOG = LoggerFactory.getLogger(DiskReplacement.class);
    private static final long ASK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long LIST_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LOG_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * The rounds to wait for optional answers: from drained nodes, and after a node has reported
     * this one as unlisted.
     */
    private static final int ROUNDS_OF_GRACE = 10;

    /** The history of a member that has never contacted another node. */
    private static final IncarnationHistory INITIAL_HISTORY =
            new IncarnationHistory(1, List.of(0L));

    private final EntryConfig config;
    private final IdentityFiles directory;
    private final EntryPort port;
    private final Inbox inbox;
    private final StartCheckResult.Check check;
    private final SortedMap<String, MemberInfo> infos = new TreeMap<>();
    private final Set<String> unformed = new TreeSet<>();

    /** The nodes that have lost their disks too, and so know nothing about the member. */
    private final Set<String> emptied = new TreeSet<>();

    /**
     * The addresses of the other nodes by name. They come from the configuration until the control
     * plane answers.
     */
    private final SortedMap<String, List<String>> others = new TreeMap<>();

    private Optional<JoinAccepted> acceptance = Optional.empty();
    private long listAskedAtNanos;
    private long logAtNanos;
    private StartCheckResult checkResult = StartCheckResult.UNKNOWN;
    private int round;
    private int acceptedInRound;

    /** The round in which a node first reported this one as unlisted, or zero. */
    private int unlistedInRound;

    DiskReplacement(
            EntryConfig config,
            IdentityFiles directory,
            EntryPort port,
            Inbox inbox,
            StartCheckResult.Check check) {
        this.config = config;
        this.directory = directory;
        this.port = port;
        this.inbox = inbox;
        this.check = check;
        this.logAtNanos = port.nanos();
        this.listAskedAtNanos = logAtNanos - LIST_EVERY_NANOS;
        config.others().forEach(node -> others.put(node.name(), List.of(node.rpc())));
    }

    /**
     * Continues once all others have answered and the directory is prepared.
     *
     * @param then gets the control plane's answer; empty if the node was no member, or if the
     *     feature level allows no change of nodes
     */
    void run(ResultHandler<Optional<JoinAccepted>> then) throws IOException {
        inbox.clear();
        beginRound(then);
    }

    private void beginRound(ResultHandler<Optional<JoinAccepted>> then) throws IOException {
        boolean isDue = port.nanos() - logAtNanos >= 0;
        if (isDue
                || isAnswered()
                || (checkResult == StartCheckResult.UNKNOWN && !infos.isEmpty())) {
            check.run(found -> {
                checkResult = found;
                endOrAsk(isDue, then);
            });
        } else {
            endOrAsk(false, then);
        }
    }

    private void endOrAsk(boolean logsProgress, ResultHandler<Optional<JoinAccepted>> then)
            throws IOException {
        if (checkResult == StartCheckResult.LISTED || (!isAnswered() && isNew())) {
            then.accept(Optional.empty());
        } else if (isAnswered() && checkResult != StartCheckResult.UNKNOWN) {
            prepare(List.copyOf(infos.values()));
            then.accept(acceptance);
        } else {
            List<String> missing = missing();
            if (logsProgress) {
                logAtNanos = port.nanos() + (round == 0 ? LOG_EVERY_NANOS / 2 : LOG_EVERY_NANOS);
                logMissingAnswers(missing);
            }
            ask(missing);
            pollAnswers(port.nanos() + ASK_EVERY_NANOS, then);
        }
    }

    private void pollAnswers(long untilNanos, ResultHandler<Optional<JoinAccepted>> then)
            throws IOException {
        inbox.poll(
                untilNanos - port.nanos(),
                answer -> {
                    if (answer.isPresent()) {
                        onAnswer(answer.get());
                    }
                    if (answer.isPresent() && untilNanos - port.nanos() > 0) {
                        pollAnswers(untilNanos, then);
                    } else {
                        beginRound(then);
                    }
                });
    }

    private void logMissingAnswers(List<String> missing) {
        List<String> empty = missing.stream().filter(emptied::contains).toList();
        List<String> unresponsive =
                missing.stream().filter(name -> !emptied.contains(name)).toList();
        String path = config.directory();
        if (infos.isEmpty()) {
            LOG.info("{} was empty: asking {} which replicas it had", path, missing);
        } else if (acceptance.isEmpty() && !empty.isEmpty()) {
            LOG.error(
                    "node {} cannot be rebuilt: the data directories of {} are lost as well, and the control plane has no quorum."
                            + " Do not empty those of {}: they may hold the last copies."
                            + " Put one of the lost directories back as it was when its node last ran{}."
                            + " If they are lost for good, 'stator recover' reads the tables out of the remaining ones",
                    config.name(),
                    empty,
                    infos.keySet(),
                    unresponsive.isEmpty() ? "" : ", or start " + unresponsive);
        } else if (acceptance.isEmpty()) {
            LOG.warn(
                    "{} cannot be rebuilt while the control plane does not answer: start the nodes that are down{}",
                    path,
                    unresponsive.isEmpty() ? "" : "; no answer has come from " + unresponsive);
        } else {
            LOG.warn(
                    "{} cannot be rebuilt before {} have answered: start them, or drain those that are dead",
                    path,
                    unresponsive);
        }
    }

    /**
     * Asks the missing nodes, and one that has answered: its answer renews the list of nodes, in
     * which a missing node may be drained by now.
     */
    private void ask(List<String> missing) {
        round++;
        byte[] request = new ReplacementMessage.Request(config.name(), ownAddress()).encode();
        missing.forEach(name -> send(name, request));
        if (!infos.isEmpty()) {
            send(List.copyOf(infos.keySet()).get(Math.floorMod(round, infos.size())), request);
        }
    }

    /**
     * Asks for the list of nodes by a request to join. It asks only right after a node has
     * confirmed the membership, because a removed member would join again. It also waits for the
     * start check, because the request would take the address from a running node of the same name.
     */
    private void askForList(MemberInfo info) {
        if (info.level() >= FeatureLevel.NODES_JOIN
                && checkResult != StartCheckResult.UNKNOWN
                && unlistedInRound == 0
                && port.nanos() - listAskedAtNanos >= LIST_EVERY_NANOS) {
            listAskedAtNanos = port.nanos();
            String rack = info.level() >= FeatureLevel.PLACEMENT ? config.self().rack() : "";
            send(
                    info.name(),
                    new JoinMessage.Request(config.entryOf(info.node()).inRack(rack)).encode());
        }
    }

    private void send(String name, byte[] request) {
        List<String> addresses = others.getOrDefault(name, List.of());
        if (!addresses.isEmpty()) {
            port.senderTo(name, addresses.get(port.nextInt(addresses.size()))).accept(request);
        }
    }

    private boolean isAnswered() {
        boolean knowsNodes =
                acceptance.isPresent()
                        || infos.values().stream()
                                .allMatch(info -> info.level() < FeatureLevel.NODES_JOIN);
        return knowsNodes && !infos.isEmpty() && missing().stream().noneMatch(this::isWaitedFor);
    }

    /** Returns whether the node was no member of a cluster. */
    private boolean isNew() {
        return config.flags().join()
                ? unlistedInRound > 0 && round > unlistedInRound + ROUNDS_OF_GRACE
                : infos.isEmpty() && unformed.containsAll(missing());
    }

    /**
     * Returns the address to put into a request, or an empty string. The other nodes may not know a
     * joining node, or may have an old address. Some rounds omit the address, because earlier
     * versions cannot read a request that has one.
     */
    private String ownAddress() {
        boolean mayBeRead = acceptance.isPresent() || checkResult == StartCheckResult.UNLISTED;
        boolean sendsAddress = config.flags().join() || (mayBeRead && round % 2 == 0);
        return sendsAddress ? config.self().rpc() : "";
    }

    private List<String> missing() {
        return others.keySet().stream().filter(name -> !infos.containsKey(name)).toList();
    }

    /**
     * Returns whether a node's answer is needed. That of a drained node is not: an operator can
     * drain a dead node, but cannot always remove it before this node is back.
     */
    private boolean isWaitedFor(String name) {
        if (acceptance.isEmpty()) {
            return true;
        }
        boolean isDrained =
                acceptance.get().nodes().named(name).filter(ClusterNode::isDraining).isPresent();
        return !emptied.contains(name)
                && (!isDrained || round <= acceptedInRound + ROUNDS_OF_GRACE);
    }

    private void onAnswer(byte[] answer) throws StartRefusedException {
        try {
            ReplacementMessage message = ReplacementMessage.decode(answer).orElse(null);
            JoinMessage joining = JoinMessage.decode(answer).orElse(null);
            if (message instanceof MemberInfo info && others.containsKey(info.name())) {
                if (infos.isEmpty()) {
                    unlistedInRound = 0;
                }
                infos.put(info.name(), info);
                askForList(info);
            } else if (message instanceof ReplacementMessage.Request(String name, var _)) {
                unformed.add(name);
                emptied.add(name);
            } else if (message instanceof ReplacementMessage.Unlisted(String name)) {
                // A node that was down may not know yet that the member has joined.
                if ((infos.isEmpty() || infos.containsKey(name)) && unlistedInRound == 0) {
                    unlistedInRound = round;
                }
            } else if (joining instanceof JoinAccepted listed) {
                setNodes(listed);
            } else if (joining instanceof JoinMessage.Refused refused) {
                throw ClusterJoin.failure(refused);
            } else if (message == null && joining == null) {
                Handshake handshake = Handshake.decode(answer);
                if (handshake.initialCluster().isEmpty()) {
                    unformed.add(handshake.name());
                }
            }
        } catch (MalformedEncodingException e) {
            LOG.warn("an answer that cannot be read: {}", e.getMessage());
        }
    }

    private void setNodes(JoinAccepted listed) {
        if (acceptance.isEmpty() || listed.nodes().version() > acceptance.get().nodes().version()) {
            acceptance = Optional.of(listed);
            acceptedInRound = round;
            others.clear();
            listed.nodes()
                    .nodes()
                    .forEach(node -> others.put(node.name(), config.addressesOf(node)));
            others.remove(config.name());
        }
    }

    private void prepare(List<MemberInfo> all) throws IOException {
        MemberInfo first = all.getFirst();
        for (MemberInfo each : all) {
            if (!each.node().equals(first.node())) {
                throw StartRefusedException.notInCluster(
                        "nodes '%s' and '%s' belong to different clusters"
                                .formatted(first.name(), each.name()));
            }
            if (each.level() < FeatureLevel.DISKS_REPLACED) {
                throw new StartRefusedException(
                        StartRefusedException.Kind.FEATURE_LEVEL,
                        "rebuilding a replaced disk needs feature level %d, and node '%s' is at %d: finish the upgrade first"
                                .formatted(FeatureLevel.DISKS_REPLACED, each.name(), each.level()));
            }
        }
        IncarnationHistory lastIncarnation =
                all.stream()
                        .flatMap(info -> info.lastIncarnation().stream())
                        .max(Comparator.comparingLong(IncarnationHistory::incarnation))
                        .orElse(INITIAL_HISTORY);
        long lastGroup = all.stream().mapToLong(MemberInfo::lastGroup).max().orElseThrow();
        directory.deleteIdentity();
        UUID node = new UUID(first.node().high(), first.node().low());
        Replacement.prepare(directory.disk(), node, lastIncarnation, lastGroup);
        LOG.warn("{} was empty: it is rebuilt from the other nodes", config.directory());
    }
}
