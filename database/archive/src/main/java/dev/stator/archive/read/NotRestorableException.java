package dev.stator.archive.read;

import java.io.IOException;

/** The latest manifest does not give the moment or the LSN that is asked for. */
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
     * Returns whether the archive has not come so far yet, so that a later manifest may give it.
     */
    public boolean isPending() {
        return isPending;
    }
}
