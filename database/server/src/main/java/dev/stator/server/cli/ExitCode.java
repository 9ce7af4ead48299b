package dev.stator.server.cli;

import java.util.HashMap;
import java.util.Map;

/**
 * The exit codes of the process. After SIGTERM the code is OK. After any other signal it is 128 +
 * the signal's number, as for any process.
 */
enum ExitCode {
    OK(0, "Success, or a server was stopped by SIGTERM. After Ctrl-C the code is 130."),
    FAILED(1, "Failure. The last line of the output says why."),
    USAGE(2, "The flags or the configuration are invalid."),
    PORT(3, "The port is in use, or the JVM ran out of memory. The last line says which."),
    DIRECTORY_IN_USE(4, "Another process is using the data directory."),
    DIRECTORY_UNREADABLE(
            5, "The data directory is damaged, or was written by a later version of Stator."),
    NO_PERMISSION(6, "Permission was denied. Give the directory to the user that runs Stator."),
    NOT_IN_CLUSTER(
            7,
            "The node's data directory, name, zone or roles do not match the cluster. The last line says what to do."),
    DISK_FULL(8, "The disk is full."),
    INCOMPLETE(
            9,
            "'stator recover' has finished, but items are missing or stale, or a transaction is incomplete.");

    private final int number;
    private final String meaning;

    ExitCode(int number, String meaning) {
        this.number = number;
        this.meaning = meaning;
    }

    int number() {
        return number;
    }

    /**
     * Returns the exit codes for a command's help.
     *
     * @param own the codes that have a special meaning in this command
     * @param others the codes that have their usual meaning
     */
    static Map<String, String> listed(Map<ExitCode, String> own, ExitCode... others) {
        Map<String, String> list = new HashMap<>();
        for (ExitCode code : others) {
            list.put(Integer.toString(code.number), code.meaning);
        }
        own.forEach((code, meaning) -> list.put(Integer.toString(code.number), meaning));
        return list;
    }
}
