package dev.stator.tools.gameday;

import dev.stator.interchange.json.Json;
import dev.stator.tools.client.Backoff;
import dev.stator.tools.gameday.ScenarioWorkload.Attempt;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * The application whose experience a scenario measures. It makes calls at a fixed rate, without
 * waiting for earlier ones: in turn a write and a read of its {@link ScenarioWorkload}. It retries
 * as an SDK does. The rate, the attempts and their timeout bound the calls in flight.
 */
final class MeasuredClients implements AutoCloseable {
    static final String TABLE = "gameday";
    static final int CALLS_PER_SECOND = 100;

    private static final int ATTEMPTS_MAX = 3;

    private final ScenarioWorkload workload;
    private final Timeline timeline;
    private final Queue<ClientCall> calls = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final PeriodicTasks pacer = new PeriodicTasks();
    private long begun;

    /** Starts the calls. */
    MeasuredClients(ScenarioWorkload workload, Timeline timeline) {
        this.workload = workload;
        this.timeline = timeline;
        pacer.start(0, this::beginNext);
    }

    private void beginNext() throws InterruptedException {
        long dueMillis = begun * 1_000 / CALLS_PER_SECOND;
        TimeUnit.MILLISECONDS.sleep(dueMillis - timeline.nowMillis());
        Attempt attempt =
                begun++ % 2 == 1 ? workload.read().orElseGet(workload::write) : workload.write();
        threads.execute(() -> call(dueMillis, attempt));
    }

    /**
     * @param more further members of the request, each after a comma
     */
    static String writeRequest(String key, int number, String more) {
        return "{\"TableName\":\"%s\",\"Item\":{\"pk\":{\"S\":\"%s\"},\"number\":{\"N\":\"%d\"}}%s}"
                .formatted(TABLE, key, number, more);
    }

    static String readRequest(String table, String key) {
        return "{\"TableName\":\"%s\",\"ConsistentRead\":true,\"Key\":{\"pk\":{\"S\":\"%s\"}}}"
                .formatted(table, key);
    }

    /** Returns the number of the write whose item a consistent read finds. */
    static OptionalInt numberAt(ConnectionPool connections, String key)
            throws IOException, InterruptedException {
        Json item = connections.ask("GetItem", readRequest(TABLE, key)).member("Item");
        return keyOf(item).equals(key) ? numberOf(item) : OptionalInt.empty();
    }

    private static String keyOf(Json item) {
        return item.member("pk").member("S").text();
    }

    static OptionalInt numberOf(Json item) {
        String number = item.member("number").member("N").text();
        return number.isEmpty() ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(number));
    }

    private void call(long dueMillis, Attempt attempt) {
        Backoff backoff = new Backoff();
        int attempts = 0;
        boolean succeeded = false;
        try {
            while (!succeeded && attempts < ATTEMPTS_MAX) {
                if (attempts++ > 0) {
                    backoff.await();
                }
                succeeded = succeeds(attempt);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            calls.add(new ClientCall(dueMillis, timeline.nowMillis(), succeeded, attempts));
        }
    }

    private static boolean succeeds(Attempt attempt) throws InterruptedException {
        try {
            attempt.run();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns, for each key of the table, the number of the write whose item it has. */
    static Map<String, Integer> numbers(ConnectionPool connections)
            throws IOException, InterruptedException {
        Map<String, Integer> stored = new HashMap<>();
        StringBuilder from = new StringBuilder();
        do {
            Json page =
                    connections.ask(
                            "Scan",
                            "{\"TableName\":\"%s\",\"ConsistentRead\":true%s}"
                                    .formatted(TABLE, from));
            page.member("Items")
                    .list()
                    .forEach(item ->
                            numberOf(item).ifPresent(number -> stored.put(keyOf(item), number)));
            from.setLength(0);
            if (page.member("LastEvaluatedKey") instanceof Json.Obj last) {
                last.write(from.append(",\"ExclusiveStartKey\":"));
            }
        } while (!from.isEmpty());
        return stored;
    }

    /** Returns the calls that have ended. */
    CallHistory calls() {
        return new CallHistory(List.copyOf(calls));
    }

    /** Stops calling, and waits for the calls in flight. */
    @Override
    public void close() {
        pacer.close();
        threads.close();
    }
}
