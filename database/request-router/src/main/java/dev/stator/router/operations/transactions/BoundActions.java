package dev.stator.router.operations.transactions;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.CancellationReason;
import dev.stator.model.error.Messages;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The actions of a transaction, as they are bound to their tables one after the other. No two of
 * them may be about one item; an action that its table does not allow cancels the transaction.
 *
 * @param <A> reads or writes
 */
public final class BoundActions<A> {
    private final List<A> actions = new ArrayList<>();
    private final List<CancellationReason> reasons = new ArrayList<>();
    private final Map<TableId, Set<PlacementKey>> keysByTable = new HashMap<>();
    private boolean isCanceled;
    private boolean hasDuplicateItem;

    /**
     * Adds the next action.
     *
     * @param builder builds the action; its validation error becomes a cancellation reason
     */
    public void add(TableDescriptor table, Supplier<A> builder, Function<A, PlacementKey> keyOf) {
        A action;
        try {
            action = builder.get();
        } catch (ApiException refused) {
            if (!(refused.error() instanceof ApiError.Validation(String message))) {
                throw refused;
            }
            isCanceled = true;
            reasons.add(CancellationReason.of(CancellationReason.Code.VALIDATION_ERROR, message));
            return;
        }
        reasons.add(CancellationReason.NONE);
        actions.add(action);
        hasDuplicateItem |=
                !keysByTable
                        .computeIfAbsent(table.id(), id -> new HashSet<>())
                        .add(keyOf.apply(action));
    }

    /**
     * Throws if two actions share an item, or else if one is invalid. Call it after all are added.
     */
    void check() {
        if (hasDuplicateItem) {
            throw ApiException.validation(Messages.ONE_OPERATION_PER_ITEM);
        }
        if (isCanceled) {
            throw new ApiException(Cancellation.of(reasons));
        }
    }

    /** Like {@link #check}, but an invalid action takes precedence, as it does for statements. */
    public void checkCanceledFirst() {
        if (isCanceled) {
            throw new ApiException(Cancellation.of(reasons));
        }
        check();
    }

    /** The actions in their order. */
    public List<A> actions() {
        return List.copyOf(actions);
    }
}
