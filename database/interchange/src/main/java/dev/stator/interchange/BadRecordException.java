package dev.stator.interchange;

/** Thrown for an invalid record. The records after it can still be read. */
public final class BadRecordException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient FilePosition position;
    private final transient Diagnostic reason;
    private final boolean isMalformed;

    public BadRecordException(FilePosition position, String reason) {
        this(position, Diagnostic.of(reason));
    }

    public BadRecordException(FilePosition position, Diagnostic reason) {
        this(position, reason, false);
    }

    private BadRecordException(FilePosition position, Diagnostic reason, boolean isMalformed) {
        super(reason.withFlags(), null, false, false);
        this.reason = reason;
        this.position = position;
        this.isMalformed = isMalformed;
    }

    /** Returns the exception for a record that breaks the syntax of JSON or Ion. */
    public static BadRecordException malformed(FilePosition position, Diagnostic reason) {
        return new BadRecordException(position, reason, true);
    }

    public Diagnostic reason() {
        return reason;
    }

    public boolean isMalformed() {
        return isMalformed;
    }

    /** Returns the position of the error if it is known, else the start of the record. */
    public FilePosition position() {
        return position;
    }
}
