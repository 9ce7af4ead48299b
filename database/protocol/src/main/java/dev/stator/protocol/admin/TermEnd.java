package dev.stator.protocol.admin;

import dev.stator.protocol.archive.ArchiveAssignment.ConfirmedUploads;
import dev.stator.protocol.archive.ArchiveStatus.CompactedUploads;
import java.util.List;

/**
 * The state of an archive epoch when an auto-admin's term ended. A copy of the cluster may have
 * continued from there.
 *
 * @param latestMicros the latest time of any recovery window
 * @param compacted each node's last compacted incarnation
 */
public record TermEnd(long latestMicros, List<CompactedUploads> compacted) {
    /**
     * Returns whether these nodes have uploaded all that was compacted under their ids, which shows
     * that the term is part of their history.
     */
    public boolean isHistoryOf(List<ConfirmedUploads> nodes) {
        List<Boolean> matches =
                compacted.stream()
                        .flatMap(last ->
                                nodes.stream()
                                        .filter(node -> node.node().equals(last.node()))
                                        .map(node -> hasUploaded(node, last)))
                        .toList();
        return !matches.isEmpty() && !matches.contains(false);
    }

    private static boolean hasUploaded(ConfirmedUploads node, CompactedUploads compacted) {
        return compacted.incarnations().stream()
                .allMatch(incarnation ->
                        node.incarnations().stream()
                                .anyMatch(own ->
                                        own.incarnation() == incarnation.incarnation()
                                                && own.sequence() >= incarnation.sequence()));
    }
}
