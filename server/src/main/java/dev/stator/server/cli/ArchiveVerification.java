package dev.stator.server.cli;

import dev.stator.core.autoadmin.context.OldArchivePort.OldBackup;
import dev.stator.core.autoadmin.context.OldArchivePort.OldTable;
import dev.stator.core.autoadmin.context.OldArchivePort.Plan;
import dev.stator.core.autoadmin.context.OldArchivePort.Planned;
import dev.stator.core.autoadmin.records.TableRecord;
import dev.stator.core.format.StoredItem;
import dev.stator.core.jobs.TableMoment;
import dev.stator.core.wire.ArchivedMoments.Loss;
import dev.stator.core.wire.Backup;
import dev.stator.core.wire.ClusterRestore;
import dev.stator.core.wire.ClusterRestore.Entry;
import dev.stator.core.wire.ClusterRestore.State;
import dev.stator.core.wire.Contents;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.OldEpoch;
import dev.stator.server.archive.OldPlaces;
import dev.stator.server.config.ArchiveLocation;
import dev.stator.server.config.ArchiveSettings;
import dev.stator.server.config.ConfigException;
import dev.stator.server.launch.StartFailures;
import dev.stator.server.recover.VerifyState;
import dev.stator.storage.archive.objects.WrongKeyException;
import dev.stator.storage.archive.old.Inventory;
import dev.stator.storage.archive.old.Moments;
import dev.stator.storage.archive.old.OldArchive;
import dev.stator.storage.archive.old.OtherFolders;
import dev.stator.storage.archive.old.Place;
import dev.stator.storage.archive.read.ArchiveReader;
import dev.stator.storage.archive.read.ArchivedItem;
import dev.stator.storage.archive.read.ArchivedItems;
import dev.stator.storage.archive.read.NotRestorableException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The part of {@code stator verify} that checks an archive, or one backup in it. It needs no
 * cluster, and the archive's own cluster may be running.
 */
final class ArchiveVerification {
    private static final long MEMORY_BYTES = 64 << 20;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A healthy cluster's archive is at most so far behind. */
    private static final long LAG_MILLIS_MAX = TimeUnit.MINUTES.toMillis(5);

    private static final String ROW = "%-9s %-12s  %s";

    private final Console console;
    private long saidNanos = System.nanoTime();

    private final OptionSpec place =
            text(
                            "--archive",
                            "PLACE",
                            "Check the archive in this directory, or in s3://BUCKET/PREFIX.")
                    .build();
    private final OptionSpec endpoint =
            text(
                            "--archive-endpoint",
                            "URL",
                            "Reach the archive's bucket at this address, not at Amazon S3.")
                    .type(URI.class)
                    .converters(SharedOptions.converter(ArchiveSettings::endpoint))
                    .build();
    private final S3AccessOptions access = new S3AccessOptions();
    private final OptionSpec keyFile =
            text("--archive-key-file", "FILE", "Decrypt the archive with the keys of this file.")
                    .type(Path.class)
                    .build();
    private final OptionSpec cluster =
            text("--cluster", "ID", "The cluster, if the archive has several.").build();
    private final OptionSpec epoch =
            text("--epoch", "ID", "The cluster's history, if it has several.").build();
    private final OptionSpec backup =
            text("--backup", "BACKUP", "Read only the backups with this ARN or name, item by item.")
                    .build();

    ArchiveVerification(Console console) {
        this.console = console;
    }

    private static OptionSpec.Builder text(String name, String label, String description) {
        return OptionSpec.builder(name)
                .type(String.class)
                .paramLabel(label)
                .description(description);
    }

    private List<OptionSpec> options() {
        return Stream.concat(
                        Stream.of(place, endpoint, keyFile, cluster, epoch, backup),
                        access.options().stream())
                .toList();
    }

    void addTo(CommandSpec spec) {
        options().forEach(spec::addOption);
    }

    boolean isAsked() {
        return options().stream().anyMatch(option -> option.getValue() != null);
    }

    private Optional<Long> chosenEpoch() {
        String digits = epoch.getValue();
        if (digits != null && !digits.matches("[0-9a-f]{16}")) {
            throw new ConfigException("--epoch must have 16 hexadecimal digits");
        }
        return Optional.ofNullable(digits).map(HexFormat::fromHexDigitsToLong);
    }

