package dev.stator.tools.poweroff;

import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.cluster.LocalNode;
import dev.stator.tools.cluster.ViolationException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the clients of one round: those of items and transfers at every node, one of expiring items,
 * and the stream's.
 */
final class Traffic {
    private static final int ITEM_CLIENTS_OF_NODE = 2;

    private final ClientLoop loop;
    private final Checkers checkers;
    private final AckCounter ackCounter;
    private final SplittableRandom seeds;
    private final List<Thread> threads = new ArrayList<>();
    private final List<BlockingClient> connections = new ArrayList<>();
    private volatile boolean stopped;
    private volatile @Nullable ViolationException violation;

    Traffic(ClientLoop loop, Checkers checkers, AckCounter ackCounter, SplittableRandom seeds) {
        this.loop = loop;
        this.checkers = checkers;
        this.ackCounter = ackCounter;
        this.seeds = seeds;
    }

    void start(List<LocalNode> nodes, StreamReader reader) {
        stopped = false;
        for (LocalNode node : nodes) {
            for (int i = 0; i < ITEM_CLIENTS_OF_NODE; i++) {
                start(
                        new ItemClient(
                                connect(node),
                                checkers,
                                seeds.split(),
                                () -> ackCounter.acknowledge(node.number())));
            }
            start(new TransferClient(connect(node), checkers, seeds.split()));
        }
        start(
                new ExpiryClient(
                        connect(nodes.get(seeds.nextInt(nodes.size()))), checkers, seeds.split()));
        start(new StreamClient(reader, nodes.stream().map(this::connect).toList()));
    }

    private BlockingClient connect(LocalNode node) {
        connections.add(node.connect(loop));
        return connections.getLast();
    }

    private void start(LoadClient client) {
        threads.add(Thread.ofPlatform().daemon().start(() -> run(client)));
    }

    private void run(LoadClient client) {
        try {
            while (!stopped) {
                TimeUnit.MILLISECONDS.sleep(client.step());
            }
        } catch (ViolationException e) {
            violation = e;
        } catch (RuntimeException e) {
            violation = new ViolationException("a client has failed: " + e);
        } catch (InterruptedException e) {
            throw new IllegalStateException("nobody interrupts this thread", e);
        }
    }

    /** Fails if a client has found a violation. */
    void check() throws ViolationException {
        ViolationException found = violation;
        if (found != null) {
            throw found;
        }
    }

    /** Stops the clients, and waits for their calls in flight. */
    void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
        threads.clear();
        connections.forEach(BlockingClient::close);
        connections.clear();
    }
}
