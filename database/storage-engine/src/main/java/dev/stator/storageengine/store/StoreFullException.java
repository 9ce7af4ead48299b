package dev.stator.storageengine.store;

/**
 * The store found no space on the disk. Nothing is lost and reads continue; the call may be
 * retried, and succeeds some seconds after there is space.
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
