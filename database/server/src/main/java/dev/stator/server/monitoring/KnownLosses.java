package dev.stator.server.monitoring;

import dev.stator.model.admin.ArchiveCall.Loss;
import dev.stator.model.admin.ControlCall.ListLosses;
import dev.stator.model.admin.ControlCall.LossListing;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.ForwardedRead;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.roles.node.NodeStatus;
import java.util.List;
import java.util.Optional;

/**
 * The control plane's latest report of lost backups, lost recovery windows and blocked deletions.
 * Every process keeps a copy, so the alarm survives a leader change and a time without a leader.
 */
final class KnownLosses {
    static final AdminRequest REQUEST = new ForwardedRead(new ListLosses(0));

    private static final long UNKNOWN = -1;

    private volatile long backups = UNKNOWN;
    private volatile long windows = UNKNOWN;
    private volatile Optional<Condition> deletion = Optional.empty();

    /**
     * Stores the control plane's answer. Only one thread calls this method; any thread may call the
     * others.
     */
    void update(AdminResponse answer) {
        if (answer
                instanceof AdminResponse.Answered(LossListing(var listing, boolean isComplete))) {
            backups = listing.lostBackups();
            deletion =
                    listing.losses().stream()
                            .filter(Loss::isDeletion)
                            .findFirst()
                            .map(loss ->
                                    new Condition(
                                            AlarmKind.DELETION_WAITS,
                                            "",
                                            "a deletion waits for " + loss.detail()));
            if (isComplete || listing.lostWindows() > Math.max(0, windows)) {
                windows = listing.lostWindows();
            }
        }
    }

    Optional<Condition> deletion() {
        return deletion;
    }

    Optional<Condition> condition() {
        return backups > 0 || windows > 0
                ? Optional.of(
                        new Condition(
                                AlarmKind.BACKUPS_LOST,
                                "",
                                "lost backups: %d; tables with lost restore points: %d"
                                        .formatted(backups, Math.max(0, windows))))
                : Optional.empty();
    }

    /**
     * Adds the counts to a scrape. An unknown count gets no sample, because zero would end an
     * alert.
     */
    void addTo(Scrape all, List<NodeStatus> nodes) {
        for (NodeStatus node : nodes) {
            if (backups != UNKNOWN) {
                all.add(Metric.ARCHIVE_LOST_BACKUPS, backups, node.name());
            }
            if (windows != UNKNOWN) {
                all.add(Metric.ARCHIVE_LOST_WINDOWS, windows, node.name());
            }
        }
    }
}
