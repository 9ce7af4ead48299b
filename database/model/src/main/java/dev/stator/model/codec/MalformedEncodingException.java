package dev.stator.model.codec;

/**
 * Thrown for bytes that no writer of a known version can have written: damaged, truncated, or
 * hostile. What was read from them so far must be discarded.
 */
public final class MalformedEncodingException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MalformedEncodingException(String message) {
        super(message);
    }

    public MalformedEncodingException(String message, Throwable cause) {
        super(message, cause);
    }
}
