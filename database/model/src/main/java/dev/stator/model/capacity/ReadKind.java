package dev.stator.model.capacity;

/** The consistency of a read, which determines its cost. */
public enum ReadKind {
    EVENTUAL(0.5),
    STRONG(1),
    TRANSACTIONAL(2);

    private final double unitsPerBlock;

    ReadKind(double unitsPerBlock) {
        this.unitsPerBlock = unitsPerBlock;
    }

    /** Returns the kind of a read outside a transaction. */
    public static ReadKind of(boolean consistent) {
        return consistent ? STRONG : EVENTUAL;
    }

    /** Returns the read units for each block of 4 KB. */
    public double unitsPerBlock() {
        return unitsPerBlock;
    }
}
