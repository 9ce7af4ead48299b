package dev.stator.server.recover;

import dev.stator.archive.manifest.KeySlices;
import dev.stator.archive.manifest.TableLosses;
import dev.stator.archive.old.Inventory;
import dev.stator.archive.old.OldArchive;
import dev.stator.archive.read.ArchiveReader;
import dev.stator.archive.read.ArchivedItem;
import dev.stator.archive.read.ArchivedItems;
import dev.stator.archive.read.NotRestorableException;
import dev.stator.controlplane.autoadmin.context.OldArchivePort.OldBackup;
import dev.stator.controlplane.autoadmin.context.OldArchivePort.OldTable;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.jobs.RestorePoint;
import dev.stator.server.config.ConfigException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The tables of an archive, or one backup, without the keys that are lost to damage. */
final class ArchivedTables implements TableSource {
    /**
     * Lost keys are reported as segments of a parallel Scan with the maximum number of segments.
     */
    private static final int SEGMENTS = 1_000_000;

    private final OfflineArchive archive;
    private final List<FoundTable> tables = new ArrayList<>();
    private final Map<TableId, RestorePoint> restorePoints = new HashMap<>();

    /**
     * The key ranges that the first read found lost. They are part of the fingerprint, so a
     * recovery never resumes files that were written with other losses.
     */
    private final Map<TableId, List<KeyRange>> knownLosses = new HashMap<>();

    private final boolean isBackup;
    private Optional<String> shortfall = Optional.empty();

    ArchivedTables(OfflineArchive archive, Optional<String> backup, Optional<Long> atMillis)
            throws IOException {
        this.archive = archive;
        this.isBackup = backup.isPresent();
        archive.checkAll(VerifyState.none());
        if (backup.isPresent()) {
            addBackup(archive.backupsNamed(backup.get()));
            return;
        }
        for (OldTable old :
                archive.read(view ->
                        new Inventory(view, OfflineArchive.MEMORY_BYTES, Map.of())
                                .tablesDespiteDamage(atMillis))) {
            add(
                    old.record(),
                    RestorePoint.of(
                            archive.source().old(),
                            old.record().id(),
                            TimeUnit.MILLISECONDS.toMicros(
                                            atMillis.orElse(old.entry().latestMillis()) + 1)
                                    - 1));
        }
    }

    private void addBackup(List<OldBackup> named) throws IOException {
        if (named.size() > 1) {
            throw new ConfigException(
                    named.size() + " backups have that name; give the ARN of one");
        }
        OldBackup only = named.getFirst();
        shortfall = only.backup().shortfall();
        add(
                TableRecord.created(only.backup().table(), null),
                only.backup()
                        .restorePoint()
                        .filter(point -> point.old().isPresent())
                        .orElseThrow(() ->
                                new IOException(
                                        "the backup has no items: " + only.entry().detail())));
    }

    private void add(TableRecord record, RestorePoint point) throws IOException {
        tables.add(new FoundTable(record.id(), Optional.of(record), List.of()));
        restorePoints.put(record.id(), point);
        knownLosses.put(
                record.id(),
                archive.read(point.old().orElseThrow(), view -> lostKeys(view, point)));
    }

    private static Optional<TableLosses> lossesOf(OldArchive.View view, RestorePoint point) {
        return view.manifest()
                .table(point.table())
                .map(table -> new TableLosses(view.manifest(), table));
    }

    private static List<KeyRange> lostKeys(OldArchive.View view, RestorePoint point) {
        return lossesOf(view, point)
                .map(losses -> losses.keysAt(point.atMicros()))
                .orElse(List.of());
    }

    /** Returns a text that is the same only if the tables give the same items. */
    String fingerprint(List<FoundTable> chosen) {
        String text =
                chosen.stream()
                        .map(table ->
                                restorePoints.get(table.id()) + " " + knownLosses.get(table.id()))
                        .collect(Collectors.joining());
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
    }

    @Override
    public List<FoundTable> all() {
        return tables;
    }

    @Override
    public RecoveryReport.TableSection read(
            FoundTable table, TableItems.ItemSink sink, ProgressReporter progress)
            throws IOException {
        progress.begin("reading " + table);
        RestorePoint point = Objects.requireNonNull(restorePoints.get(table.id()));
        return archive.read(
                point.old().orElseThrow(),
                view -> {
                    List<KeyRange> lost = lostKeys(view, point);
                    if (!lost.equals(knownLosses.get(table.id()))) {
                        throw new IOException("the archive's damage has changed meanwhile");
                    }
                    List<RecoveryFinding> findings = new ArrayList<>();
                    findings.add(
                            new RecoveryFinding(
                                    RecoveryFinding.Kind.NOTE,
                                    "it is recovered as of "
                                            + Instant.ofEpochMilli(
                                                    TimeUnit.MICROSECONDS.toMillis(
                                                            point.atMicros()))));
                    if (isBackup) {
                        findings.add(
                                new RecoveryFinding(
                                        RecoveryFinding.Kind.NOTE,
                                        "a backup has no resource policies, so the table gets none"));
                    }
                    shortfall.ifPresent(text ->
                            findings.add(new RecoveryFinding(RecoveryFinding.Kind.STALE, text)));
                    if (!lost.isEmpty()) {
                        findings.add(
                                new RecoveryFinding(
                                        RecoveryFinding.Kind.DAMAGED,
                                        lossesOf(view, point)
                                                .orElseThrow()
                                                .causeAt(point.atMicros())));
                    }
                    lost.forEach(keys -> findings.add(missing(keys)));
                    ArchiveReader reader =
                            new ArchiveReader(view.epoch(), OfflineArchive.MEMORY_BYTES);
                    long count = 0;
                    try {
                        for (KeyRange keys : KeySlices.besides(lost)) {
                            ArchivedItems items = reader.at(point.table(), keys, point.atMicros());
                            for (ArchivedItem item = items.next();
                                    item != null;
                                    item = items.next()) {
                                sink.accept(
                                        item.key().bytes().unsafeArray(),
                                        StoredItem.parse(item.item().unsafeArray()).item());
                                progress.update(Double.NaN, ++count);
                            }
                        }
                    } catch (NotRestorableException e) {
                        findings.add(
                                new RecoveryFinding(
                                        RecoveryFinding.Kind.MISSING,
                                        "all further items: " + e.getMessage()));
                    }
                    return new RecoveryReport.TableSection(
                            table, count, point.atMicros(), findings);
                });
    }

    private static RecoveryFinding missing(KeyRange keys) {
        long first = Math.unsignedMultiplyHigh(keys.from().hash(), SEGMENTS);
        long last = Math.unsignedMultiplyHigh(keys.to() == null ? -1 : keys.to().hash(), SEGMENTS);
        return new RecoveryFinding(
                RecoveryFinding.Kind.MISSING,
                String.format(
                        Locale.ROOT,
                        "keys in the segments %d to %d of a Scan with %d segments (%.2f %% of them)",
                        first,
                        last,
                        SEGMENTS,
                        100.0 * (last - first + 1) / SEGMENTS));
    }
}
