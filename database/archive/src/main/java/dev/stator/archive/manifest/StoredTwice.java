package dev.stator.archive.manifest;

import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.MissingObjectException;
import dev.stator.archive.sortedrun.Epoch;
import java.io.IOException;

/** Reads an object that has a copy. */
interface StoredTwice<T> {
    /**
     * Reads one of the two objects.
     *
     * @param suffix empty, or {@link Epoch#COPY}
     */
    T readOnce(String suffix) throws IOException;

    default T read(String suffix) throws IOException {
        for (int reads = 1; ; reads++) {
            try {
                return readOnce(suffix);
            } catch (MissingObjectException | DamagedObjectException e) {
                if (reads == Epoch.READS) {
                    throw e;
                }
            }
        }
    }

    default T either() throws IOException {
        try {
            return read("");
        } catch (IOException first) {
            try {
                return read(Epoch.COPY);
            } catch (MissingObjectException _) {
                throw first;
            } catch (DamagedObjectException second) {
                throw first instanceof MissingObjectException ? second : first;
            } catch (IOException _) {
                return read(""); // The store may have failed once for each.
            }
        }
    }

    default void checkCopyOf(String name) throws IOException {
        try {
            var _ = read(Epoch.COPY);
        } catch (DamagedObjectException _) {
            throw new DamagedObjectException(name + Epoch.COPY, "it is not as it was written");
        }
    }
}
