package dev.stator.tools.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.json.ErrorAnswer;
import dev.stator.interchange.json.Json;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Sends one call at a time on one connection, and blocks until its response. It connects for the
 * first call, and again after the connection has closed. Owned by one thread.
 */
public final class BlockingClient implements AutoCloseable {
    private static final int TIMEOUT_SECONDS = 60;

    private static final Set<String> THROTTLED =
            Set.of(
                    "ProvisionedThroughputExceededException",
                    "ThrottlingException",
                    "RequestLimitExceeded",
                    "LimitExceededException");

    /**
     * Begins the error type of an answer that names none, and so is not from a server of the API.
     */
    private static final String UNNAMED = "unnamed error";

    private final ClientLoop loop;
    private final Endpoint endpoint;
    private final Credentials credentials;
    private final RequestSigner signer;
    private final int timeoutSeconds;
    private volatile Session session = new Session();
    private volatile String lastDate = "";

    /** Creates a client. The caller keeps ownership of the loop. */
    public BlockingClient(ClientLoop loop, Endpoint endpoint, Credentials credentials) {
        this(loop, endpoint, credentials, TIMEOUT_SECONDS);
    }

    /** Creates a client with that timeout for each call. */
    public BlockingClient(
            ClientLoop loop, Endpoint endpoint, Credentials credentials, int timeoutSeconds) {
        this.loop = loop;
        this.endpoint = endpoint;
        this.credentials = credentials;
        this.timeoutSeconds = timeoutSeconds;
        signer = new RequestSigner(credentials, endpoint.host(), InstantSource.system());
    }

    /**
     * An answer.
     *
     * @param errorType empty for a success
     */
    public record Response(int status, String errorType, byte[] body) {
        public boolean isSuccess() {
            return status == 200;
        }

        /** Returns whether a server of the API has answered, and not a proxy or another program. */
        public boolean isOfApi() {
            return !errorType.startsWith(UNNAMED);
        }

        /** Returns whether the error is one of throttling. */
        public boolean isThrottled() {
            return THROTTLED.contains(errorType);
        }

        /** Returns the error's message, or the whole body if it has none. */
        public String message() {
            String message = ErrorAnswer.of(body).message();
            return message.isEmpty() ? text() : message;
        }

        public String text() {
            return new String(body, UTF_8);
        }

        public Json json() throws MalformedAnswerException {
            return Json.of(body)
                    .orElseThrow(
                            () -> new MalformedAnswerException("no answer of the API: " + text()));
        }
    }

    private record PendingCall(
            String operation,
            byte[] body,
            InetSocketAddress address,
            CompletableFuture<Response> response) {}

    /**
     * Calls an operation. Whether a call that fails had an effect is not known, unless it fails
     * with a {@link ConnectException}: then it was not sent. Where the access key is refused and
     * its source has another one, the call is made once more.
     */
    public Response call(String operation, byte[] body) throws IOException, InterruptedException {
        AccessKey key = credentials.key();
        Response response = send(operation, body);
        return Credentials.isRefusal(response.errorType()) && credentials.renew(key)
                ? send(operation, body)
                : response;
    }

    /** Calls an operation that is to succeed: every error is an IOException. */
    public Json ask(String operation, String body) throws IOException, InterruptedException {
        Response response = call(operation, body.getBytes(UTF_8));
        if (!response.isSuccess()) {
            throw new IOException(
                    operation
                            + ": "
                            + response.errorType()
                            + ": "
                            + response.message()
                            + hintFor(response));
        }
        return response.json();
    }

    /**
     * Returns the server's time of the last answer, rounded down to the second, if it has stated
     * one.
     */
    public Optional<Instant> lastServerTime() {
        try {
            return Optional.of(DateTimeFormatter.RFC_1123_DATE_TIME.parse(lastDate, Instant::from));
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    /** Returns what explains a refusal of the key, in parentheses, or nothing. */
    public String hintFor(Response error) {
        return credentials.hintFor(error.errorType());
    }

    private Response send(String operation, byte[] body) throws IOException, InterruptedException {
        CompletableFuture<Response> response = new CompletableFuture<>();
        PendingCall call = new PendingCall(operation, body, endpoint.address(), response);
        Session used = session;
        loop.thread().execute(() -> used.begin(call));
        try {
            return response.get(timeoutSeconds, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            String problem = describe(String.valueOf(cause == null ? e : cause.getMessage()));
            throw cause instanceof ConnectException
                    ? new ConnectException(problem)
                    : new IOException(problem, e);
        } catch (TimeoutException e) {
            close();
            throw new IOException(describe("no answer in " + timeoutSeconds + " s"), e);
        }
    }

    private String describe(String problem) {
        return endpoint.route() + ": " + problem;
    }

    @Override
    public void close() {
        loop.thread().execute(session::abandon);
        session = new Session();
    }

    /**
     * The connection state, confined to the loop's thread. An abandoned session is never reused, so
     * late events of its connection cannot complete another call.
     */
    private final class Session implements ApiConnection.ConnectionListener {
        private @Nullable ApiConnection open;
        private @Nullable PendingCall pending;
        private boolean isAbandoned;

        void begin(PendingCall call) {
            pending = call;
            if (open == null) {
                loop.connect(endpoint, call.address, this);
            } else {
                open.send(signer, call.operation, call.body, call.body.length);
            }
        }

        void abandon() {
            isAbandoned = true;
            pending = null;
            if (open != null) {
                open.abandon("TimeOut");
                open = null;
            }
        }

        @Override
        public void idle(ApiConnection connection) {
            if (isAbandoned) {
                connection.close();
                return;
            }
            boolean isNew = open == null;
            open = connection;
            if (isNew && pending != null) {
                connection.send(signer, pending.operation, pending.body, pending.body.length);
            }
        }

        @Override
        public void answered(ApiConnection connection, ResponseParser answer) {
            PendingCall call = pending;
            pending = null;
            if (call == null) {
                return;
            }
            if (answer.hasIntactBody()) {
                String type =
                        answer.status() == 200
                                ? ""
                                : answer.errorType()
                                        .orElse(
                                                UNNAMED
                                                        + " of status "
                                                        + answer.status()
                                                        + " from "
                                                        + endpoint.route());
                lastDate = answer.date();
                call.response.complete(new Response(answer.status(), type, answer.body()));
            } else {
                call.response.completeExceptionally(new IOException("a damaged answer"));
            }
        }

        @Override
        public void failed(ApiConnection connection, String errorType) {
            end(new IOException(errorType));
        }

        @Override
        public void closed(ApiConnection connection) {
            // A failed connection may report its close late, when another is already open.
            if (open == connection || open == null) {
                open = null;
                end(new ConnectException(connection.refusal()));
            }
        }

        private void end(IOException reason) {
            PendingCall call = pending;
            pending = null;
            if (call != null) {
                call.response.completeExceptionally(reason);
            }
        }
    }
}
