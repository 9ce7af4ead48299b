package dev.stator.conformance.clients;

import java.time.Duration;
import java.util.function.Consumer;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.ResourceInUseException;
import software.amazon.awssdk.services.dynamodb.waiters.DynamoDbWaiter;

/** The SDK's waiters, which by themselves ask every twenty seconds. */
public final class Waiters {
    private static final Duration DELAY = Duration.ofMillis(200);
    private static final int ATTEMPTS_MAX = 300;

    private Waiters() {}

    /** Makes a table with the given call, and waits until it is active. */
    public static void createAndWait(
            DynamoDbClient client, String table, Consumer<DynamoDbClient> create) {
        try {
            create.accept(client);
        } catch (ResourceInUseException e) {
            if (e.numAttempts() == 1) { // A retry may find the table of the first attempt.
                throw e;
            }
        }
        of(client).waitUntilTableExists(request -> request.tableName(table));
    }

    public static DynamoDbWaiter of(DynamoDbClient client) {
        return DynamoDbWaiter.builder()
                .client(client)
                .overrideConfiguration(options ->
                        options.backoffStrategyV2(BackoffStrategy.fixedDelayWithoutJitter(DELAY))
                                .maxAttempts(ATTEMPTS_MAX))
                .build();
    }
}
