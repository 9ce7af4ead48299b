package dev.stator.server.faults;

import dev.stator.model.error.ApiError;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.server.faults.kinds.FaultKind;
import java.util.Optional;

/** Remembers what one request's writes replace, and lets their items expire late. */
record ItemWrites(FaultScope scope) {

    /** Returns whether the write must return the item that it replaces. */
    boolean prepare(TableDescriptor table) {
        scope.region().lateExpiry().consider(table, scope.occasion());
        if (!mayBeReadStale()) { // A read that went back behind this write would still show it.
            scope.region().oldVersions().forget(table.id());
        }
        return mayBeReadStale() || scope.region().pausedIndexes().hasAny(table.id());
    }

    private boolean mayBeReadStale() {
        return scope.plan().mayHave(FaultKind.STALE_READ)
                || scope.plan().mayHave(FaultKind.LATE_INDEX);
    }

    /** Takes a write that {@link #prepare} has wanted the old item of. */
    void remember(TableId table, PlacementKey key, Change change, Written written) {
        boolean isDelete = change instanceof Change.Delete;
        if (written.before().equals(written.imageAfter(change))
                && (isDelete || written.before().isPresent())) {
            return; // Nothing has changed.
        }
        OldVersion version = OldVersion.of(key, written.before());
        scope.region().pausedIndexes().add(table, version, written.afterSizeBytes());
        if (mayBeReadStale()) {
            scope.region().oldVersions().add(table, version, System.nanoTime());
        }
    }

    /** Returns the error for a write that a paused index has no room to hold back. */
    Optional<ApiError> refusalOfPause(OperationContext context, TableDescriptor table) {
        return scope.region()
                .pausedIndexes()
                .fullFor(table.id())
                .map(full -> {
                    String description =
                            full.isOfAccount()
                                    ? "The paused index %s is too far behind. Resume it."
                                    : "The paused index %s has no room, since those of other accounts hold back too much.";
                    scope.occasion()
                            .record(
                                    FaultKind.THROTTLING,
                                    description.formatted(full.index().name()));
                    return Throttles.ofIndex(context, table, full.index());
                });
    }

    /** Returns a write's answer without an old item that the operation has not asked for. */
    static Written asAsked(Written written, boolean before) {
        return new Written(
                written.before().filter(_ -> before),
                written.after(),
                written.beforeSizeBytes(),
                written.afterSizeBytes(),
                written.collectionBytes(),
                written.indexUnits());
    }
}
