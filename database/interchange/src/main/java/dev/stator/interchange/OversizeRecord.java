package dev.stator.interchange;

import java.io.InputStream;

/**
 * A record that is too long to hold in memory.
 *
 * @param content its text; readable until the reader is asked for the next record
 */
public record OversizeRecord(FilePosition position, InputStream content) implements ItemRecord {
    public static final String REASON = "the row is longer than 16 MB";

    @Override
    public Change change() throws BadRecordException {
        throw new BadRecordException(position, REASON);
    }

    @Override
    public byte[] text() {
        return new byte[0];
    }
}
