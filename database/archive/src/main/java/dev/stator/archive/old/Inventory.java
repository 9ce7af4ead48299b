package dev.stator.archive.old;

import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.manifest.TableLosses;
import dev.stator.archive.read.ArchiveReader;
import dev.stator.archive.read.ArchivedItem;
import dev.stator.archive.read.ArchivedItems;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.controlplane.autoadmin.archive.EpochHistory;
import dev.stator.controlplane.autoadmin.archive.RestorePointVerdict;
import dev.stator.controlplane.autoadmin.context.EpochCheck;
import dev.stator.controlplane.autoadmin.context.OldArchivePort.OldBackup;
import dev.stator.controlplane.autoadmin.context.OldArchivePort.OldTable;
import dev.stator.controlplane.autoadmin.context.OldArchivePort.Plan;
import dev.stator.controlplane.autoadmin.context.OldArchivePort.PlanEntry;
import dev.stator.controlplane.autoadmin.records.BackupRecords;
import dev.stator.controlplane.autoadmin.records.EarlierEpoch;
import dev.stator.controlplane.autoadmin.records.EpochRecord;
import dev.stator.controlplane.autoadmin.records.StreamRecord;
import dev.stator.controlplane.autoadmin.records.SystemItems;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.Item;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.CanaryAccount;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.OldEpoch;
import dev.stator.model.table.SystemAccount;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.archive.ClusterRestore.Entry;
import dev.stator.protocol.archive.ClusterRestore.State;
import dev.stator.protocol.archive.ClusterRestore.Summary;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.archive.RestorableSpans.Loss;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.protocol.jobs.RestorePoint;
import dev.stator.replication.GroupId;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the tables and backups of an old archive, and decides which of them can be restored.
 *
 * <p>The cluster may be lost, so its metadata is read from the archived system group. All tables of
 * a plan are restored to one point in time. Each table or backup is <i>ready</i>, <i>left out</i>
 * because it was not in use then, or <i>lost</i> because the archive lacks its items.
 *
 * <p>Calls block, and fail as an {@link ArchiveReader} does.
 */
public final class Inventory {
    /** The most that a healthy cluster's archive lags behind. */
    private static final long LAG_MILLIS_MAX = TimeUnit.MINUTES.toMillis(5);

    /** A plan has at most this many tables and backups. */
    private static final int ENTRIES_MAX = 2_000_000;

    private static final String BEING_CREATED = "it was still being created";

    private final OldArchive.View view;
    private final ArchiveReader reader;
    private final Map<TableId, TableHistory> histories = new HashMap<>();
    private final Map<EpochCheck.Id, EpochCheck> checks;
    private @Nullable EpochHistory history;

    /** The times at which the records of the tables are known. */
    private final TimeIntervals system;

    /** The archive does not contain what was requested. A retry does not help. */
    public static final class NotInArchiveException extends IOException {
        private static final long serialVersionUID = 1L;

        NotInArchiveException(String message) {
            super(message);
        }
    }

    /**
     * Reads a view of an old archive.
     *
     * @param checks the results for {@link #orders}. A backup whose epoch has none is lost
     */
    public Inventory(
            OldArchive.View view, long memoryBytes, Map<EpochCheck.Id, EpochCheck> checks) {
        this.checks = checks;
        this.view = view;
        this.reader = new ArchiveReader(view.epoch(), memoryBytes);
        view.manifest().tables().forEach(table -> histories.put(table.id(), table));
        this.system = timesOf(TableId.NONE);
    }

    private TimeIntervals timesOf(TableId table) {
        return TimeIntervals.of(
                Optional.ofNullable(histories.get(table)).flatMap(history -> history.window(0)));
    }

    /** Returns the times to which a table can be restored. */
    public TimeIntervals timesOf(TableRecord record) {
        return timesOf(record.id()).within(sinceMillis(record.table()), system.latestMillis());
    }

    /**
     * Returns whether damage has taken times from a table's recovery window in this epoch, and no
     * operator has accepted that.
     */
    public boolean isDamaged(TableRecord record) {
        long fromMicros = promisedMicros(record);
        return damageOf(record.id()).stream().anyMatch(loss -> loss.toMicros() >= fromMicros);
    }

