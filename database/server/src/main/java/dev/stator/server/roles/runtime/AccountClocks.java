package dev.stator.server.roles.runtime;

import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.storagenode.partition.ExpiryClock;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The times that tests have set for their accounts, for all nodes of an embedded cluster. A
 * partition does not know its account, so auto-admin reports the tables that have a time to live.
 * Any thread may use this class.
 */
public final class AccountClocks {
    /** No item has expired at this time. */
    private static final ExpiryClock BEGINNING = ExpiryClock.at(1);

    private final Map<String, ExpiryClock> clocks = new ConcurrentHashMap<>();
    private final Map<TableId, String> accounts = new ConcurrentHashMap<>();
    private final Set<TableId> suspended = ConcurrentHashMap.newKeySet();

    public Optional<ExpiryClock> ofAccount(String accountId) {
        return Optional.ofNullable(clocks.get(accountId));
    }

    /**
     * @param clock empty for the wall clock
     */
    public void set(String accountId, Optional<ExpiryClock> clock) {
        clocks.compute(accountId, (_, _) -> clock.orElse(null));
    }

    /** Returns how many accounts have a time of their own. */
    public int size() {
        return clocks.size();
    }

    /** Lets no item of a table expire, until it is resumed or becomes a global table. */
    public void suspend(TableId table) {
        suspended.add(table);
    }

    public void resume(TableId table) {
        suspended.remove(table);
    }

    public boolean isSuspended(TableId table) {
        return suspended.contains(table);
    }

    Optional<ExpiryClock> ofTable(TableId table) {
        return isSuspended(table)
                ? Optional.of(BEGINNING)
                : Optional.ofNullable(accounts.get(table)).map(clocks::get);
    }

    void tableChanged(TableDescriptor table) {
        if (table.settings().global() != null) {
            resume(table.id());
        }
        if (table.settings().timeToLive() != null) {
            accounts.put(table.id(), table.accountId());
        }
    }

    void tableRemoved(TableId table) {
        accounts.remove(table);
    }
}
