package dev.stator.interchange;

/** One unparsed record of a file. Any thread may parse it. */
public interface ItemRecord {
    /** Returns where the record begins. */
    FilePosition position();

    /** Parses the record. */
    Change change() throws BadRecordException;

    /** Returns the record's original text in UTF-8, without the line terminator. */
    byte[] text();

    /** Returns the approximate size of the text. */
    default int sizeBytes() {
        return text().length;
    }
}