    private long promisedMicros(TableRecord record) {
        long writtenMillis = view.writtenMillis();
        return EpochHistory.promisedMicros(record.table(), writtenMillis, writtenMillis);
    }

    /**
     * Returns whether the cluster has promised a recovery window of the table. The default archive
     * takes a table only while it has point-in-time recovery or a backup, and ends when no table
     * has.
     */
    public boolean isPromised(TableRecord record) {
        return isArchived(record.id())
                || (record.table().settings().recovery() != null && isArchived(TableId.NONE));
    }

    private boolean isArchived(TableId table) {
        TableHistory kept = histories.get(table);
        return kept != null && kept.retention().endedMicros() == 0;
    }

    /**
     * Returns whether the archive has lacked a table's writes for longer than a healthy one does.
     * That includes a table which has never been restorable.
     */
    public boolean isBehind(TableRecord record) {
        if (whyClosed(record).isPresent() || record.status() == TableStatus.CREATING) {
            return false;
        }
        TimeIntervals times = timesOf(record);
        long reached = times.isEmpty() ? sinceMillis(record.table()) : times.latestMillis();
        return reached + LAG_MILLIS_MAX < view.writtenMillis();
    }

    /**
     * Returns when a table began to serve clients, or zero if that time came from a clock that was
     * ahead.
     */
    private long sinceMillis(TableDescriptor table) {
        long millis = table.completeSinceMillis();
        return TimeUnit.MILLISECONDS.toMicros(millis - system.latestMillis())
                        > TimeRecord.SHORT_JUMP_MICROS
                ? 0
                : millis;
    }

    /**
     * Plans a restore. What it cannot restore counts as lost, even if the cluster has not promised
     * it.
     *
     * @param atMillis empty for the latest time at which the tables are restorable
     * @param names each a table's name or ACCOUNT/NAME; empty for all
     */
    public Plan plan(Optional<Long> atMillis, List<String> names) throws IOException {
        Plan plan = plan(atMillis, names, _ -> true);
        Set<TableIdentity> restored = new HashSet<>();
        for (PlanEntry planned : plan.entries()) {
            if (planned instanceof OldTable(Entry entry, TableRecord record)
                    && entry.state() == State.READY) {
                restored.add(record.table().identity());
            }
        }
        return new Plan(
                plan.summary(),
                plan.entries().stream().map(each -> forRestore(each, restored)).toList());
    }

    /** Reports an unfinished system backup as lost, unless another entry restores its table. */
    private static PlanEntry forRestore(PlanEntry planned, Set<TableIdentity> restored) {
        return planned instanceof OldBackup(Entry entry, Backup backup)
                        && entry.state() == State.LEFT_OUT
                        && backup.type() == Backup.Type.SYSTEM
                        && backup.isCreating()
                        && !restored.contains(backup.table().identity())
                ? planned(
                        backup,
                        State.LOST,
                        "%s; try --table %s with a --to before its deletion at about %s"
                                .formatted(
                                        BEING_CREATED,
                                        entry.tableName(),
                                        Instant.ofEpochMilli(backup.createdMillis())))
                : planned;
    }

    /**
     * Lists everything, as of the latest time at which the {@link #isPromised} tables are
     * restorable.
     */
    public Plan promised() throws IOException {
        return plan(Optional.empty(), List.of(), this::isPromised);
    }

    private Plan plan(Optional<Long> atMillis, List<String> names, Predicate<TableRecord> decides)
            throws IOException {
        if (system.isEmpty()) {
            throw new NotInArchiveException(
                    "the archive has no restore point of the list of tables" + causes());
        }
        List<TableRecord> newest = tablesAt(system.latestMillis());
        List<TableRecord> chosen = chosen(newest, names);
        long at =
                atMillis.orElseGet(
                        () -> latestRestorable(chosen.stream().filter(decides).toList()));
        if (!system.contains(at)) {
            throw new NotInArchiveException(
                    "the archive does not have the point in time %s; its latest is %s%s"
                            .formatted(
                                    Instant.ofEpochMilli(at),
                                    Instant.ofEpochMilli(system.latestMillis()),
                                    causes()
                                            + wrongClock(TableId.NONE, at)
                                            + earlierEpochs(at, at)
                                                    .map(note -> "; " + note)
                                                    .collect(Collectors.joining())));
        }
        SortedMap<String, PlanEntry> tables = new TreeMap<>();
        for (TableRecord record : chosen(tablesAt(at), names)) {
            tables.put(keyOf(record), planned(record, at));
        }
        for (TableRecord record : chosen) {
            long createdMillis = record.table().identity().createdAtMillis();
            tables.putIfAbsent(
                    keyOf(record),
                    planned(
                            record,
                            State.LEFT_OUT,
                            "it was created after that time, at "
                                    + Instant.ofEpochMilli(createdMillis)));
        }
        List<PlanEntry> entries = new ArrayList<>(tables.values());
        backups().stream()
                .filter(old -> isChosen(old.backup().table(), names))
                .forEach(entries::add);
        checkFound(names, entries);
        return new Plan(
                new Summary(
                        view.old(),
                        at,
                        view.writtenMillis(),
                        damage(newest),
                        Stream.concat(view.notes().stream(), earlierEpochs(atMillis.orElse(0L), at))
                                .toList()),
                entries);
    }

