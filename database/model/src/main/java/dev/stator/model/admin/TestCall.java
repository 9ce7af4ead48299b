package dev.stator.model.admin;

import dev.stator.generator.Default;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The calls for an application's tests. Each is about the caller's account, in all regions of the
 * server. Only {@code stator start} serves them.
 */
public sealed interface TestCall<A> extends OperatorCall<A> {
    /** Returns the account to the seed, or to empty. Its saved states stay. */
    record ResetAccount() implements TestCall<TestAccount> {}

    /**
     * Deletes all that the account has.
     *
     * @param keepStates whether its saved states stay
     */
    record DropAccount(@Default("false") boolean keepStates) implements TestCall<TestAccount> {}

    /** Saves the account's tables, items, triggers and time. It replaces a state of that name. */
    record SaveState(String name) implements TestCall<TestAccount> {}

    record RestoreState(String name) implements TestCall<TestAccount> {}

    record DeleteState(String name) implements TestCall<TestAccount> {}

    /**
     * @param tables how many the account has afterwards, in the first region
     */
    record TestAccount(String accountId, int tables) {}

    /** Deletes each item, as DeleteItem does. */
    record EmptyTable(String tableName) implements TestCall<EmptiedTable> {}

    record EmptiedTable(long deletedItems) {}

    /**
     * Stops the clock by which the account's items expire, at a time or so many seconds after its
     * current one. It is answered once the expired items are deleted.
     */
    record SetTime(Optional<Instant> time, Optional<Long> advanceSeconds)
            implements TestCall<AccountTime> {}

    record AccountTime(Instant time) {}

    /**
     * Asks for the recent requests, in the order of their answers.
     *
     * @param after the {@code last} of the previous page
     * @param allAccounts only an operator may ask for that
     */
    record GetRequests(@Default("0") long after, @Default("false") boolean allAccounts)
            implements TestCall<RecentRequests> {}

    /**
     * @param more whether the next page has requests already
     * @param incomplete whether requests that were asked for are no longer kept
     */
    record RecentRequests(
            List<RecentRequest> requests, long last, boolean more, boolean incomplete) {}

    /**
     * @param body the JSON as it was sent, or its beginning if it is truncated
     * @param error the name of the exception, such as ValidationException
     * @param readUnits of the tables and their indexes together
     */
    record RecentRequest(
            long number,
            Instant time,
            String accountId,
            String region,
            String operation,
            String body,
            boolean truncated,
            int status,
            Optional<String> error,
            Optional<String> message,
            double readUnits,
            double writeUnits,
            double millis,
            List<Fault> faults) {}

    /**
     * A fault that the server has injected.
     *
     * @param advice what a correct application does about it
     */
    record Fault(String kind, String description, String advice) {}

    /**
     * Changes the account's faults. What is left out stays as it is.
     *
     * @param faults as the flag --faults
     * @param testName is mixed into the seed, so that each test of a run gets other faults
     * @param maxInARow how often in a row one request may fail by chance
     * @param clear whether the waiting orders and the pauses of indexes end
     */
    record SetFaults(
            Optional<String> faults,
            Optional<Integer> seed,
            Optional<String> testName,
            Optional<Integer> maxInARow,
            @Default("false") boolean clear)
            implements TestCall<AccountFaults> {}

    /**
     * Orders a fault for the next requests that match, and that it can change.
     *
     * @param millis its duration, if it has one
     */
    record InjectFault(
            String kind,
            Optional<String> operation,
            Optional<String> tableName,
            @Default("1") int times,
            Optional<Integer> millis)
            implements TestCall<AccountFaults> {}

    /** Keeps the application's further writes out of a global secondary index. */
    record PauseIndex(String tableName, String indexName) implements TestCall<AccountFaults> {}

    record ResumeIndex(String tableName, String indexName) implements TestCall<AccountFaults> {}

    /**
     * @param rates of the kinds that are on
     * @param waiting the ordered faults that have not happened yet
     */
    record AccountFaults(
            int seed,
            SequencedMap<String, Double> rates,
            int maxInARow,
            List<InjectFault> waiting) {}

    /** Asks for the text that a failing test prints. */
    record GetFaultReport() implements TestCall<FaultReport> {}

    /**
     * @param lines none if the account has had no fault
     */
    record FaultReport(List<String> lines) {}
}
