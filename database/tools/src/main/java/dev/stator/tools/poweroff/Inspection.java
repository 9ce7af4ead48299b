package dev.stator.tools.poweroff;

import dev.stator.model.history.ItemForm;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.tools.client.WaitingClient;
import dev.stator.tools.cluster.FindingException;
import dev.stator.tools.cluster.Node;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads all that the cluster holds while no client writes, and gives it to the checkers.
 *
 * <p>Each look reads the table anew, because items still expire, and a transaction that has lost
 * its coordinator may still be ended.
 */
record Inspection(Cluster cluster, Checkers checkers, StreamReader reader) {

    /** Checks everything; what needs one node only goes through the given one. */
    void run(Node any) throws FindingException, IOException, InterruptedException {
        long beganSeconds = Instant.now().getEpochSecond();
        checkItems(any);
        cluster.await(
                "a transaction is half done",
                any,
                node -> checkers.transfers().check(Table.read(node)));
        cluster.await(
                "expired items stay",
                any,
                node ->
                        checkers.expiries()
                                .check(
                                        Table.read(node),
                                        Instant.now().getEpochSecond(),
                                        beganSeconds));
        cluster.await(
                "the stream differs from the table",
                any,
                node -> {
                    reader.read(node);
                    return checkers.stream().check(Table.read(node));
                });
        for (Node member : cluster.nodes().members()) {
            cluster.await(
                    "the replicas of " + member.name() + " differ",
                    member,
                    node -> CopyChecker.difference(Table.read(node), Table.readReplicas(node)));
            cluster.await(
                    "the index at " + member.name() + " differs from the table",
                    member,
                    node -> CopyChecker.differenceOfIndex(Table.read(node), Table.readIndex(node)));
        }
    }

    /** Checks the histories of the items, which needs no wait for a copy. */
    void checkItems(Node any) throws FindingException, IOException, InterruptedException {
        cluster.await("the table cannot be read", any, this::checkHistories);
    }

    private Optional<String> checkHistories(WaitingClient node)
            throws FindingException, IOException, InterruptedException {
        long calledNanos = System.nanoTime();
        Map<ItemKey, ItemImage> images = new TreeMap<>();
        Table.read(node)
                .forEach((key, item) -> {
                    if (!Transfer.owns(key) && !ExpiryChecker.owns(key)) {
                        images.put(key, ItemForm.image(item));
                    }
                });
        checkers.histories().check(images, calledNanos, System.nanoTime());
        return Optional.empty();
    }
}
