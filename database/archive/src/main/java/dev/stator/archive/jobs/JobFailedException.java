package dev.stator.archive.jobs;

import java.io.IOException;

/** A job has failed permanently. The message is stored as the job's reason. */
public class JobFailedException extends IOException {
    private static final long serialVersionUID = 1L;

    public JobFailedException(String reason) {
        super(reason);
    }

    public JobFailedException(IOException cause) {
        super(cause.getMessage(), cause);
    }
}
