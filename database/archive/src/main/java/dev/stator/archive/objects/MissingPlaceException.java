package dev.stator.archive.objects;

import java.io.IOException;

/** The store answers that it has no such bucket. */
public final class MissingPlaceException extends IOException {
    private static final long serialVersionUID = 1L;

    public MissingPlaceException(String message, Throwable cause) {
        super(message, cause);
    }
}
