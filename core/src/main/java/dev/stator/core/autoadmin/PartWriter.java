package dev.stator.core.autoadmin;

import dev.stator.core.agenda.Agenda;
import dev.stator.core.wire.PartitionRequest;
import dev.stator.core.wire.PartitionResponse;
import dev.stator.model.Item;
import dev.stator.model.expression.Condition;
import dev.stator.model.key.PlacementKey;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Consumer;

/**
 * Writes and deletes the {@linkplain TableParts parts} of records. Neither changes any record, so
 * each is repeated until it is done, many at a time.
 */
final class PartWriter {
    /** Writes of one change that are under way at a time. */
    private static final int WRITES_MAX = 128;

    /** Deletes that are under way at a time, beside whatever else auto-admin does. */
    private static final int DELETES_MAX = 32;

    /** Parts that wait to be deleted. More are left until all tables are read anew. */
    private static final int UNUSED_MAX = 1_000_000;

    private final SystemPartition partition;
    private final Agenda agenda;

    private final SequencedSet<PartName> unused = new LinkedHashSet<>();
    private int deleting;

    PartWriter(SystemPartition partition, Agenda agenda) {
        this.partition = partition;
        this.agenda = agenda;
    }

    /**
     * @param refused where this auto-admin seems to lead no more, and some may not be written
     */
    void write(List<Item> parts, Runnable written, Runnable refused) {
        new Writing(parts.iterator(), written, refused).goOn();
    }

    /** Sooner or later. */
    void delete(List<PartName> parts) {
        parts.stream().limit((long) UNUSED_MAX - unused.size()).forEach(unused::add);
        while (deleting < DELETES_MAX && !unused.isEmpty()) {
            deleting++;
            send(
                    PartItems.key(unused.removeFirst()),
                    new PartitionRequest.Change.Delete(),
                    PartItems.PRESENT,
                    _ -> {
                        deleting--;
                        delete(List.of());
                    });
        }
    }

    /**
     * @param then told whether the item is as it is to be
     */
    private void send(
            PlacementKey key,
            PartitionRequest.Change change,
            Condition isNotDone,
            Consumer<Boolean> then) {
        partition.call(
                new PartitionRequest.Write(
                        key, change, Optional.of(isNotDone), false, false, false),
                response -> {
                    switch (response) {
                        case PartitionResponse.Written _, PartitionResponse.ConditionFailed _ ->
                                then.accept(true);
                        case PartitionResponse.Served _ ->
                                throw new IllegalStateException("to a write: " + response);
                        default -> {
                            if (partition.isInDoubt()) {
                                then.accept(false);
                            } else {
                                agenda.after(
                                        SystemPartition.RETRY_NANOS,
                                        () -> send(key, change, isNotDone, then));
                            }
                        }
                    }
                });
    }

    /** The parts of one change. */
    private final class Writing {
        private final Iterator<Item> parts;
        private final Runnable written;
        private final Runnable refused;
        private int underWay;
        private boolean areAllWritten = true;

        Writing(Iterator<Item> parts, Runnable written, Runnable refused) {
            this.parts = parts;
            this.written = written;
            this.refused = refused;
        }

        void goOn() {
            while (areAllWritten && underWay < WRITES_MAX && parts.hasNext()) {
                Item part = parts.next();
                underWay++;
                send(
                        SystemItems.keyOf(part),
                        new PartitionRequest.Change.Put(part),
                        SystemItems.ABSENT,
                        this::ended);
            }
            if (underWay == 0) {
                (areAllWritten ? written : refused).run();
            }
        }

        private void ended(boolean isWritten) {
            underWay--;
            areAllWritten &= isWritten;
            goOn();
        }
    }
}
