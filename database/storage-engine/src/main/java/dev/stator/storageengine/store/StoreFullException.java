package dev.stator.storageengine.store;

/**
 * The store found no room on the disk. Nothing is lost and reads go on; the call may be repeated,
 * and succeeds some seconds after there is room.
 */
public final class StoreFullException extends StoreException {
    private static final long serialVersionUID = 1L;

    public StoreFullException(String message) {
        super(message);
    }

    public StoreFullException(String message, Throwable cause) {
        super(message, cause);
    }
}
