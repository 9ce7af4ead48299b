package dev.stator.bootstrap.join;

import dev.stator.bootstrap.formation.DiskQuestion;
import dev.stator.bootstrap.formation.DiskQuestion.Tell;
import dev.stator.bootstrap.formation.Hello;
import dev.stator.bootstrap.formation.JoinMessage;
import dev.stator.bootstrap.formation.JoinMessage.Welcome;
import dev.stator.bootstrap.identity.Replacement;
import dev.stator.bootstrap.identity.RunHistory;
import dev.stator.bootstrap.join.EntryPort.Next;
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
 * latest run or group. There is nothing to refill if the other nodes belong to no cluster yet, or
 * do not know this node.
 *
 * <p>The configuration may list only some nodes, or nodes that are gone. So, once a node has
 * reported the member's identity, the member asks to join, and the control plane answers with the
 * list of nodes.
 */
final class DiskReplacement {
    private static final Logger LOG = LoggerFactory.getLogger(DiskReplacement.class);
    private static final long ASK_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long LIST_EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SAY_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * The rounds to wait for optional answers: from drained nodes, and after a node has called this
     * one a stranger.
     */
    private static final int ROUNDS_OF_GRACE = 10;

    /** The run history of a member that no node has heard from. */
    private static final RunHistory UNHEARD = new RunHistory(1, List.of(0L));

    private final EntryConfig config;
    private final IdentityFiles directory;
    private final EntryPort port;
    private final Inbox inbox;
    private final Standing.Check check;
    private final SortedMap<String, Tell> told = new TreeMap<>();
    private final Set<String> unformed = new TreeSet<>();

    /** The nodes that have lost their disks too, and so know nothing about the member. */
    private final Set<String> emptied = new TreeSet<>();

    /**
     * The addresses of the other nodes by name. They come from the configuration until the control
     * plane answers.
     */
    private final SortedMap<String, List<String>> others = new TreeMap<>();

    private Optional<Welcome> welcome = Optional.empty();
    private long listAskedAtNanos;
    private long sayAtNanos;
    private Standing standing = Standing.UNKNOWN;
    private int round;
    private int welcomedInRound;

    /** The round in which a node first called this one a stranger, or zero. */
    private int strangerInRound;

    DiskReplacement(
            EntryConfig config,
            IdentityFiles directory,
            EntryPort port,
            Inbox inbox,
            Standing.Check check) {
        this.config = config;
        this.directory = directory;
        this.port = port;
        this.inbox = inbox;
        this.check = check;
        this.sayAtNanos = port.nanos();
        this.listAskedAtNanos = sayAtNanos - LIST_EVERY_NANOS;
        config.others().forEach(node -> others.put(node.name(), List.of(node.rpc())));
    }

    /**
     * Continues once all others have answered and the directory is prepared.
     *
     * @param then gets the control plane's answer; empty if the node was no member, or if the
     *     feature level allows no change of nodes
     */
    void run(Next<Optional<Welcome>> then) throws IOException {
        inbox.clear();
        beginRound(then);
    }

    private void beginRound(Next<Optional<Welcome>> then) throws IOException {
        boolean isDue = port.nanos() - sayAtNanos >= 0;
        if (isDue || isAnswered() || (standing == Standing.UNKNOWN && !told.isEmpty())) {
            check.run(found -> {
                standing = found;
                endOrAsk(isDue, then);
            });
        } else {
            endOrAsk(false, then);
        }
    }

    private void endOrAsk(boolean tellsOperator, Next<Optional<Welcome>> then) throws IOException {
        if (standing == Standing.LISTED || (!isAnswered() && isNew())) {
            then.accept(Optional.empty());
        } else if (isAnswered() && standing != Standing.UNKNOWN) {
            prepare(List.copyOf(told.values()));
            then.accept(welcome);
        } else {
            List<String> missing = missing();
            if (tellsOperator) {
                sayAtNanos = port.nanos() + (round == 0 ? SAY_EVERY_NANOS / 2 : SAY_EVERY_NANOS);
                sayWhatIsAwaited(missing);
            }
            ask(missing);
            takeAnswers(port.nanos() + ASK_EVERY_NANOS, then);
        }
    }

    private void takeAnswers(long untilNanos, Next<Optional<Welcome>> then) throws IOException {
        inbox.poll(
                untilNanos - port.nanos(),
                answer -> {
                    if (answer.isPresent()) {
                        take(answer.get());
                    }
                    if (answer.isPresent() && untilNanos - port.nanos() > 0) {
                        takeAnswers(untilNanos, then);
                    } else {
                        beginRound(then);
                    }
                });
    }

    private void sayWhatIsAwaited(List<String> missing) {
        List<String> empty = missing.stream().filter(emptied::contains).toList();
        List<String> silent = missing.stream().filter(name -> !emptied.contains(name)).toList();
        String path = config.directory();
        if (told.isEmpty()) {
            LOG.info("{} was empty: asking {} which replicas it had", path, missing);
        } else if (welcome.isEmpty() && !empty.isEmpty()) {
            LOG.error(
                    "node {} cannot be rebuilt: the data directories of {} are lost as well, and the control plane has no quorum."
                            + " Do not empty those of {}: they may hold the last copies."
                            + " Put one of the lost directories back as it was when its node last ran{}."
                            + " If they are lost for good, 'stator recover' reads the tables out of the remaining ones",
                    config.name(),
                    empty,
                    told.keySet(),
                    silent.isEmpty() ? "" : ", or start " + silent);
        } else if (welcome.isEmpty()) {
            LOG.warn(
                    "{} cannot be rebuilt while the control plane does not answer: start the nodes that are down{}",
                    path,
                    silent.isEmpty() ? "" : "; no answer has come from " + silent);
        } else {
            LOG.warn(
                    "{} cannot be rebuilt before {} have answered: start them, or drain those that are dead",
                    path,
                    silent);
        }
    }