    /**
     * Returns the tables that were in use at a time, or at the latest time. This inventory ignores
     * their damage from now on.
     */
    public List<OldTable> tablesDespiteDamage(Optional<Long> atMillis) throws IOException {
        histories.replaceAll((_, table) -> table.without(List.of()));
        return chosen(tablesAt(atMillis.orElse(system.latestMillis())), List.of()).stream()
                .filter(record -> whyClosed(record).isEmpty())
                .map(record -> planned(record, State.READY, ""))
                .toList();
    }

    private String wrongClock(TableId table, long millis) {
        TableHistory history = histories.get(table);
        return history != null && history.clocks().refuses(TimeIntervals.microsOf(millis))
                ? "; " + RestorableSpans.WRONG_CLOCK
                : "";
    }

    private String causes() {
        return view.damage().isEmpty() ? "" : ". " + String.join("; ", view.damage());
    }

    private List<Loss> damageOf(TableId table) {
        TableHistory kept = histories.get(table);
        return kept == null ? List.of() : new TableLosses(view.manifest(), kept).ofWindow(0);
    }

    private boolean endsByDamage(TableRecord record) {
        long nextMicros = TimeIntervals.microsOf(timesOf(record.id()).latestMillis() + 1);
        return damageOf(record.id()).stream().anyMatch(loss -> loss.toMicros() >= nextMicros);
    }

    /** Describes the damage that affects a table at a time, if there is any. */
    private Optional<String> damageAt(TableId table, long micros) {
        return Optional.ofNullable(histories.get(table))
                .map(kept -> new TableLosses(view.manifest(), kept))
                .filter(lost -> !lost.keysAt(micros).isEmpty())
                .map(lost ->
                        lost.causeAt(micros)
                                + "; 'stator recover --archive' gives the other items");
    }

    /**
     * Returns the latest time at which the tables are restorable. A damaged table does not force an
     * earlier time on the intact ones.
     */
    private long latestRestorable(List<TableRecord> tables) {
        List<TableRecord> open =
                tables.stream().filter(record -> whyClosed(record).isEmpty()).toList();
        List<TableRecord> intact = open.stream().filter(record -> !endsByDamage(record)).toList();
        return system.latestRestorable(
                (intact.isEmpty() ? open : intact)
                        .stream()
                                .map(record ->
                                        new TimeIntervals.TableTimes(
                                                sinceMillis(record.table()), timesOf(record.id())))
                                .toList());
    }

    private List<TableRecord> tablesAt(long millis) throws IOException {
        return all(
                reader.at(TableId.NONE, SystemItems.allTables(), TimeIntervals.microsOf(millis)),
                SystemItems::decodeTable);
    }

    /** Reads the newest records of a range, whatever time a plan has. */
    private <T> List<T> newest(KeyRange range, Function<Item, T> decode) throws IOException {
        reader.refresh(TableId.NONE);
        Optional<ArchiveReader.Lsns> lsns = reader.lsnsOf(GroupId.SYSTEM);
        if (lsns.isEmpty() && system.isEmpty()) {
            throw new NotInArchiveException(
                    "the archive has no restore point of the list of tables and backups"
                            + causes());
        }
        return all(
                lsns.isPresent()
                        ? reader.atLsn(GroupId.SYSTEM, range, lsns.get().reached())
                        : reader.at(
                                TableId.NONE, range, TimeIntervals.microsOf(system.latestMillis())),
                decode);
    }

