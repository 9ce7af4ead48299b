package dev.stator.bootstrap.join;

import dev.stator.bootstrap.join.EntryPort.ResultHandler;
import java.io.IOException;

/** The result of a start check that has not refused the node: how the cluster regards it. */
enum StartCheckResult {
    /** No node of a cluster has answered. */
    UNKNOWN,
    /** The other nodes may run a version that does not answer start check requests. */
    UNCHECKED,
    /** The cluster lists the directory's node. */
    LISTED,
    /** The cluster does not list the directory's node, and its flags let it join or be rebuilt. */
    UNLISTED;

    /** Runs the start check. A start repeats the check while it waits for other nodes. */
    interface Check {
        /** Throws a {@link StartRefusedException}, now or later, if the node must not start. */
        void run(ResultHandler<StartCheckResult> then) throws IOException;
    }
}
