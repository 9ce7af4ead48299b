package dev.stator.tools.gameday;

import dev.stator.model.admin.ArchiveCall.Archive;
import dev.stator.model.admin.ArchiveCall.ArchivedTable;
import dev.stator.model.admin.ArchiveCall.DescribeArchive;
import dev.stator.model.admin.ArchiveCall.SpoolStatus;
import dev.stator.tools.gameday.ScenarioResult.FaultResults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** Makes the archive's directory disappear, as if its file system were unmounted. */
final class ArchiveOutage implements Fault {
    /** Several periods of uploads. */
    private static final int SPOOL_AGE_SECONDS_MIN = 8;

    private final Testbed testbed;
    private final Path moved;
    private Instant returned = Instant.MIN;

    ArchiveOutage(Testbed testbed) {
        this.testbed = testbed;
        moved = testbed.archive().resolveSibling("archive-away");
    }

    @Override
    public void prepare() throws IOException, InterruptedException {
        checkRecovered();
    }

    @Override
    public String begin() throws IOException {
        Files.move(testbed.archive(), moved);
        // No node can recreate the directory while a file has its name.
        Files.createFile(testbed.archive());
        return "the directory of the archive is moved away";
    }

    @Override
    public String evidence() throws IOException, InterruptedException {
        long seconds =
                archive().nodes().stream()
                        .flatMap(node -> node.spool().stream())
                        .mapToLong(SpoolStatus::spoolAgeSeconds)
                        .max()
                        .orElse(0);
        if (seconds < SPOOL_AGE_SECONDS_MIN) {
            throw new IOException("no change waits for its upload");
        }
        return "changes have waited for their upload for %d s".formatted(seconds);
    }

    @Override
    public boolean isShownBy(TimelineEntry entry) {
        return entry.isProblem("UPLOAD_FAILS") || entry.isProblem("ARCHIVIST_FAILS");
    }

    @Override
    public String end() throws IOException {
        returned = Instant.now();
        Files.delete(testbed.archive());
        Files.move(moved, testbed.archive());
        return "the directory is back";
    }

    @Override
    public void checkRecovered() throws IOException, InterruptedException {
        if (table().window().filter(window -> !window.latest().isBefore(returned)).isEmpty()) {
            throw new IOException("the archive has not caught up");
        }
    }

    @Override
    public FaultResults finish(long endMillis) throws IOException, InterruptedException {
        int gaps = table().gaps().size();
        return new FaultResults(
                List.of(
                        new ObjectiveCheck(
                                "gaps in the archive", "none", Integer.toString(gaps), gaps == 0)),
                List.of());
    }

    private Archive archive() throws IOException, InterruptedException {
        return testbed.operator().askAdmin(new DescribeArchive(false));
    }

    private ArchivedTable table() throws IOException, InterruptedException {
        return archive().tables().stream()
                .filter(table -> table.table().equals(MeasuredClients.TABLE))
                .findAny()
                .orElseThrow(() -> new IOException("the archive lacks the table"));
    }
}
