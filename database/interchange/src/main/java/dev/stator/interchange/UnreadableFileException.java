package dev.stator.interchange;

import java.io.IOException;

/**
 * Thrown if a file, or the rest of it, cannot be read. The message gives the cause and a remedy.
 */
public final class UnreadableFileException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String file;
    private final transient Diagnostic reason;

    public UnreadableFileException(String file, String reason) {
        this(file, Diagnostic.of(reason));
    }

    public UnreadableFileException(String file, Diagnostic reason) {
        super(file + ": " + reason.withFlags());
        this.file = file;
        this.reason = reason;
    }

    public Diagnostic reason() {
        return reason;
    }

    /** Returns the message for a user who has no flags. */
    public String withoutFlags() {
        return file + ": " + reason.withoutFlags();
    }
}
