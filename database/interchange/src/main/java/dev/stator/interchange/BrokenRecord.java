package dev.stator.interchange;

/** A piece of a file that the reader knows to be no item. */
public record BrokenRecord(Place place, Remark reason, byte[] text) implements ItemRecord {
    public BrokenRecord(Place place, String reason, byte[] text) {
        this(place, Remark.of(reason), text);
    }

    @Override
    public Change change() throws BadRecordException {
        throw new BadRecordException(place, reason);
    }
}
