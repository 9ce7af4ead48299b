package dev.stator.storagenode.partition;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.SplitHistory;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.storagenode.partition.PartitionHost.Caller;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Passes each request to the part of a partition that serves it. It refuses the keys that the
 * partition does not have, and the writes that this replica may not evaluate now.
 */
record RequestDispatcher(
        PartitionHost host,
        ServingState serving,
        CommittedState committed,
        TableRules rules,
        Writes writes,
        Reads reads,
        StreamReads streamReads) {
    void dispatch(Caller caller, PartitionRequest<?> incoming) {
        switch (incoming) {
            case PartitionRequest.OnItem<?> request -> {
                if (isHere(caller, request.key())) {
                    PartitionResponse refusal = refusalOf(request);
                    if (refusal == null) {
                        host.accessed(request.key(), true);
                        writes.submit(caller, request);
                    } else {
                        host.answer(caller, refusal);
                    }
                }
            }
            case PartitionRequest.ReadVersion read -> {
                if (isHere(caller, read.key())) {
                    host.accessed(read.key(), false);
                    readVersion(caller, read);
                }
            }
            case PartitionRequest.Get get -> {
                if (isHere(caller, get.key())) {
                    host.accessed(get.key(), false);
                    reads.get(caller, get);
                }
            }
            case PartitionRequest.ReadItems(KeyRange range) -> {
                if (isHere(caller, range.from())) {
                    reads.versioned(caller, range, rules.global());
                }
            }
            case PartitionRequest.ReadChanges read ->
                    streamReads.read(caller, read, committed.lsn());
            case PartitionRequest.FindKeptChanges _ -> host.answer(caller, Refusals.NOT_HERE);
            case PartitionRequest.WriteBatch _ ->
                    throw new IllegalArgumentException("the host hands over each write of a batch");
            case PartitionRequest.Range range -> readRange(caller, range);
        }
    }

    /**
     * Clips a read to the partition's original range. A router that asks for more knows where that
     * range ends.
     */
    private void readRange(Caller caller, PartitionRequest.Range range) {
        KeyRange wanted = range.range();
        Optional<KeyRange> part =
                wanted.isEmpty()
                        ? Optional.of(wanted)
                        : committed.originalRange().intersect(wanted);
        if (part.isEmpty()) {
            host.answer(caller, Refusals.NOT_HERE);
        } else if (!committed.descriptor().range().contains(part.get())) {
            host.answer(caller, moved());
        } else {
            host.accessed(part.get().from(), false);
            reads.range(caller, range, part.get());
        }
    }

    private boolean isHere(Caller caller, PlacementKey key) {
        boolean here = committed.descriptor().range().contains(key);
        if (!here) {
            host.answer(
                    caller, committed.originalRange().contains(key) ? moved() : Refusals.NOT_HERE);
        }
        return here;
    }

    private PartitionResponse moved() {
        SplitHistory.Split last = committed.splits().last().orElseThrow();
        return new PartitionResponse.Moved(last.child(), last.range());
    }

    private void readVersion(Caller caller, PartitionRequest.ReadVersion read) {
        PartitionResponse refusal = serving.refusalUntilLoaded();
        if (refusal == null) {
            refusal = writes.conflictOfRead(read.key());
        }
        if (refusal == null) {
            reads.version(caller, read, () -> committed.state().maxDeleteMicros());
        } else {
            host.answer(caller, refusal);
        }
    }

    /**
     * Returns null if this replica may evaluate the request. A lagging index never blocks the
     * finish of a transaction.
     */
    private @Nullable PartitionResponse refusalOf(PartitionRequest.OnItem<?> request) {
        PartitionResponse refusal = serving.refusalUntilLoaded();
        if (refusal != null || request instanceof PartitionRequest.Finish) {
            return refusal;
        }
        return committed.records().bytes() < PartitionLimits.RECORD_BYTES_MAX
                ? null
                : Refusals.INDEXES_TOO_FAR_BEHIND;
    }
}
