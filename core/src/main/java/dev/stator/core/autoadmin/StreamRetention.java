package dev.stator.core.autoadmin;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Lets go of streams and shards that ended so long ago that nobody may read them any more, and with
 * them of the tables that were dropped.
 */
final class StreamRetention {
    /** Dropped tables that are kept; beyond that the oldest are forgotten early. */
    static final int MAX_DROPPED = 10_000;

    /** Changes that are made one after the other before clients' requests have their turn. */
    static final int CHANGES_MAX = 10;

    private static final long LOOK_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final AdminContext context;
    private int underWay;
    private long lookAtNanos;

    StreamRetention(AdminContext context) {
        this.context = context;
        this.lookAtNanos = context.nowNanos();
    }

    /** The streams of a table, as far as they may be read. */
    List<StreamRecord> kept(TableRecord record) {
        long sinceMillis = context.wallMillis() - context.periods().streams().retentionMillis();
        return record.streams().stream()
                .flatMap(stream -> stream.since(sinceMillis, record.table()).stream())
                .toList();
    }

    /** To be called with every tick, once all tables are known. */
    void enforce() {
        boolean isIdle = underWay == 0 && context.tasks().queued() == 0;
        if (!isIdle || lookAtNanos - context.nowNanos() > 0) {
            return;
        }
        for (TableRecord record : context.tables().all()) {
            if (underWay < CHANGES_MAX && withoutForgotten(record).isPresent()) {
                underWay++;
                context.change(record.id(), this::withoutForgotten, () -> underWay--);
            }
        }
        for (TableRecord record : outdated()) {
            if (underWay < CHANGES_MAX) {
                underWay++;
                context.tasks().submit(new ForgetTask(record));
            }
        }
        if (underWay < CHANGES_MAX) { // Else there may be more.
            lookAtNanos = context.nowNanos() + LOOK_EVERY_NANOS;
        }
    }

    /** Dropped tables that are not to be kept any longer. */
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

    /** When the last stream of a dropped table ended. */
    private static long endedAtMillis(TableRecord dropped) {
        long latest = 0;
        for (StreamRecord stream : dropped.streams()) {
            Long endedAtMillis = stream.endedAtMillis();
            latest = Math.max(latest, endedAtMillis == null ? Long.MAX_VALUE : endedAtMillis);
        }
        return latest;
    }

    /** Empty where all of the table's streams is kept. */
    private Optional<TableRecord> withoutForgotten(TableRecord record) {
        List<StreamRecord> kept = kept(record);
        return kept.equals(record.streams())
                ? Optional.empty()
                : Optional.of(record.withStreams(kept));
    }

    private final class ForgetTask implements TaskQueue.Task {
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
                                underWay--;
                                context.tasks().finished();
                            });
        }
    }
}
