package dev.stator.tools.poweroff;

import dev.stator.tools.cluster.LocalNode;
import dev.stator.tools.cluster.ViolationException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Changes the members, once in each round, so that its power cuts overlap the change. Of three
 * rounds one lets a node join, a later one drains and removes a node of that zone, and one wipes a
 * disk. A change begins in a healthy cluster, so no more than one copy of a partition is lost at a
 * time.
 */
final class MemberChanges {
    /** Each kind of change occurs once in this many rounds. */
    static final int ROUNDS = 3;

    enum ChangeKind {
        JOIN,
        DRAIN,
        WIPE
    }

    private final LoadedCluster cluster;
    private final SplittableRandom random;
    private final Consumer<String> log;
    private final List<ChangeKind> upcoming = new ArrayList<>();
    private final List<ChangeKind> begun = new ArrayList<>();
    private String joinedZone = "";
    private @Nullable LocalNode draining;

    MemberChanges(LoadedCluster cluster, SplittableRandom random, Consumer<String> log) {
        this.cluster = cluster;
        this.random = random;
        this.log = log;
    }

    int count(ChangeKind kind) {
        return Collections.frequency(begun, kind);
    }

    /** Begins the change of a round, and returns the node that it is about. */
    LocalNode begin() throws ViolationException, IOException, InterruptedException {
        if (upcoming.isEmpty()) {
            upcoming.addAll(List.of(ChangeKind.JOIN, ChangeKind.DRAIN));
            upcoming.add(random.nextInt(ROUNDS), ChangeKind.WIPE);
        }
        begun.add(upcoming.removeFirst());
        return switch (begun.getLast()) {
            case JOIN -> join();
            case DRAIN -> drain();
            case WIPE -> wipe();
        };
    }

    private LocalNode join() throws IOException {
        joinedZone = any(LoadedCluster.ZONES);
        LocalNode node = cluster.nodes().join(joinedZone);
        log.accept(node.name() + " joins in zone " + joinedZone);
        return node;
    }

    private LocalNode drain() throws ViolationException, IOException, InterruptedException {
        List<LocalNode> members = cluster.nodes().members();
        LocalNode node =
                any(members.stream().filter(member -> member.zone().equals(joinedZone)).toList());
        cluster.await(
                "the drain of " + node.name() + " is refused",
                any(members),
                client -> {
                    new AdminApi(client).drain(node);
                    return Optional.empty();
                });
        draining = node;
        log.accept(node.name() + " is drained");
        return node;
    }

    private LocalNode wipe() throws IOException, InterruptedException {
        LocalNode node = any(cluster.nodes().members());
        cluster.nodes().wipe(node);
        log.accept(node.name() + " starts on an empty disk");
        return node;
    }

    /** Waits until the node of this round's drain, if any, has no replicas. */
    void awaitDrain() throws ViolationException, IOException, InterruptedException {
        LocalNode node = draining;
        if (node != null) {
            cluster.await(
                    "the drain of " + node.name() + " does not end",
                    node,
                    client -> {
                        long replicas = new AdminApi(client).replicasOn(node);
                        return replicas == 0
                                ? Optional.empty()
                                : Optional.of("it has " + replicas + " replicas");
                    });
        }
    }

    /**
     * Stops and removes the drained node. Its records of the stream go with it, so they must have
     * been read.
     */
    void removeDrained() throws ViolationException, IOException, InterruptedException {
        LocalNode node = draining;
        if (node != null) {
            draining = null;
            cluster.nodes().retire(node);
            cluster.await(
                    node.name() + " cannot be removed",
                    any(cluster.nodes().members()),
                    client -> {
                        new AdminApi(client).remove(node);
                        return Optional.empty();
                    });
            log.accept(node.name() + " is removed");
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
