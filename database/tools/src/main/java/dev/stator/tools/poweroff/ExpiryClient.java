package dev.stator.tools.poweroff;

import dev.stator.model.history.ItemKey;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.cluster.ViolationException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** Puts items that expire within seconds, and renews some of them at about that time. */
final class ExpiryClient implements LoadClient {
    private static final int LIFE_SECONDS_MAX = 2;
    private static final long RENEWED_SECONDS = TimeUnit.DAYS.toSeconds(365);
    private static final int PAUSE_MILLIS_MAX = 300;

    /** So many later items are put before an item may be renewed. */
    private static final int WAITING_MAX = 8;

    private final BlockingClient node;
    private final Checkers checkers;
    private final SplittableRandom random;
    private final Deque<ItemKey> waiting = new ArrayDeque<>();

    ExpiryClient(BlockingClient node, Checkers checkers, SplittableRandom random) {
        this.node = node;
        this.checkers = checkers;
        this.random = random;
    }

    @Override
    public long step() throws ViolationException, InterruptedException {
        long number = checkers.nextNumber();
        ItemKey key = ExpiryChecker.key(number);
        if (write(key, number, 1L + random.nextInt(LIFE_SECONDS_MAX), "attribute_not_exists(pk)")
                == CallOutcome.DONE) {
            waiting.add(key);
        }
        if (waiting.size() > WAITING_MAX) {
            ItemKey oldest = waiting.remove();
            if (random.nextInt(3) == 0) {
                write(oldest, checkers.nextNumber(), RENEWED_SECONDS, "attribute_exists(pk)");
            }
        }
        return random.nextInt(PAUSE_MILLIS_MAX);
    }

    private CallOutcome write(ItemKey key, long number, long lifeSeconds, String condition)
            throws ViolationException, InterruptedException {
        long expires = Instant.now().getEpochSecond() + lifeSeconds;
        String request =
                """
                {"TableName":"%s","Key":%s,"UpdateExpression":"SET w = :w, v = :v, %s = :e","ConditionExpression":"%s",
                 "ExpressionAttributeValues":{":w":{"N":"%d"},":v":{"S":"%d"},":e":{"N":"%d"}}}\
                """
                        .formatted(
                                PowerOffTable.NAME,
                                PowerOffTable.keyJson(key),
                                PowerOffTable.EXPIRES,
                                condition,
                                number,
                                number,
                                expires);
        CallOutcome outcome = CallResult.of(node, "UpdateItem", request).outcome();
        checkers.stream().written(key, number, outcome);
        if (outcome == CallOutcome.DONE) {
            checkers.expiries().written(key, expires);
        }
        return outcome;
    }
}
