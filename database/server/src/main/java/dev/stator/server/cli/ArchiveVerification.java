package dev.stator.server.cli;

import dev.stator.archive.objects.WrongKeyException;
import dev.stator.archive.old.Inventory;
import dev.stator.archive.old.OldArchive;
import dev.stator.archive.old.TimeIntervals;
import dev.stator.archive.read.ArchiveReader;
import dev.stator.archive.read.ArchivedItem;
import dev.stator.archive.read.ArchivedItems;
import dev.stator.archive.read.NotRestorableException;
import dev.stator.controlplane.autoadmin.context.OldArchivePort.OldBackup;
import dev.stator.controlplane.autoadmin.context.OldArchivePort.OldTable;
import dev.stator.controlplane.autoadmin.context.OldArchivePort.Plan;
import dev.stator.controlplane.autoadmin.context.OldArchivePort.PlanEntry;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.archive.ClusterRestore;
import dev.stator.protocol.archive.ClusterRestore.Entry;
import dev.stator.protocol.archive.ClusterRestore.State;
import dev.stator.protocol.archive.RestorableSpans.Loss;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.jobs.RestorePoint;
import dev.stator.protocol.tables.Contents;
import dev.stator.server.recover.OfflineArchive;
import dev.stator.server.recover.ProgressReporter;
import dev.stator.server.recover.VerifyState;
import dev.stator.server.startup.launch.StartFailures;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The part of {@code stator verify} that checks an archive, or one backup in it. It needs no
 * cluster, and the archive's own cluster may be running.
 */
final class ArchiveVerification {
    private static final String ROW = "%-9s %-12s  %s";

    private final Console console;
    private final ProgressReporter progress;

    ArchiveVerification(Console console) {
        this.console = console;
        this.progress = new ProgressReporter(console::note);
    }

    ExitCode run(ArchiveFlags flags, VerifyState.FileOptions fileOptions) {
        String wanted = flags.backup().orElse(null);
        try (OfflineArchive archive = flags.open(progress);
                VerifyState state =
                        VerifyState.open(
                                fileOptions,
                                archive.source().subject() + " " + wanted,
                                // Progress that was saved with one key file is not valid for
                                // another.
                                archive.source().old().epoch()
                                        + " "
                                        + archive.source().location().seal().fingerprint(),
                                archive.source().directories(),
                                console::note)) {
            try {
                boolean isIntact =
                        wanted == null
                                ? verify(archive, state)
                                : verifyBackups(wanted, archive, state);
                state.finish();
                return isIntact ? ExitCode.OK : ExitCode.FAILED;
            } catch (WrongKeyException e) {
                // A wrong key is a final result too. The next run may come days later.
                state.finish();
                throw e;
            }
        } catch (WrongKeyException e) {
            return console.fail(ExitCode.USAGE, ArchiveFlags.advice(e));
        } catch (IOException e) {
            return console.fail(ExitCode.FAILED, StartFailures.describe(e));
        }
    }

    private boolean verify(OfflineArchive archive, VerifyState state) throws IOException {
        archive.checkAll(state);
        return archive.read(view -> {
            Inventory inventory = archive.inventoryOf(view);
            return report(inventory.promised(), inventory);
        });
    }

    private boolean report(Plan plan, Inventory inventory) throws IOException {
        ClusterRestore.Summary summary = plan.summary();
        print(
                "archive   %s, cluster %s, last written %s"
                        .formatted(
                                summary.old().location(),
                                summary.old().cluster(),
                                Instant.ofEpochMilli(summary.writtenMillis())));
        summary.damage().forEach(damage -> print("damage    " + damage));
        List<String> unread = inventory.unreadEpochs();
        unread.forEach(error -> print("unread    " + error));
        summary.notes().forEach(note -> print("note      " + note));
        print("");
        print(ROW.formatted("state", "account", "what"));
        boolean isIntact = summary.damage().isEmpty() && unread.isEmpty();
        boolean hasLost = false;
        for (PlanEntry planned : plan.entries()) {
            Entry entry = planned.entry();
            Row row =
                    switch (planned) {
                        case OldBackup old -> rowOf(old, summary);
                        case OldTable old
                                when !inventory.isPromised(old.record())
                                        && (entry.state() == State.LOST
                                                || inventory.isBehind(old.record())) ->
                                new Row(
                                        "left out",
                                        "table "
                                                + entry.tableName()
                                                + ": it is not being archived");
                        case OldTable old -> {
                            boolean isComplete =
                                    reportLosses(entry, inventory.lossesOf(old.record()))
                                            && !inventory.isDamaged(old.record());
                            isIntact &= isComplete;
                            yield rowOf(old, inventory, isComplete);
                        }
                    };
            isIntact &= !row.state().equals("lost") && !row.state().equals("behind");
            hasLost |= entry.state() == State.LOST && !row.state().equals("left out");
            print(ROW.formatted(row.state(), entry.accountId(), row.what()));
        }
        print("");
        print(
                "%s The cluster can be restored to %s%s."
                        .formatted(
                                isIntact ? "The archive is intact." : "The archive is not intact.",
                                Instant.ofEpochMilli(summary.atMillis()),
                                hasLost ? ", except for what is lost or behind" : ""));
        return isIntact;
    }

