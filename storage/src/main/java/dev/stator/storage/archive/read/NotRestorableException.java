package dev.stator.storage.archive.read;

import java.io.IOException;

/** The latest manifest does not give the moment or the LSN that is asked for. */
public final class NotRestorableException extends IOException {
    private static final long serialVersionUID = 1;

    NotRestorableException(String message) {
        super(message);
    }
}
