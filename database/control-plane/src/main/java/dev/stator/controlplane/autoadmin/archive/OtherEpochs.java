package dev.stator.controlplane.autoadmin.archive;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.EpochCheck;
import dev.stator.controlplane.autoadmin.context.EpochCheck.Found;
import dev.stator.controlplane.autoadmin.records.BackupRecords;
import dev.stator.controlplane.autoadmin.records.EarlierEpoch;
import dev.stator.controlplane.autoadmin.records.EarlierEpoch.Damage;
import dev.stator.controlplane.autoadmin.records.EarlierEpoch.LastSeen;
import dev.stator.controlplane.autoadmin.records.EpochRecord;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.archive.RestorableSpans.Loss;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.replication.NodeId;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Requests checks of the earlier epochs and of the epochs of adopted backups during one term, and
 * stores the results in the epoch record.
 *
 * <p>It also records the progress of the current epoch. A copy of the data directories contains
 * that record as it was at the time of the copy. So both clusters know a point in time up to which
 * their histories are the same.
 */
final class OtherEpochs {
    private static final long REVIEW_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The interval at which progress is recorded while there are no writes. */
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(10);

    /**
     * The shortest average interval at which progress is recorded, since the archive keeps each
     * version of the record.
     */
    private static final long PROGRESS_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int PROGRESS_BURST = 60;

    /**
     * A former location that fails for this long, while the current one works, counts as missing.
     */
    private static final long OUTAGE_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    private record SortedWindows(Found found, List<Window> byLatest) {}

    private final AdminContext context;
    private final List<String> locations;
    private final EpochClaim claim;
    private final SpoolPoll poll;
    private final ArchivedTables tables;
    private final Map<Long, Long> failsSinceNanos = new TreeMap<>();
    private final Map<Long, SortedWindows> sorted = new TreeMap<>();
    private List<EpochCheck.Order> orders = List.of();
    private List<ArchiveAssignment.EpochNeed> needs = List.of();
    private Map<EpochCheck.Id, EpochCheck> checks = Map.of();
    private Map<Long, List<Loss>> losses = Map.of();
    private long orderedVersion = -1;
    private long orderedChanges;
    private long reviewedNanos;
    private long retentionMillis;
    private boolean isReviewed;
    private boolean isWriting;
    private long progressNanos;
    private long allowedNanos;
    private Optional<ArchiveStatus> recorded = Optional.empty();

    OtherEpochs(
            AdminContext context,
            List<String> locations,
            EpochClaim claim,
            SpoolPoll poll,
            ArchivedTables tables) {
        this.context = context;
        this.locations = locations;
        this.claim = claim;
        this.poll = poll;
        this.tables = tables;
        reviewedNanos = context.nowNanos();
        allowedNanos = context.nowNanos() - PROGRESS_BURST * PROGRESS_NANOS;
    }

    EpochHistory history() {
        return new EpochHistory(claim.record(), locations, checks);
    }

    /**
     * Collects the results of the checks, and records changes.
     *
     * @param status the status of the current epoch, once that is confirmed
     */
    void tick(Optional<ArchiveStatus> status, long checkRequest) {
        if (!claim.isLoaded()) {
            return;
        }
        status.ifPresent(reported ->
                retentionMillis =
                        TimeUnit.MICROSECONDS.toMillis(reported.spans().retentionMicros()));
        if (context.nowNanos() - reviewedNanos >= REVIEW_NANOS) {
            reviewedNanos = context.nowNanos();
            orderedVersion = -1;
        }
        order();
        Map<EpochCheck.Id, EpochCheck> before = checks;
        checks = new LinkedHashMap<>();
        context.host()
                .oldArchives()
                .ifPresent(port -> checks.putAll(port.check(orders, checkRequest)));
        boolean isStoreUp = status.filter(reported -> reported.lastError().isEmpty()).isPresent();
        claim.record().earlier().forEach(earlier -> limitOutage(earlier, isStoreUp));
        isReviewed &= checks.equals(before);
        if (status.isPresent() && !isReviewed) {
            review(status.get());
            isReviewed = true;
        }
    }

