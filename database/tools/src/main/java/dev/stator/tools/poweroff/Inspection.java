package dev.stator.tools.poweroff;

import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.cluster.LocalNode;
import dev.stator.tools.cluster.ViolationException;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads all that the cluster holds while no client writes, and gives it to the checkers.
 *
 * <p>Each attempt reads the table again, because items still expire, and a transaction that has
 * lost its coordinator may still be ended.
 */
record Inspection(LoadedCluster cluster, Checkers checkers, StreamReader reader) {

    /** Runs all checks. Those that need only one node use the given one. */
    void run(LocalNode any) throws ViolationException, IOException, InterruptedException {
        long beganSeconds = Instant.now().getEpochSecond();
        checkItems(any);
        cluster.await(
                "a transaction is half done",
                any,
                node -> checkers.transfers().check(PowerOffTable.read(node)));
        cluster.await(
                "expired items stay",
                any,
                node ->
                        checkers.expiries()
                                .check(
                                        PowerOffTable.read(node),
                                        Instant.now().getEpochSecond(),
                                        beganSeconds));
        cluster.await(
                "the stream differs from the table",
                any,
                node -> {
                    reader.read(node);
                    return checkers.stream().check(PowerOffTable.read(node));
                });
        for (LocalNode member : cluster.nodes().members()) {
            cluster.await(
                    "the replicas of " + member.name() + " differ",
                    member,
                    node ->
                            CopyChecker.difference(
                                    PowerOffTable.read(node), PowerOffTable.readReplicas(node)));
            cluster.await(
                    "the index at " + member.name() + " differs from the table",
                    member,
                    node ->
                            CopyChecker.differenceOfIndex(
                                    PowerOffTable.read(node), PowerOffTable.readIndex(node)));
        }
    }

    /** Checks the histories of the items, which needs no wait for a copy. */
    void checkItems(LocalNode any) throws ViolationException, IOException, InterruptedException {
        cluster.await("the table cannot be read", any, this::checkHistories);
    }

    private Optional<String> checkHistories(BlockingClient node)
            throws ViolationException, IOException, InterruptedException {
        long calledNanos = System.nanoTime();
        Map<ItemKey, ItemImage> images = new TreeMap<>();
        PowerOffTable.read(node)
                .forEach((key, item) -> {
                    if (!Transfer.owns(key) && !ExpiryChecker.owns(key)) {
                        images.put(key, WorkloadItems.image(item));
                    }
                });
        checkers.histories().check(images, calledNanos, System.nanoTime());
        return Optional.empty();
    }
}
