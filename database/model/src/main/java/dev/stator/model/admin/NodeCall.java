package dev.stator.model.admin;

import dev.stator.generator.Default;
import dev.stator.generator.Inline;
import dev.stator.generator.Tag;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The calls that list and change the nodes of a cluster. */
public sealed interface NodeCall<A> extends OperatorCall<A> {
    /**
     * @param withoutControlPlane asks only which nodes this node reaches, which needs no quorum
     * @param withBuilds also asks for the builds and the feature level, if the control plane is
     *     asked
     */
    record ListNodes(
            @Default("false") boolean withoutControlPlane, @Default("false") boolean withBuilds)
            implements NodeCall<Nodes> {
        public static final ListNodes WITH_BUILDS = new ListNodes(false, true);

        public ListNodes(boolean withoutControlPlane) {
            this(withoutControlPlane, false);
        }
    }

    /** Starts or stops moving a node's replicas to other nodes. */
    @Tag(value = 12, since = 3)
    record DrainNode(String nodeName, @Default("true") boolean drain)
            implements NodeCall<Nodes>, ForwardedCall.AboutNodes {}

    /** Takes a drained node out of the cluster. */
    @Tag(value = 14, since = 4)
    record RemoveNode(String nodeName) implements NodeCall<Nodes>, ForwardedCall.AboutNodes {}

    /** Gives the replicas of a dead node to others at once. */
    @Tag(value = 17, since = 5)
    record ReplaceNode(String nodeName) implements NodeCall<Nodes>, ForwardedCall.AboutNodes {}

    /**
     * @param heardBy the node whose view this is, where the control plane was not asked
     */
    record Nodes(List<ListedNode> nodes, Optional<String> heardBy, @Inline Optional<Level> level) {
        public Nodes(List<ListedNode> nodes, Optional<String> heardBy) {
            this(nodes, heardBy, Optional.empty());
        }

        /** Adds the feature level, and the builds by the names of their nodes. */
        public Nodes with(Level known, Map<String, Build> builds) {
            return new Nodes(
                    nodes.stream()
                            .map(node -> node.with(Optional.ofNullable(builds.get(node.name()))))
                            .toList(),
                    heardBy,
                    Optional.of(known));
        }
    }

    /**
     * @param featureLevel the one in force
     * @param rolloutAccounts the accounts in which a rollout holds it
     */
    record Level(long featureLevel, List<String> rolloutAccounts) {}

    /**
     * @param commit empty from the releases before 0.1.0
     * @param offeredLevel lower than the highest if the node's configuration holds the level
     */
    record Build(String version, Optional<String> commit, long highestLevel, long offeredLevel) {
        public boolean holdsLevel() {
            return offeredLevel < highestLevel;
        }

        /** Returns a text that differs between builds, as far as they can be told apart. */
        public String title() {
            return "%s (%slevel %d)"
                    .formatted(version, commit.map(it -> it + ", ").orElse(""), highestLevel);
        }
    }

    /**
     * @param replicas how many replicas it has, or is to have
     * @param leads how many groups it leads
     * @param answers whether it has answered during this call; empty from the first releases
     */
    record ListedNode(
            String name,
            String zone,
            NodeState state,
            long replicas,
            long leads,
            @Default("[]") List<String> roles,
            Optional<String> rack,
            Optional<String> clientUrl,
            @Inline Optional<Disk> disk,
            Optional<Long> loadPercent,
            Optional<Boolean> answers,
            @Inline Optional<CountedReplicas> counted,
            Optional<Build> build) {
        private ListedNode with(Optional<Build> known) {
            return new ListedNode(
                    name,
                    zone,
                    state,
                    replicas,
                    leads,
                    roles,
                    rack,
                    clientUrl,
                    disk,
                    loadPercent,
                    answers,
                    counted,
                    known);
        }

        public boolean isAnswering() {
            return answers.orElse(state != NodeState.AWAY);
        }
    }

    enum NodeState {
        ACTIVE,
        /** The node is down. */
        AWAY,
        /** The node's replicas are moving to other nodes. */
        DRAINING,
        /** The node has no replica left, and can be shut down. */
        DRAINED
    }

    record Disk(long freeBytes, long diskBytes) {}

    /** The counts of intact and damaged replicas that a node has reported. */
    record CountedReplicas(long wholeReplicas, long damagedReplicas) {}
}
