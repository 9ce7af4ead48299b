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
    /** For how long the records of a stream may be read (developer guide, streams). */
    static final long MILLIS = TimeUnit.HOURS.toMillis(24);

    /** Dropped tables that are kept; beyond that the oldest are forgotten early. */
    static final int MAX_DROPPED = 10_000;

    /** Changes that are made one after the other before clients' requests have their turn. */
    static final int CHANGES_MAX = 10;

    private static final long LOOK_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Tenure tenure;
    private int underWay;
    private long lookAtNanos;

    StreamRetention(Tenure tenure) {
        this.tenure = tenure;
        this.lookAtNanos = tenure.nowNanos();
    }

    /** The streams of a table, as far as they may be read. */
    List<StreamRecord> kept(TableRecord record) {
        long sinceMillis = tenure.wallMillis() - tenure.periods().streams().retentionMillis();
        return record.streams().stream()
                .flatMap(stream -> stream.since(sinceMillis, record.table()).stream())
                .toList();
    }

    /** To be called with every tick, once all tables are known. */
    void enforce() {
        boolean isIdle = underWay == 0 && tenure.records().queued() == 0;
        if (!isIdle || lookAtNanos - tenure.nowNanos() > 0) {
            return;
        }
        for (TableRecord record : tenure.records().all()) {
            if (underWay < CHANGES_MAX && withoutForgotten(record).isPresent()) {
                underWay++;
                tenure.change(record.id(), this::withoutForgotten, () -> underWay--);
            }
        }
        for (TableRecord record : outdated()) {
            if (underWay < CHANGES_MAX) {
                underWay++;
                tenure.records().submit(new ForgetTask(record));
            }
        }
        if (underWay < CHANGES_MAX) { // Else there may be more.
            lookAtNanos = tenure.nowNanos() + LOOK_EVERY_NANOS;
        }
    }

    /** Dropped tables that are not to be kept any longer. */
    private List<TableRecord> outdated() {
        List<TableRecord> oldestFirst = new ArrayList<>(tenure.records().dropped());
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

    private final class ForgetTask implements TableRecords.Task {
        private final TableRecord record;

        ForgetTask(TableRecord record) {
            this.record = record;
        }

        @Override
        public void start() {
            tenure.records()
                    .forgetDropped(
                            record,
                            () -> {
                                underWay--;
                                tenure.records().finished();
                            });
        }

        @Override
        public void abandon() {}
    }
}