    private EpochHistory history() throws IOException {
        if (history == null) {
            long epoch = view.old().epoch();
            List<EarlierEpoch> earlier =
                    newest(
                                    new KeyRange(EpochRecord.KEY, EpochRecord.KEY.next()),
                                    EpochRecord::decode)
                            .stream()
                            .flatMap(record -> record.earlier().stream())
                            .takeWhile(each -> each.epoch() != epoch)
                            .toList();
            history =
                    new EpochHistory(
                            EpochRecord.NONE
                                    .begunBy(epoch, view.manifest().beganMicros() / 1_000, "")
                                    .with(EarlierEpoch.LastSeen.NEVER, earlier),
                            List.of(view.old().location()),
                            checks);
        }
        return history;
    }

    /**
     * Returns the orders to check the other epochs that the recovery windows and the named tables'
     * backups need.
     */
    public List<EpochCheck.Order> orders(List<String> names) throws IOException {
        return history()
                .orders(
                        newest(BackupRecords.RANGE, BackupRecords::decode).stream()
                                .filter(backup -> isChosen(backup.table(), names))
                                .flatMap(backup -> backup.restorePoint().stream())
                                .toList(),
                        view.writtenMillis());
    }

    /** Names the earlier epochs that have some of these times. */
    private Stream<String> earlierEpochs(long fromMillis, long toMillis) throws IOException {
        return history().record().earlier().stream()
                .filter(each ->
                        !each.hasExpired(view.writtenMillis())
                                && each.sinceMillis() <= toMillis
                                && TimeIntervals.microsOf(Math.max(fromMillis, each.sinceMillis()))
                                        <= each.untilMicros())
                .map(each ->
                        "the restore points from %s to %s were archived in %s, with --epoch %s"
                                .formatted(
                                        Instant.ofEpochMilli(each.sinceMillis()),
                                        Instant.ofEpochMilli(
                                                TimeUnit.MICROSECONDS.toMillis(each.untilMicros())),
                                        each.seen().location(),
                                        Epoch.digits(each.epoch())));
    }

    /**
     * Returns the times that earlier epochs have lost of a table's recovery window, or that were
     * not read.
     */
    public List<Loss> lossesOf(TableRecord record) throws IOException {
        // Unlike a running cluster, a single check cannot wait for an object store.
        Map<EpochCheck.Id, EpochCheck> ended = new HashMap<>(checks);
        ended.replaceAll((_, check) -> check.isComplete() ? check : check.asMissing());
        EpochHistory all = new EpochHistory(history().record(), history().locations(), ended);
        Optional<Window> present =
                Optional.ofNullable(histories.get(record.id())).flatMap(table -> table.window(0));
        long fromMicros = promisedMicros(record);
        return all.record().earlier().stream()
                .flatMap(earlier -> all.losses(earlier, record.id(), present, fromMicros).stream())
                .toList();
    }

    /**
     * Returns why earlier epochs could not be read, unless an operator has accepted a loss there.
     */
    public List<String> unreadEpochs() throws IOException {
        return history().record().earlier().stream()
                .filter(earlier -> earlier.damage().accepted().isEmpty())
                .flatMap(earlier ->
                        Stream.ofNullable(checks.get(new EpochCheck.Id("", earlier.epoch()))))
                .map(EpochCheck::error)
                .filter(error -> !error.isEmpty())
                .toList();
    }

    /**
     * Returns the backups by their newest records. The archive has the record with its restore
     * point before a backup is called available.
     */
    public List<OldBackup> backups() throws IOException {
        Set<Pin> restorable = new HashSet<>();
        histories
                .values()
                .forEach(table ->
                        table.intactPins()
                                .forEach(micros -> restorable.add(new Pin(table.id(), micros))));
        List<OldBackup> backups = new ArrayList<>();
        for (Backup backup : newest(BackupRecords.RANGE, BackupRecords::decode)) {
            if (!backup.isGone()) {
                backups.add(planned(backup, restorable));
            }
        }
        return backups;
    }

