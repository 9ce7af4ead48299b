package dev.stator.server.roles.runtime;

import java.io.IOException;

/** A read of a node's files, which may fail. */
interface DiskRead {
    void run() throws IOException;
}
