package dev.stator.model.capacity;

/** Whether a write is part of a transaction, which determines its cost. */
public enum WriteKind {
    STANDARD(1),
    TRANSACTIONAL(2);

    private final double unitsPerBlock;

    WriteKind(double unitsPerBlock) {
        this.unitsPerBlock = unitsPerBlock;
    }

    double unitsPerBlock() {
        return unitsPerBlock;
    }
}
