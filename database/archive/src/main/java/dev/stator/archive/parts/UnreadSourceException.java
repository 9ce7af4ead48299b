package dev.stator.archive.parts;

import java.io.IOException;

/** A sort could not read a log object, and has written nothing. */
public final class UnreadSourceException extends IOException {
    private static final long serialVersionUID = 1;

    private final IOException failure;

    UnreadSourceException(IOException failure) {
        super(failure.getMessage(), failure);
        this.failure = failure;
    }

    public IOException failure() {
        return failure;
    }
}
