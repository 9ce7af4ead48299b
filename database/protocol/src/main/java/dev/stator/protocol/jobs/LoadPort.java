package dev.stator.protocol.jobs;

import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import java.util.List;
import java.util.function.Consumer;

/** The port from the loader to a request router, which implements it by {@code Router.load}. */
public interface LoadPort {
    /** An item to load, with its placement key. */
    record Row(PlacementKey key, Item item) {}

    /** The result of a batch. It may be sent again whatever the outcome. */
    sealed interface Outcome {}

    /** Every item of the batch is committed. */
    record Loaded() implements Outcome {}

    /**
     * Some items may be missing for a temporary reason: overload, or a partition without leader.
     */
    record Deferred(String reason) implements Outcome {}

    /** A partition will never take one of the items. */
    record Rejected(String reason) implements Outcome {}

    /**
     * Writes items into a table that is being restored. It does not block.
     *
     * @param then is called once, on any thread, unless the process ends
     */
    void load(TableId table, List<Row> rows, Consumer<Outcome> then);
}
