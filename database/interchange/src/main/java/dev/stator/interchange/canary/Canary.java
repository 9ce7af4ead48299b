package dev.stator.interchange.canary;

import dev.stator.interchange.canary.Outcome.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Runs rounds of checks through one endpoint. Owned by one thread.
 *
 * <p>Each round writes a new random value, so no stale answer passes. Rounds take their partition
 * keys from a ring. So they visit all partitions, failed rounds leave a bounded number of items,
 * and a write whose outcome stayed unknown is over before its key is used again.
 */
public final class Canary {
    /** The length of the ring. It is prime, so rounds of every period visit all keys. */
    static final int KEYS = 31;

    private final CanaryTable table;
    private final String name;
    private int rounds;

    /**
     * @param name differs from that of every other canary that uses the table at the same time
     */
    public Canary(CanaryTable table, String name) {
        this.table = table;
        this.name = name.replaceAll("[^A-Za-z0-9_.-]", "_");
    }

    /**
     * Runs the checks in order. If the endpoint does not answer the first, the others are skipped,
     * since each would time out too.
     */
    public List<Outcome> round(Connection connection, List<Check> checks)
            throws InterruptedException {
        String key = name + "/" + rounds;
        rounds = (rounds + 1) % KEYS;
        List<Outcome> outcomes = new ArrayList<>();
        boolean answers = true;
        for (Check check : checks) {
            CheckSession session = new CheckSession(connection, check);
            if (!answers || !passes(check, session, key)) {
                session.skipRest();
            }
            if (outcomes.isEmpty()) {
                answers =
                        session.outcomes().stream()
                                .noneMatch(it -> it.result() == Result.UNANSWERED);
            }
            outcomes.addAll(session.outcomes());
        }
        return outcomes;
    }

    private boolean passes(Check check, CheckSession session, String key)
            throws InterruptedException {
        CanaryItems items = new CanaryItems(table, key, check.name(), UUID.randomUUID().toString());
        ItemChecks direct = new ItemChecks(session, items);
        FeedChecks fed = new FeedChecks(session, items);
        try {
            switch (check) {
                case ITEM -> direct.item();
                case CONDITION -> direct.condition();
                case BATCH -> direct.batch();
                case TRANSACTION -> direct.transaction();
                case STATEMENT -> direct.statement();
                case TABLE -> direct.table();
                case INDEX -> fed.index();
                case STREAM -> fed.stream();
            }
            return true;
        } catch (CheckSession.CheckFailedException failed) {
            return false;
        }
    }
}