    /**
     * Treats an epoch as missing after a long outage of its former store. Otherwise an operator
     * could never accept its loss.
     */
    private void limitOutage(EarlierEpoch earlier, boolean isStoreUp) {
        EpochCheck check = history().checkOf(earlier);
        long nowNanos = context.nowNanos();
        if (!isStoreUp
                || check.error().isEmpty()
                || locations.contains(earlier.seen().location())) {
            failsSinceNanos.remove(earlier.epoch());
        } else if (nowNanos - failsSinceNanos.computeIfAbsent(earlier.epoch(), _ -> nowNanos)
                >= OUTAGE_NANOS_MAX) {
            checks.put(new EpochCheck.Id("", earlier.epoch()), check.asMissing());
        }
    }

    /**
     * Returns the time against which expiry is measured. A jump of the wall clock does not advance
     * it.
     */
    private long nowMillis() {
        return retentionMillis == 0
                ? context.wallMillis()
                : Math.min(context.wallMillis(), retentionMillis);
    }

    private void order() {
        BackupRecords backups = context.records().backups();
        EpochRecord record = claim.record();
        if (orderedVersion == record.version() && orderedChanges == backups.changes()) {
            return;
        }
        orderedVersion = record.version();
        orderedChanges = backups.changes();
        isReviewed = false;
        orders =
                history()
                        .orders(
                                backups.all().stream()
                                        .flatMap(backup -> backup.restorePoint().stream())
                                        .toList(),
                                nowMillis());
        Map<Long, Long> until = new TreeMap<>();
        Map<Long, List<Pin>> pins = new TreeMap<>();
        for (EarlierEpoch earlier : record.earlier()) {
            until.put(earlier.epoch(), earlier.untilMicros());
            pins.put(earlier.epoch(), List.of());
        }
        orders.stream()
                .filter(order -> order.id().cluster().isEmpty())
                .forEach(order -> pins.put(order.id().epoch(), order.pins()));
        needs =
                pins.entrySet().stream()
                        .map(each ->
                                new ArchiveAssignment.EpochNeed(
                                        each.getKey(),
                                        until.getOrDefault(each.getKey(), 0L),
                                        each.getValue()))
                        .toList();
    }

    /** Returns the epochs that backups or windows need. */
    List<EpochCheck.Order> orders() {
        order();
        return orders;
    }

    List<ArchiveAssignment.EpochNeed> needs() {
        order();
        return needs;
    }

    private void review(ArchiveStatus status) {
        EpochHistory history = history();
        EpochRecord record = history.record();

        losses = new LinkedHashMap<>();
        for (EarlierEpoch earlier : record.earlier()) {
            losses.put(
                    earlier.epoch(),
                    history.damagedTables(earlier, tables.all())
                            .filter(table -> !table.equals(TableId.NONE))
                            .flatMap(table ->
                                    history
                                            .losses(
                                                    earlier,
                                                    table,
                                                    status.windowOf(table),
                                                    promisedMicros(table))
                                            .stream())
                            .toList());
        }
        if (isWriting || !claim.recordsHistory()) {
            return;
        }
        LastSeen seen = progress(status).orElse(record.seen());
        List<Loss> lost = Stream.concat(losses(), status.spans().losses().stream()).toList();
        if (!seen.equals(record.seen())
                || !record.withLost(lost).equals(record)
                || !checked().equals(record.earlier())) {
            isWriting = true;
            claim.updateHistory(
                    before ->
                            before.withLost(lost)
                                    .with(
                                            before.epoch() == status.epoch() ? seen : before.seen(),
                                            checked()),
                    () -> {
                        isWriting = false;
                        logHarmlessLosses(history);
                    });
        }
    }

    private void logHarmlessLosses(EpochHistory before) {
        for (EarlierEpoch earlier : before.record().earlier()) {
            if (before.isHarmlessLoss(earlier)
                    && earlier.leftMillis() > 0
                    && !earlier.damage().isAccepted(TableId.NONE)) {
                context.eventLog()
                        .log(
                                "the archive is back in its place, and recovery windows may have a gap from %s to %s: %s"
                                        .formatted(
                                                Instant.ofEpochMilli(earlier.sinceMillis()),
                                                Instant.ofEpochMilli(earlier.leftMillis()),
                                                before.whyUnavailable(earlier).orElseThrow()));
            }
        }
    }

