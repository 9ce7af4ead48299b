package dev.stator.tools.importexport;

import dev.stator.interchange.FilePosition;

/**
 * A record that the import has rejected.
 *
 * @param text the original text, in UTF-8
 * @param header see {@link dev.stator.interchange.RecordReader#header}
 */
public record BadRow(FilePosition position, String reason, byte[] text, byte[] header) {}