    ExitCode run(VerifyState.Choice choice) {
        String name = place.getValue();
        if (name == null) {
            throw new ConfigException("the other flags of an archive need --archive");
        }
        Optional<URI> address = Optional.ofNullable(endpoint.getValue());
        ArchiveLocation location = ArchiveLocation.parse(name, Path::of);
        ArchiveSettings settings =
                new ArchiveSettings(
                                Optional.of(location),
                                address,
                                Optional.ofNullable(keyFile.getValue()),
                                Optional.empty(),
                                Optional.empty(),
                                access.given())
                        .checked();
        Place.Opener places = new OldPlaces(settings, settings.readKeys());
        try {
            Place opened = places.open(name);
            OldEpoch old = opened.find(Optional.ofNullable(cluster.getValue()), chosenEpoch(), "");
            String wanted = backup.getValue();
            List<Path> checked =
                    location instanceof ArchiveLocation.Directory(Path path)
                            ? List.of(path.toRealPath())
                            : List.of();
            String subject =
                    "%s %s %s %s"
                            .formatted(
                                    checked.isEmpty() ? name : checked,
                                    address,
                                    old.cluster(),
                                    wanted);
            try (OldArchive archive = new OldArchive(opened, old, MEMORY_BYTES);
                    VerifyState state =
                            VerifyState.open(
                                    choice,
                                    subject,
                                    "epoch " + old.epoch(),
                                    checked,
                                    console::note)) {
                archive.resumeCheck(state::isSound, state::noteSound);
                boolean isSound =
                        wanted == null
                                ? verify(archive, places, state)
                                : verifyBackups(wanted, archive, places, state);
                state.finish();
                return isSound ? ExitCode.OK : ExitCode.FAILED;
            }
        } catch (WrongKeyException e) {
            return console.fail(
                    ExitCode.USAGE,
                    e.getMessage() + "; give the cluster's keys with --archive-key-file");
        } catch (IOException e) {
            return console.fail(ExitCode.FAILED, StartFailures.describe(e));
        }
    }

    private interface Read<T> {
        T of(OldArchive.View view) throws IOException;
    }

