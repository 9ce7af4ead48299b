package dev.stator.tools.poweroff;

import dev.stator.tools.cluster.LocalNode;
import dev.stator.tools.cluster.ViolationException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Cuts the power of one node, of two or of all, also of nodes that are just coming back, and while
 * others are paused or cut off.
 */
final class PowerCuts {
    private static final int ALL = Integer.MAX_VALUE;

    /** How many nodes lose power at once. The list is shuffled again whenever it is used up. */
    private static final List<Integer> CUT_SIZES = List.of(1, 1, 2, ALL);

    private final LoadedCluster cluster;
    private final AckCounter ackCounter;
    private final SplittableRandom random;
    private final Consumer<String> log;
    private final List<Integer> upcoming = new ArrayList<>();
    private int cuts;
    private int nodesCut;

    PowerCuts(
            LoadedCluster cluster,
            AckCounter ackCounter,
            SplittableRandom random,
            Consumer<String> log) {
        this.cluster = cluster;
        this.ackCounter = ackCounter;
        this.random = random;
        this.log = log;
    }

    int cuts() {
        return cuts;
    }

    int nodesCut() {
        return nodesCut;
    }

    /** Makes one cut, and lets the clients work on for a while. The nodes stay without power. */
    void cut() throws ViolationException, IOException, InterruptedException {
        int count = Math.min(nextCutSize(), cluster.nodes().members().size());
        if (cluster.nodes().membersOn().size() < count) {
            cluster.local().clearFaults();
            ackCounter.awaitMore(random.nextInt(100), random.nextInt(10_000));
        }
        List<LocalNode> on = new ArrayList<>(cluster.nodes().membersOn());
        if (random.nextInt(3) == 0) {
            pauseOrDisconnect(on.get(random.nextInt(on.size())));
            ackCounter.awaitMore(random.nextInt(200), random.nextInt(3_000));
        }
        Collections.shuffle(on, new Random(random.nextLong()));
        List<LocalNode> chosen = on.subList(0, count);
        cluster.local().cutPower(chosen, random.nextBoolean());
        cuts++;
        nodesCut += count;
        log.accept(
                "power cut "
                        + cuts
                        + ": "
                        + chosen.stream()
                                .sorted(Comparator.comparingInt(LocalNode::number))
                                .map(LocalNode::name)
                                .collect(Collectors.joining(", ")));
        ackCounter.awaitMore(random.nextInt(200), random.nextInt(2_000));
    }

    private int nextCutSize() {
        if (upcoming.isEmpty()) {
            upcoming.addAll(CUT_SIZES);
            Collections.shuffle(upcoming, new Random(random.nextLong()));
        }
        return upcoming.removeFirst();
    }

    private void pauseOrDisconnect(LocalNode node) throws IOException, InterruptedException {
        switch (random.nextInt(3)) {
            case 0 -> {
                log.accept(node.name() + " stands still");
                cluster.nodes().pause(node);
            }
            case 1 -> {
                log.accept(node.name() + " is cut off");
                cluster.network().isolate(node.number());
            }
            default -> {
                List<LocalNode> others = new ArrayList<>(cluster.nodes().members());
                others.remove(node);
                LocalNode other = others.get(random.nextInt(others.size()));
                log.accept(node.name() + " does not reach " + other.name());
                cluster.network().cut(node.number(), other.number());
            }
        }
    }
}
