package dev.stator.protocol.admin;

import dev.stator.protocol.archive.ArchiveAssignment.Vouched;
import dev.stator.protocol.archive.ArchiveStatus.Folded;
import java.util.List;

/**
 * How far an epoch had come when a tenure ended. A copy of the cluster may have gone on from there.
 *
 * @param latestMicros the latest moment of any window
 * @param folded the last folded run of each node
 */
public record TenureEnd(long latestMicros, List<Folded> folded) {
    /**
     * Returns whether these nodes have uploaded all that was folded of them, so that it is their
     * history.
     */
    public boolean isOf(List<Vouched> nodes) {
        List<Boolean> matches =
                folded.stream()
                        .flatMap(last ->
                                nodes.stream()
                                        .filter(node -> node.node().equals(last.node()))
                                        .map(node -> hasUploaded(node, last)))
                        .toList();
        return !matches.isEmpty() && !matches.contains(false);
    }

    private static boolean hasUploaded(Vouched node, Folded folded) {
        return folded.runs().stream()
                .allMatch(run ->
                        node.runs().stream()
                                .anyMatch(own ->
                                        own.run() == run.run()
                                                && own.sequence() >= run.sequence()));
    }
}
