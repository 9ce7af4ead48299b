package dev.stator.consumers.streams;

import static dev.stator.router.consumertable.ConsumerTable.value;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.replication.Invariants;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.ConsumerTable.ItemKey;
import dev.stator.router.consumertable.ConsumerTable.RowWrite;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * An item of the {@link ConsumerTable} that only its last claimant can write, whoever has the
 * lease. Triggers and global tables keep their cursors in such items. The consumer's thread owns
 * it, and makes one write at a time.
 *
 * <pre>
 * UNCLAIMED  a claim takes the item, if that is still as the claimant has read it
 * HELD       the holder saves, until it releases the item
 * LOST       the item is released or deleted, or another has claimed it
 * </pre>
 *
 * <p>Each write is a compare-and-set on the item's counter and its {@code holder}, and sets the
 * counter to a number that no earlier write of this holder had. So:
 *
 * <ul>
 *   <li>The counter only rises, and a number stands for one stored state.
 *   <li>Neither a deposed holder nor a delayed write takes the state back.
 *   <li>No save recreates a deleted item.
 * </ul>
 *
 * <p>A write that has failed may have been stored, or may still be. The next save then fails its
 * condition, finds the counter in the item of that error, and is sent again.
 */
public final class FencedCheckpoint {
    private static final String HOLDER = "holder";
    private static final String UNCHANGED = "#%s = :counterBefore AND #holder = :holderBefore";

    private enum State {
        UNCLAIMED,
        HELD,
        LOST
    }

    /**
     * The names of two attributes.
     *
     * @param counter absent until the first claim
     * @param required one that the item has until it is deleted
     */
    public record Layout(String counter, String required) {}

    private final ConsumerTable table;
    private final ItemKey key;
    private final Layout layout;
    private final String holder;
    private State state = State.UNCLAIMED;
    private boolean isBusy;
    private boolean isInDoubt;

    /** The counter as it was last known to be stored. It is at most {@link #lastNumber}. */
    private long storedNumber;

    private long lastNumber;

    /**
     * @param holder not empty; no other claimant uses it at the same time
     */
    public FencedCheckpoint(ConsumerTable table, ItemKey key, Layout layout, String holder) {
        Invariants.check(!holder.isEmpty(), "a claimant has a name", key, layout);
        this.table = table;
        this.key = key;
        this.layout = layout;
        this.holder = holder;
    }

    /** Returns an empty text if the item is released, or was never claimed. */
    public static String holderOf(Item item) {
        return item.get(HOLDER) instanceof AttributeValue.S(String name) ? name : "";
    }

    public boolean isUnclaimed() {
        return state == State.UNCLAIMED;
    }

    public boolean isHeld() {
        return state == State.HELD;
    }

    public boolean isLost() {
        return state == State.LOST;
    }

    public boolean isBusy() {
        return isBusy;
    }

    /** Returns whether the last save has not succeeded, so that the stored state is not known. */
    public boolean isInDoubt() {
        return isInDoubt;
    }

    /** Returns the number of the last write, which may have failed. The next save has one more. */
    public long lastNumber() {
        return lastNumber;
    }

    /**
     * Takes the item from any holder, and sets the attributes. After a failure, the caller may read
     * the item and claim it again.
     *
     * @param seen the item as it was read; empty to create it
     */
    public void claim(
            Optional<Item> seen,
            Map<String, AttributeValue> attributes,
            Runnable claimed,
            Consumer<ApiError> failed) {
        Invariants.check(isUnclaimed() && !isBusy, "an item is claimed once", key, state);
        storedNumber = seen.map(this::counterOf).orElse(0L);
        lastNumber = Math.max(lastNumber, storedNumber) + 1;
        String condition = "attribute_not_exists(#%s)".formatted(layout.counter);
        Map<String, AttributeValue> values = Map.of();
        if (storedNumber > 0) {
            condition = UNCHANGED.formatted(layout.counter);
            values = unchanged(holderOf(seen.orElseThrow()));
        } else if (seen.isPresent()) {
            condition += " AND attribute_exists(#%s)".formatted(layout.required);
        }
        send(
                writeOf(holder, attributes, condition, values),
                () -> {
                    state = State.HELD;
                    claimed.run();
                },
                failed);
    }

    /** Sets the attributes. After a failure, {@link #isLost} says whether to try again. */
    public void save(
            Map<String, AttributeValue> attributes, Runnable saved, Consumer<ApiError> failed) {
        beginSave();
        sendSave(holder, attributes, saved, failed);
    }

    /** Saves for the last time, and leaves the item without a holder. */
    public void release(
            Map<String, AttributeValue> attributes, Runnable released, Consumer<ApiError> failed) {
        beginSave();
        sendSave(
                "",
                attributes,
                () -> {
                    state = State.LOST;
                    released.run();
                },
                failed);
    }

    private void beginSave() {
        Invariants.check(
                isHeld() && !isBusy, "only the holder saves, one save at a time", key, state);
        isInDoubt = true;
        lastNumber++;
    }

    /** Sends the save. It is resent at most once for each earlier save whose outcome is unknown. */
    private void sendSave(
            String nextHolder,
            Map<String, AttributeValue> attributes,
            Runnable saved,
            Consumer<ApiError> failed) {
        long expected = storedNumber;
        String condition = UNCHANGED.formatted(layout.counter);
        send(
                writeOf(nextHolder, attributes, condition, unchanged(holder)),
                saved,
                error -> {
                    if (error instanceof ApiError.ConditionalCheckFailed(var _, var item)) {
                        follow(item);
                    }
                    if (storedNumber != expected && storedNumber < lastNumber) {
                        sendSave(nextHolder, attributes, saved, failed);
                    } else {
                        failed.accept(error);
                    }
                });
    }

    /** A number that this holder has not yet used is that of a later claimant. */
    private void follow(Optional<Item> found) {
        found.filter(item -> holderOf(item).equals(holder) && counterOf(item) <= lastNumber)
                .ifPresentOrElse(item -> storedNumber = counterOf(item), () -> state = State.LOST);
    }

    private void send(RowWrite write, Runnable done, Consumer<ApiError> failed) {
        Invariants.check(
                lastNumber > storedNumber, "a write raises the counter", storedNumber, lastNumber);
        isBusy = true;
        table.write(
                write,
                () -> {
                    isBusy = false;
                    isInDoubt = false;
                    storedNumber = lastNumber;
                    done.run();
                },
                error -> {
                    isBusy = false;
                    failed.accept(error);
                });
    }

    private Map<String, AttributeValue> unchanged(String holderBefore) {
        return Map.of(":counterBefore", value(storedNumber), ":holderBefore", value(holderBefore));
    }

    private RowWrite writeOf(
            String nextHolder,
            Map<String, AttributeValue> attributes,
            String condition,
            Map<String, AttributeValue> conditionValues) {
        SortedMap<String, AttributeValue> all = new TreeMap<>(attributes);
        all.put(layout.counter, value(lastNumber));
        all.put(HOLDER, value(nextHolder));
        Invariants.check(
                all.size() == attributes.size() + 2,
                "no caller sets the counter or the holder",
                key,
                all.keySet());
        Map<String, AttributeValue> values = new TreeMap<>(conditionValues);
        all.forEach((name, value) -> values.put(":" + name, value));
        String assignments =
                String.join(", ", all.keySet().stream().map("#%s = :%<s"::formatted).toList());
        return new RowWrite(key, "SET " + assignments, condition, values);
    }

    private long counterOf(Item item) {
        return item.get(layout.counter) == null ? 0 : ConsumerTable.number(item, layout.counter);
    }
}
