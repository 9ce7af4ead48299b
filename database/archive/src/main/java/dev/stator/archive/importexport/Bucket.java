package dev.stator.archive.importexport;

import dev.stator.protocol.importexport.BucketPath;
import dev.stator.protocol.importexport.ImportExportSpec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The objects of one bucket. Every call blocks. A {@link BucketException} ends the job; after any
 * other {@link IOException} the call can be retried.
 *
 * <p>Unlike the archive's store, a bucket has objects of other programs: they have any name and any
 * size, and may be replaced.
 */
public interface Bucket {
    /** The most objects that one call lists. */
    int LIST_MAX = 1_000;

    /**
     * An object as a listing shows it.
     *
     * @param version changes when the object is replaced
     */
    record Listed(String key, long sizeBytes, String version) {}

    /** Decides which account reaches which bucket. */
    interface Opener {
        Bucket open(String accountId, BucketPath path) throws IOException;
    }

    /**
     * Lists the objects whose keys begin with the prefix, in an order that stays the same. Within a
     * folder, it is that of their keys. Fewer than {@link #LIST_MAX} means that there are no more.
     *
     * @param after the last key of the previous page; empty for the first page
     */
    List<Listed> list(String prefix, String after) throws IOException;

    /** Returns the object with this key, or nothing. */
    Optional<Listed> find(String key) throws IOException;

    /** Reads a range that lies within an object. It fails if the object has changed. */
    byte[] read(Listed object, long offset, int length) throws IOException;

    /**
     * Returns whether the object is encrypted with a key of KMS or of a client. Its ETag then looks
     * like its MD5, and is not.
     */
    default boolean hasOpaqueVersion(Listed object) throws IOException {
        return false;
    }

    /** Creates or replaces an object, atomically and durably. */
    void write(String key, byte[] content, ImportExportSpec.Sse sse) throws IOException;
}