    private OldBackup planned(Backup backup, Set<Pin> restorable) throws IOException {
        RestorePoint restorePoint = backup.restorePoint().orElse(null);
        if (restorePoint == null) {
            return backup.state() instanceof Backup.Lost lost
                    ? planned(backup, State.LOST, lost.cause())
                    : planned(backup, State.LEFT_OUT, BEING_CREATED);
        }
        OldEpoch here = view.old();
        EpochCheck check = history().checkOf(restorePoint);
        OldEpoch location =
                check.found()
                        .map(EpochCheck.Found::where)
                        .or(restorePoint::old)
                        .orElse(
                                new OldEpoch(
                                        here.location(), here.cluster(), restorePoint.epoch()));
        Backup adopted =
                backup.in(
                        new Backup.Available(
                                RestorePoint.of(
                                        location, restorePoint.table(), restorePoint.atMicros())));
        Pin pin = new Pin(restorePoint.table(), restorePoint.atMicros());
        if (location.equals(here) && restorable.contains(pin)) {
            return planned(adopted, State.READY, "");
        }
        // The record that calls it available may not have reached the archive. So a backup is left
        // out as being created only where no damage can explain that its restore point is missing.
        if (!location.equals(here)) {
            return switch (history().verdict(restorePoint)) {
                case RestorePointVerdict.Intact _ ->
                        planned(
                                adopted,
                                State.READY,
                                "it is stored in %s, cluster %s, epoch %s"
                                        .formatted(
                                                location.location(),
                                                location.cluster(),
                                                Epoch.digits(location.epoch())));
                case RestorePointVerdict.Lost _
                        when backup.isCreating()
                                && check.found()
                                        .filter(found -> found.absentPins().contains(pin))
                                        .isPresent()
                                && check.found().orElseThrow().losses().isEmpty() ->
                        planned(backup, State.LEFT_OUT, BEING_CREATED);
                case RestorePointVerdict.Lost(String cause) -> planned(adopted, State.LOST, cause);
                case RestorePointVerdict.Unchecked _ ->
                        planned(
                                adopted,
                                State.LOST,
                                check.error().isEmpty()
                                        ? "it was not read; try again"
                                        : check.error());
            };
        }
        Optional<String> damage = damageAt(restorePoint.table(), restorePoint.atMicros());
        if (backup.isCreating() && damage.isEmpty() && view.damage().isEmpty()) {
            return planned(backup, State.LEFT_OUT, BEING_CREATED);
        }
        TableHistory history = histories.get(restorePoint.table());
        // A deleted backup loses its pin before the archive learns that its record is gone.
        boolean isDeleted =
                !backup.isLost()
                        && view.damage().isEmpty()
                        && (history == null || !history.pins().contains(restorePoint.atMicros()));
        return isDeleted
                ? planned(adopted, State.LEFT_OUT, "it was being deleted")
                : planned(
                        adopted, State.LOST, damage.orElse("the archive lacks some of its items"));
    }

    private static OldBackup planned(Backup backup, State state, String detail) {
        Backup.Key key = backup.key();
        long atMillis =
                backup.restorePoint()
                        .map(restorePoint ->
                                TimeUnit.MICROSECONDS.toMillis(restorePoint.atMicros()))
                        .orElse(0L);
        return new OldBackup(
                new Entry(
                        key.path(),
                        key.accountId(),
                        key.tableName(),
                        Optional.of(backup.name()),
                        atMillis,
                        state,
                        Stream.concat(Stream.of(detail), backup.shortfall().stream())
                                .filter(text -> !text.isEmpty())
                                .collect(Collectors.joining("; "))),
                backup);
    }

    private static <T> List<T> all(ArchivedItems items, Function<Item, T> decode)
            throws IOException {
        List<T> records = new ArrayList<>();
        for (ArchivedItem item = items.next(); item != null; item = items.next()) {
            if (records.size() == ENTRIES_MAX) {
                throw new NotInArchiveException(
                        "the archive lists more than " + ENTRIES_MAX + " tables or backups");
            }
            try {
                records.add(decode.apply(StoredItem.parse(item.item().unsafeArray()).item()));
            } catch (MalformedEncodingException e) {
                throw new NotInArchiveException(
                        "this release cannot read a record of the old cluster: " + e.getMessage());
            }
        }
        return records;
    }

    private static List<TableRecord> chosen(List<TableRecord> tables, List<String> names) {
        return tables.stream().filter(record -> isChosen(record.table(), names)).toList();
    }

