package dev.stator.tools.transfer;

import dev.stator.interchange.FilePosition;

/**
 * A record that is not in the table.
 *
 * @param text as it stands in the file, in UTF-8
 * @param header see {@link dev.stator.interchange.RecordReader#header}
 */
public record BadRow(FilePosition position, String reason, byte[] text, byte[] header) {}
