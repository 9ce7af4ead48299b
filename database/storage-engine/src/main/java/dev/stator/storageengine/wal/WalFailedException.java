package dev.stator.storageengine.wal;

import java.io.IOException;

/** An earlier write or sync of the WAL has failed, so it accepts no more calls. */
public final class WalFailedException extends IOException {
    private static final long serialVersionUID = 1L;

    WalFailedException(IOException cause) {
        super("the write-ahead log has failed and takes nothing any more", cause);
    }
}
