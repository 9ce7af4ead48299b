package dev.stator.api.rules;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.Encryption;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.tables.TableChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a table accepts a change while an earlier one is in progress. Rules and messages
 * are DynamoDB's (observed in October 2026). A table that is CREATING or DELETING accepts none.
 *
 * <pre>
 * change                  is accepted
 * protection, tags        always
 * throughput of indexes   also while an index is created or dropped; but not for a new index
 *                         before it backfills, nor for one whose throughput is changing
 * encryption              unless a change to a different key is in progress
 * another index           never while an index is created or dropped
 * dropping a new index    once it is backfilling
 * all else                once the table is ACTIVE, as it is while an index backfills
 * </pre>
 */
public final class ChangeAdmission {
    private final TableDescriptor table;

    private ChangeAdmission(TableDescriptor table) {
        this.table = table;
    }

    /**
     * @throws ApiException if the change has to wait
     */
    public static void check(TableDescriptor table, TableChange change) {
        new ChangeAdmission(table).check(change);
    }

    private void check(TableChange change) {
        switch (table.status()) {
            case CREATING -> throw inUse("Table is being created: " + table.name());
            case DELETING -> throw inUse("Table is being deleted: " + table.name());
            default -> {}
        }
        switch (change) {
            case TableChange.Immediate _, TableChange.ExpirySetting _ -> {}
            case TableChange.StreamSetting _ -> checkNotUpdating(Optional.empty());
            case TableChange.EncryptionKey key -> checkEncryption(key);
            case TableChange.Capacity capacity -> checkCapacity(capacity);
            case TableChange.IndexLimits limits -> checkIndexes(limits.indexes().keySet());
            case TableChange.WarmCapacity _ -> checkNotUpdating(Optional.empty());
            case TableChange.StorageClass _ -> {
                checkNotUpdating(Optional.empty());
                checkNoIndexUpdates();
            }
            case TableChange.AddIndex(var index, var _) -> checkOnlineChange(index.name(), false);
            case TableChange.AddVectorIndex add -> checkOnlineChange(add.indexName(), false);
            case TableChange.DropIndex(String name) -> checkOnlineChange(name, true);
            case TableChange.DropVectorIndex(String name) -> checkOnlineChange(name, true);
            case TableChange.IndexAndMore(var index, var more) -> {
                check(index);
                check(more);
            }
        }
    }

    /**
     * One index at a time is created or dropped; a new one may be dropped once it is backfilling.
     */
    private void checkOnlineIndexes(String indexName, boolean drops) {
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            boolean same = index.name().equals(indexName);
            switch (index.state().status()) {
                case CREATING -> {
                    if (!drops || !same) {
                        throw TableChanges.oneOnlineIndexOnly();
                    }
                    if (!index.state().backfilling()) {
                        throw inUse(
                                "Index creation is in resource allocation phase. Retry deletion"
                                        + " during backfilling phase or when the index is active."
                                        + messageSuffix(index));
                    }
                }
                case DELETING -> {
                    if (same) {
                        throw inUse("Index is being deleted." + messageSuffix(index));
                    }
                    throw TableChanges.oneOnlineIndexOnly();
                }
                case UPDATING, ACTIVE -> {}
            }
        }
    }

    private void checkOnlineChange(String indexName, boolean drops) {
        checkOnlineIndexes(indexName, drops);
        checkNotUpdating(
                Optional.of(
                        "Can't create or delete indexes while table IOPS are being updated. Table: "
                                + table.name()));
        checkNoIndexUpdates();
    }

    private void checkEncryption(TableChange.EncryptionKey key) {
        Encryption.Change present = table.settings().storage().encryption().change();
        if (present != null && !Optional.ofNullable(present.keyArn()).equals(key.keyArn())) {
            throw inUse("Server-Side Encryption is still being updated");
        }
    }

    private void checkCapacity(TableChange.Capacity change) {
        boolean ofTable =
                change.mode().isPresent()
                        || change.throughput().isPresent()
                        || change.limits().isPresent();
        if (!ofTable) {
            checkIndexes(change.indexes().keySet());
            return;
        }
        boolean onlyLimits = change.mode().isEmpty() && change.throughput().isEmpty();
        boolean onlyMode = change.limits().isEmpty() && change.throughput().isEmpty();
        if (onlyMode && change.mode().get() == table.settings().billing().mode()) {
            return;
        }
        checkNamed(change.indexes().keySet());
        checkNoIndexPending(onlyLimits);
        checkNotUpdating(
                Optional.of("Table IOPS are currently being updated. Table: " + table.name()));
        if (!onlyLimits) {
            checkNoIndexUpdates();
        }
    }

    private void checkNoIndexPending(boolean onlyLimits) {
        for (IndexStatus status : List.of(IndexStatus.CREATING, IndexStatus.DELETING)) {
            List<String> changing = notBackfilling(status);
            if (changing.isEmpty()) {
                continue;
            }
            boolean created = status == IndexStatus.CREATING;
            throw inUse(
                    onlyLimits
                            ? "OnDemandThroughput cannot be updated while index "
                                    + (created ? "creation" : "deletion")
                                    + " is in progress for indexes: "
                                    + changing
                            : "Can't change table IOPS when an index is being "
                                    + (created ? "created" : "deleted")
                                    + ". Table: "
                                    + table.name()
                                    + " Indexes: "
                                    + changing);
        }
    }

    private void checkNoIndexUpdates() {
        for (String index : notBackfilling(IndexStatus.UPDATING)) {
            throw inUse("Index is being updated. Table: " + table.name() + " Index: " + index);
        }
    }

    /** Checks a change that concerns only the named indexes. Other indexes do not block it. */
    private void checkIndexes(Set<String> names) {
        checkNamed(names);
        boolean hasPendingIndex =
                !notBackfilling(IndexStatus.CREATING).isEmpty()
                        || !notBackfilling(IndexStatus.DELETING).isEmpty();
        if (!hasPendingIndex) {
            checkNotUpdating(
                    Optional.of("Table IOPS are currently being updated. Table: " + table.name()));
        }
    }

    private void checkNamed(Set<String> names) {
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            if (!names.contains(index.name())) {
                continue;
            }
            switch (index.state().status()) {
                case CREATING -> {
                    if (!index.state().backfilling()) {
                        throw inUse(
                                "Index is being created but is not backfilling yet."
                                        + messageSuffix(index));
                    }
                }
                case DELETING -> throw inUse("Index is being deleted." + messageSuffix(index));
                case UPDATING -> throw inUse("Index is being updated." + messageSuffix(index));
                case ACTIVE -> {}
            }
        }
    }

    private String messageSuffix(SecondaryIndex.Global index) {
        return " Table: " + table.name() + " Index: " + index.name();
    }

    /**
     * Refuses the change if the table is UPDATING.
     *
     * @param message replaces the general message, where a change of throughput is the likely cause
     */
    private void checkNotUpdating(Optional<String> message) {
        if (table.status() == TableStatus.UPDATING) {
            throw inUse(
                    message.orElse(
                            "Table: " + table.name() + " is in the process of being updated."));
        }
    }

    /** Returns the indexes with a status, except one that is backfilling. */
    private List<String> notBackfilling(IndexStatus status) {
        List<String> names = new ArrayList<>();
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            if (index.state().status() == status && !index.state().backfilling()) {
                names.add(index.name());
            }
        }
        return names;
    }

    static ApiException inUse(String what) {
        return new ApiException(
                new ApiError.ResourceInUse(
                        "Attempt to change a resource which is still in use: " + what));
    }
}
