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
        super(
                "the file %s is of format %d, and this version reads %d: it was written by %s"
                        .formatted(
                                file,
                                found,
                                known,
                                found > known
                                        ? "a newer version of Stator; use that one"
                                        : "an older version of Stator; copy its tables with that"
                                                + " one into a new directory of this one"));
    }
}
