package dev.stator.archive.jobs;

import java.io.IOException;

/** A job can never be done. The message is the reason that the job keeps. */
public class JobFailedException extends IOException {
    private static final long serialVersionUID = 1L;

    public JobFailedException(String reason) {
        super(reason);
    }

    public JobFailedException(IOException cause) {
        super(cause.getMessage(), cause);
    }
}
