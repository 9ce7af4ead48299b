package dev.stator.tools.rollout;

import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.model.admin.NodeCall.Nodes;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Runs the old command for each changed node, the latest first.
 *
 * <p>A node that is down is restarted at once, since that takes nothing from a quorum, and the
 * others may need it to return. A running node is restarted only while all others are intact. It
 * never waits for its progress to be stored, which the bad build may prevent.
 */
final class Rollback {
    /** Lets a load balancer see that a node is back, before the next one leaves. */
    private static final Duration PAUSE = Duration.ofSeconds(5);

    private final Context context;
    private final NodeCommand command;
    private final Map<String, ListedNode> nodes = new HashMap<>();

    /** The nodes for which the command has run, each with its time to return. */
    private final Map<String, Deadline> returning = new LinkedHashMap<>();

    private String obstacle = "";

    /**
     * @param listed at any time during the rollout, since the cluster may not answer now
     */
    Rollback(Context context, NodeCommand command, Nodes listed) {
        this.context = context;
        this.command = command;
        listed.nodes().forEach(node -> nodes.put(node.name(), node));
    }

    void run(Progress goingBack) throws IOException, InterruptedException {

        context.table().saveSoon(goingBack);
        for (String name : context.progress().changed()) {
            if (!nodes.containsKey(name)) {
                context.log().accept(name + " has left the cluster");
                context.table().saveSoon(context.progress().without(name));
            }
        }
        Deadline waiting = new Deadline(context.options().timeout());
        while (!context.progress().changed().isEmpty()) {
            context.table().requireOwner();
            Optional<String> next = next();
            if (next.isPresent()) {
                restart(Objects.requireNonNull(nodes.get(next.get())));
            } else if (!returning.isEmpty()) {
                awaitReturns();
                waiting = new Deadline(context.options().timeout());
            } else if (!waiting.pause()) {
                throw new StopException(
                        "going back would risk a quorum, and so would continuing: " + obstacle);
            }
        }
    }

    private Optional<String> next() throws InterruptedException {
        List<String> left =
                context.progress().changed().reversed().stream()
                        .filter(name -> !returning.containsKey(name))
                        .toList();
        if (left.isEmpty()) {
            return Optional.empty();
        }
        try {
            Set<String> down = context.cluster().downNodes();
            Optional<String> stopped = left.stream().filter(down::contains).findFirst();
            if (stopped.isPresent() || !returning.isEmpty()) {
                return stopped;
            }
            ClusterClient.Faults faults = context.cluster().faults();
            obstacle = faults.text();
            return left.stream().filter(faults::allowRestartOf).findFirst();
        } catch (IOException e) {
            obstacle = String.valueOf(e.getMessage());
            return Optional.empty();
        }
    }

    private void restart(ListedNode node) throws IOException, InterruptedException {
        context.table().confirmOwner();
        context.log().accept("restarting %s with %s".formatted(node.name(), command.flag()));
        Deadline deadline = new Deadline(context.options().timeout());
        Optional<String> failure = command.run(node, context.options().timeout());
        if (failure.isPresent()) {
            throw new StopException(failure.get());
        }
        returning.put(node.name(), deadline);
    }

    private void awaitReturns() throws IOException, InterruptedException {
        for (Map.Entry<String, Deadline> entry : List.copyOf(returning.entrySet())) {
            String name = entry.getKey();
            Optional<String> lack =
                    context.processes()
                            .lackOf(Objects.requireNonNull(nodes.get(name)), entry.getValue());
            if (lack.isEmpty()) {
                returned(name);
            } else if (!entry.getValue().pause()) {
                throw new StopException(
                        "%s is not back %s after %s: %s"
                                .formatted(name, entry.getValue(), command.flag(), lack.get()));
            }
        }
    }

    private void returned(String name) throws IOException, InterruptedException {
        String build =
                context.buildOf(name)
                        .orElseThrow(() -> new StopException(name + " does not answer"));
        Progress progress = context.progress();
        if (build.equals(progress.build()) && !progress.had(name, build)) {
            throw new StopException(
                    "%s still runs the new build %s after %s"
                            .formatted(name, build, command.flag()));
        }
        context.log().accept("%s is back with build %s".formatted(name, build));
        returning.remove(name);
        context.table().saveSoon(progress.without(name));
        Thread.sleep(PAUSE);
    }
}
