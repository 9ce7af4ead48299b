package dev.stator.bootstrap.join;

import java.io.IOException;

/**
 * A node must not start with its directory and flags. The message tells the operator what to do.
 */
public final class StartRefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Why a start is refused. */
    public enum Kind {
        NOT_IN_CLUSTER,
        FEATURE_LEVEL
    }

    private final Kind kind;

    StartRefusedException(Kind kind, String reason) {
        super(reason);
        this.kind = kind;
    }

    static StartRefusedException notInCluster(String reason) {
        return new StartRefusedException(Kind.NOT_IN_CLUSTER, reason);
    }

    public Kind kind() {
        return kind;
    }
}
