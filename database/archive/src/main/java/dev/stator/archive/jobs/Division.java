package dev.stator.archive.jobs;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.jobs.JobPart;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobScope;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.jobs.RestorePoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The run of {@link JobScope.Dividing}, which cuts a job into parts in one step. */
public final class Division implements JobRun {
    /** Finds the parts. */
    public interface Cutter {
        List<JobPart> parts() throws IOException;
    }

    private final Cutter cutter;
    private @Nullable List<JobPart> parts;

    public Division(Cutter cutter) {
        this.cutter = cutter;
    }

    /** Returns the run that cuts a range of a table's keys. */
    public static Division ofKeys(
            ItemSource source,
            RestorePoint restorePoint,
            KeyRange range,
            JobScope.Dividing bounds) {
        return new Division(() -> {
            List<PlacementKey> cuts = source.cuts(restorePoint, range, bounds);
            List<JobPart> parts = new ArrayList<>();
            for (int i = 0; i <= cuts.size(); i++) {
                // The parts cover all keys, whatever the range is.
                KeyRange keys =
                        new KeyRange(
                                i == 0 ? PlacementKey.FIRST : cuts.get(i - 1),
                                i < cuts.size() ? cuts.get(i) : null);
                parts.add(
                        new JobPart(
                                new JobScope.Keys(i, cuts.size() + 1, keys),
                                JobProgress.NONE,
                                false));
            }
            return parts;
        });
    }

    @Override
    public long step(boolean mayRead) throws IOException {
        List<JobPart> found = cutter.parts();
        parts = found.size() > 1 ? found : List.of();
        return 0;
    }

    @Override
    public List<JobPart> parts() {
        return Objects.requireNonNullElse(parts, List.of());
    }

    @Override
    public JobProgress progress() {
        return JobProgress.NONE;
    }

    @Override
    public JobWorker.State state() {
        return parts == null ? JobWorker.State.RUNNING : JobWorker.State.DONE;
    }

    @Override
    public String reason() {
        return "";
    }

    @Override
    public boolean isDrained() {
        return true;
    }
}