    /** Returns how far the current epoch has come, if that is to be recorded now. */
    private Optional<LastSeen> progress(ArchiveStatus status) {
        long nowNanos = context.nowNanos();
        RestorableSpans spans = status.spans();
        RestorableSpans before =
                recorded.filter(known -> known.token() == status.token())
                        .map(ArchiveStatus::spans)
                        .orElse(null);
        boolean isDue =
                before == null
                        || nowNanos - progressNanos >= IDLE_NANOS
                        || !before.intactPins().containsAll(spans.intactPins())
                        || (nowNanos - allowedNanos >= 0
                                && before.writesDigest() != spans.writesDigest());
        if (!isDue || status.manifest().number() == 0) {
            return Optional.empty();
        }
        recorded = Optional.of(status);
        progressNanos = nowNanos;
        allowedNanos =
                nowNanos
                        + PROGRESS_NANOS
                        - Math.clamp(nowNanos - allowedNanos, 0, PROGRESS_BURST * PROGRESS_NANOS);
        return Optional.of(
                new LastSeen(
                        locations.getFirst(),
                        status.manifest().number(),
                        Math.min(context.wallMillis(), status.manifest().publishedMillis()),
                        retentionMillis));
    }

    private List<EarlierEpoch> checked() {
        return claim.record().earlier().stream()
                .map(earlier -> earlier.with(seen(earlier), damage(earlier)))
                .toList();
    }

    /**
     * Returns the epoch's last seen state, updated by its check. An epoch that holds only uploads
     * of this cluster's nodes is this cluster's history up to its end.
     */
    private LastSeen seen(EarlierEpoch earlier) {
        LastSeen known = earlier.seen();
        Found found = history().checkOf(earlier).found().orElse(null);
        if (found == null || found.manifest().number() < known.manifest()) {
            return known;
        }
        long endMillis =
                !isOwn(found.manifest())
                        ? forkMillis(found)
                        : TimeUnit.MICROSECONDS.toMillis(
                                byLatest(found).stream()
                                        .filter(window -> !hasEndedAhead(window, found))
                                        .mapToLong(Window::latestMicros)
                                        .findFirst()
                                        .orElse(0));
        return new LastSeen(
                found.where().location(),
                known.manifest(),
                Math.max(known.untilMillis(), endMillis),
                known.retentionMillis());
    }

    /**
     * Returns the windows of an earlier epoch, the one that ends last first. They seldom change.
     */
    private List<Window> byLatest(Found found) {
        SortedWindows known = sorted.get(found.where().epoch());
        List<Window> windows =
                known != null && known.found().equals(found)
                        ? known.byLatest()
                        : found.windows().values().stream()
                                .sorted(Comparator.comparingLong(Window::latestMicros).reversed())
                                .toList();
        sorted.put(found.where().epoch(), new SortedWindows(found, windows));
        return windows;
    }

    /**
     * Returns whether the window belongs to a table that was deleted while the clocks were ahead.
     * It keeps its late end after they are corrected.
     */
    private boolean hasEndedAhead(Window window, Found found) {
        long publishedMicros = TimeUnit.MILLISECONDS.toMicros(found.manifest().publishedMillis());
        return window.latestMicros() - publishedMicros > TimeRecord.SHORT_JUMP_MICROS
                && !window.table().equals(TableId.NONE)
                && context.tables().find(window.table()).isEmpty();
    }

    /**
     * Returns the time at which the epoch's history diverged from this cluster's, because another
     * cluster's term took it over; zero if that is unknown.
     */
    private long forkMillis(Found found) {
        List<ArchiveAssignment.ConfirmedUploads> nodes = poll.confirmedUploads();
        if (!nodes.stream()
                .map(ArchiveAssignment.ConfirmedUploads::node)
                .toList()
                .containsAll(poll.reachableNodes())) {
            return 0;
        }
        // Uses the last term, since an earlier one may have had a clock that was ahead.
        return found.ends().stream()
                .filter(end -> end.isHistoryOf(nodes))
                .mapToLong(end -> TimeUnit.MICROSECONDS.toMillis(end.latestMicros()))
                .reduce((_, later) -> later)
                .orElse(0);
    }

