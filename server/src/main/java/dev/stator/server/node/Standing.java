package dev.stator.server.node;

import dev.stator.server.launch.StartException;
import java.io.IOException;

/** What other nodes say of a starting node that they have no reason to refuse. */
enum Standing {
    /** No node of a cluster has answered. */
    UNKNOWN,
    /** The other nodes are, or may be, of a version that answers no inquiry. */
    UNCHECKED,
    /** The cluster lists the directory's node. */
    LISTED,
    /** The cluster does not list the directory's node, and its flags let it join or be filled. */
    UNLISTED;

    /** Finds the standing out; a start that waits for other nodes repeats that. */
    interface Check {
        /**
         * @throws StartException where the node must not start
         */
        Standing run() throws StartException, IOException, InterruptedException;
    }
}
