package dev.stator.archive.objects;

import java.io.IOException;

/** The store answers that it has no such bucket. */
public final class MissingLocationException extends IOException {
    private static final long serialVersionUID = 1L;

    public MissingLocationException(String message, Throwable cause) {
        super(message, cause);
    }
}
