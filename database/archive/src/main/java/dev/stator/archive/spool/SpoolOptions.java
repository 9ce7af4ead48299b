package dev.stator.archive.spool;

/**
 * The settings of a spool.
 *
 * @param spoolsAll whether every table is archived without orders
 * @param fileBytes the size at which a file ends; no log object has more than one file
 * @param queuedBytesMax the heap that records may hold until they are written
 * @param bytesMax the size of all files
 */
public record SpoolOptions(boolean spoolsAll, int fileBytes, long queuedBytesMax, long bytesMax) {
    /** The largest size at which a file ends. */
    public static final int FILE_BYTES_MAX = 8 << 20;

    private static final int BLOCK_BYTES_MAX = 256 << 10;

    /** How many full files may wait for upload before a full copy pauses. */
    private static final int FILES_BEFORE_FULL_COPY = 4;

    /** How many files the spool may keep on a full disk, so that uploads can continue. */
    private static final int FILES_ON_FULL_DISK = 2;

    /**
     * The free space, in files, that the spool leaves unused, so that it shrinks before clients are
     * refused.
     */
    private static final int FILES_LEFT_SPARE = 4;

    public SpoolOptions {
        if (fileBytes < 1 || fileBytes > FILE_BYTES_MAX || bytesMax < fileBytes) {
            throw new IllegalArgumentException(
                    "a spool of " + bytesMax + " bytes in files of " + fileBytes);
        }
    }

    /** Returns the size at which a block of records ends. */
    int blockBytes() {
        return Math.min(BLOCK_BYTES_MAX, Math.max(1, fileBytes / 4));
    }

    /** Returns how much may wait before a full copy pauses; see {@link #allowedBytes}. */
    long bytesBeforeFullCopy(long takenBytes, long spareBytes) {
        return Math.min(
                allowedBytes(takenBytes, spareBytes) / 2,
                (long) FILES_BEFORE_FULL_COPY * fileBytes);
    }

    /**
     * Returns how large the files may be now.
     *
     * @param spareBytes what the disk has free before it refuses the writes of clients
     */
    long allowedBytes(long takenBytes, long spareBytes) {
        long leftBytes = (long) FILES_LEFT_SPARE * fileBytes;
        if (spareBytes - leftBytes >= bytesMax) {
            return bytesMax;
        }
        long ofDisk = takenBytes + spareBytes - leftBytes;
        return Math.min(bytesMax, Math.max(ofDisk, (long) FILES_ON_FULL_DISK * fileBytes));
    }
}
