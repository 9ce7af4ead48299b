package dev.stator.storagenode.shard.replica;

import dev.stator.protocol.items.PartitionResponse;
import dev.stator.replication.Invariants;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the answers to the writes of one batch. */
final class BatchAnswers {
    private final PartitionResponse[] answers;
    private int missing;

    BatchAnswers(int writes) {
        answers = new PartitionResponse[writes];
        missing = writes;
    }

    /** The place of one write's answer. */
    record Slot(BatchAnswers batch, int index) {
        /** Returns the answer to the whole batch, or null while others are missing. */
        @Nullable PartitionResponse fill(PartitionResponse answer) {
            Invariants.check(batch.answers[index] == null, "a write is answered twice");
            batch.answers[index] = answer;
            return --batch.missing == 0 ? batch.combined() : null;
        }
    }

    /**
     * Returns the batch's answer. If all writes have the same refusal, it returns that, so that the
     * router retries them together.
     */
    private PartitionResponse combined() {
        List<PartitionResponse> all = List.of(answers);
        PartitionResponse first = all.getFirst();
        boolean isServed =
                first instanceof PartitionResponse.Served
                        || first instanceof PartitionResponse.OverCap;
        return !isServed && all.stream().allMatch(first::equals)
                ? first
                : new PartitionResponse.BatchAnswered(all);
    }
}
