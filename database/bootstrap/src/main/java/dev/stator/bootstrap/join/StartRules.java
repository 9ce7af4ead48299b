package dev.stator.bootstrap.join;

import dev.stator.bootstrap.formation.StartCheckMessage.Activity;
import dev.stator.bootstrap.formation.StartCheckMessage.InCluster;
import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Decides from the answers of other nodes whether a node may start with its directory and flags.
 * Every refusal tells the operator what to do.
 *
 * @param node the identity in the directory
 * @param membership empty if the directory belongs to no cluster
 * @param isUnused whether the directory holds nothing that could be lost
 */
record StartRules(
        EntryConfig config,
        Optional<NodeId> node,
        Optional<Membership> membership,
        boolean isUnused) {
    /**
     * What the directory knows of its cluster.
     *
     * @param version the version of the directory's list of nodes
     * @param isListed whether that list has the directory's node
     */
    record Membership(UUID cluster, long version, boolean isListed) {}

    /**
     * Returns why the node must not start.
     *
     * @param answers the answers of the nodes that belong to any cluster
     */
    Optional<String> refusal(List<InCluster> answers) {
        List<InCluster> own = ofOwnCluster(answers);
        if (own.isEmpty()) {
            return otherCluster(answers);
        }
        InCluster newest = newest(own);
        Optional<ClusterNode> listedNode = newest.listedNode();
        boolean isRunning = own.stream().anyMatch(answer -> answer.activity() == Activity.RUNNING);
        if (isListedBy(newest)) {
            return isRunning ? listedNode.map(this::secondProcess) : Optional.empty();
        }
        if (isListed(answers)) {
            return Optional.empty(); // The other nodes do not know yet that it has joined.
        }
        if (listedNode.isEmpty()) {
            return unknownName(newest);
        }
        if (membership.isPresent()) {
            return Optional.of(
                    "the node of %s was taken out of the cluster, and another one has the name '%s': start with an empty directory, another name and --join"
                            .formatted(config.directory(), config.name()));
        }
        return isRunning
                ? listedNode.map(this::nameOfRunningNode)
                : nameOfStoppedNode(listedNode.get());
    }

    /**
     * Returns the name of a node that knows an incarnation of the directory's node which this
     * history lacks.
     */
    Optional<String> reporterOfStaleCopy(List<InCluster> answers, IncarnationHistory history) {
        return ofOwnCluster(answers).stream()
                .filter(this::isListedBy)
                .filter(answer ->
                        answer.lastIncarnation()
                                .filter(last -> !history.includes(last.incarnation(), last.name()))
                                .isPresent())
                .map(InCluster::name)
                .findFirst();
    }

    /** Returns whether the newest list of nodes, of the answers or the directory, has the node. */
    boolean isListed(List<InCluster> answers) {
        List<InCluster> own = ofOwnCluster(answers);
        if (membership.isPresent()
                && own.stream()
                        .allMatch(answer -> answer.version() <= membership.get().version())) {
            return membership.get().isListed();
        }
        return !own.isEmpty() && isListedBy(newest(own));
    }

    /** Returns the answers from the directory's cluster, or all answers if it has no cluster. */
    List<InCluster> ofOwnCluster(List<InCluster> answers) {
        return answers.stream()
                .filter(answer ->
                        membership.isEmpty() || membership.get().cluster().equals(answer.cluster()))
                .toList();
    }

    private static InCluster newest(List<InCluster> answers) {
        return answers.stream().max(Comparator.comparingLong(InCluster::version)).orElseThrow();
    }

    private boolean isListedBy(InCluster answer) {
        return node.isPresent() && answer.listedNode().map(ClusterNode::node).equals(node);
    }

    private EntryConfig.Node self() {
        return config.self();
    }

    /**
     * Refuses a directory of another cluster. A minority of answers proves nothing, because those
     * nodes may run on the wrong directories.
     */
    private Optional<String> otherCluster(List<InCluster> answers) {
        if (answers.isEmpty()
                || (isListed(answers) && answers.size() * 2 <= config.nodes().size() - 1)) {
            return Optional.empty();
        }
        return Optional.of(
                "the data directory %s belongs to cluster %s, but node '%s' to cluster %s: correct the directory or the file. To enter that cluster, start with an empty directory and %s"
                        .formatted(
                                config.directory(),
                                membership.orElseThrow().cluster(),
                                answers.getFirst().name(),
                                answers.getFirst().cluster(),
                                answers.getFirst().listedNode().isPresent()
                                        ? "--disk-replaced"
                                        : "--join"));
    }

    private String secondProcess(ClusterNode original) {
        return "node '%s' is running%s, and %s is a copy of its data directory: delete the copy. A further node needs an empty directory, a name of its own and --join"
                .formatted(config.name(), at(original), config.directory());
    }

    private String nameOfRunningNode(ClusterNode listedNode) {
        return "node '%s' is running%s. A further node needs a name of its own and --join. To give '%s' a new disk, stop it first, then start with --disk-replaced"
                .formatted(config.name(), at(listedNode), config.name());
    }

    private static String at(ClusterNode running) {
        return running.rpc().isEmpty() ? "" : " at " + running.rpc();
    }

    private Optional<String> nameOfStoppedNode(ClusterNode listedNode) {
        if (config.flags().diskReplaced() && isUnused) {
            return listedNode.zone().equals(self().zone())
                    ? Optional.empty()
                    : Optional.of(otherZone(listedNode, self().zone()));
        }
        if (config.flags().join() && !listedNode.roles().hostReplicas()) {
            return Optional.empty(); // The control plane gives such a name to a new directory.
        }
        return Optional.of(
                "node '%s' is a member of the cluster, but %s is not its data directory: start it with its own directory. If that is lost, %s. A further node needs a name of its own and --join"
                        .formatted(
                                config.name(),
                                config.directory(),
                                isUnused
                                        ? "add --disk-replaced"
                                        : "start with an empty directory and --disk-replaced"));
    }

    private Optional<String> unknownName(InCluster newest) {
        if (!config.flags().join()) {
            return Optional.of(
                    membership.isPresent()
                            ? removedNode(config.name())
                            : "node '%s' belongs to a cluster that has no node '%s': correct the name, or add --join for a new node"
                                    .formatted(newest.name(), config.name()));
        }
        if (newest.zones().contains(self().zone()) || config.flags().newZone()) {
            return Optional.empty();
        }
        return Optional.of(
                "node '%s' is in zone %s, but the cluster has the zones %s: correct the zone. If %s is a new zone that fails independently of these, add --new-zone"
                        .formatted(
                                config.name(),
                                self().zone(),
                                String.join(", ", newest.zones()),
                                self().zone()));
    }

    static String removedNode(String name) {
        return "node '%s' was taken out of the cluster: start it with --join to add it again"
                .formatted(name);
    }

    static String otherZone(ClusterNode known, String configured) {
        return "node '%1$s' is in zone %2$s, not in zone %3$s: correct the name or the zone. To move it, start it in zone %2$s, run 'stator admin drain %1$s' and 'stator admin remove %1$s', then start it in zone %3$s with --join"
                .formatted(known.name(), known.zone(), configured);
    }
}