    /** Repeats a read with the next view for as long as it meets bad objects that are new. */
    private <T> T read(OldArchive archive, Read<T> read) throws IOException {
        while (true) {
            while (!archive.isCurrent()) {
                archive.step(TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()));
                showProgress(archive::progress);
            }
            try {
                return read.of(archive.view().orElseThrow());
            } catch (IOException e) {
                if (!archive.met(e) || archive.isCurrent()) {
                    throw e;
                }
            }
        }
    }

    private void showProgress(Supplier<String> progress) {
        if (System.nanoTime() - saidNanos >= PROGRESS_NANOS) {
            saidNanos = System.nanoTime();
            console.note(progress.get());
        }
    }

    /** Returns an inventory that knows what the other epochs have. */
    private Inventory inventoryOf(
            OldArchive.View view, Place.Opener places, Predicate<String> isSound, VerifyState state)
            throws IOException {
        try (OtherFolders others =
                new OtherFolders(
                        new Inventory(view, MEMORY_BYTES, Map.of()).orders(List.of()),
                        places,
                        view.old().cluster(),
                        MEMORY_BYTES,
                        () -> TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()))) {
            others.resumeCheck(isSound, state::noteSound);
            while (others.step()) {
                showProgress(others::progress);
            }
            return new Inventory(view, MEMORY_BYTES, others.results());
        }
    }

    private boolean verify(OldArchive archive, Place.Opener places, VerifyState state)
            throws IOException {
        archive.readAgain(true);
        return read(
                archive,
                view -> {
                    Inventory inventory = inventoryOf(view, places, state::isSound, state);
                    return report(inventory.plan(Optional.empty(), List.of()), inventory);
                });
    }

    private boolean report(Plan plan, Inventory inventory) throws IOException {
        ClusterRestore.Summary summary = plan.summary();
        say(
                "archive   %s, cluster %s, last written %s"
                        .formatted(
                                summary.old().place(),
                                summary.old().cluster(),
                                Instant.ofEpochMilli(summary.writtenMillis())));
        summary.damage().forEach(damage -> say("damage    " + damage));
        summary.notes().forEach(note -> say("note      " + note));
        say("");
        say(ROW.formatted("state", "account", "what"));
        boolean isSound = summary.damage().isEmpty();
        for (Planned planned : plan.entries()) {
            Entry entry = planned.entry();
            String state = entry.state() == State.LOST ? "lost" : "whole";
            String what;
            switch (planned) {
                case OldBackup old -> {
                    if (entry.state() == State.LEFT_OUT) {
                        state = "left out";
                    }
                    what = nameOf(entry) + (entry.detail().isEmpty() ? "" : ": " + entry.detail());
                }
                case OldTable(var _, TableRecord record) -> {
                    isSound &= reportLosses(entry, inventory.lossesOf(record));
                    Moments moments = inventory.momentsOf(record);
                    if (entry.state() == State.LEFT_OUT) {
                        state = "left out";
                    } else if (!moments.isEmpty()
                            && moments.latestMillis() + LAG_MILLIS_MAX < summary.writtenMillis()) {
                        state = "behind";
                    }
                    what =
                            "table %s: %s"
                                    .formatted(
                                            entry.tableName(),
                                            entry.state() == State.READY
                                                    ? moments
                                                    : entry.detail());
                }
            }
            isSound &= !state.equals("lost") && !state.equals("behind");
            say(ROW.formatted(state, entry.accountId(), what));
        }
        say("");
        say(
                "%s The cluster can be restored to %s%s."
                        .formatted(
                                isSound ? "The archive is sound." : "The archive is not sound.",
                                Instant.ofEpochMilli(summary.atMillis()),
                                plan.entries().stream()
                                                .anyMatch(planned ->
                                                        planned.entry().state() == State.LOST)
                                        ? ", but for what is lost"
                                        : ""));
        return isSound;
    }

    /** Returns whether there is none. */
    private boolean reportLosses(Entry table, List<Loss> losses) {
        for (Loss loss : losses) {
            say(
                    ROW.formatted(
                            "lost",
                            table.accountId(),
                            "table %s from %s to %s: %s"
                                    .formatted(
                                            table.tableName(),
                                            Instant.ofEpochMilli(
                                                    TimeUnit.MICROSECONDS.toMillis(
                                                            loss.fromMicros())),
                                            Instant.ofEpochMilli(
                                                    TimeUnit.MICROSECONDS.toMillis(
                                                            loss.toMicros())),
                                            loss.cause())));
        }
        return losses.isEmpty();
    }

    private static OldEpoch placeOf(OldBackup old) {
        return old.backup().moment().flatMap(TableMoment::old).orElseThrow();
    }

    private static String nameOf(Entry entry) {
        return "backup %s of %s%s"
                .formatted(
                        entry.backupName().orElseThrow(),
                        entry.tableName(),
                        entry.latestMillis() == 0
                                ? ""
                                : ", " + Instant.ofEpochMilli(entry.latestMillis()));
    }

    /** Reads the backups of a name or an ARN as their restores would. */
    private boolean verifyBackups(
            String wanted, OldArchive archive, Place.Opener places, VerifyState saved)
            throws IOException {
        List<OldBackup> chosen =
                read(archive, view -> inventoryOf(view, places, _ -> true, saved).backups())
                        .stream()
                        .filter(old -> isNamed(old.backup(), wanted))
                        .toList();
        if (chosen.isEmpty()) {
            throw new IOException(
                    "the archive has no backup '"
                            + wanted
                            + "'. Without --backup, the command lists them");
        }
        say(ROW.formatted("state", "account", "what"));
        boolean isSound = true;
        for (OldBackup old : chosen) {
            Entry entry = old.entry();
            String state =
                    entry.state() == State.LEFT_OUT
                            ? "left out"
                            : entry.state() == State.LOST ? "lost" : "whole";
            String detail = entry.detail();
            try {
                detail =
                        entry.state() != State.READY
                                ? detail
                                : readItems(old, archive, places, saved)
                                        + old.backup()
                                                .shortfall()
                                                .map(text -> "; " + text)
                                                .orElse("");
            } catch (NotRestorableException e) {
                state = "lost";
                detail = e.getMessage();
            }
            isSound &= state.equals("whole");
            say(ROW.formatted(state, entry.accountId(), nameOf(entry) + ": " + detail));
        }
        archive.view().orElseThrow().damage().forEach(damage -> say("damage    " + damage));
        return isSound;
    }

    private static boolean isNamed(Backup backup, String wanted) {
        Backup.Key key = backup.key();
        return backup.name().equals(wanted)
                || wanted.endsWith(
                        ":%s:table/%s/backup/%s"
                                .formatted(key.accountId(), key.tableName(), key.id()));
    }

    private String readItems(
            OldBackup old, OldArchive archive, Place.Opener places, VerifyState state)
            throws IOException {
        TableMoment moment = old.backup().moment().orElseThrow();
        OldEpoch where = placeOf(old);
        if (where.equals(archive.view().orElseThrow().old())) {
            return read(archive, view -> count(view, moment, state));
        }
        try (OldArchive other = new OldArchive(places.open(where.place()), where, MEMORY_BYTES)) {
            return read(other, view -> count(view, moment, state));
        }
    }

    private String count(OldArchive.View view, TableMoment moment, VerifyState state)
            throws IOException {
        String name = "%s %s %d".formatted(view.old(), moment.table(), moment.atMicros());
        Optional<VerifyState.Cursor> saved = state.cursorOf(name);
        KeyRange rest =
                saved.map(it -> new KeyRange(new PlacementKey(Bytes.copyOf(it.key())), null))
                        .orElse(KeyRange.ALL);
        Contents read =
                saved.map(it -> new Contents(it.count(), it.measure())).orElse(Contents.NONE);
        ArchivedItems items =
                new ArchiveReader(view.epoch(), MEMORY_BYTES)
                        .at(moment.table(), rest, moment.atMicros());
        for (ArchivedItem item = items.next(); item != null; item = items.next()) {
            if (state.isDue()) {
                state.note(
                        name,
                        new VerifyState.Cursor(
                                item.key().bytes().unsafeArray(),
                                read.itemCount(),
                                read.sizeBytes()));
            }
            read = read.plusOne(StoredItem.parse(item.item().unsafeArray()).sizeBytes());
            long count = read.itemCount();
            showProgress(() -> "reading the backup: " + count + " items");
        }
        return "%d items, %d bytes".formatted(read.itemCount(), read.sizeBytes());
    }

    private void say(String line) {
        console.out().println(line.replaceAll("\\p{Cc}", " "));
    }
}
