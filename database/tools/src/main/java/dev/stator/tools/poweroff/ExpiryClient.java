package dev.stator.tools.poweroff;

import dev.stator.model.history.ItemKey;
import dev.stator.tools.client.WaitingClient;
import dev.stator.tools.cluster.FindingException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** Puts items that expire within seconds, and renews some of them at about that time. */
final class ExpiryClient implements Client {
    private static final int LIFE_SECONDS_MAX = 2;
    private static final long RENEWED_SECONDS = TimeUnit.DAYS.toSeconds(365);
    private static final int PAUSE_MILLIS_MAX = 300;

    /** So many later items are put before an item may be renewed. */
    private static final int WAITING_MAX = 8;

    private final WaitingClient node;
    private final Checkers checkers;
    private final SplittableRandom random;
    private final Deque<ItemKey> waiting = new ArrayDeque<>();

    ExpiryClient(WaitingClient node, Checkers checkers, SplittableRandom random) {
        this.node = node;
        this.checkers = checkers;
        this.random = random;
    }

    @Override
    public long step() throws FindingException, InterruptedException {
        long number = checkers.nextNumber();
        ItemKey key = ExpiryChecker.key(number);
        if (write(key, number, 1L + random.nextInt(LIFE_SECONDS_MAX), "attribute_not_exists(pk)")
                == Outcome.DONE) {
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

    private Outcome write(ItemKey key, long number, long lifeSeconds, String condition)
            throws FindingException, InterruptedException {
        long expires = Instant.now().getEpochSecond() + lifeSeconds;
        String request =
                """
                {"TableName":"%s","Key":%s,"UpdateExpression":"SET w = :w, v = :v, %s = :e","ConditionExpression":"%s",
                 "ExpressionAttributeValues":{":w":{"N":"%d"},":v":{"S":"%d"},":e":{"N":"%d"}}}\
                """
                        .formatted(
                                Table.NAME,
                                Table.keyJson(key),
                                Table.EXPIRES,
                                condition,
                                number,
                                number,
                                expires);
        Outcome outcome = Reply.of(node, "UpdateItem", request).outcome();
        checkers.stream().written(key, number, outcome);
        if (outcome == Outcome.DONE) {
            checkers.expiries().written(key, expires);
        }
        return outcome;
    }
}
