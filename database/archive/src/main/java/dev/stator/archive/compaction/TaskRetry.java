package dev.stator.archive.compaction;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Retries one task after the object store has failed, with a pause, and keeps the last error. */
final class TaskRetry {
    private static final long PAUSE_MICROS = TimeUnit.MILLISECONDS.toMicros(500);

    /** A bounded piece of work, which returns whether there was something to do. */
    interface Work {
        boolean step() throws IOException;
    }

    private String error = "";
    private long failedMicros;

    /** Returns why the last attempt failed; empty if it succeeded. */
    String error() {
        return error;
    }

    /** Returns false if the work has failed, pauses, or had nothing to do. */
    boolean run(Work work, long nowMicros) {
        if (!error.isEmpty() && Math.abs(nowMicros - failedMicros) < PAUSE_MICROS) {
            return false;
        }
        try {
            boolean hasWorked = work.step();
            error = "";
            return hasWorked;
        } catch (IOException e) {
            String message = e.getMessage();
            error = message == null || message.isEmpty() ? e.toString() : message;
            failedMicros = nowMicros;
            return false;
        }
    }
}
