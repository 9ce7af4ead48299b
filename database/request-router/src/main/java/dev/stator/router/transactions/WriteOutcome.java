package dev.stator.router.transactions;

import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.items.PartitionResponse;
import java.util.List;
import java.util.Optional;

/** The outcome of a {@link WriteTransaction}. */
public sealed interface WriteOutcome {
    /** All writes were applied. The results are in request order. */
    record Committed(List<PartitionResponse.Written> writes) implements WriteOutcome {
        public Committed {
            writes = List.copyOf(writes);
        }
    }

    /** An earlier request with the same token has committed. The sizes are in request order. */
    record AlreadyCommitted(List<ItemSizes> writes) implements WriteOutcome {
        public AlreadyCommitted {
            writes = List.copyOf(writes);
        }
    }

    /**
     * Nothing was applied. Each write has a vote, in request order, and at least one is a refusal.
     */
    record Canceled(List<Vote> answers) implements WriteOutcome {
        public Canceled {
            answers = List.copyOf(answers);
        }
    }

    /** A different transaction has used the same token. */
    record TokenMismatch() implements WriteOutcome {}

    /** A transaction with the same token is in flight. */
    record InProgress() implements WriteOutcome {}

    /**
     * The transaction could not be completed.
     *
     * @param nothingDone false if it may still commit, atomically
     */
    record Failed(ApiError error, boolean nothingDone) implements WriteOutcome {}

    /**
     * An item's size before and after; zero if it is absent. A condition check leaves the two
     * equal.
     */
    record ItemSizes(int beforeBytes, int afterBytes) {}

    /** One item's answer to the prepare. */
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
