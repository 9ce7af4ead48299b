package dev.stator.tools.poweroff;

import dev.stator.model.Item;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import org.jspecify.annotations.Nullable;

/**
 * One transaction, which moves an amount between two accounts and puts a receipt. An account that
 * has no item has a balance of zero, and may be overdrawn.
 *
 * @param number of the call, which names the receipt
 */
record Transfer(long number, int from, int to, long amount) {
    static final int ACCOUNTS = 8;

    private static final String ACCOUNT = "account-";
    private static final String RECEIPT = "receipt-";

    static ItemKey account(int account) {
        return PowerOffTable.key(ACCOUNT + account);
    }

    static long balance(@Nullable Item account) {
        return account == null ? 0 : PowerOffTable.number(account, WorkloadItems.COUNT);
    }

    /** Returns whether transfers write the item. */
    static boolean owns(ItemKey key) {
        return key.partition().startsWith(ACCOUNT) || key.partition().startsWith(RECEIPT);
    }

    ItemKey receipt() {
        return PowerOffTable.key(RECEIPT + number);
    }
}
