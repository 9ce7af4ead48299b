package dev.stator.archive.objects;

import java.io.IOException;
import java.util.List;

/**
 * Holds immutable objects under names (see {@link ObjectNames}). Every call blocks, and any thread
 * may make it. A call sees the effect of every call that returned before it began.
 *
 * <p>{@link MissingObjectException} and {@link DamagedObjectException} are facts about an object.
 * Any other {@link IOException} means that the store did not answer: a create or a delete may have
 * taken effect or may do so later, and the call can be retried.
 */
public interface ObjectStore {
    /** The size of the largest object. Writers aim at a quarter of it or less. */
    int OBJECT_BYTES_MAX = 32 << 20;

    /** The most objects that one call lists. */
    int LIST_MAX = 1000;

    /** An object as a listing shows it. */
    record Listed(String name, long sizeBytes) {}

    /**
     * Creates an object, atomically and durably, unless the name is taken. The caller must not
     * change the array afterwards.
     *
     * @return whether the object now has these bytes. So a call that is repeated after a lost
     *     answer returns true, and false means that another writer has taken the name.
     */
    boolean create(String name, byte[] bytes) throws IOException;

    /**
     * Reads a whole object.
     *
     * @throws MissingObjectException if there is none of that name
     * @throws DamagedObjectException if it is larger than {@link #OBJECT_BYTES_MAX}
     */
    byte[] read(String name) throws IOException;

    /**
     * Reads exactly {@code length} bytes of an object, at least one.
     *
     * @throws MissingObjectException if there is none of that name
     * @throws DamagedObjectException if it ends before the range does
     */
    byte[] read(String name, long offset, int length) throws IOException;

    /**
     * Lists the objects whose names begin with the prefix and sort after {@code after} (empty for
     * the first page), in the order of their names. Fewer than {@code limit} means that there are
     * no more. The limit is at most {@link #LIST_MAX}.
     */
    List<Listed> list(String prefix, String after, int limit) throws IOException;

    /** Deletes an object if it exists. */
    void delete(String name) throws IOException;
}
