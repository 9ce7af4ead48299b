package dev.stator.benchmarks.scale;

import dev.stator.tools.client.BlockingClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Reads and writes random keys of random tables, without retries. The router has cached few of
 * their routes, so most requests need MemDS.
 */
final class ItemClient {
    private static final long PAUSE_MILLIS = 20;

    record Result(long requests, List<String> errors, long slowestMillis) {}

    private final CompletableFuture<Result> result;
    private volatile boolean isStopped;

    ItemClient(BlockingClient client, int tables) {
        result =
                CompletableFuture.supplyAsync(
                        () -> run(client, tables), Thread.ofPlatform().daemon()::start);
    }

    private Result run(BlockingClient client, int tables) {
        SplittableRandom random = new SplittableRandom(1);
        List<String> errors = new ArrayList<>();
        long requests = 0;
        long slowestNanos = 0;
        while (!isStopped) {
            boolean writes = requests++ % 2 == 0;
            String body =
                    "{\"TableName\":\"%s\",%s:{\"k\":{\"S\":\"%d\"}}}"
                            .formatted(
                                    ScaleTables.name(random.nextInt(tables)),
                                    writes ? "\"Item\"" : "\"ConsistentRead\":true,\"Key\"",
                                    random.nextLong());
            long began = System.nanoTime();
            try {
                client.ask(writes ? "PutItem" : "GetItem", body);
            } catch (IOException | InterruptedException e) {
                errors.add(String.valueOf(e.getMessage()));
            }
            slowestNanos = Math.max(slowestNanos, System.nanoTime() - began);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
        }
        return new Result(requests, errors, TimeUnit.NANOSECONDS.toMillis(slowestNanos));
    }

    Result stop() {
        isStopped = true;
        return result.join();
    }
}
