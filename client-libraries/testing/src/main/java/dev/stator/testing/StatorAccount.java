package dev.stator.testing;

import static dev.stator.testing.JsonText.member;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * An account of one test, which {@link StatorTest} provides. Give a client its endpoint, region and
 * key. Any thread may use it. A method throws a {@link StatorException} if the server refuses.
 */
public final class StatorAccount {
    private static final String SHARED_ID = "123456789012";
    private static final String THROTTLING_TAG = "stator:throttling";
    private static final Pattern TABLE_NAME = Pattern.compile("[a-zA-Z0-9_.-]{3,255}");
    private static final AtomicLong LAST_NUMBER = new AtomicLong();

    private final ServerCalls server;

    private StatorAccount(URI endpoint, String region, String id) {
        server = new ServerCalls(endpoint, region, id);
    }

    /** Returns an account that no other test of this virtual machine has. */
    static StatorAccount next(URI endpoint, String region) {
        String id = String.format(Locale.ROOT, "%012d", LAST_NUMBER.incrementAndGet());
        return new StatorAccount(endpoint, region, id);
    }

    /** Returns the account of all keys that are no numbers. */
    static StatorAccount shared(URI endpoint, String region) {
        return new StatorAccount(endpoint, region, SHARED_ID);
    }

    public URI endpoint() {
        return server.endpoint();
    }

    /** Returns the server's first region. */
    public String region() {
        return server.region();
    }

    /** Returns the twelve digits that are both the access key ID and the account's number. */
    public String accessKeyId() {
        return server.accessKeyId();
    }

    /** Returns a secret for the key. The server checks none. */
    public String secretAccessKey() {
        return "any";
    }

    /** Returns the account to the seed, or to empty. */
    public void reset() {
        call("ResetAccount", Map.of());
    }

    /** Saves the tables with their items and settings, the triggers and the time. */
    public void saveState(String name) {
        call("SaveState", Map.of("Name", name));
    }

    public void restoreState(String name) {
        call("RestoreState", Map.of("Name", name));
    }

    public void deleteState(String name) {
        call("DeleteState", Map.of("Name", name));
    }

    /** Deletes each item of a table, as DeleteItem does. */
    public void emptyTable(String table) {
        call("EmptyTable", Map.of("TableName", table));
    }

    /**
     * Stops the clock by which items expire at this time. It returns once the expired items are
     * deleted.
     */
    public void setTime(Instant time) {
        call("SetTime", Map.of("Time", time.toString()));
    }

    /** As {@link #setTime}, with a time so many whole seconds after the account's current one. */
    public void advanceTime(Duration duration) {
        call("SetTime", Map.of("AdvanceSeconds", duration.toSeconds()));
    }

    /**
     * Returns the account's requests since its last reset, in the order of their answers.
     *
     * @throws StatorException if the server no longer keeps them all
     */
    public List<RecordedRequest> requests() {
        List<RecordedRequest> all = new ArrayList<>();
        Map<?, ?> page = Map.of("Last", 0);
        do {
            page = call("GetRequests", Map.of("After", member(page, "Last", Number.class)));
            if (member(page, "Incomplete", Boolean.class)) {
                throw new StatorException(
                        "Some requests of this test are gone: the server keeps the last 10,000 of all tests, within 16 MiB.");
            }
            for (Object request : member(page, "Requests", List.class)) {
                all.add(RecordedRequest.of((Map<?, ?>) request));
            }
        } while (member(page, "More", Boolean.class));
        return all;
    }

    /**
     * Turns kinds of faults on or off, as in {@code all,slow-answer=0} or {@code none}. Other kinds
     * stay as they are.
     */
    public void setFaults(String faults) {
        call("SetFaults", Map.of("Faults", faults));
    }

    /** Orders a fault for the next request that matches, and that it can change. */
    public void injectFault(Fault fault) {
        call("InjectFault", fault.members());
    }

    /** Keeps further writes out of a global secondary index, until it is resumed. */
    public void pauseIndex(String table, String index) {
        call("PauseIndex", Map.of("TableName", table, "IndexName", index));
    }

    public void resumeIndex(String table, String index) {
        call("ResumeIndex", Map.of("TableName", table, "IndexName", index));
    }

    /** Returns the seed and the faults, also those before a reset; empty if there were none. */
    public String faultReport() {
        List<?> lines = member(call("GetFaultReport", Map.of()), "Lines", List.class);
        return lines.stream().map(String::valueOf).collect(Collectors.joining("\n"));
    }

    /** Throttles every read and write of a table from now on, with the errors of DynamoDB. */
    public void throttleAlways(String table) {
        throttle(table, "always");
    }

    /** As {@link #throttleAlways}, but only for requests beyond the table's capacity and burst. */
    public void throttleAtCapacity(String table) {
        throttle(table, "provisioned");
    }

    /** Ends the throttling of a table. */
    public void stopThrottling(String table) {
        server.call(
                "DynamoDB_20120810.UntagResource",
                Map.of("ResourceArn", arnOf(table), "TagKeys", List.of(THROTTLING_TAG)));
    }

    private void throttle(String table, String mode) {
        Map<String, String> tag = Map.of("Key", THROTTLING_TAG, "Value", mode);
        server.call(
                "DynamoDB_20120810.TagResource",
                Map.of("ResourceArn", arnOf(table), "Tags", List.of(tag)));
    }

    private String arnOf(String table) {
        if (!TABLE_NAME.matcher(table).matches()) {
            throw new StatorException("'" + table + "' is not the name of a table");
        }
        return "arn:aws:dynamodb:%s:%s:table/%s".formatted(region(), accessKeyId(), table);
    }

    /** Deletes all that the account has. It is called when the test ends. */
    public void drop() {
        call("DropAccount", Map.of());
    }

    Map<?, ?> call(String operation, Map<String, ?> members) {
        return server.call("StatorAdmin_20261221." + operation, members);
    }

    @Override
    public String toString() {
        return "account " + accessKeyId() + " of Stator at " + endpoint();
    }
}
