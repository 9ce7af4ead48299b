package dev.stator.storageengine.store;

/** Receives the items of a scan, one at a time. */
@FunctionalInterface
public interface ItemVisitor {

    /**
     * Takes an item; the arrays are the visitor's to keep.
     *
     * @return whether the scan shall continue
     */
    boolean visit(byte[] key, byte[] value);
}
