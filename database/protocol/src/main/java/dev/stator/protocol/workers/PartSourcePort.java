package dev.stator.protocol.workers;

import java.util.List;

/** The port from the leading auto-admin to the parts that its archiver offers. No method blocks. */
public interface PartSourcePort {
    /** Tells the archiver how many nodes take parts of a kind. Without any, it works alone. */
    void setWorkers(Work.Kind kind, int workers);

    /** Returns the parts whose end the archiver waits for, the oldest first. */
    List<WorkPart> offered();

    /** Passes on the final state of an offered part. */
    void ended(long id, PartState state);
}
