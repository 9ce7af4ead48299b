package dev.stator.archive.spool;

import dev.stator.storageengine.disk.Disk;
import java.io.IOException;
import java.util.Optional;

/** What a spool needs of its node. Any thread may call. */
public interface SpoolHost {
    /** Opens the spool's directory if it exists. */
    Optional<Disk> existingDirectory() throws IOException;

    /** Creates the spool's directory. Its writes must fail on a full disk, and not wait. */
    Disk createDirectory() throws IOException;

    /** Returns whether the feature level in force allows a spool. */
    boolean isAllowed();

    /** Returns the disk's free space before it refuses writes; negative once it does. */
    long spareBytes();

    long wallClockMillis();

    /** Asks for a call of {@link Spool#write} soon. It must not wait. */
    void wantsWrite();

    /** Asks for a call of {@link Uploader#step} soon. It must not wait. */
    void wantsUpload();

    /** Reports the beginning of a loss, in words for the node's log. */
    void lost(String what);
}
