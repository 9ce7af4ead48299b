package dev.stator.server.accounts;

import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.ReadFilter;
import dev.stator.api.shapes.ScanResponse;
import dev.stator.api.shapes.WriteRequest;
import dev.stator.model.AttributeValue;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.router.consumertable.StoredMapping;
import dev.stator.router.operations.mappings.MappingRequest;
import dev.stator.router.transactions.LedgerRecord;
import dev.stator.router.transactions.TransactionLedger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Removes all that an account has, in all regions of this process. Each step may be repeated, so a
 * removal that has failed is completed by the next.
 *
 * @param regions the same account in each region
 */
record AccountRemoval(List<RegionalAccount> regions) {
    /** Refuses an account with a replica in another process, whose table would stay behind. */
    void checkReplicasAreLocal() throws InterruptedException {
        List<String> local = regions.stream().map(each -> each.region().name()).toList();
        for (TableDescriptor table : regions.getFirst().tables()) {
            GlobalTable global = table.settings().global();
            if (global != null
                    && !global.remotes().stream().allMatch(it -> local.contains(it.region()))) {
                throw new ApiException(
                        new ApiError.ResourceInUse(
                                "Table %s has a replica in a region that this server does not run. Delete that replica first."
                                        .formatted(table.name())));
            }
        }
    }

    /** Deletes the triggers, and waits until they call no function any more. */
    void removeTriggers() throws InterruptedException {
        for (RegionalAccount account : regions) {
            Wait wait = new Wait();
            for (var left = account.triggers(); !left.isEmpty(); left = account.triggers()) {
                for (StoredMapping trigger : left) {
                    if (!trigger.isDeleting()) {
                        delete(account, trigger);
                    }
                }
                wait.pause(
                        "a call of function "
                                + left.getFirst().mapping().settings().functionName());
            }
        }
    }

    private static void delete(RegionalAccount account, StoredMapping trigger)
            throws InterruptedException {
        try {
            account.router().call(new MappingRequest.Delete(trigger.mapping().uuid()));
        } catch (ApiException e) {
            if (!(e.error() instanceof ApiError.ResourceNotFound)) {
                throw e;
            }
        }
    }

    /** Removes the rest. It ends with a round in which no region has anything left to replicate. */
    void removeData() throws InterruptedException {
        Wait wait = new Wait();
        Optional<String> remaining;
        boolean hasFreed = false;
        do {
            remaining = Optional.empty();
            boolean hasChanged = false;
            for (RegionalAccount account : regions) {
                AdminResponse.AccountCleared step =
                        account.router()
                                .administer(
                                        new AdminRequest.ClearAccount(account.id()),
                                        AdminResponse.AccountCleared.class);
                remaining = remaining.or(step::remaining);
                hasChanged |= step.hasChanged();
            }
            hasFreed |= hasChanged;
            if (hasChanged) {
                wait = new Wait();
            } else if (remaining.isPresent()) {
                wait.pause(remaining.get());
            }
        } while (remaining.isPresent());
        for (RegionalAccount account : regions) {
            removeTokens(account);
            if (hasFreed) {
                account.region().routers().onTablesDeleted();
            }
            account.region().clocks().set(account.id(), Optional.empty());
        }
    }

    /**
     * Frees the idempotency tokens of transactions. The account has no table, so no item depends on
     * their records. One that is not decided stays for its coordinator.
     */
    private static void removeTokens(RegionalAccount account) throws InterruptedException {
        RegionalAccount system = new RegionalAccount(TransactionLedger.ACCOUNT, account.region());
        var prefix = new AttributeValue.S(LedgerRecord.tokenPrefix(account.id()));
        RangeRead.Builder read =
                new RangeRead.Builder()
                        .filter(ReadFilter.of("begins_with(#key, :prefix)"))
                        .expressionAttributes(
                                new ExpressionAttributes(
                                        Optional.of(
                                                new TreeMap<>(Map.of("#key", LedgerRecord.KEY))),
                                        Optional.of(new TreeMap<>(Map.of(":prefix", prefix)))));
        try {
            system.scan(
                    TransactionLedger.TABLE,
                    read,
                    page -> system.write(TransactionLedger.TABLE, deletesOf(page)));
        } catch (ApiException e) {
            if (!(e.error() instanceof ApiError.ResourceNotFound)) {
                throw e; // The first transaction creates the ledger.
            }
        }
    }

    private static List<WriteRequest> deletesOf(ScanResponse page) {
        return page.items().orElseThrow().stream()
                .map(LedgerRecord::of)
                .filter(record -> record.state() != LedgerRecord.State.BEGUN)
                .<WriteRequest>map(record -> new WriteRequest.Delete(record.keyItem()))
                .toList();
    }
}
