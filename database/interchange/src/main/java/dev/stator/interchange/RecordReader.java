package dev.stator.interchange;

import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Splits a file into records. Owned by one thread. */
public interface RecordReader extends Closeable {
    /** The next record, or null after the last one. */
    @Nullable ItemRecord next() throws IOException;

    /** Returns the header line that a copy of the records needs to be readable; may be empty. */
    default byte[] header() {
        return new byte[0];
    }
}
