package dev.stator.tools.poweroff;

import dev.stator.model.Item;
import dev.stator.model.history.ItemKey;
import dev.stator.tools.cluster.ViolationException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Checks that transactions take effect atomically and once, or not at all, and that no reader sees
 * half of one.
 */
final class TransferChecker {
    /**
     * The transfers that may have taken effect, by receipt. Refused ones are left out, so finding
     * their receipt is a violation.
     */
    private final Map<ItemKey, Transfer> possible = new HashMap<>();

    private final Set<ItemKey> certain = new HashSet<>();

    synchronized void add(Transfer transfer, CallOutcome outcome) {
        if (!outcome.isRefused()) {
            possible.put(transfer.receipt(), transfer);
        }
        if (outcome == CallOutcome.DONE) {
            certain.add(transfer.receipt());
        }
    }

    /** Returns how many transfers are known to have taken effect. */
    synchronized long transfers() {
        return certain.size();
    }

    /** Checks the balances that one transaction has read. */
    static void checkAudit(List<Long> balances) throws ViolationException {
        if (balances.size() != Transfer.ACCOUNTS
                || balances.stream().mapToLong(Long::longValue).sum() != 0) {
            throw new ViolationException(
                    "a transaction has read half of a transfer: the balances are " + balances);
        }
    }

    /**
     * Checks a consistent reading of the table, while no client writes.
     *
     * @return a balance that differs from the receipts; that is legal while a transaction that lost
     *     its coordinator is being recovered
     */
    synchronized Optional<String> check(Map<ItemKey, Item> table) throws ViolationException {
        for (ItemKey receipt : certain) {
            if (!table.containsKey(receipt)) {
                throw new ViolationException("an acknowledged transaction is missing: " + receipt);
            }
        }
        Map<ItemKey, Long> balances = new TreeMap<>();
        IntStream.range(0, Transfer.ACCOUNTS)
                .forEach(account -> balances.put(Transfer.account(account), 0L));
        for (ItemKey key : table.keySet()) {
            Transfer transfer = possible.get(key);
            if (transfer != null) {
                certain.add(key);
                balances.merge(Transfer.account(transfer.from()), -transfer.amount(), Long::sum);
                balances.merge(Transfer.account(transfer.to()), transfer.amount(), Long::sum);
            } else if (Transfer.owns(key) && !balances.containsKey(key)) {
                throw new ViolationException(
                        "a transaction that was refused has taken effect: " + key);
            }
        }
        for (Map.Entry<ItemKey, Long> expected : balances.entrySet()) {
            long balance = Transfer.balance(table.get(expected.getKey()));
            if (balance != expected.getValue()) {
                return Optional.of(
                        "%s has %d, and %d by the receipts"
                                .formatted(expected.getKey(), balance, expected.getValue()));
            }
        }
        return Optional.empty();
    }
}
