package dev.stator.storageengine.disk;

import java.io.IOException;

/** An intact file of a format that this version does not read. */
public final class OtherFormatException extends IOException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the error for a file.
     *
     * @param found the version of the file's format
     * @param known the version that this release reads
     */
    public OtherFormatException(String file, int found, int known) {
        this(
                "the file %s is of format %d, and this version reads %d"
                        .formatted(file, found, known),
                found > known);
    }

    private OtherFormatException(String difference, boolean isNewer) {
        super(
                difference
                        + ": it was written by "
                        + (isNewer
                                ? "a newer version of Stator; use that one"
                                : "an older version of Stator; copy its tables with that one into a new directory of this one"));
    }

    /** Returns the error for a data directory of a feature level that this version lacks. */
    public static OtherFormatException ofLevel(int found, int highest) {
        return new OtherFormatException(
                "the data has feature level %d, and this version knows the levels 1 to %d"
                        .formatted(found, highest),
                found > highest);
    }
}
