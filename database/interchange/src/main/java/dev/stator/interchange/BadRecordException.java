package dev.stator.interchange;

/** A record that asks for nothing that can be done. The records after it are none the worse. */
public final class BadRecordException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Place place;
    private final transient Remark reason;
    private final boolean isMalformed;

    public BadRecordException(Place place, String reason) {
        this(place, Remark.of(reason));
    }

    public BadRecordException(Place place, Remark reason) {
        this(place, reason, false);
    }

    private BadRecordException(Place place, Remark reason, boolean isMalformed) {
        super(reason.withFlags(), null, false, false);
        this.reason = reason;
        this.place = place;
        this.isMalformed = isMalformed;
    }

    /** Returns the exception for a record that breaks the syntax of JSON or Ion. */
    public static BadRecordException malformed(Place place, Remark reason) {
        return new BadRecordException(place, reason, true);
    }

    public Remark reason() {
        return reason;
    }

    public boolean isMalformed() {
        return isMalformed;
    }

    /** The very spot, where that is known; else where the record begins. */
    public Place place() {
        return place;
    }
}
