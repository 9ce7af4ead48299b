package dev.stator.model.capacity;

/** Units that a table or one index consumed. */
public record ReadWriteUnits(double readUnits, double writeUnits) {
    public static final ReadWriteUnits NONE = new ReadWriteUnits(0, 0);

    public static ReadWriteUnits read(double units) {
        return new ReadWriteUnits(units, 0);
    }

    public static ReadWriteUnits write(double units) {
        return new ReadWriteUnits(0, units);
    }

    public ReadWriteUnits plus(ReadWriteUnits other) {
        return new ReadWriteUnits(readUnits + other.readUnits, writeUnits + other.writeUnits);
    }

    /** Returns the sum, which the API reports as CapacityUnits. */
    public double total() {
        return readUnits + writeUnits;
    }
}
