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
 * What the control plane has last told this process of lost backups and windows, and of deletions
 * that wait. Every process keeps it, so the alarm outlasts a change of the leader and a time
 * without one.
 */
final class KnownLosses {
    static final AdminRequest REQUEST = new ForwardedRead(new ListLosses(0));

    private static final long UNKNOWN = -1;

    private volatile long backups = UNKNOWN;
    private volatile long windows = UNKNOWN;
    private volatile Optional<Condition> deletion = Optional.empty();

    /** One thread calls this, and any thread the other methods. */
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

    /** A number that is not known yet has no sample, since zero would end an alert. */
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
