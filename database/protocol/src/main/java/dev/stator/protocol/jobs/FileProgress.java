package dev.stator.protocol.jobs;

/**
 * How far an export or an import has come in its bucket.
 *
 * @param files how many were written, or read to their end
 * @param position where an import goes on
 * @param textBytes of the records that an import has read
 * @param errors how many of these it could not import
 * @param firstError names the first of them; otherwise empty
 */
public record FileProgress(
        long files, Position position, long textBytes, long errors, String firstError) {
    public static final FileProgress NONE = new FileProgress(0, Position.START, 0, 0, "");

    /** An import, or each of its parts, stops reading at this many errors. */
    public static final int ERRORS_MAX = 100_000;

    /** The records of an object that was read to its end. */
    public static final long ALL_RECORDS = Long.MAX_VALUE;

    /**
     * @param key of the latest object; empty before the first
     * @param version changes if that object is replaced. The checksum of the bytes that were read
     *     may follow
     * @param records how many of its records are done
     * @param bytesBefore the size of the objects before it, and its own once it is done
     * @param bytesRead how much of it was read while it is not done
     * @param bytesTotal the size of all objects
     */
    public record Position(
            String key,
            String version,
            long records,
            long bytesBefore,
            long bytesRead,
            long bytesTotal) {
        public static final Position START = new Position("", "", ALL_RECORDS, 0, 0, 0);
    }

    public FileProgress withoutPosition() {
        return new FileProgress(files, Position.START, textBytes, errors, firstError);
    }
}
