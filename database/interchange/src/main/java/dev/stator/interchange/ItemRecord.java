package dev.stator.interchange;

/** One record of a file, not understood yet: that is work for any thread. */
public interface ItemRecord {
    /** Where it begins. */
    FilePosition position();

    /** What it asks for. */
    Change change() throws BadRecordException;

    /** As it stands in the file, in UTF-8, without the end of its line. */
    byte[] text();

    /** About how long the text is. */
    default int sizeBytes() {
        return text().length;
    }
}
