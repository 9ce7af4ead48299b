package dev.stator.storagenode.partition;

/**
 * A committed entry that this replica cannot apply: written by a newer version, damaged, or against
 * an invariant. The replica stays at the entry before it, unharmed. Every replica meets the same
 * entry, also after a restart, so it must not stop the node.
 */
public final class UnappliableEntryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnappliableEntryException(long lsn, RuntimeException cause) {
        super("entry " + lsn + ": " + cause.getMessage(), cause);
    }
}
