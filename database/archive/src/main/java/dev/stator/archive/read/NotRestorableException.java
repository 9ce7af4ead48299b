package dev.stator.archive.read;

import java.io.IOException;

/** The latest manifest cannot restore the requested point in time or LSN. */
public final class NotRestorableException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean isPending;

    NotRestorableException(String message) {
        this(message, false);
    }

    NotRestorableException(String message, boolean isPending) {
        super(message);
        this.isPending = isPending;
    }

    /**
     * Returns whether the archive has not reached that point yet, so that a later manifest may have
     * it.
     */
    public boolean isPending() {
        return isPending;
    }
}
