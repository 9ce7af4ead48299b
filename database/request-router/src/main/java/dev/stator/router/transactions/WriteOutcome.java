package dev.stator.router.transactions;

import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.items.PartitionResponse;
import java.util.List;
import java.util.Optional;

/** What became of a {@link WriteTransaction}. */
public sealed interface WriteOutcome {
    /** All of it was done. One for each write, in their order. */
    record Committed(List<PartitionResponse.Written> writes) implements WriteOutcome {
        public Committed {
            writes = List.copyOf(writes);
        }
    }

    /** It was done before, under the same token. One for each write, in their order. */
    record AlreadyCommitted(List<ItemSizes> writes) implements WriteOutcome {
        public AlreadyCommitted {
            writes = List.copyOf(writes);
        }
    }

    /** Nothing was done. One answer for each write, in their order; not all of them are fine. */
    record Canceled(List<Vote> answers) implements WriteOutcome {
        public Canceled {
            answers = List.copyOf(answers);
        }
    }

    /** Another transaction was done before under the same token. */
    record TokenMismatch() implements WriteOutcome {}

    /** A transaction with the same token is under way. */
    record InProgress() implements WriteOutcome {}

    /**
     * It could not be carried through.
     *
     * @param nothingDone false where it may take place all the same, then as a whole
     */
    record Failed(ApiError error, boolean nothingDone) implements WriteOutcome {}

    /**
     * The sizes of an item before and after, zero where there is none. Of an item that was only
     * checked they are the same.
     */
    record ItemSizes(int beforeBytes, int afterBytes) {}

    /** What one item had to say. */
    sealed interface Vote {
        record Accepted() implements Vote {}

        /**
         * @param item if it was asked for and there is one
         */
        record ConditionFailed(Optional<Item> item) implements Vote {}

        /** Another transaction holds the item, or has changed it meanwhile. */
        record Conflict() implements Vote {}

        /** The change cannot be applied to the item as it is. */
        record Refused(ApiError error) implements Vote {}
    }
}
