package dev.stator.archive.compaction;

import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Skips the log objects that stay missing or damaged, and has them read again while there is a
 * hole.
 */
final class BadLogObjects {
    private static final int OUTAGE_HOLE_WAITS = 30;
    private static final long RETRY_MICROS = 30_000_000;

    private final Epoch epoch;
    private final ArchiverOptions options;
    private final DraftManifest draft;
    private final LogObjects logObjects;
    private final Deque<LogObjectName> retries = new ArrayDeque<>();
    private long retryAtMicros;

    /** The last manifest at which no archived log had a hole. */
    private long completeAtManifest = -1;

    BadLogObjects(
            Epoch epoch, ArchiverOptions options, DraftManifest draft, LogObjects logObjects) {
        this.epoch = epoch;
        this.options = options;
        this.draft = draft;
        this.logObjects = logObjects;
    }

    /** Notes a bad read by the archiver itself. */
    void failed(LogObjectName name, BadObject bad) throws IOException {
        if (!logObjects.isCompacted(name)
                && logObjects.givesUp(name, draft.holds().runMicros(), waitMicros(name))) {
            skip(name, bad);
        }
    }

    /** Returns a skipped object that may have become readable, or null. */
    @Nullable LogObjectName nextRetry() throws IOException {
        long runMicros = draft.holds().runMicros();
        if (runMicros >= retryAtMicros
                && retries.isEmpty()
                && draft.keepsLogObjects()
                && hasHole()) {
            String prefix = LogObjectName.prefix(epoch.cluster());
            for (var object : epoch.store().list(prefix, "", ObjectStore.LIST_MAX)) {
                LogObjectName.parse(object.name())
                        .filter(logObjects::isCompacted)
                        .ifPresent(retries::add);
            }
            retryAtMicros = runMicros + RETRY_MICROS * Math.max(1, retries.size());
        }
        return retries.poll();
    }

    /** Lets the next retry go on with an object. */
    void retryRest(LogObjectName name) {
        retries.addFirst(name);
    }

    private boolean hasHole() {
        // The final compaction of a lost cluster never changes the draft's number.
        boolean hasHole =
                (draft.isLast() || completeAtManifest != draft.number())
                        && draft.unexaminedTables()
                                .anyMatch(
                                        table -> table.logs().stream().anyMatch(DraftLog::hasHole));
        completeAtManifest = hasHole ? -1 : draft.number();
        return hasHole;
    }

    /**
     * Returns how long a bad object is retried. If the store lists it while no node's objects are
     * readable, an outage is likely, and the wait is longer.
     */
    private long waitMicros(LogObjectName bad) throws IOException {
        String name = bad.toString();
        boolean mayBeOutage =
                !draft.isLast()
                        && !logObjects.hasGoodReadSince(bad.node())
                        && !epoch.store().list(name, "", 1).isEmpty();
        return mayBeOutage
                ? OUTAGE_HOLE_WAITS * options.holeWaitMicros()
                : options.holeWaitMicros() / 2;
    }

    /**
     * Skips a bad object. Other replicas upload its entries too, so only the archived logs show
     * whether this leaves a hole.
     */
    private void skip(LogObjectName name, BadObject bad) throws IOException {
        LogObjectName last = bad.kind() == Kind.OBJECT_MISSING ? lastMissingFrom(name) : name;
        if (bad.kind() != Kind.OBJECT_MISSING || !logObjects.mayBeDeleted(last)) {

            long more = last.sequence() - name.sequence();
            draft.addFinding(
                    bad.kind(),
                    bad.detail() + (more == 0 ? "" : ", and the next " + more + " too"),
                    false);
        }
        logObjects.done(last);
        draft.changed();
    }

    private LogObjectName lastMissingFrom(LogObjectName first) throws IOException {
        String name = first.toString();
        long last = logObjects.confirmedOf(first);
        for (ObjectStore.Listed next :
                epoch.store().list(name.substring(0, name.lastIndexOf('/') + 1), name, 1)) {
            long present = LogObjectName.parse(next.name()).map(LogObjectName::sequence).orElse(0L);
            last = Math.min(last, present - 1);
        }
        return new LogObjectName(
                first.cluster(),
                first.node(),
                first.incarnation(),
                Math.max(first.sequence(), last));
    }
}