    private static boolean isChosen(TableDescriptor table, List<String> names) {
        // At any time each transaction is complete or absent, so a new cluster needs no old ledger.
        return !table.accountId().equals(SystemAccount.ID)
                && !CanaryAccount.owns(table)
                && (names.isEmpty()
                        || names.contains(table.name())
                        || names.contains(SystemItems.sortKey(table.accountId(), table.name())));
    }

    private static void checkFound(List<String> names, List<PlanEntry> entries)
            throws NotInArchiveException {
        Set<String> missing = new TreeSet<>(names);
        for (PlanEntry planned : entries) {
            missing.remove(planned.entry().tableName());
            missing.remove(
                    SystemItems.sortKey(planned.entry().accountId(), planned.entry().tableName()));
        }
        if (!missing.isEmpty()) {
            throw new NotInArchiveException(
                    "the archive has no table %s at that time. A deleted table needs a time before its deletion"
                            .formatted(String.join(", ", missing)));
        }
    }

    private static String keyOf(TableRecord record) {
        return SystemItems.sortKey(record.table().accountId(), record.table().name());
    }

    private static Optional<String> whyClosed(TableRecord record) {
        if (record.status() == TableStatus.DELETING) {
            return Optional.of("it was being deleted");
        }
        if (record.table().isNewReplica()) {
            return Optional.of("it was a new replica, and had only some of the items");
        }
        return record.table().isRestoring()
                ? Optional.of("a restore or an import was still filling it")
                : Optional.empty();
    }

    private PlanEntry planned(TableRecord record, long atMillis) {
        Optional<String> closed = whyClosed(record);
        if (closed.isPresent()) {
            return planned(record, State.LEFT_OUT, closed.get());
        }
        if (timesOf(record.id()).contains(atMillis)) {
            return planned(record, State.READY, omittedFeatures(record));
        }
        if (record.status() == TableStatus.CREATING) {
            return planned(record, State.LEFT_OUT, BEING_CREATED);
        }
        return planned(
                record,
                State.LOST,
                histories.containsKey(record.id())
                        ? "the archive has of it: "
                                + timesOf(record)
                                + damageAt(record.id(), TimeIntervals.microsOf(atMillis))
                                        .map(cause -> "; " + cause)
                                        .orElse("")
                                + wrongClock(record.id(), atMillis)
                        : "it was not archived");
    }

    /** Names what an operator must set up again for a table. No archive has the triggers. */
    private static String omittedFeatures(TableRecord record) {
        List<String> files = new ArrayList<>();
        StreamRecord stream = record.latestStream();
        if (stream != null && stream.settings().enabled()) {
            files.add("any triggers");
        }
        GlobalTable global = record.table().settings().global();
        if (global != null) {
            global.replicas().stream()
                    .filter(replica -> !replica.region().equals(global.region()))
                    .forEach(replica -> files.add("its replica in " + replica.region()));
        }
        return files.isEmpty() ? "" : "without " + String.join(", ", files);
    }

    private OldTable planned(TableRecord record, State state, String detail) {
        TableDescriptor table = record.table();
        return new OldTable(
                new Entry(
                        keyOf(record),
                        table.accountId(),
                        table.name(),
                        Optional.empty(),
                        timesOf(record).latestMillis(),
                        state,
                        detail),
                record);
    }

    /**
     * Describes the archive's damage. It may include the records of the newest tables, which the
     * plan then cannot name.
     */
    private List<String> damage(List<TableRecord> newest) {
        List<String> damage = new ArrayList<>(view.damage());
        Set<TableId> named = new HashSet<>();
        for (TableRecord record : newest) {
            named.add(record.id());
            // Log objects have the entries of a global index as those of a table.
            record.table().schema().globalIndexes().forEach(it -> named.add(it.placement().id()));
        }
        long nameless =
                histories.values().stream()
                        .filter(table -> Location.isLiveTable(table) && !named.contains(table.id()))
                        .count();
        if (nameless > 0 && !damage.isEmpty()) {
            damage.add(
                    "tables that were created after %s, and whose names are lost: %d"
                            .formatted(Instant.ofEpochMilli(system.latestMillis()), nameless));
        }
        return damage;
    }
}
