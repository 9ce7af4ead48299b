package dev.stator.protocol.scrub;

import java.util.List;

/**
 * A node's report on the scrub of its own files, such as the change log and the identity.
 *
 * @param checkedMillis when the last check in this incarnation of the node began, or zero if none
 *     has ended
 * @param isRunning whether a check is in progress or requested
 * @param damaged the files that have failed the last check, relative to the data directory
 */
public record FileReport(long checkedMillis, boolean isRunning, List<String> damaged) {
    public static final FileReport NONE = new FileReport(0, false, List.of());

    public FileReport {
        damaged = List.copyOf(damaged);
    }
}
