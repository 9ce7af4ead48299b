package dev.stator.controlplane.autoadmin.archive;

import dev.stator.controlplane.autoadmin.context.AdminHost;
import dev.stator.controlplane.autoadmin.context.ArchivePort;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.messages.Message.ArchiveSettingsReported;
import dev.stator.protocol.messages.Message.AskArchiveSettings;
import dev.stator.protocol.messages.Message.OrderSpool;
import dev.stator.protocol.messages.Message.SpoolReported;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Passes the leading auto-admin's orders to this node's spool, and answers with its report. */
public final class SpoolReporter {
    private static final ArchiveReport.Spool NO_SETTING =
            new ArchiveReport.Spool(0, 0, 0, "its configuration lacks the key 'archive'");

    private final AdminHost host;
    private long term;
    private long callId;
    private @Nullable NodeId sender;

    public SpoolReporter(AdminHost host) {
        this.host = host;
    }

    /**
     * Applies the orders and returns the spool's report; empty if later orders have overtaken them.
     */
    public Optional<SpoolReported> apply(NodeId from, OrderSpool order) {
        if (order.term() < term
                || (order.term() == term && from.equals(sender) && order.callId() < callId)) {
            return Optional.empty();
        }
        term = order.term();
        callId = order.callId();
        sender = from;
        Optional<ArchivePort> port = host.archive();
        port.ifPresent(current -> current.apply(order.orders()));
        return Optional.of(
                new SpoolReported(
                        callId,
                        port.map(ArchivePort::report).orElseGet(() -> reportWithoutSpool(order))));
    }

    public ArchiveSettingsReported settings(AskArchiveSettings ask) {
        return new ArchiveSettingsReported(
                ask.callId(),
                host.archive().map(port -> port.locations().getFirst()).orElse(""),
                host.archive().map(ArchivePort::keyId).orElse(""));
    }

    /**
     * A node without a spool serves every upload request at once, so that auto-admin does not wait
     * for it.
     */
    private static ArchiveReport reportWithoutSpool(OrderSpool order) {
        return new ArchiveReport(
                List.of(),
                order.orders().uploadRequest(),
                List.of(),
                NO_SETTING,
                ArchiveReport.ScrubRequests.NONE);
    }
}
