package dev.stator.server.recover;

import dev.stator.archive.old.Inventory;
import dev.stator.archive.old.Location;
import dev.stator.archive.old.OldArchive;
import dev.stator.archive.old.OtherEpochs;
import dev.stator.controlplane.autoadmin.context.OldArchivePort.OldBackup;
import dev.stator.model.table.OldEpoch;
import dev.stator.protocol.archive.Backup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** An archive that a command reads without its cluster, which may be running. Calls block. */
public final class OfflineArchive implements AutoCloseable {
    public static final long MEMORY_BYTES = 64 << 20;

    private final Location.Opener locations;
    private final ArchiveSource source;
    private final ProgressReporter progress;
    private final OldArchive archive;

    /** The verification's state. It is present after {@link #checkAll}. */
    private Optional<VerifyState> check = Optional.empty();

    /**
     * The archive's location.
     *
     * @param directories its directory, unless it is in a bucket
     * @param subject a stable identifier, which is the same whenever a command names this archive
     */
    public record ArchiveSource(
            Location location, OldEpoch old, List<Path> directories, String subject) {}

    /**
     * Reads from a view. It is retried with a new view each time that it finds another damaged
     * object.
     */
    public interface ViewReader<T> {
        T of(OldArchive.View view) throws IOException;
    }

    public OfflineArchive(
            Location.Opener locations, ArchiveSource source, ProgressReporter progress) {
        this.locations = locations;
        this.source = source;
        this.progress = progress;
        this.archive = new OldArchive(source.location(), source.old(), MEMORY_BYTES);
    }

    public ArchiveSource source() {
        return source;
    }

    /** Makes later reads check every object that the state does not list as intact. */
    public void checkAll(VerifyState state) {
        check = Optional.of(state);
        archive.resumeCheck(state::isIntact, state::markIntact);
        archive.readAgain(true);
    }

    public <T> T read(ViewReader<T> read) throws IOException {
        return read(archive, read);
    }

    /** Reads this epoch or another. */
    public <T> T read(OldEpoch where, ViewReader<T> read) throws IOException {
        if (where.equals(source.old())) {
            return read(read);
        }
        try (OldArchive other =
                new OldArchive(locations.open(where.location()), where, MEMORY_BYTES)) {
            other.readAgain(check.isPresent());
            return read(other, read);
        }
    }

    private <T> T read(OldArchive from, ViewReader<T> read) throws IOException {
        while (true) {
            while (!from.isCurrent()) {
                from.step(nowMicros());
                progress.printIfDue(from::progress);
            }
            try {
                return read.of(from.view().orElseThrow());
            } catch (IOException e) {
                if (!from.reportFailure(e)) {
                    throw e;
                }
            }
        }
    }

    private static long nowMicros() {
        return TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
    }

    /** Returns an inventory that includes the content of the other epochs. */
    public Inventory inventoryOf(OldArchive.View view) throws IOException {
        try (OtherEpochs others =
                new OtherEpochs(
                        new Inventory(view, MEMORY_BYTES, Map.of()).orders(List.of()),
                        locations,
                        view.old().cluster(),
                        MEMORY_BYTES,
                        OfflineArchive::nowMicros)) {
            others.resumeCheck(
                    name -> check.isEmpty() || check.get().isIntact(name),
                    name -> check.ifPresent(state -> state.markIntact(name)));
            while (others.step()) {
                progress.printIfDue(others::progress);
            }
            return new Inventory(view, MEMORY_BYTES, others.results());
        }
    }

    /** Returns the backups of a name or an ARN, and fails if there is none. */
    public List<OldBackup> backupsNamed(String wanted) throws IOException {
        List<OldBackup> chosen =
                read(view -> inventoryOf(view).backups()).stream()
                        .filter(old -> isNamed(old.backup(), wanted))
                        .toList();
        if (chosen.isEmpty()) {
            throw new IOException(
                    "the archive has no backup '"
                            + wanted
                            + "'. 'stator verify --archive' without --backup lists them");
        }
        return chosen;
    }

    private static boolean isNamed(Backup backup, String wanted) {
        Backup.Key key = backup.key();
        return backup.name().equals(wanted)
                || wanted.endsWith(
                        ":%s:table/%s/backup/%s"
                                .formatted(key.accountId(), key.tableName(), key.id()));
    }

    @Override
    public void close() throws IOException {
        archive.close();
    }
}
