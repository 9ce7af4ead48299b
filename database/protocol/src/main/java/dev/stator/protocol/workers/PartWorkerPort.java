package dev.stator.protocol.workers;

import java.util.List;

/**
 * The port from auto-admin to the thread that does parts of another node's archiver. No method
 * blocks.
 */
public interface PartWorkerPort {
    /** Replaces the parts to work on. A part that was assigned before goes on where it is. */
    void assign(List<WorkPart> parts);

    /** Returns the state of each assigned part. */
    List<PartReport> reports();
}
