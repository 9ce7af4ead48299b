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

/** The tables of an archive, or one backup, without the keys that damage has taken. */
final class ArchivedTables implements TableSource {
    /** Lost keys are named as segments of the finest parallel Scan. */
    private static final int SEGMENTS = 1_000_000;

    private final OfflineArchive archive;
    private final List<FoundTable> tables = new ArrayList<>();
    private final Map<TableId, RestorePoint> moments = new HashMap<>();

    /**
     * What the first look has found lost. Files that were written without it do not go on with it.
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
                            archive.origin().old(),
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
                        .filter(moment -> moment.old().isPresent())
                        .orElseThrow(() ->
                                new IOException(
                                        "the backup has no items: " + only.entry().detail())));
    }

    private void add(TableRecord record, RestorePoint moment) throws IOException {
        tables.add(new FoundTable(record.id(), Optional.of(record), List.of()));
        moments.put(record.id(), moment);
        knownLosses.put(
                record.id(),
                archive.read(moment.old().orElseThrow(), view -> lostKeys(view, moment)));
    }

    private static Optional<TableLosses> lossesOf(OldArchive.View view, RestorePoint moment) {
        return view.manifest()
                .table(moment.table())
                .map(table -> new TableLosses(view.manifest(), table));
    }

    private static List<KeyRange> lostKeys(OldArchive.View view, RestorePoint moment) {
        return lossesOf(view, moment)
                .map(losses -> losses.keysAt(moment.atMicros()))
                .orElse(List.of());
    }

    /** Returns a text that is the same only if the tables give the same items. */
    String fingerprint(List<FoundTable> chosen) {
        String text =
                chosen.stream()
                        .map(table -> moments.get(table.id()) + " " + knownLosses.get(table.id()))
                        .collect(Collectors.joining());
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
    }

    @Override
    public List<FoundTable> all() {
        return tables;
    }

    @Override
    public Report.Section read(FoundTable table, TableItems.Receiver receiver, Progress progress)
            throws IOException {
        progress.begin("reading " + table);
        RestorePoint moment = Objects.requireNonNull(moments.get(table.id()));
        return archive.read(
                moment.old().orElseThrow(),
                view -> {
                    List<KeyRange> lost = lostKeys(view, moment);
                    if (!lost.equals(knownLosses.get(table.id()))) {
                        throw new IOException("the archive's damage has changed meanwhile");
                    }
                    List<Finding> findings = new ArrayList<>();
                    findings.add(
                            new Finding(
                                    Finding.Kind.NOTE,
                                    "it is recovered as of "
                                            + Instant.ofEpochMilli(
                                                    TimeUnit.MICROSECONDS.toMillis(
                                                            moment.atMicros()))));
                    if (isBackup) {
                        findings.add(
                                new Finding(
                                        Finding.Kind.NOTE,
                                        "a backup has no resource policies, so the table gets none"));
                    }
                    shortfall.ifPresent(
                            text -> findings.add(new Finding(Finding.Kind.STALE, text)));
                    if (!lost.isEmpty()) {
                        findings.add(
                                new Finding(
                                        Finding.Kind.DAMAGED,
                                        lossesOf(view, moment)
                                                .orElseThrow()
                                                .causeAt(moment.atMicros())));
                    }
                    lost.forEach(keys -> findings.add(missing(keys)));
                    ArchiveReader reader =
                            new ArchiveReader(view.epoch(), OfflineArchive.MEMORY_BYTES);
                    long count = 0;
                    try {
                        for (KeyRange keys : KeySlices.besides(lost)) {
                            ArchivedItems items =
                                    reader.at(moment.table(), keys, moment.atMicros());
                            for (ArchivedItem item = items.next();
                                    item != null;
                                    item = items.next()) {
                                receiver.take(
                                        item.key().bytes().unsafeArray(),
                                        StoredItem.parse(item.item().unsafeArray()).item());
                                progress.now(Double.NaN, ++count);
                            }
                        }
                    } catch (NotRestorableException e) {
                        findings.add(
                                new Finding(
                                        Finding.Kind.MISSING,
                                        "all further items: " + e.getMessage()));
                    }
                    return new Report.Section(table, count, moment.atMicros(), findings);
                });
    }

    private static Finding missing(KeyRange keys) {
        long first = Math.unsignedMultiplyHigh(keys.from().hash(), SEGMENTS);
        long last = Math.unsignedMultiplyHigh(keys.to() == null ? -1 : keys.to().hash(), SEGMENTS);
        return new Finding(
                Finding.Kind.MISSING,
                String.format(
                        Locale.ROOT,
                        "keys in the segments %d to %d of a Scan with %d segments (%.2f %% of them)",
                        first,
                        last,
                        SEGMENTS,
                        100.0 * (last - first + 1) / SEGMENTS));
    }
}
