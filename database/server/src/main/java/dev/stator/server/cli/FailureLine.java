package dev.stator.server.cli;

import dev.stator.server.startup.launch.StartFailure;

/**
 * The message and the exit code of a server that failed to start.
 *
 * @param text one line, without the name of the program
 */
record FailureLine(String text, ExitCode exitCode) {

    static FailureLine of(StartFailure failure, PortHolder ports) {
        return switch (failure) {
            case StartFailure.PortTaken(var endpoint) ->
                    new FailureLine(
                            "port %d on %s is in use%s; stop that, or choose another port"
                                    .formatted(
                                            endpoint.port(),
                                            endpoint.host(),
                                            ports.find(endpoint.port())
                                                    .map(" by "::concat)
                                                    .orElse("")),
                            ExitCode.PORT);
            case StartFailure.CannotListen(var endpoint, var reason) ->
                    new FailureLine("cannot listen on " + endpoint + ": " + reason, ExitCode.PORT);
            case StartFailure.DirectoryInUse(var directory, var holder) ->
                    new FailureLine(
                            "the data directory %s is in use by %s; stop that, or choose another directory"
                                    .formatted(directory, holder),
                            ExitCode.DIRECTORY_IN_USE);
            case StartFailure.WrongSetting(var reason) -> new FailureLine(reason, ExitCode.USAGE);
            case StartFailure.OtherFormat(var directory, var found) ->
                    new FailureLine(
                            "the data directory %s cannot be used by this version of Stator: %s"
                                    .formatted(directory, found),
                            ExitCode.DIRECTORY_UNREADABLE);
            case StartFailure.DiskFull(var directory, var freeBytes) ->
                    new FailureLine(
                            "the disk of the data directory %s is full (%d KiB are free); make room on it, or choose another directory"
                                    .formatted(directory, freeBytes >> 10),
                            ExitCode.DISK_FULL);
            case StartFailure.DamagedDirectory(var directory, var reason) ->
                    new FailureLine(
                            "the data directory %s is damaged: %s".formatted(directory, reason),
                            ExitCode.DIRECTORY_UNREADABLE);
            case StartFailure.NoPermission(var path) ->
                    new FailureLine(
                            "no permission for %s (running as %s)"
                                    .formatted(path, System.getProperty("user.name")),
                            ExitCode.NO_PERMISSION);
            case StartFailure.NotInCluster(var reason) ->
                    new FailureLine(reason, ExitCode.NOT_IN_CLUSTER);
            case StartFailure.Other(var reason) -> new FailureLine(reason, ExitCode.FAILED);
        };
    }
}
