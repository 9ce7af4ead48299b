package dev.stator.server.node;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.config.NodeEntry;
import dev.stator.server.formation.DiskQuestion;
import dev.stator.server.formation.DiskQuestion.Tell;
import dev.stator.server.formation.Hello;
import dev.stator.server.formation.JoinMessage;
import dev.stator.server.launch.StartException;
import dev.stator.server.launch.StartFailure;
import dev.stator.server.rpc.HelloSender;
import dev.stator.server.rpc.RpcServer;
import dev.stator.storage.disk.Disk;
import dev.stator.storage.disk.FileDisk;
import dev.stator.storage.identity.Replacement;
import dev.stator.storage.identity.RunHistory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes an empty directory that of the member whose disk was lost, see {@link Replacement}. Every
 * other node has to say what it knows of the member: what one of them alone has heard may be what
 * counts. Where they belong to no cluster yet, or do not know the node, there is nothing to refill.
 */
final class DiskReplacement {
    /** The lowest feature level whose nodes know what to do with such a member. */
    static final int LEVEL_MIN = 2;

    private static final Logger LOG = LoggerFactory.getLogger(DiskReplacement.class);
    private static final long ASK_EVERY_MILLIS = 200;
    private static final long SAY_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int ANSWERS_MAX = 256;

    private final NodeConfig config;
    private final HelloSender sender;
    private final BlockingQueue<byte[]> answers = new LinkedBlockingQueue<>(ANSWERS_MAX);
    private final SortedMap<String, Tell> told = new TreeMap<>();
    private final Set<String> unformed = new TreeSet<>();
    private boolean isStranger;

    DiskReplacement(NodeConfig config, HelloSender sender) {
        this.config = config;
        this.sender = sender;
    }

    /** Waits, without bound, until all others have answered, and prepares the directory. */
    void run(RpcServer server) throws StartException, IOException, InterruptedException {
        server.onHello(answers::offer);
        long saidAt = System.nanoTime() - SAY_EVERY_NANOS;
        while (!missing().isEmpty() && !isNew()) {
            if (System.nanoTime() - saidAt >= SAY_EVERY_NANOS) {
                saidAt = System.nanoTime();
                LOG.info("{} was empty: asking {} what it was", config.self().dataDir(), missing());
            }
            for (NodeEntry other : config.nodes()) {
                if (missing().contains(other.name())) {
                    sender.send(
                            other.name(),
                            other.rpc().resolve(),
                            new DiskQuestion.Ask(config.name(), ownAddress()).encode());
                }
            }
            long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ASK_EVERY_MILLIS);
            for (long left = until - System.nanoTime();
                    left > 0;
                    left = until - System.nanoTime()) {
                take(answers.poll(left, TimeUnit.NANOSECONDS));
            }
        }
        if (missing().isEmpty()) {
            prepare(List.copyOf(told.values()));
        }
    }

    /** Whether the node was no member of a cluster. */
    private boolean isNew() {
        return config.whenEmpty().mayJoin()
                ? isStranger
                : told.isEmpty() && unformed.containsAll(missing());
    }

    /** The others may not know a node that is to join. */
    private String ownAddress() {
        return config.whenEmpty().mayJoin() ? config.self().rpc().toString() : "";
    }

    private List<String> missing() {
        List<String> names = new ArrayList<>();
        for (NodeEntry other : config.nodes()) {
            if (!other.name().equals(config.name()) && !told.containsKey(other.name())) {
                names.add(other.name());
            }
        }
        return names;
    }

    private void take(byte @Nullable [] answer) {
        if (answer == null) {
            return;
        }
        try {
            DiskQuestion question = DiskQuestion.decode(answer).orElse(null);
            if (question instanceof Tell tell && missing().contains(tell.name())) {
                told.put(tell.name(), tell);
            } else if (question instanceof DiskQuestion.Ask(String name, var _)) {
                unformed.add(name); // Its directory is empty, too.
            } else if (question instanceof DiskQuestion.Stranger) {
                isStranger = true;
            } else if (question == null && JoinMessage.decode(answer).isEmpty()) {
                Hello hello = Hello.decode(answer);
                if (hello.genesis().isEmpty()) {
                    unformed.add(hello.name());
                }
            }
        } catch (MalformedEncodingException e) {
            LOG.warn("an answer that cannot be read: {}", e.getMessage());
        }
    }

    private void prepare(List<Tell> all) throws StartException, IOException {
        Tell first = all.getFirst();
        for (Tell each : all) {
            if (!each.node().equals(first.node())) {
                throw new StartException(
                        new StartFailure.NotInCluster(
                                "nodes '%s' and '%s' belong to different clusters"
                                        .formatted(first.name(), each.name())));
            }
            if (each.level() < LEVEL_MIN) {
                throw new StartException(
                        new StartFailure.Other(
                                "a replaced disk is filled from feature level %d on, and node '%s' is at %d: finish the upgrade first"
                                        .formatted(LEVEL_MIN, each.name(), each.level())));
            }
        }
        RunHistory lastRun =
                all.stream()
                        .map(Tell::lastRun)
                        .max(Comparator.comparingLong(RunHistory::incarnation))
                        .orElseThrow();
        long lastGroup = all.stream().mapToLong(Tell::lastGroup).max().orElseThrow();
        try (Disk disk = FileDisk.open(config.self().dataDir())) {
            UUID node = new UUID(first.node().high(), first.node().low());
            Replacement.prepare(disk, node, lastRun, lastGroup);
        }
        LOG.warn("{} was empty: it is filled from the other nodes", config.self().dataDir());
    }
}
