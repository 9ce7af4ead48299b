package dev.stator.tools.poweroff;

import dev.stator.tools.cluster.ViolationException;

/** One kind of load. Each client has a thread of its own. */
interface LoadClient {
    /** Makes a call, or a few, and returns for how many milliseconds to pause before the next. */
    long step() throws ViolationException, InterruptedException;
}
