package dev.stator.tools.transfer;

import dev.stator.interchange.json.Json;
import dev.stator.tools.client.Backoff;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.BlockingClient.Response;
import dev.stator.tools.client.Credentials;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Calls idempotent operations, and retries while the server is overloaded or down, while a clock is
 * wrong, or while expired credentials may yet be replaced. Owned by one thread.
 */
public final class RetryingClient implements AutoCloseable {
    private static final Set<String> CONFLICTS =
            Set.of("TransactionConflictException", "ReplicatedWriteConflictException");

    private static final Pattern CLOCK_SKEW =
            Pattern.compile("Signature (expired|not yet current)");

    private static final int TOO_LARGE = 413;

    private final BlockingClient client;
    private final String route;
    private final Credentials credentials;
    private final RetryTimeout timeout;
    private final Permission permission;
    private final Backoff backoff = new Backoff();
    private OptionalLong failingSinceNanos = OptionalLong.empty();
    private long unknownOutcomes;

    /** Is asked before each attempt, since the retries of a call may go on for hours. */
    public interface Permission {
        /** Throws unless the call may be made. */
        void check() throws InterruptedException, TransferException;
    }

    RetryingClient(ServerAccess server, Permission permission) {
        this.permission = permission;
        client = new BlockingClient(server.loop(), server.endpoint(), server.credentials());
        route = server.endpoint().route();
        credentials = server.credentials();
        timeout = server.timeout();
    }

    /**
     * Calls an operation until it is answered. The result is missing if the answer has no body, as
     * that of TagResource.
     *
     * @throws RefusedException if the same request would be refused again
     * @throws TransferException if the retries time out
     */
    public Json call(String operation, byte[] body)
            throws RefusedException, TransferException, InterruptedException {
        return call(operation, body, false);
    }

    /** As {@link #call}; a proxy's page of a status below 500 is a refusal, and no outage. */
    public Json callOptional(String operation, byte[] body)
            throws RefusedException, TransferException, InterruptedException {
        return call(operation, body, true);
    }

    private Json call(String operation, byte[] body, boolean isOptional)
            throws RefusedException, TransferException, InterruptedException {
        while (true) {
            permission.check();
            String problem;
            boolean isThrottled = false;
            try {
                Response response = client.call(operation, body);
                Optional<Json> answer =
                        response.isSuccess()
                                ? Answers.parse(operation, response.body())
                                : Optional.empty();
                if (answer.isPresent()) {
                    timeout.answered();
                    return answer.get();
                }
                isThrottled = response.isThrottled();
                problem =
                        response.isSuccess()
                                ? invalid(operation, response)
                                : error(response, isOptional);
            } catch (IOException e) {
                unknownOutcomes += e instanceof ConnectException ? 0 : 1;
                problem = String.valueOf(e.getMessage());
            }
            if (!await(isThrottled, problem)) {
                throw new TransferException(
                        "no success in " + timeout.seconds() + " s: " + problem);
            }
        }
    }

    /** The body is not shown, since it may have items. */
    private String invalid(String operation, Response response) {
        unknownOutcomes++;
        return "%s: an invalid answer to %s, of %d bytes"
                .formatted(route, operation, response.body().length);
    }

    /** Describes an error that is worth a retry, and throws any other. */
    private String error(Response response, boolean isOptional) throws RefusedException {
        boolean awaitsKey = credentials.mayBeReplaced(response.errorType());
        // A clock that was right at first has jumped, and will be corrected.
        boolean awaitsClock =
                timeout.hasAnswered() && CLOCK_SKEW.matcher(response.message()).find();
        if (response.isOfApi() && !awaitsKey) {
            timeout.answered();
        }
        String message = response.message() + credentials.hintFor(response.errorType());
        // A proxy may show a page of its own while the server behind it is away.
        boolean isOutage =
                response.status() >= 500
                        || (!response.isOfApi()
                                && !isOptional
                                && response.status() != TOO_LARGE
                                && timeout.hasAnswered());
        if (!isOutage
                && !response.isThrottled()
                && !awaitsKey
                && !awaitsClock
                && !CONFLICTS.contains(response.errorType())) {
            throw new RefusedException(response.errorType(), message);
        }
        unknownOutcomes += isOutage ? 1 : 0;
        return response.errorType() + ": " + message;
    }

    /** See {@link BlockingClient#lastServerTime}. */
    public Optional<Instant> lastServerTime() {
        return client.lastServerTime();
    }

    /** Counts the failed attempts that may have had an effect, or may yet have one. */
    public long unknownOutcomes() {
        return unknownOutcomes;
    }

    /** Backs off as after throttling. Call it when a response has left items unprocessed. */
    public void pause() throws TransferException, InterruptedException {
        if (!await(true, "the table leaves items unprocessed")) {
            throw new TransferException(
                    "the table has taken nothing for " + timeout.seconds() + " s");
        }
    }

    /** Waits before the next attempt; returns false if there is to be none. */
    private boolean await(boolean isThrottled, String problem) throws InterruptedException {
        long sinceNanos = failingSinceNanos.orElseGet(timeout::nowNanos);
        failingSinceNanos = OptionalLong.of(sinceNanos);
        if (timeout.hasExpired(sinceNanos, isThrottled)) {
            return false;
        }
        timeout.failing(sinceNanos, problem);
        backoff.await();
        return true;
    }

    /** Records that the last call made progress, and resets the backoff. */
    public void succeeded() {
        failingSinceNanos = OptionalLong.empty();
        backoff.reset();
        timeout.succeeded();
    }

    @Override
    public void close() {
        client.close();
    }
}
