package dev.stator.storageengine.store;

import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Tells a full disk and damage from the other errors of RocksDB. */
final class RocksFailures {
    private RocksFailures() {}

    static StoreException failure(String action, RocksDBException cause) {
        String message = "the store failed " + action + ": " + cause.getMessage();
        if (lacksSpace(cause)) {
            return new StoreFullException(message, cause);
        }
        return isDamage(cause)
                ? new CorruptStoreException(message, cause)
                : new StoreException(message, cause);
    }

    /**
     * RocksDB recovers from this error by itself: it looks every 5 s whether a memtable fits on the
     * disk, and flushes ({@code SstFileManagerImpl::ClearError}). It does not from an exceeded
     * quota.
     */
    static boolean lacksSpace(RocksDBException cause) {
        Status status = cause.getStatus();
        return status != null && status.getSubCode() == Status.SubCode.NoSpace;
    }

    /**
     * A missing file has no code of its own. Nor has a missing column family, which an interrupted
     * creation leaves.
     */
    static boolean isDamage(RocksDBException cause) {
        Status status = cause.getStatus();
        String message = String.valueOf(cause.getMessage());
        return (status != null && status.getCode() == Status.Code.Corruption)
                || message.contains("No such file or directory")
                || message.contains("Column family not found")
                || message.contains("does not exist (create_if_missing is false)");
    }
}
