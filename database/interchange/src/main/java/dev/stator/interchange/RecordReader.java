package dev.stator.interchange;

import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Cuts a file into records. Owned by one thread. */
public interface RecordReader extends Closeable {
    /** The next record, or null after the last one. */
    @Nullable ItemRecord next() throws IOException;

    /** A line that must stand before records for them to be read again; may be empty. */
    default byte[] header() {
        return new byte[0];
    }
}
