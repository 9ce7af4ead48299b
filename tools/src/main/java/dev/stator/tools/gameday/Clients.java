package dev.stator.tools.gameday;

import dev.stator.interchange.json.Json;
import dev.stator.tools.client.Backoff;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * The application whose experience a scenario measures. It makes calls at a fixed rate, whatever
 * becomes of earlier ones: in turn a PutItem of a new item, and a consistent GetItem of the newest
 * acknowledged one. It retries as an SDK does. The rate, the attempts and their timeout bound the
 * calls under way.
 */
final class Clients implements AutoCloseable {
    static final String TABLE = "gameday";
    static final int CALLS_PER_SECOND = 100;

    private static final int ATTEMPTS_MAX = 3;

    private final Connections connections;
    private final AcknowledgedWrites writes;
    private final Timeline timeline;
    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Repeaters pacer = new Repeaters();
    private long begun;

    /** Begins to call. */
    Clients(Connections connections, AcknowledgedWrites writes, Timeline timeline) {
        this.connections = connections;
        this.writes = writes;
        this.timeline = timeline;
        pacer.start(0, this::beginNext);
    }

    private void beginNext() throws InterruptedException {
        long dueMillis = begun * 1_000 / CALLS_PER_SECOND;
        TimeUnit.MILLISECONDS.sleep(dueMillis - timeline.nowMillis());
        OptionalInt newest = writes.newest();
        Connections.Use<?> attempt =
                begun++ % 2 == 1 && newest.isPresent()
                        ? read(newest.getAsInt())
                        : write(writes.next());
        threads.execute(() -> call(dueMillis, attempt));
    }

    private Connections.Use<?> write(int number) {
        return client -> {
            Json answer =
                    client.ask(
                            "PutItem",
                            "{\"TableName\":\"%s\",\"Item\":{\"pk\":{\"S\":\"%s\"},\"number\":{\"N\":\"%d\"}}}"
                                    .formatted(TABLE, key(number), number));
            writes.acknowledge(number);
            return answer;
        };
    }

    private Connections.Use<?> read(int number) {
        return client -> {
            Json answer = client.ask("GetItem", readRequest(TABLE, key(number)));
            if (!numberOf(answer.member("Item")).equals(OptionalInt.of(number))) {
                writes.miss(number);
            }
            return answer;
        };
    }

    static String readRequest(String table, String key) {
        return "{\"TableName\":\"%s\",\"ConsistentRead\":true,\"Key\":{\"pk\":{\"S\":\"%s\"}}}"
                .formatted(table, key);
    }

    private static String key(int number) {
        return "write-" + number;
    }

    /** Returns empty for anything but the undamaged item of a write. */
    private static OptionalInt numberOf(Json item) {
        String number = item.member("number").member("N").text();
        return item.member("pk").member("S").text().equals("write-" + number) && !number.isEmpty()
                ? OptionalInt.of(Integer.parseInt(number))
                : OptionalInt.empty();
    }

    private void call(long dueMillis, Connections.Use<?> attempt) {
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
            calls.add(new Call(dueMillis, timeline.nowMillis(), succeeded, attempts));
        }
    }

    private boolean succeeds(Connections.Use<?> attempt) throws InterruptedException {
        try {
            connections.use(attempt);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the numbers of all writes that the table holds. */
    static BitSet stored(Connections connections) throws IOException, InterruptedException {
        BitSet stored = new BitSet();
        StringBuilder from = new StringBuilder();
        do {
            Json page =
                    connections.ask(
                            "Scan",
                            "{\"TableName\":\"%s\",\"ConsistentRead\":true%s}"
                                    .formatted(TABLE, from));
            page.member("Items").list().forEach(item -> numberOf(item).ifPresent(stored::set));
            from.setLength(0);
            if (page.member("LastEvaluatedKey") instanceof Json.Obj last) {
                last.write(from.append(",\"ExclusiveStartKey\":"));
            }
        } while (!from.isEmpty());
        return stored;
    }

    /** Returns the calls that have ended. */
    Calls calls() {
        return new Calls(List.copyOf(calls));
    }

    /** Returns when all calls have ended. */
    @Override
    public void close() {
        pacer.close();
        threads.close();
    }
}
