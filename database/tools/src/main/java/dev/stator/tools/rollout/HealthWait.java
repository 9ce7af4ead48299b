package dev.stator.tools.rollout;

import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.report.Health;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Waits for a healthy cluster, and decides whose fault it is if that takes too long. */
final class HealthWait {
    private static final Duration SILENCE_MAX = Duration.ofSeconds(15);

    private final Context context;
    private final ClusterClient cluster;

    HealthWait(Context context) {
        this.context = context;
        this.cluster = context.cluster();
    }

    /** Waits until the cluster can spare a node. */
    void awaitHealth() throws IOException, InterruptedException, BadBuildException {
        Deadline deadline = new Deadline(context.options().timeout());
        Map<String, Deadline> silent = new HashMap<>();
        while (true) {
            context.table().requireOwner();
            Health health = cluster.askPatiently(AdminClient::health);
            var _ = health.excludeLosses();
            health.excludeKeys(); // The rollout may be what turns them on.
            List<String> problems =
                    health.isHealthy() ? health.invalidFiles() : health.problemLines();
            if (problems.isEmpty()) {
                return;
            }
            requireChangedRun(silent);
            if (!deadline.pause()) {
                String text =
                        "the cluster is not healthy after %s: %s"
                                .formatted(deadline, String.join("; ", problems));
                if (isFaultOfChanged(health)) {
                    throw new BadBuildException(text);
                }
                throw new StopException(text);
            }
        }
    }

    /**
     * @param silent the changed nodes that are down, each with its time to answer again
     */
    private void requireChangedRun(Map<String, Deadline> silent)
            throws InterruptedException, BadBuildException {
        Set<String> changed = context.progress().changed();
        try {
            Set<String> down = cluster.downNodes();
            silent.keySet().retainAll(down);
            for (String node : changed) {
                if (!down.contains(node)) {
                    context.processes().requireNoCrash(node);
                } else if (silent.computeIfAbsent(node, _ -> new Deadline(SILENCE_MAX))
                        .hasPassed()) {
                    throw new BadBuildException(node + " has stopped answering");
                }
            }
        } catch (IOException _) {
            // The fault may be this machine's.
        }
    }

    /**
     * The archive and other regions can fail by themselves, so their problems count only if they
     * name the latest node alone.
     */
    private boolean isFaultOfChanged(Health whole) throws IOException, InterruptedException {
        Progress progress = context.progress();
        if (progress.changed().isEmpty()) {
            return false;
        }
        Health replicas = cluster.askPatiently(client -> client.health(false));
        return replicas.isHealthy()
                ? whole.nodesAtFault().equals(Set.of(progress.current()))
                : progress.changed().containsAll(replicas.nodesAtFault());
    }

    /** Waits until all replicas are intact. */
    void awaitReplicas() throws IOException, InterruptedException {
        Deadline deadline = new Deadline(context.options().timeout());
        while (true) {
            Health health = cluster.askPatiently(client -> client.health(false));
            if (health.isHealthy()) {
                return;
            }
            if (!deadline.pause()) {
                throw new StopException(
                        "the nodes are back, but not healthy after %s: %s"
                                .formatted(deadline, String.join("; ", health.problemLines())));
            }
        }
    }
}
