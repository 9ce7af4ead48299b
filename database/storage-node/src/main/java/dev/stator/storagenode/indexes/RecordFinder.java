package dev.stator.storagenode.indexes;

import dev.stator.model.table.TableId;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.messages.IndexMessage.AskLog;
import dev.stator.protocol.messages.IndexMessage.LogEntries;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the next change records of a feed once the log in memory is truncated: in this node's
 * files, or else at another member. A member that was built from a snapshot has no log from before
 * it. Records from before {@link dev.stator.protocol.format.Command.RecordsInLog} are rows of the
 * store.
 */
final class RecordFinder {
    /** How long to wait for members that do not answer: about the time of a restart. */
    static final long ASK_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final FeedHost host;
    private final TableId index;

    /** Null while no other member is asked. */
    private @Nullable MemberQuery query;

    private static final class MemberQuery {
        private final AskLog request;
        private final RecordPage page;
        private final Consumer<Optional<RecordPage>> then;
        private final Set<NodeId> lacking = new HashSet<>();
        private long sinceNanos;
        private long askAtNanos;

        MemberQuery(
                AskLog request, RecordPage page, Consumer<Optional<RecordPage>> then, long now) {
            this.request = request;
            this.page = page;
            this.then = then;
            this.sinceNanos = now;
            this.askAtNanos = now;
        }
    }

    RecordFinder(FeedHost host, TableId index) {
        this.host = host;
        this.index = index;
    }

    /**
     * Fills an empty page.
     *
     * @param then gets the page, or empty if no member has its first entry
     */
    void read(RecordPage page, long toLsn, Consumer<Optional<RecordPage>> then) {
        long rowsToLsn = host.records().rowsToLsn();
        if (page.lsn() < rowsToLsn) {
            long lastRow = Math.min(rowsToLsn, Math.min(toLsn, host.appliedLsn()));
            page.read(
                    host,
                    StoreKey.changes(host.partition().group(), page.lsn(), lastRow),
                    () -> {
                        page.rowsEndAt(lastRow);
                        then.accept(Optional.of(page));
                    });
            return;
        }
        host.readBacklog(
                index,
                page.lsn(),
                toLsn,
                entries -> {
                    if (entries.isEmpty()) {
                        askMembers(page, toLsn, then);
                    } else {
                        then.accept(filled(page, entries));
                    }
                });
    }

    private void askMembers(RecordPage page, long toLsn, Consumer<Optional<RecordPage>> then) {
        AskLog request =
                new AskLog(host.newCallId(), host.partition().group(), index, page.lsn(), toLsn);
        query = new MemberQuery(request, page, then, host.nowNanos());
        tick();
    }

    private static Optional<RecordPage> filled(RecordPage page, List<LogEntry> entries) {
        for (int i = 0; i < entries.size() && !page.full(); i++) {
            page.offer(entries.get(i));
        }
        return Optional.of(page);
    }

    /** Retries the members that have not answered, or gives up. */
    void tick() {
        MemberQuery open = query;
        if (open == null) {
            return;
        }
        if (!host.serves()) {
            open.sinceNanos = host.nowNanos(); // This leader may be the one that is unreachable.
        }
        List<NodeId> left = new ArrayList<>(host.otherMembers());
        left.removeAll(open.lacking);
        boolean isOver = left.isEmpty() || host.nowNanos() - open.sinceNanos >= ASK_NANOS_MAX;
        // Without the lease, a successor may have sent and truncated the records.
        if (isOver && host.serves()) {
            query = null;
            open.then.accept(Optional.empty());
        } else if (host.nowNanos() - open.askAtNanos >= 0) {
            open.askAtNanos = host.nowNanos() + FeedTarget.RESEND_NANOS;
            left.forEach(member -> host.send(member, open.request));
        }
    }

    void onEntries(NodeId member, LogEntries answer) {
        MemberQuery open = query;
        if (open == null || answer.callId() != open.request.callId()) {
            return;
        }
        if (answer.entries().isEmpty()) {
            open.lacking.add(member);
        } else {
            query = null;
            open.then.accept(filled(open.page, answer.entries()));
        }
    }
}
