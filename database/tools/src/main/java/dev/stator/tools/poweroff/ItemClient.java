package dev.stator.tools.poweroff;

import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.ItemOperation;
import dev.stator.model.history.ItemOutcome;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.cluster.ViolationException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/**
 * Reads and writes the items whose histories are checked: a few that all clients change, some of
 * them large, and many that are written now and then, so that what is lost later is noticed.
 */
final class ItemClient implements LoadClient {
    private static final int SHARED_ITEMS = 8;
    private static final int QUIET_ITEMS = 1_000;
    private static final int PADDING_BYTES_MAX = 40_000;

    /** The pause between attempts to reach a node that has no power. */
    private static final long PAUSE_MILLIS = 50;

    private final ItemApi api;
    private final Checkers checkers;
    private final SplittableRandom random;
    private final Runnable acknowledged;

    /** The last token seen in each shared item, so that conditions have a chance to hold. */
    private final Map<ItemKey, OptionalLong> tokens = new LinkedHashMap<>();

    /**
     * @param acknowledged is run for each write that is acknowledged
     */
    ItemClient(
            BlockingClient node,
            Checkers checkers,
            SplittableRandom random,
            Runnable acknowledged) {
        this.api = new ItemApi(node);
        this.checkers = checkers;
        this.random = random;
        this.acknowledged = acknowledged;
    }

    @Override
    public long step() throws ViolationException, InterruptedException {
        boolean done = random.nextInt(12) == 0 ? putBoth() : callOne();
        return done ? 0 : PAUSE_MILLIS;
    }

    private boolean callOne() throws ViolationException, InterruptedException {
        boolean shared = random.nextInt(4) > 0;
        ItemKey key = shared ? sharedItem() : quietItem();
        long number = checkers.nextNumber();
        ItemCall call = shared ? sharedCall(key, number) : quietCall(number);
        int paddingBytes = shared && random.nextInt(4) == 0 ? random.nextInt(PADDING_BYTES_MAX) : 0;
        long calledNanos = System.nanoTime();
        Optional<ItemOutcome> outcome = api.call(key, call, number, paddingBytes);
        record(Map.of(key, call), outcome, number, calledNanos);
        if (outcome.isPresent()) {
            remember(key, call, outcome.get());
        }
        return outcome.isPresent();
    }

    private boolean putBoth() throws ViolationException, InterruptedException {
        long number = checkers.nextNumber();
        Map<ItemKey, ItemCall.Put> puts = new LinkedHashMap<>();
        puts.put(sharedItem(), put(number, Guard.NONE));
        puts.put(quietItem(), put(number, Guard.NONE));
        long calledNanos = System.nanoTime();
        Optional<ItemOutcome> outcome = api.putAll(puts, number);
        record(puts, outcome, number, calledNanos);
        return outcome.isPresent();
    }

    private void record(
            Map<ItemKey, ? extends ItemCall> calls,
            Optional<ItemOutcome> outcome,
            long number,
            long calledNanos) {
        calls.forEach((key, call) -> expectInStream(key, call, outcome, number));
        if (outcome.isEmpty()) {
            return;
        }
        boolean known = !(outcome.get() instanceof ItemOutcome.Unknown);
        long endedNanos = known ? System.nanoTime() : ItemOperation.NEVER;
        calls.forEach((key, call) ->
                checkers.histories()
                        .add(
                                key,
                                new ItemOperation(
                                        number, call, outcome.get(), calledNanos, endedNanos)));
        if (outcome.get() instanceof ItemOutcome.Written) {
            acknowledged.run();
        }
    }

    /**
     * Reports a put or update to the stream's checker. A delete leaves no number in the stream; the
     * chain of images verifies it.
     */
    private void expectInStream(
            ItemKey key, ItemCall call, Optional<ItemOutcome> outcome, long number) {
        if (call instanceof ItemCall.Put || call instanceof ItemCall.Update) {
            checkers.stream()
                    .written(
                            key,
                            number,
                            outcome.map(ItemClient::ofWrite).orElse(CallOutcome.NOT_DONE));
        }
    }

    private static CallOutcome ofWrite(ItemOutcome outcome) {
        if (outcome instanceof ItemOutcome.Written) {
            return CallOutcome.DONE;
        }
        return outcome instanceof ItemOutcome.Unknown
                ? CallOutcome.UNKNOWN
                : CallOutcome.CONDITION_FAILED;
    }

    private ItemKey sharedItem() {
        return PowerOffTable.key("shared-" + random.nextInt(SHARED_ITEMS));
    }

    private ItemKey quietItem() {
        return PowerOffTable.key("quiet-" + random.nextInt(QUIET_ITEMS));
    }

    private static ItemCall.Put put(long number, Guard guard) {
        return new ItemCall.Put(ItemImage.of(OptionalLong.of(number), OptionalLong.empty()), guard);
    }

    private ItemCall quietCall(long number) {
        return random.nextInt(4) == 0 ? new ItemCall.Read() : put(number, Guard.NONE);
    }

    private ItemCall sharedCall(ItemKey key, long number) {
        OptionalLong seen = tokens.getOrDefault(key, OptionalLong.empty());
        Guard guard = seen.isPresent() ? new Guard.TokenIs(seen.getAsLong()) : Guard.ABSENT;
        return switch (random.nextInt(10)) {
            case 0, 1, 2 -> new ItemCall.Read();
            case 3, 4 -> put(number, Guard.NONE);
            case 5 -> put(number, guard);
            case 6 -> new ItemCall.Update(OptionalLong.of(number), OptionalLong.empty(), guard);
            case 7, 8 -> new ItemCall.Update(OptionalLong.empty(), OptionalLong.of(1), Guard.NONE);
            default -> new ItemCall.Delete(random.nextBoolean() ? guard : Guard.NONE);
        };
    }

    private void remember(ItemKey key, ItemCall call, ItemOutcome outcome) {
        if (outcome instanceof ItemOutcome.Seen(ItemImage image)) {
            tokens.put(key, image.token());
        } else if (outcome instanceof ItemOutcome.Written && call.token().isPresent()) {
            tokens.put(key, call.token());
        }
    }
}
