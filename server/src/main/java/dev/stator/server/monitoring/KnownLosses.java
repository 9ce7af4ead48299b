package dev.stator.server.monitoring;

import static dev.stator.server.monitoring.MemberMetrics.perNode;

import dev.stator.core.alarms.AlarmKind;
import dev.stator.core.alarms.Condition;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.LossListing;
import dev.stator.server.node.NodeStatus;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.Optional;

/**
 * What the control plane has last told this process of lost backups and windows. Every process
 * keeps it, so the alarm outlasts a change of the leader and a time without one.
 */
final class KnownLosses {
    static final AdminRequest QUESTION = new AdminRequest.ListLosses(0);

    private static final long UNKNOWN = -1;

    private volatile long backups = UNKNOWN;
    private volatile long windows = UNKNOWN;

    /** One thread calls this, and any thread the other methods. */
    void take(AdminResponse answer) {
        if (answer instanceof AdminResponse.Losses(LossListing told)) {
            backups = told.backups();
            if (told.isComplete() || told.windows() > Math.max(0, windows)) {
                windows = told.windows();
            }
        }
    }

    Optional<Condition> condition() {
        return backups > 0 || windows > 0
                ? Optional.of(
                        new Condition(
                                AlarmKind.BACKUPS_LOST,
                                "",
                                "lost backups: %d; tables with lost moments: %d"
                                        .formatted(backups, Math.max(0, windows))))
                : Optional.empty();
    }

    /** A number that is not known yet has no sample, since zero would end an alert. */
    void addTo(MetricSnapshots.Builder all, List<NodeStatus> nodes) {
        all.metricSnapshot(
                perNode(
                        "stator_archive_lost_backups",
                        "Backups of the cluster that cannot be restored.",
                        backups == UNKNOWN ? List.of() : nodes,
                        _ -> (double) backups));
        all.metricSnapshot(
                perNode(
                        "stator_archive_lost_windows",
                        "Tables of the cluster whose windows have lost moments.",
                        windows == UNKNOWN ? List.of() : nodes,
                        _ -> (double) windows));
    }
}
