package dev.stator.protocol.admin;

import dev.stator.protocol.archive.ArchiveAssignment.ConfirmedUploads;
import dev.stator.protocol.archive.ArchiveStatus.CompactedUploads;
import java.util.List;

/**
 * How far an epoch had come when a tenure ended. A copy of the cluster may have gone on from there.
 *
 * @param latestMicros the latest moment of any window
 * @param compacted the last folded run of each node
 */
public record TermEnd(long latestMicros, List<CompactedUploads> compacted) {
    /**
     * Returns whether these nodes have uploaded all that was folded of them, so that it is their
     * history.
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
