package dev.stator.router.transactions;

import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import java.util.List;
import java.util.Optional;

/** The outcome of a {@link ReadTransaction}. */
public sealed interface ReadOutcome {
    /** The items, in the order of the reads. */
    record Succeeded(List<ItemResult> items) implements ReadOutcome {
        public Succeeded {
            items = List.copyOf(items);
        }
    }

    /**
     * Some items were being written.
     *
     * @param conflicts for each read, whether its item was one of them
     */
    record Canceled(List<Boolean> conflicts) implements ReadOutcome {
        public Canceled {
            conflicts = List.copyOf(conflicts);
        }
    }

    /**
     * Some tables lack capacity.
     *
     * @param errors for each read, its error if it was throttled
     */
    record Throttled(List<Optional<ApiError>> errors) implements ReadOutcome {
        public Throttled {
            errors = List.copyOf(errors);
        }
    }

    record Failed(ApiError error) implements ReadOutcome {}

    /**
     * The item, if there is one.
     *
     * @param item after the projection
     * @param sizeBytes before the projection; zero where there is no item
     */
    record ItemResult(Optional<Item> item, int sizeBytes) {}
}