    /**
     * Asks the missing nodes, and one that has answered: its answer renews the list of nodes, in
     * which a missing node may be drained by now.
     */
    private void ask(List<String> missing) {
        round++;
        byte[] question = new DiskQuestion.Ask(config.name(), ownAddress()).encode();
        missing.forEach(name -> send(name, question));
        if (!told.isEmpty()) {
            send(List.copyOf(told.keySet()).get(Math.floorMod(round, told.size())), question);
        }
    }

    /**
     * Asks for the list of nodes by a request to join. It asks only right after a node has
     * confirmed the membership, because a removed member would join again. It also waits for the
     * start check, because the request would take the address from a running namesake.
     */
    private void askForList(Tell tell) {
        if (tell.level() >= FeatureLevel.NODES_JOIN
                && standing != Standing.UNKNOWN
                && strangerInRound == 0
                && port.nanos() - listAskedAtNanos >= LIST_EVERY_NANOS) {
            listAskedAtNanos = port.nanos();
            String rack = tell.level() >= FeatureLevel.PLACEMENT ? config.self().rack() : "";
            send(
                    tell.name(),
                    new JoinMessage.Ask(config.entryOf(tell.node()).inRack(rack)).encode());
        }
    }

    private void send(String name, byte[] question) {
        List<String> addresses = others.getOrDefault(name, List.of());
        if (!addresses.isEmpty()) {
            port.senderTo(name, addresses.get(port.nextInt(addresses.size()))).accept(question);
        }
    }

    private boolean isAnswered() {
        boolean knowsNodes =
                welcome.isPresent()
                        || told.values().stream()
                                .allMatch(tell -> tell.level() < FeatureLevel.NODES_JOIN);
        return knowsNodes && !told.isEmpty() && missing().stream().noneMatch(this::isWaitedFor);
    }

    /** Returns whether the node was no member of a cluster. */
    private boolean isNew() {
        return config.flags().join()
                ? strangerInRound > 0 && round > strangerInRound + ROUNDS_OF_GRACE
                : told.isEmpty() && unformed.containsAll(missing());
    }

    /**
     * Returns the address to put into a question, or an empty string. The other nodes may not know
     * a joining node, or may have an old address. Some rounds omit the address, because earlier
     * versions cannot read a question that has one.
     */
    private String ownAddress() {
        boolean mayBeRead = welcome.isPresent() || standing == Standing.UNLISTED;
        boolean tells = config.flags().join() || (mayBeRead && round % 2 == 0);
        return tells ? config.self().rpc() : "";
    }

    private List<String> missing() {
        return others.keySet().stream().filter(name -> !told.containsKey(name)).toList();
    }

    /**
     * Returns whether a node's answer is needed. That of a drained node is not: an operator can
     * drain a dead node, but cannot always remove it before this node is back.
     */
    private boolean isWaitedFor(String name) {
        if (welcome.isEmpty()) {
            return true;
        }
        boolean isDrained =
                welcome.get().nodes().named(name).filter(ClusterNode::leaves).isPresent();
        return !emptied.contains(name)
                && (!isDrained || round <= welcomedInRound + ROUNDS_OF_GRACE);
    }

    private void take(byte[] answer) throws StartRefusedException {
        try {
            DiskQuestion question = DiskQuestion.decode(answer).orElse(null);
            JoinMessage joining = JoinMessage.decode(answer).orElse(null);
            if (question instanceof Tell tell && others.containsKey(tell.name())) {
                if (told.isEmpty()) {
                    strangerInRound = 0;
                }
                told.put(tell.name(), tell);
                askForList(tell);
            } else if (question instanceof DiskQuestion.Ask(String name, var _)) {
                unformed.add(name);
                emptied.add(name);
            } else if (question instanceof DiskQuestion.Stranger(String name)) {
                // A node that was down may not know yet that the member has joined.
                if ((told.isEmpty() || told.containsKey(name)) && strangerInRound == 0) {
                    strangerInRound = round;
                }
            } else if (joining instanceof Welcome listed) {
                know(listed);
            } else if (joining instanceof JoinMessage.Refused refused) {
                throw ClusterJoin.failure(refused);
            } else if (question == null && joining == null) {
                Hello hello = Hello.decode(answer);
                if (hello.genesis().isEmpty()) {
                    unformed.add(hello.name());
                }
            }
        } catch (MalformedEncodingException e) {
            LOG.warn("an answer that cannot be read: {}", e.getMessage());
        }
    }

    private void know(Welcome listed) {
        if (welcome.isEmpty() || listed.nodes().version() > welcome.get().nodes().version()) {
            welcome = Optional.of(listed);
            welcomedInRound = round;
            others.clear();
            listed.nodes()
                    .nodes()
                    .forEach(node -> others.put(node.name(), config.addressesOf(node)));
            others.remove(config.name());
        }
    }

    private void prepare(List<Tell> all) throws IOException {
        Tell first = all.getFirst();
        for (Tell each : all) {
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
        RunHistory lastRun =
                all.stream()
                        .flatMap(tell -> tell.lastRun().stream())
                        .max(Comparator.comparingLong(RunHistory::incarnation))
                        .orElse(UNHEARD);
        long lastGroup = all.stream().mapToLong(Tell::lastGroup).max().orElseThrow();
        directory.deleteIdentity();
        UUID node = new UUID(first.node().high(), first.node().low());
        Replacement.prepare(directory.disk(), node, lastRun, lastGroup);
        LOG.warn("{} was empty: it is rebuilt from the other nodes", config.directory());
    }
}
