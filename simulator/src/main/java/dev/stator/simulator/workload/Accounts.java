package dev.stator.simulator.workload;

import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Gatherers;

/**
 * The items that transactions use: a few at a time, whose counts always add up to zero. Every write
 * of one sets a value that no other write sets, so a value identifies the version. After a bounded
 * number of calls all of them are replaced by new ones, so that the history of each stays short
 * enough to be checked.
 */
final class Accounts {
    static final String TABLE = "transfers";

    private static final int COUNT = 5;
    private static final int CALLS_MAX = 250;
    private static final int UNKNOWN_OUTCOMES_MAX = 8;

    private final List<ItemKey> used = new ArrayList<>();
    private final Map<ItemKey, SeenVersion> lastSeen = new HashMap<>();
    private List<ItemKey> current = List.of();
    private int generation;
    private int calls;
    private int unknownOutcomes;

    /**
     * An item as some client has last seen or written it.
     *
     * @param version the identifier of the write that created it
     */
    record SeenVersion(Guard guard, long version) {}

    private static final SeenVersion NEVER = new SeenVersion(Guard.ABSENT, Transaction.ABSENT);

    /** Returns the current accounts, after replacing them if they are used up. */
    List<ItemKey> current() {
        if (current.isEmpty() || ++calls > CALLS_MAX || unknownOutcomes > UNKNOWN_OUTCOMES_MAX) {
            generation++;
            calls = 0;
            unknownOutcomes = 0;
            List<ItemKey> fresh = new ArrayList<>();
            for (int i = 0; i < COUNT; i++) {
                fresh.add(new ItemKey(TABLE, "account" + generation + "." + i, ""));
            }
            current = List.copyOf(fresh);
            used.addAll(fresh);
        }
        return current;
    }

    /** Returns this many of the current accounts, in random order. */
    List<ItemKey> some(int count, SplittableRandom random) {
        List<ItemKey> left = new ArrayList<>(current());
        List<ItemKey> chosen = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            chosen.add(left.remove(random.nextInt(left.size())));
        }
        return chosen;
    }

    /** Returns the accounts of all generations. */
    List<ItemKey> used() {
        return used;
    }

    /** Returns the sets of items that were current together. */
    List<List<ItemKey>> generations() {
        return used.stream().gather(Gatherers.windowFixed(COUNT)).toList();
    }

    void outcomeUnknown() {
        unknownOutcomes++;
    }

    /** Records that a client has read or written this value. */
    void saw(ItemKey key, long token, long version) {
        lastSeen.put(key, new SeenVersion(new Guard.TokenIs(token), version));
    }

    SeenVersion lastSeen(ItemKey key) {
        return lastSeen.getOrDefault(key, NEVER);
    }
}
