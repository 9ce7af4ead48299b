package dev.stator.simulator.cluster;

import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Principal;
import dev.stator.replication.NodeId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The sender of one request that policies decide on, and what the router has noted about it. */
public final class SignedRequest {
    /** One incarnation of a router's process. Its caches end with it. */
    public record RouterIncarnation(NodeId node, String nodeName, long start) {}

    private final Principal principal;
    private final boolean isDryRun;
    private @Nullable RouterIncarnation router;
    private boolean isDenialAudited;

    public SignedRequest(Principal principal, boolean isDryRun) {
        this.principal = principal;
        this.isDryRun = isDryRun;
    }

    Principal principal() {
        return principal;
    }

    public boolean isDryRun() {
        return isDryRun;
    }

    public void arrivesAt(RouterIncarnation incarnation) {
        router = incarnation;
    }

    /** Returns the router that has received the request, which must have arrived. */
    public RouterIncarnation router() {
        return Objects.requireNonNull(router);
    }

    /** Takes a decision that the router has given to the audit log. */
    public void audited(Decision decision, boolean isEnforced) {
        isDenialAudited |= isEnforced && !decision.allows();
    }

    public boolean isDenialAudited() {
        return isDenialAudited;
    }
}
