package dev.stator.tools.transfer;

import dev.stator.interchange.Place;

/**
 * A record that is not in the table.
 *
 * @param text as it stands in the file, in UTF-8
 * @param heading see {@link dev.stator.interchange.RecordReader#heading}
 */
public record BadRow(Place place, String reason, byte[] text, byte[] heading) {}
