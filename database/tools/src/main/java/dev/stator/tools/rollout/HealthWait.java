package dev.stator.tools.rollout;

import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.report.Health;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** Waits for a healthy cluster, and decides whose fault it is if that takes too long. */
final class HealthWait {
    private final Context context;
    private final ClusterClient cluster;

    HealthWait(Context context) {
        this.context = context;
        this.cluster = context.cluster();
    }

    /** Waits until the cluster can spare a node. */
    void awaitHealth() throws IOException, InterruptedException, BadBuildException {
        Deadline deadline = new Deadline(context.options().timeout());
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
                : progress.changed().keySet().containsAll(replicas.nodesAtFault());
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
