package dev.stator.tools.rollout;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.canary.Connection;
import dev.stator.model.AttributeValue;
import dev.stator.model.admin.GroupCall.Partition;
import dev.stator.model.key.PlacementKey;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Writes and reads back items whose partitions one node leads, through that node's own router. So
 * its errors and its latency are that node's, whichever of its parts causes them.
 *
 * <p>A node that leads no such partition is probed with the other keys, and one without a router
 * through another node. A probe is timed only while it takes the way that it took in the baseline.
 */
final class LeaderProbe {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The keys that are tried for each request. Enough of them fall into each partition. */
    private static final int RING = 4_096;

    private static final String TARGET = "DynamoDB_20120810.";

    private final String node;
    private final boolean leads;
    private final Supplier<List<Partition>> partitions;
    private final TestResults results;
    private String prefix = UUID.randomUUID().toString();
    private int position;

    private static final class ErrorAnswerException extends IOException {
        private static final long serialVersionUID = 1L;

        ErrorAnswerException(String message) {
            super(message);
        }
    }

    /**
     * @param leads whether the timed keys are those that the node leads, or all others
     */
    LeaderProbe(
            String node, boolean leads, Supplier<List<Partition>> partitions, TestResults results) {
        this.node = node;
        this.leads = leads;
        this.partitions = partitions;
        this.results = results;
    }

    /** Runs until the thread is interrupted. */
    void run(Connection connection) throws InterruptedException {
        while (true) {
            long startNanos = System.nanoTime();
            Optional<String> timed = nextKey();
            try {
                writeAndRead(connection, timed.orElse(prefix + position), timed.isPresent());
            } catch (IOException e) {
                if (e instanceof ErrorAnswerException) {
                    results.failed(node, String.valueOf(e.getMessage()));
                } else {
                    results.unanswered(node, String.valueOf(e.getMessage()));
                }
                prefix = UUID.randomUUID().toString(); // A failed write may still take effect.
            }
            Thread.sleep(
                    Duration.ofNanos(Math.max(1, startNanos + INTERVAL_NANOS - System.nanoTime())));
        }
    }

    private Optional<String> nextKey() {
        List<Partition> wanted =
                partitions.get().stream()
                        .filter(partition -> partition.leader().equals(node) == leads)
                        .toList();
        for (int tries = 0; tries < RING; tries++) {
            position = (position + 1) % RING;
            if (wanted.isEmpty()) {
                break;
            }
            String key = prefix + position;
            String hex = PlacementKey.of(new AttributeValue.S(key)).toString();
            if (wanted.stream()
                    .anyMatch(it ->
                            it.from().compareTo(hex) <= 0
                                    && (it.to().isEmpty() || hex.compareTo(it.to()) < 0))) {
                return Optional.of(key);
            }
        }
        return Optional.empty();
    }

    private void writeAndRead(Connection connection, String key, boolean isTimed)
            throws IOException, InterruptedException {
        String value = UUID.randomUUID().toString();
        String put =
                "{\"TableName\":\"%s\",\"Item\":{\"probe\":{\"S\":\"%s\"},\"v\":{\"S\":\"%s\"}}}"
                        .formatted(TestTables.KEYS, key, value);
        String get =
                "{\"TableName\":\"%s\",\"Key\":{\"probe\":{\"S\":\"%s\"}},\"ConsistentRead\":true}"
                        .formatted(TestTables.KEYS, key);
        long startNanos = System.nanoTime();
        var _ = call(connection, "PutItem", put);
        long writtenNanos = System.nanoTime();
        Connection.Reply read = call(connection, "GetItem", get);
        long readNanos = System.nanoTime();
        if (!read.json().at("/Item/v/S").text().equals(value)) {
            results.wrong(node, "GetItem does not return the item that PutItem has just written");
        } else if (isTimed) {
            results.timed(node, writtenNanos - startNanos, readNanos - writtenNanos);
        }
    }

    private Connection.Reply call(Connection connection, String operation, String body)
            throws IOException, InterruptedException {
        Connection.Reply reply = connection.call(TARGET + operation, body.getBytes(UTF_8));
        if (!reply.isSuccess()) {
            throw new ErrorAnswerException(operation + ": " + reply.error());
        }
        results.passed(node);
        return reply;
    }
}
