package dev.stator.tools.poweroff;

import dev.stator.model.admin.GroupCall.Replica;
import dev.stator.model.admin.GroupCall.ReplicaState;
import dev.stator.model.admin.NodeCall.DrainNode;
import dev.stator.model.admin.NodeCall.ListNodes;
import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.model.admin.NodeCall.RemoveNode;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.cluster.LocalNode;
import dev.stator.tools.cluster.ViolationException;
import dev.stator.tools.report.Health;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The operations of {@code stator admin}, through one node. An IOException means that the caller
 * should retry.
 */
record AdminApi(AdminClient admin) {
    AdminApi(BlockingClient node) {
        this(new AdminClient(node));
    }

    void drain(LocalNode drained) throws IOException, InterruptedException {
        admin.ask(new DrainNode(drained.name(), true));
    }

    /** Takes a node out of the cluster, unless an earlier call has. */
    void remove(LocalNode removed) throws IOException, InterruptedException {
        if (listed(removed).isPresent()) {
            admin.ask(new RemoveNode(removed.name()));
        }
    }

    long replicasOn(LocalNode member) throws IOException, InterruptedException {
        return listed(member)
                .orElseThrow(() -> new IOException(member.name() + " is not listed"))
                .replicas();
    }

    private Optional<ListedNode> listed(LocalNode member) throws IOException, InterruptedException {
        return admin.ask(new ListNodes(false)).nodes().stream()
                .filter(listed -> listed.name().equals(member.name()))
                .findFirst();
    }

    /** Returns how many partitions the table and its index have. */
    int partitions() throws IOException, InterruptedException {
        return (int)
                admin.groups().stream()
                        .filter(group -> group.table().startsWith(PowerOffTable.NAME))
                        .count();
    }

    /** Returns what {@code stator admin health} finds wrong. */
    Optional<String> healthProblem() throws IOException, InterruptedException {
        Health health = Health.of(admin.ask(new ListNodes(false)));
        admin.groups().forEach(health::add);
        return health.isHealthy()
                ? Optional.empty()
                : Optional.of(String.join("; ", health.asText().lines().toList()));
    }

    /** Fails if the table has no replica left, which no wait would repair. */
    void checkReplicasExist() throws ViolationException, IOException, InterruptedException {
        List<Replica> replicas =
                admin.groups().stream()
                        .filter(group -> group.table().equals(PowerOffTable.NAME))
                        .flatMap(group -> group.members().stream())
                        .toList();
        if (!replicas.isEmpty()
                && replicas.stream().allMatch(replica -> replica.is(ReplicaState.MISSING))) {
            throw new ViolationException("every node has lost all its replicas of the table");
        }
    }
}
