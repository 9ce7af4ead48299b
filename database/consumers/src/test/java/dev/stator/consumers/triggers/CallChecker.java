package dev.stator.consumers.triggers;

import dev.stator.consumers.streams.FencedCheckpoint;
import dev.stator.consumers.triggers.TriggerFixture.Event;
import dev.stator.model.Item;
import dev.stator.router.consumertable.MappingSettings;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that one mapping calls its function no more than it must. Only the mapping's holder calls,
 * within the function's concurrency. No delivered record is repeated and no retry is added, unless
 * there was a <i>takeover</i>: a process has claimed the mapping from one that had not released it.
 */
final class CallChecker {
    private final TriggerFixture fixture;

    /** The calls that have not ended, each with the number of takeovers before its start. */
    private final Map<Event, Integer> running = new HashMap<>();

    /** The number of takeovers before each record's last successful call, by the record. */
    private final Map<Integer, Integer> delivered = new HashMap<>();

    private final Map<Attempt, Integer> failures = new HashMap<>();
    private String holder = "";
    private int takeovers;

    /** How often the mapping has changed hands at a feature level that saves no retries. */
    private int lossesOfRetries;

    /** The calls that use up the same retries. */
    private record Attempt(int firstRecord, long revision, int takeovers, int lossesOfRetries) {}

    CallChecker(TriggerFixture fixture) {
        this.fixture = fixture;
    }

    void saved(Item mapping) {
        String next = FencedCheckpoint.holderOf(mapping);
        if (!next.equals(holder)) {
            takeovers += holder.isEmpty() || next.isEmpty() ? 0 : 1;
            lossesOfRetries += mapping.get("failures") == null ? 1 : 0;
            holder = next;
        }
    }

    void called(Event event) {
        check(
                holder.startsWith(event.host().node + "/"),
                "a process calls that does not hold the mapping",
                event);
        running.put(event, takeovers);
        check(
                running.keySet().stream().filter(it -> it.host().equals(event.host())).count()
                        <= fixture.concurrency,
                "the calls exceed the function's concurrency",
                event);
        for (int number : event.numbers()) {
            check(
                    delivered.getOrDefault(number, -1) < takeovers,
                    "record " + number + " is repeated without a takeover",
                    event);
        }
        int retriesMax = event.mapping().settings().retriesMax();
        check(
                retriesMax == MappingSettings.UNLIMITED
                        || failures.getOrDefault(attemptOf(event), 0) <= retriesMax,
                "a batch is retried too often",
                event);
    }

    /** The function has taken so many records of a call, and has failed on the rest. */
    void processed(Event event, int taken) {
        int before = running.getOrDefault(event, -1);
        event.numbers()
                .subList(0, taken)
                .forEach(number -> delivered.merge(number, before, Math::max));
        boolean isBisected = event.mapping().settings().bisects() && event.numbers().size() > 1;
        if (taken == 0 && !isBisected) {
            failures.merge(attemptOf(event), 1, Integer::sum);
        }
    }

    void ended(Event event) {
        running.remove(event);
    }

    private Attempt attemptOf(Event event) {
        return new Attempt(
                event.numbers().getFirst(),
                event.mapping().revision(),
                running.getOrDefault(event, -1),
                lossesOfRetries);
    }

    private void check(boolean holds, String violation, Event event) {
        if (!holds) {
            throw new AssertionError(
                    "%s: %s calls with %s by %s. The holder is '%s'"
                            .formatted(
                                    violation,
                                    event.host().node,
                                    event.numbers(),
                                    event.mapping(),
                                    holder));
        }
    }
}
