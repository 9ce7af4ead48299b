package dev.stator.storageengine.disk;

import java.io.IOException;

/** Another process, or another node of this one, holds the directory. */
public final class DirectoryLockedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String holder;

    public DirectoryLockedException(String directory, String holder) {
        super(directory + " is in use by " + holder);
        this.holder = holder;
    }

    /** Returns the holder's name, for messages. */
    public String holder() {
        return holder;
    }
}
