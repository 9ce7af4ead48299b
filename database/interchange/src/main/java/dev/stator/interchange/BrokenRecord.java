package dev.stator.interchange;

/** A part of a file that the reader already knows to be invalid. */
public record BrokenRecord(FilePosition position, Diagnostic reason, byte[] text)
        implements ItemRecord {
    public BrokenRecord(FilePosition position, String reason, byte[] text) {
        this(position, Diagnostic.of(reason), text);
    }

    @Override
    public Change change() throws BadRecordException {
        throw new BadRecordException(position, reason);
    }
}
