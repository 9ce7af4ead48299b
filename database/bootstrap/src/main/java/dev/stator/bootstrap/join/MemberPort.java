package dev.stator.bootstrap.join;

import dev.stator.bootstrap.formation.StartCheckMessage.Activity;
import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.replication.NodeId;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Gives {@link StartResponder} access to the running roles of a member. */
public interface MemberPort {
    /** Returns the latest incarnation of another node that this one has recorded. */
    Optional<IncarnationHistory> lastIncarnationOf(NodeId node);

    /**
     * Returns the highest group id in the WAL, among the replicas, and in MemDS. It is empty while
     * the roles do not run.
     */
    OptionalLong lastGroup();

    /** Returns the feature level in force. Call it only after {@link #lastGroup} had a value. */
    int featureLevel();

    /** Finds out whether another node is sending to this one. The result comes on any thread. */
    void observe(NodeId node, Consumer<Activity> then);

    /** Calls the control plane. The response comes at most once, on any thread. */
    void administer(AdminRequest request, Consumer<AdminResponse> then);
}
