package dev.stator.controlplane.autoadmin.streams;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.ChangeQueue;
import dev.stator.controlplane.autoadmin.records.StreamRecord;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Forgets the streams and stream shards whose retention period is over, and the dropped tables that
 * have no readable stream left.
 */
final class StreamRetention {
    /** How many dropped tables are kept. Beyond that the oldest are forgotten early. */
    static final int MAX_DROPPED = 10_000;

    /** How many changes are queued in a row before clients' requests get their turn. */
    static final int CHANGES_MAX = 10;

    private static final long CHECK_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final AdminContext context;
    private final PeriodicTableScan scan;
    private int inFlight;
    private long checkAtNanos;

    StreamRetention(AdminContext context) {
        this.context = context;
        this.scan = new PeriodicTableScan(context, CHECK_INTERVAL_NANOS);
        this.checkAtNanos = context.nowNanos();
    }

    /** Returns the parts of a table's streams that are still readable. */
    List<StreamRecord> kept(TableRecord record) {
        long sinceMillis = context.wallMillis() - context.periods().streams().retentionMillis();
        return record.streams().stream()
                .flatMap(stream -> stream.since(sinceMillis, record.table()).stream())
                .toList();
    }

    /** Called with every tick, once the records are loaded. */
    void enforce() {
        boolean isIdle = inFlight == 0 && context.changeQueue().queued() == 0;
        if (isIdle) {
            scan.advance(this::forgetExpired);
        }
        if (!isIdle || checkAtNanos - context.nowNanos() > 0) {
            return;
        }
        for (TableRecord record : outdated()) {
            if (inFlight < CHANGES_MAX) {
                inFlight++;
                context.changeQueue().submit(new ForgetTask(record));
            }
        }
        if (inFlight < CHANGES_MAX) { // At the bound, more may be due at once.
            checkAtNanos = context.nowNanos() + CHECK_INTERVAL_NANOS;
        }
    }

    /** Returns false if the table has to wait, because enough changes are queued. */
    private boolean forgetExpired(TableRecord record) {
        if (inFlight == CHANGES_MAX) {
            return false;
        }
        if (withoutForgotten(record).isPresent()) {
            inFlight++;
            context.change(record.id(), this::withoutForgotten, () -> inFlight--);
        }
        return true;
    }

    /** Returns the dropped tables that are to be forgotten. */
    private List<TableRecord> outdated() {
        List<TableRecord> oldestFirst = new ArrayList<>(context.tables().dropped());
        oldestFirst.sort(Comparator.comparingLong(StreamRetention::endedAtMillis));
        int excess = oldestFirst.size() - MAX_DROPPED;
        List<TableRecord> outdated = new ArrayList<>();
        for (TableRecord record : oldestFirst) {
            if (excess-- > 0 || kept(record).isEmpty()) {
                outdated.add(record);
            }
        }
        return outdated;
    }

    /** Returns when the last stream of a dropped table ended. */
    private static long endedAtMillis(TableRecord dropped) {
        long latest = 0;
        for (StreamRecord stream : dropped.streams()) {
            Long endedAtMillis = stream.endedAtMillis();
            latest = Math.max(latest, endedAtMillis == null ? Long.MAX_VALUE : endedAtMillis);
        }
        return latest;
    }

    /** Returns the record without its expired streams and shards; empty if none has expired. */
    private Optional<TableRecord> withoutForgotten(TableRecord record) {
        List<StreamRecord> kept = kept(record);
        return kept.equals(record.streams())
                ? Optional.empty()
                : Optional.of(record.withStreams(kept));
    }

    private final class ForgetTask implements ChangeQueue.Task {
        private final TableRecord record;

        ForgetTask(TableRecord record) {
            this.record = record;
        }

        @Override
        public void start() {
            context.tables()
                    .forgetDropped(
                            record,
                            () -> {
                                inFlight--;
                                context.changeQueue().finished();
                            });
        }
    }
}
