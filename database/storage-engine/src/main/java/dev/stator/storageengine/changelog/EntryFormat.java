package dev.stator.storageengine.changelog;

import dev.stator.replication.Ballot;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import java.nio.ByteBuffer;

/**
 * The format of the entries in a block, big-endian:
 *
 * <pre>
 *  0  kind      1  of the entry; with the highest bit set where the ballot is that of the entry before
 *  1  LSN       8
 *  9  written   8  wall clock, in milliseconds
 * 17  length    4  of the payload, in bytes
 * 21  ballot   24  round and owner, unless it is that of the entry before
 *     payload
 * </pre>
 */
final class EntryFormat {
    /** The maximum size of an entry without its payload. */
    static final int OVERHEAD_BYTES_MAX = 45;

    private static final int SAME_BALLOT = 0x80;
    private static final int COMMAND = 1;
    private static final int BALLOT_START = 2;
    private static final int CONFIGURATION = 3;

    private EntryFormat() {}

    /**
     * Appends an entry.
     *
     * @param before the ballot of the entry before; NONE for the first of a block
     */
    static void put(ByteBuffer target, LogEntry entry, long writtenMillis, Ballot before) {
        boolean same = entry.ballot().equals(before);
        target.put((byte) (code(entry.kind()) | (same ? SAME_BALLOT : 0)));
        target.putLong(entry.lsn()).putLong(writtenMillis).putInt(entry.payload().length);
        if (!same) {
            NodeId owner = entry.ballot().owner();
            target.putLong(entry.ballot().round()).putLong(owner.high()).putLong(owner.low());
        }
        target.put(entry.payload());
    }

    /** Decodes the next entry of a block whose checksum is verified. */
    static ChangeLogEntry take(ByteBuffer source, long afterLsn, Ballot before) {
        int flags = source.get();
        long lsn = source.getLong();
        long writtenMillis = source.getLong();
        byte[] payload = new byte[source.getInt()];
        Ballot ballot = before;
        if ((flags & SAME_BALLOT) == 0) {
            long round = source.getLong();
            ballot = new Ballot(round, new NodeId(source.getLong(), source.getLong()));
        }
        source.get(payload);
        LogEntry entry = new LogEntry(lsn, ballot, kind(flags & ~SAME_BALLOT & 0xFF), payload);
        return new ChangeLogEntry(afterLsn, lsn, entry, writtenMillis);
    }

    private static int code(LogEntry.Kind kind) {
        return switch (kind) {
            case COMMAND -> COMMAND;
            case BALLOT_START -> BALLOT_START;
            case CONFIGURATION -> CONFIGURATION;
        };
    }

    private static LogEntry.Kind kind(int code) {
        return switch (code) {
            case COMMAND -> LogEntry.Kind.COMMAND;
            case BALLOT_START -> LogEntry.Kind.BALLOT_START;
            case CONFIGURATION -> LogEntry.Kind.CONFIGURATION;
            default -> throw new IllegalStateException("an entry of the unknown kind " + code);
        };
    }
}
