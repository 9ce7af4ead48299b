package dev.stator.server.startup.launch;

import dev.stator.server.config.Endpoint;
import java.nio.file.Path;

/**
 * Why a server did not start. Each one becomes one line for the operator and an exit code of its
 * own.
 */
public sealed interface StartFailure {

    /** Another process listens on the port. */
    record PortTaken(Endpoint endpoint) implements StartFailure {}

    /**
     * The system refuses the endpoint, because the address is not local or the port is privileged.
     */
    record CannotListen(Endpoint endpoint, String reason) implements StartFailure {}

    /**
     * Another process, or another node of this one, uses the directory.
     *
     * @param holder the lock's holder, for example "process 4711"
     */
    record DirectoryInUse(Path directory, String holder) implements StartFailure {}

    /**
     * The directory was written by another version of the program, or by another program.
     *
     * @param found what was found, for example "format version 7, this program reads 1"
     */
    record OtherFormat(Path directory, String found) implements StartFailure {}

    record NoPermission(Path path) implements StartFailure {}

    /**
     * The disk has no space for the writes of a start.
     *
     * @param freeBytes the disk's free space
     */
    record DiskFull(Path directory, long freeBytes) implements StartFailure {}

    /** Files are missing or corrupt. */
    record DamagedDirectory(Path directory, String reason) implements StartFailure {}

    /**
     * The node is not a member of the cluster that its configuration names, or the configurations
     * differ.
     */
    record NotInCluster(String reason) implements StartFailure {}

    /** An environment variable has an invalid value. */
    record WrongSetting(String reason) implements StartFailure {}

    /** Any other failure, described in one line. */
    record Other(String reason) implements StartFailure {}
}
