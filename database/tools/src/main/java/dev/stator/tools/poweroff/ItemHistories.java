package dev.stator.tools.poweroff;

import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.ItemOperation;
import dev.stator.model.history.ItemOutcome;
import dev.stator.model.history.LinearizabilityChecker;
import dev.stator.model.history.LinearizabilityChecker.Result;
import dev.stator.tools.cluster.ViolationException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Records the calls on each item, and checks that they are linearizable.
 *
 * <p>A check appends a consistent read of the table to each history. It then replaces the history
 * by one write of the value that was read, and the latest writes of unknown outcome, which may
 * still take effect. So memory and work do not grow with the run.
 */
final class ItemHistories {
    /**
     * How many writes of unknown outcome may still take effect on an item after a check. A
     * transaction that has lost its coordinator can take several rounds; until it has ended, its
     * items take no other writes.
     */
    private static final int UNKNOWN_WRITES_MAX = 20;

    private final Map<ItemKey, List<ItemOperation>> items = new TreeMap<>();
    private long numbers;
    private long calls;
    private long undecided;

    /** A number for a call, and for the value that it writes. */
    synchronized long nextNumber() {
        return ++numbers;
    }

    synchronized void add(ItemKey key, ItemOperation operation) {
        calls++;
        items.computeIfAbsent(key, _ -> new ArrayList<>()).add(operation);
    }

    /** Returns the number of recorded calls. */
    synchronized long calls() {
        return calls;
    }

    /** Returns how often a history had too many possible orders to be checked. */
    synchronized long undecided() {
        return undecided;
    }

    /**
     * Checks all histories up to a consistent reading of the whole table, while no client writes.
     *
     * @param found the items that are there
     */
    synchronized void check(Map<ItemKey, ItemImage> found, long calledNanos, long endedNanos)
            throws ViolationException {
        for (ItemKey key : found.keySet()) {
            if (!items.containsKey(key)) {
                throw new ViolationException("a value from nowhere: " + key + ", never written");
            }
        }
        for (Map.Entry<ItemKey, List<ItemOperation>> item : items.entrySet()) {
            ItemImage image = found.getOrDefault(item.getKey(), ItemImage.ABSENT);
            List<ItemOperation> history = item.getValue();
            ItemOperation finalRead =
                    new ItemOperation(
                            nextNumber(),
                            new ItemCall.Read(),
                            new ItemOutcome.Seen(image),
                            calledNanos,
                            endedNanos);
            check(item.getKey(), history, finalRead);
            item.setValue(shortened(history, finalRead, image));
        }
    }

    private void check(ItemKey key, List<ItemOperation> history, ItemOperation finalRead)
            throws ViolationException {
        List<ItemOperation> withRead = new ArrayList<>(history);
        withRead.add(finalRead);
        switch (LinearizabilityChecker.check(withRead)) {
            case Result.Linearizable() -> {}
            case Result.Undecided() -> undecided++;
            case Result.NotLinearizable(String explanation) ->
                    throw new ViolationException(
                            classify(history, withRead) + ": " + key + ": " + explanation);
        }
    }

    /**
     * Names the kind of violation. A token from before the shortened history is an old value that
     * came back, and does not count as invented.
     */
    private static String classify(List<ItemOperation> history, List<ItemOperation> withRead) {
        long begin = withRead.getFirst().number();
        for (ItemOperation operation : withRead) {
            if (operation.outcome() instanceof ItemOutcome.Seen(ItemImage image)
                    && image.token().isPresent()
                    && image.token().getAsLong() >= begin
                    && history.stream().noneMatch(write -> writes(write, image.token()))) {
                return "a value from nowhere";
            }
        }
        return LinearizabilityChecker.check(history) instanceof Result.Linearizable
                ? "an acknowledged write is missing"
                : "a history that is not linearizable";
    }

    private static boolean writes(ItemOperation operation, OptionalLong token) {
        return operation.call().token().equals(token);
    }

    /**
     * Returns a history of one write of the image, and the unanswered writes that may still take
     * effect.
     */
    private static List<ItemOperation> shortened(
            List<ItemOperation> history, ItemOperation finalRead, ItemImage image) {
        List<ItemOperation> rest = new ArrayList<>();
        if (image.present()) {
            rest.add(
                    new ItemOperation(
                            finalRead.number(),
                            new ItemCall.Put(image, Guard.NONE),
                            new ItemOutcome.Written(Optional.empty(), Optional.empty()),
                            finalRead.calledNanos(),
                            finalRead.endedNanos()));
        }
        List<ItemOperation> unknown =
                history.stream().filter(operation -> !operation.outcomeKnown()).toList();
        rest.addAll(
                unknown.subList(Math.max(0, unknown.size() - UNKNOWN_WRITES_MAX), unknown.size()));
        return rest;
    }
}
