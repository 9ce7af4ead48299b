package dev.stator.archive.objects;

import java.io.IOException;

/**
 * A block is intact, and encrypted with a key that this process lacks. That is a fault of the
 * configuration and no damage: the caller deletes nothing, records no gap, and tries again later.
 */
public final class WrongKeyException extends IOException {
    private static final long serialVersionUID = 1;

    WrongKeyException(String message) {
        super(message);
    }
}
