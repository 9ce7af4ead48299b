package dev.stator.controlplane.autoadmin.workers;

import dev.stator.controlplane.autoadmin.context.AdminHost;
import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.WorkerMessage.OrderParts;
import dev.stator.protocol.messages.WorkerMessage.PartsReported;
import dev.stator.protocol.workers.PartReport;
import dev.stator.protocol.workers.PartState;
import dev.stator.protocol.workers.Work;
import dev.stator.protocol.workers.WorkPart;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Passes the parts that the leading auto-admin assigns to this node's threads, and reports their
 * states.
 */
public final class OwnParts {
    /** The parts are given up when no orders have come for this long. */
    static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final PartState NO_ARCHIVE =
            new PartState.Failed("its configuration lacks the key 'archive'");

    private final Address self;
    private final AdminHost host;
    private final Consumer<Envelope> send;
    private List<WorkPart> parts = List.of();
    private List<PartReport> reported = List.of();
    private @Nullable Address leader;
    private long term;
    private long callId;
    private long orderedNanos;

    public OwnParts(Address self, AdminHost host, Consumer<Envelope> send) {
        this.self = self;
        this.host = host;
        this.send = send;
    }

    /** Applies orders and answers them, unless later ones have overtaken them. */
    public void apply(Address from, OrderParts order, long nowNanos) {
        boolean isSameTerm = order.term() == term && from.equals(leader);
        if (order.term() < term || (isSameTerm && order.callId() < callId)) {
            return;
        }
        if (!isSameTerm) {
            clear();
        }
        leader = from;
        term = order.term();
        callId = order.callId();
        orderedNanos = nowNanos;
        assign(
                Stream.concat(
                                parts.stream().filter(part -> order.kept().contains(part.id())),
                                order.given().stream())
                        .toList());
        report(from, reports());
    }

    /** Reports the states that have changed. */
    public void tick(long nowNanos) {
        if (nowNanos - orderedNanos >= SILENCE_NANOS) {
            clear();
        }
        if (leader != null && !parts.isEmpty()) {
            List<PartReport> reports = reports();
            if (!reports.equals(reported)) {
                report(leader, reports);
            }
        }
    }

    /** Gives up all parts. */
    public void clear() {
        if (!parts.isEmpty()) {
            assign(List.of());
        }
    }

    public boolean isIdle() {
        return parts.isEmpty();
    }

    private void assign(List<WorkPart> next) {
        List<JobOrder> jobs = jobsOf(next);
        if (!jobs.equals(jobsOf(parts))) {
            host.jobWorker().assign(jobs);
        }
        parts = next;
        host.archive()
                .ifPresent(archive ->
                        archive.partWorker()
                                .assign(
                                        next.stream()
                                                .filter(part ->
                                                        part.work() instanceof Work.OfArchive)
                                                .toList()));
    }

    private static List<JobOrder> jobsOf(List<WorkPart> parts) {
        return parts.stream()
                .flatMap(part ->
                        part.work() instanceof Work.OfJob(JobOrder order)
                                ? Stream.of(order)
                                : Stream.empty())
                .toList();
    }

    private List<PartReport> reports() {
        List<PartReport> reports =
                new ArrayList<>(
                        host.archive()
                                .map(archive -> archive.partWorker().reports())
                                .orElse(List.of()));
        List<JobWorker.Report> jobs = host.jobWorker().reports();
        for (WorkPart part : parts) {
            if (part.work() instanceof Work.OfJob(JobOrder order)) {
                PartState unreported =
                        host.jobWorker().equals(JobWorker.NONE)
                                ? NO_ARCHIVE
                                : PartState.Running.BEGUN;
                reports.add(
                        new PartReport(
                                part.id(),
                                jobs.stream()
                                        .filter(job -> job.id() == order.id())
                                        .findFirst()
                                        .<PartState>map(PartState.OfJob::new)
                                        .orElse(unreported)));
            } else if (host.archive().isEmpty()) {
                reports.add(new PartReport(part.id(), NO_ARCHIVE));
            }
        }
        return reports;
    }

    private void report(Address to, List<PartReport> reports) {
        reported = reports;
        send.accept(new Envelope(self, to, new PartsReported(term, callId, reports)));
    }
}