    private boolean isOwn(ArchiveStatus.Manifest manifest) {
        Map<NodeId, List<ArchiveReport.Uploaded>> uploads = new TreeMap<>();
        poll.confirmedUploads().forEach(node -> uploads.put(node.node(), node.incarnations()));
        return uploads.keySet().containsAll(poll.reachableNodes())
                && uploads.entrySet().stream()
                        .noneMatch(node -> manifest.isAheadOf(node.getKey(), node.getValue()))
                && manifest.compacted().stream()
                        .anyMatch(node ->
                                !node.incarnations().isEmpty()
                                        && uploads.getOrDefault(node.node(), List.of()).stream()
                                                .anyMatch(own ->
                                                        own.incarnation()
                                                                == node.incarnations()
                                                                        .getLast()
                                                                        .incarnation()));
    }

    private Damage damage(EarlierEpoch earlier) {
        EpochHistory history = history();
        EpochCheck check = history.checkOf(earlier);
        Damage known = earlier.damage();
        Optional<String> cause = history.whyUnavailable(earlier);
        if (cause.isEmpty() && !check.isComplete()) {
            return known;
        }
        List<TableId> lost = lossesOf(earlier).stream().map(Loss::table).toList();
        List<TableId> accepted =
                history.isHarmlessLoss(earlier) ? List.of(TableId.NONE) : known.accepted();
        // The first cause stays, since each error of a store may have another text.
        return cause.or(() ->
                        check.found()
                                .flatMap(found -> found.losses().stream().findFirst())
                                .map(Loss::cause))
                .map(text ->
                        new Damage(known.cause().isEmpty() ? text : known.cause(), lost, accepted))
                .orElse(Damage.NONE);
    }

    private List<Loss> lossesOf(EarlierEpoch earlier) {
        return losses.getOrDefault(earlier.epoch(), List.of()).stream()
                .filter(loss -> !earlier.damage().isAccepted(loss.table()))
                .toList();
    }

    Stream<Loss> losses() {
        return claim.record().earlier().stream().flatMap(earlier -> lossesOf(earlier).stream());
    }

    void accept(TableId table, Runnable then) {
        if (losses().noneMatch(loss -> loss.table().equals(table))) {
            context.next(then);
            return;
        }
        UnaryOperator<EarlierEpoch> accept =
                earlier ->
                        lossesOf(earlier).stream().anyMatch(loss -> loss.table().equals(table))
                                ? earlier.with(earlier.seen(), earlier.damage().accept(table))
                                : earlier;
        claim.updateHistory(
                before ->
                        before.with(before.seen(), before.earlier().stream().map(accept).toList()),
                then);
    }

    /**
     * Returns the earliest time to which the table must be restorable. It is zero for a deleted
     * table, which gets whatever its epochs have kept.
     */
    long promisedMicros(TableId table) {
        return context.tables()
                .find(table)
                .map(known ->
                        EpochHistory.promisedMicros(
                                known.table(), nowMillis(), context.wallMillis()))
                .orElse(0L);
    }

    /** Returns whether an epoch may have this point in time or later ones, and is not read yet. */
    boolean isReading(long micros) {
        EpochHistory history = history();
        return context.host().oldArchives().isPresent()
                && history.record().earlier().stream()
                        .filter(earlier ->
                                !earlier.hasExpired(nowMillis())
                                        && TimeUnit.MICROSECONDS.toMillis(micros)
                                                <= earlier.leftMillis()
                                        && history.whyUnavailable(earlier).isEmpty()
                                        && !history.isAbandoned(earlier))
                        .anyMatch(earlier ->
                                history.usable(earlier).isEmpty()
                                        || seen(earlier).untilMillis()
                                                != earlier.seen().untilMillis());
    }

    /**
     * Returns the checks whose results matter: those of epochs that have backups or are not
     * abandoned.
     */
    Stream<EpochCheck> awaited() {
        EpochHistory history = history();
        return orders.stream()
                .filter(order ->
                        !order.pins().isEmpty()
                                || history.record().earlier().stream()
                                        .noneMatch(earlier ->
                                                earlier.epoch() == order.id().epoch()
                                                        && history.isAbandoned(earlier)))
                .flatMap(order -> Stream.ofNullable(checks.get(order.id())));
    }

    boolean isComplete() {
        return orderedVersion >= 0 && awaited().allMatch(EpochCheck::isComplete);
    }

    void end() {
        context.host().oldArchives().ifPresent(port -> checks = port.check(List.of(), 0));
    }
}
