package dev.stator.replication;

import java.util.List;

/**
 * An entry of a group's log. The pair of LSN and ballot names one entry for ever: the owner of a
 * ballot proposes at most one entry at an LSN. The payload is opaque here; its array is never
 * changed after the entry is made.
 *
 * @param ballot the ballot in which the entry was first proposed; it stays when a later leader
 *     adopts the entry
 */
@SuppressWarnings(
        "ArrayRecordComponent") // Entries are compared by LSN and ballot, never by payload.
public record LogEntry(long lsn, Ballot ballot, Kind kind, byte[] payload) {
    /** What an entry is to the group itself. */
    public enum Kind {
        /** A command of the state machine. */
        COMMAND,
        /**
         * The first entry of a new leader's ballot, without a payload. Its commit also commits all
         * earlier entries.
         */
        BALLOT_START,
        /** The members of the group from here on, as {@link Configuration#of} reads them. */
        CONFIGURATION
    }

    /**
     * Bytes that an entry is counted with in the bounds of messages and logs, besides its payload.
     */
    public static final int OVERHEAD_BYTES = 48;

    public int sizeBytes() {
        return OVERHEAD_BYTES + payload.length;
    }

    public static long sizeBytes(List<LogEntry> entries) {
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += entries.get(i).sizeBytes();
        }
        return bytes;
    }

    @Override
    public String toString() {
        return lsn
                + "@"
                + ballot
                + switch (kind) {
                    case COMMAND -> "";
                    case BALLOT_START -> "*";
                    case CONFIGURATION -> "#";
                };
    }
}
