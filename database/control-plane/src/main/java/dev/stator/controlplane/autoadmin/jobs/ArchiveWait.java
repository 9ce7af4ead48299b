package dev.stator.controlplane.autoadmin.jobs;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.protocol.jobs.Job;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Lets the jobs of one kind wait until the cluster's archive has reached their points in time. */
public final class ArchiveWait {
    /**
     * A job that has read nothing waits until the source's window has reached its point in time:
     * the manifest may lack a new table, or the last entries of a deleted one. When the archive has
     * worked for this long, the job goes to the worker anyway, whose reader determines whether the
     * point in time can still come.
     */
    static final long TIMEOUT_MILLIS = TimeUnit.MINUTES.toMillis(10);

    /**
     * The interval between upload requests is the time that the newest waiting job has waited,
     * divided by this.
     */
    private static final int REQUEST_SPACING = 10;

    public record WaitingJob(TableId source, long startedMillis) {}

    private final AdminContext context;
    private final ArchiveAdmin archive;

    private long workingSinceMillis;
    private long requestedMillis;

    public ArchiveWait(AdminContext context, ArchiveAdmin archive) {
        this.context = context;
        this.archive = archive;
        this.workingSinceMillis = context.wallMillis();
    }

    /** Returns why the job cannot read the table at this point in time yet. */
    public Optional<String> obstacle(Job job, TableId source, long atMicros) {
        if (!archive.isAvailable()) {
            return Optional.of("this node's configuration lacks the key 'archive'");
        }
        if (archive.locate(source, atMicros).isEmpty()) {
            return Optional.of("the archive is not open yet");
        }
        long waitedMillis =
                context.wallMillis() - Math.max(job.startedMillis(), workingSinceMillis);
        boolean waits =
                job.progress().after().isEmpty()
                        && waitedMillis < TIMEOUT_MILLIS
                        && !hasReached(source, atMicros);
        return waits
                ? Optional.of(
                        outage().orElse(
                                        "the archive has not reached that point in time yet"
                                                + archive.causeOfLoss(source, atMicros)))
                : Optional.empty();
    }

    /**
     * Returns a failure if the point in time lies far in the future. If it was accepted while the
     * clocks were ahead, the job would wait until that time really comes.
     */
    public Optional<String> failure(TableId source, long atMicros) {
        long aheadMicros = atMicros - TimeUnit.MILLISECONDS.toMicros(context.wallMillis());
        return aheadMicros > TimeRecord.SHORT_JUMP_MICROS
                        && archive.locate(source, atMicros).isPresent()
                        && !hasReached(source, atMicros)
                ? Optional.of(
                        "its point in time lies in the future, so a wall clock was ahead or is behind")
                : Optional.empty();
    }

    /** Returns the error that keeps some node's entries from the archive. */
    private Optional<String> outage() {
        return context.records().nodes().nodes().stream()
                .flatMap(node -> archive.obstacleOf(node.node()).stream())
                .findFirst();
    }

    public boolean hasReached(TableId source, long atMicros) {
        return archive.restorable(source)
                .filter(window -> window.latestMicros() >= atMicros)
                .isPresent();
    }

    /**
     * Notes outages, and asks for uploads.
     *
     * @param jobs those whose points in time the archive has not reached
     */
    public void tick(List<WaitingJob> jobs) {
        OptionalLong youngestMillis = jobs.stream().mapToLong(WaitingJob::startedMillis).max();
        if (youngestMillis.isEmpty()) {
            return;
        }
        long nowMillis = context.wallMillis();
        if (archive.epoch().isEmpty() || outage().isPresent()) {
            workingSinceMillis = nowMillis;
        }
        if (context.host().canFlushToNow()
                && Math.abs(nowMillis - requestedMillis)
                        >= (nowMillis - youngestMillis.getAsLong()) / REQUEST_SPACING) {
            requestedMillis = nowMillis;
            jobs.forEach(job -> archive.requestUpload(job.source()));
        }
    }
}
