package dev.stator.storagenode.shard;

import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.partition.PartitionHost.Collector;
import dev.stator.storagenode.shard.port.ArchiveCopy;
import dev.stator.storagenode.shard.port.ArchiveCopy.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The archive of a {@link ModelGroup}: its model, which lags until the next upload. */
final class ModelArchive {
    private static final long UPLOAD_MILLIS = 3_000;

    /** The rows in which the archive differs from the model, until it gets a full copy. */
    final List<StoreWrite> wrong = new ArrayList<>();

    /** The outcome of every read, if any. */
    @Nullable Outcome failure;

    /** The outcomes of the next reads. */
    final Queue<Outcome> failures = new ArrayDeque<>();

    long readMillis = 1;
    long reachedLsn;
    long fullCopyLsn;
    int fullCopies;
    int urgentUploads;
    boolean uploads = true;

    /** Runs when a leader asks for a full copy, before that is taken. */
    Runnable whenContradicted = () -> {};

    private final ModelGroup group;

    ModelArchive(ModelGroup group) {
        this.group = group;
        upload();
    }

    private void upload() {
        if (uploads) {
            reachedLsn = group.committedLsn();
        }
        group.after(UPLOAD_MILLIS * ModelGroup.MILLIS, this::upload);
    }

    void takeFullCopy() {
        fullCopies++;
        wrong.clear();
        fullCopyLsn = group.committedLsn();
        reachedLsn = fullCopyLsn;
    }

    ArchiveCopy at(ModelNode node) {
        return new ArchiveCopy() {
            @Override
            public void read(Read read, Collector collector, Consumer<Outcome> then) {
                node.after(
                        readMillis * ModelGroup.MILLIS, _ -> then.accept(collect(read, collector)));
            }

            @Override
            public void reportMismatch(GroupId ignored, long lsn) {
                whenContradicted.run();
                takeFullCopy();
            }
        };
    }

    private Outcome collect(ArchiveCopy.Read read, Collector collector) {
        if (failure != null) {
            return failure;
        } else if (!failures.isEmpty()) {
            return failures.remove();
        } else if (read.lsn() < fullCopyLsn) {
            return Outcome.SUPERSEDED;
        } else if (reachedLsn < read.unchangedSinceLsn()) {
            if (read.isUrgent() && uploads) {
                urgentUploads++;
                reachedLsn = group.committedLsn();
            }
            return Outcome.BEHIND;
        }
        ModelStore.State model = group.modelAt(Math.min(reachedLsn, read.lsn()));
        model.write(wrong);
        StoreRange range = StoreKey.itemsOf(read.table().value(), read.range());
        for (var row : model.rows.subMap(range.from(), range.to()).entrySet()) {
            if (!collector.collect(row.getKey(), row.getValue())) {
                break;
            }
        }
        return Outcome.READ;
    }
}