    private record Row(String state, String what) {}

    private static String stateOf(Entry entry) {
        return entry.state() == State.LEFT_OUT
                ? "left out"
                : entry.state() == State.LOST ? "lost" : "intact";
    }

    private static Row rowOf(OldBackup old, ClusterRestore.Summary summary) {
        Entry entry = old.entry();
        boolean isElsewhere =
                entry.state() == State.READY
                        && !old.backup()
                                .restorePoint()
                                .flatMap(RestorePoint::old)
                                .equals(Optional.of(summary.old()));
        return new Row(
                isElsewhere ? "elsewhere" : stateOf(entry),
                nameOf(entry) + (entry.detail().isEmpty() ? "" : ": " + entry.detail()));
    }

    private static Row rowOf(OldTable old, Inventory inventory, boolean isComplete) {
        Entry entry = old.entry();
        TimeIntervals times = inventory.timesOf(old.record());
        String state = stateOf(entry);
        // A table that awaits its first full copy has lost nothing.
        boolean hasNoWindow = entry.state() == State.LOST && times.isEmpty();
        if (hasNoWindow ? isComplete : inventory.isBehind(old.record())) {
            state = "behind";
        } else if (entry.state() == State.READY && !isComplete) {
            state = "damaged";
        }
        return new Row(
                state,
                "table %s: %s"
                        .formatted(
                                entry.tableName(),
                                entry.state() == State.READY ? times : entry.detail()));
    }

    /** Prints a row for each loss, and returns whether there are none. */
    private boolean reportLosses(Entry table, List<Loss> losses) {
        for (Loss loss : losses) {
            print(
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

    private static String nameOf(Entry entry) {
        return "backup %s of %s%s"
                .formatted(
                        entry.backupName().orElseThrow(),
                        entry.tableName(),
                        entry.latestMillis() == 0
                                ? ""
                                : ", " + Instant.ofEpochMilli(entry.latestMillis()));
    }

    /**
     * Reads the backups with this name or ARN as a restore would, and returns whether all are
     * intact.
     */
    private boolean verifyBackups(String wanted, OfflineArchive archive, VerifyState saved)
            throws IOException {
        List<OldBackup> chosen = archive.backupsNamed(wanted);
        print(ROW.formatted("state", "account", "what"));
        boolean isIntact = true;
        for (OldBackup old : chosen) {
            Entry entry = old.entry();
            String state = stateOf(entry);
            String detail = entry.detail();
            try {
                detail =
                        entry.state() != State.READY
                                ? detail
                                : readItems(old, archive, saved)
                                        + old.backup()
                                                .shortfall()
                                                .map(text -> "; " + text)
                                                .orElse("");
            } catch (NotRestorableException e) {
                state = "lost";
                detail = e.getMessage();
            }
            isIntact &= state.equals("intact");
            print(ROW.formatted(state, entry.accountId(), nameOf(entry) + ": " + detail));
        }
        archive.read(OldArchive.View::damage).forEach(damage -> print("damage    " + damage));
        return isIntact;
    }

    private String readItems(OldBackup old, OfflineArchive archive, VerifyState state)
            throws IOException {
        RestorePoint restorePoint = old.backup().restorePoint().orElseThrow();
        return archive.read(
                restorePoint.old().orElseThrow(), view -> count(view, restorePoint, state));
    }

    private String count(OldArchive.View view, RestorePoint restorePoint, VerifyState state)
            throws IOException {
        String name =
                "%s %s %d".formatted(view.old(), restorePoint.table(), restorePoint.atMicros());
        Optional<VerifyState.Cursor> saved = state.cursorOf(name);
        KeyRange rest =
                saved.map(it -> new KeyRange(new PlacementKey(Bytes.copyOf(it.key())), null))
                        .orElse(KeyRange.ALL);
        Contents read =
                saved.map(it -> new Contents(it.count(), it.measure())).orElse(Contents.NONE);
        ArchivedItems items =
                new ArchiveReader(view.epoch(), OfflineArchive.MEMORY_BYTES)
                        .at(restorePoint.table(), rest, restorePoint.atMicros());
        for (ArchivedItem item = items.next(); item != null; item = items.next()) {
            if (state.isDue()) {
                state.saveCursor(
                        name,
                        new VerifyState.Cursor(
                                item.key().bytes().unsafeArray(),
                                read.itemCount(),
                                read.sizeBytes()));
            }
            read = read.plusOne(StoredItem.parse(item.item().unsafeArray()).sizeBytes());
            long count = read.itemCount();
            progress.printIfDue(() -> "reading the backup: " + count + " items");
        }
        return "%d item%s, %d bytes"
                .formatted(read.itemCount(), read.itemCount() == 1 ? "" : "s", read.sizeBytes());
    }

    private void print(String line) {
        console.out().println(line.replaceAll("\\p{Cc}", " "));
    }
}
