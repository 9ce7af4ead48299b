package dev.stator.server.endpoint.http;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.admin.TestCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.router.admission.WaitingRequests;
import dev.stator.router.metering.RequestOutcome;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.routing.Overload;
import dev.stator.server.endpoint.http.BodyDecompression.RequestBody;
import dev.stator.server.endpoint.requests.RequestLog;
import dev.stator.server.security.signature.CallerIdentity;
import io.netty.handler.codec.http.HttpMethod;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives one request of a connection at most one response.
 *
 * <p>Several parties may end a request, on different threads: the router with an answer or an
 * error, the connection at the deadline, and the client by leaving. An exchange is open until the
 * first of them claims it. It is then over, and gets its response in the event loop, where that
 * waits for the responses to earlier requests. If the connection closes first, the exchange is
 * discarded.
 *
 * <p>A later answer is not sent. If the client has left, the first answer still reaches the audit
 * log and frees the request's memory and permit, because the work has continued until then.
 *
 * <p>The event loop owns the exchange. Any thread may call {@link #answer} and {@link #fail}, and
 * the threads of {@link LargeBodies} read it.
 */
final class Exchange {
    private final HttpConnection connection;
    private final RequestHead head;
    private final ClientProtocol protocol;
    private final RequestAccounting accounting;
    private final AuditedRequest audit;
    private final BufferBudget.AccountShare memory;
    private final Reservation reservation;
    private final AtomicBoolean answered = new AtomicBoolean();
    private volatile boolean isDiscarded;
    private boolean keepAlive;
    private ResponseFormat format;
    private @Nullable Response response;

    /** Whether the response is held back, as a fault for a test. */
    private boolean isDelayed;

    /** Null unless the request is logged. */
    private @Nullable RequestLogging logging;

    /** Null unless the client routes its requests. */
    private final @Nullable RoutingHeaders routing;

    Exchange(
            HttpConnection connection,
            RequestHead head,
            ClientProtocol protocol,
            RequestAccounting.Times times) {
        this.connection = connection;
        this.head = head;
        this.protocol = protocol;
        accounting = new RequestAccounting(connection, head, times);
        audit =
                new AuditedRequest(
                        connection.auditLog(), head, connection.sender(), accounting.measured());
        memory = connection.sender().memory();
        reservation = new Reservation(memory);
        keepAlive = head.request().isKeepAlive();
        format = protocol.format();
        routing = RoutingHeaders.of(head.headers(), connection.clusterId());
    }

    RequestHead head() {
        return head;
    }

    ClientProtocol protocol() {
        return protocol;
    }

    RequestAccounting accounting() {
        return accounting;
    }

    AuditedRequest audit() {
        return audit;
    }

    /** Has the request logged when it ends, if the server keeps requests. */
    void log(CallerIdentity caller, RequestBody body) {
        RequestLog log = loop().requestLog();
        if (log != null) {
            ByteBuffer bytes = ByteBuffer.wrap(body.bytes(), body.offset(), body.length());
            logging = RequestLogging.begin(log, head, caller, bytes);
        }
    }

    @Nullable RoutingHeaders routing() {
        return routing;
    }

    void consumed(ConsumedUnits units) {
        if (logging != null) {
            logging.add(units);
        }
    }

    void addFault(TestCall.Fault fault) {
        if (logging != null) {
            logging.add(fault);
        }
    }

    ResponseFormat format() {
        return format;
    }

    /** Changes the format of the response, before the request is dispatched. */
    void setFormat(ResponseFormat chosen) {
        format = chosen;
    }

    LoopContext loop() {
        return connection.loop();
    }

    /** Returns the sender of the connection's latest request. */
    RequestSender sender() {
        return connection.sender();
    }

    /** Returns the part of the budget that holds the request and its response. */
    BufferBudget.AccountShare memory() {
        return memory;
    }

    Reservation reservation() {
        return reservation;
    }

    /**
     * Returns whether the client no longer waits. A client that has closed only its side may still
     * read an answer that comes soon.
     */
    boolean isAbandoned() {
        return isDiscarded
                || (connection.hasInputEnded()
                        && MeasuredRequest.isClientTimeout(accounting.elapsedNanos()));
    }

    /** Returns whether the request has an answer, or its client has disconnected. */
    boolean isOver() {
        return answered.get();
    }

    boolean keepAlive() {
        return keepAlive;
    }

    /** Closes the connection after this response. */
    void closeAfter() {
        keepAlive = false;
    }

    boolean namesAllowedHost() {
        return connection.acceptsHost(head.target().host());
    }

    /**
     * Parses the request on another thread. Like a queued request, it is refused if it waits too
     * long or its client abandons it.
     */
    void parseOffLoop(Supplier<ApiRequest> parser, Consumer<ApiRequest> consumer) {
        connection.parseOffLoop(
                this,
                () -> {
                    refuseIfLate();
                    return parser.get();
                },
                request -> {
                    refuseIfLate();
                    consumer.accept(request);
                });
    }

    private void refuseIfLate() {
        if (isAbandoned() || accounting.elapsedNanos() > WaitingRequests.WAIT_NANOS_MAX) {
            throw new ApiException(Overload.ROUTER.error());
        }
    }

    void answer(ApiResponse answer) {
        if (LargeBodies.isLarge(answer)) {
            connection.writeOffLoop(this, answer);
        } else {
            answerInLoop(answer);
        }
    }

    /** Sends an answer that another thread has serialized. Runs in the event loop. */
    void sendSerialized(ApiResponse answer, Response serialized) {
        recordEnd(answer);
        if (claim(RequestOutcome.SUCCESS)) {
            accounting.count(RequestOutcome.SUCCESS);
            connection.respond(this, serialized);
        } else {
            serialized.discard();
        }
    }

    private void recordEnd(ApiResponse answer) {
        audit.recordEnd(answer);
        if (logging != null) {
            logging.succeed(accounting.elapsedNanos());
        }
    }

    private void answerInLoop(ApiResponse answer) {
        recordEnd(answer);
        if (!claim(RequestOutcome.SUCCESS)) {
            return;
        }
        if (connection.isInLoop()) {
            connection.respond(this, answer);
        } else {
            connection.runInLoop(() -> connection.respond(this, answer));
        }
    }

    void fail(ApiError error) {
        audit.recordEnd(error, format);
        if (logging != null) {
            logging.fail(error, format.mappingOf(error), accounting.elapsedNanos());
        }
        if (!claim(RequestOutcome.of(error))) {
            return;
        }
        if (connection.isInLoop()) {
            connection.respond(this, error);
        } else {
            connection.runInLoop(() -> connection.respond(this, error));
        }
    }

    /** Sends no response for a while. The request is logged and counted when it ends, as any is. */
    void delayResponse(int millis) {
        isDelayed = true;
        Runnable release =
                () -> {
                    isDelayed = false;
                    connection.writeReady();
                };
        loop().eventLoop().schedule(release, millis, TimeUnit.MILLISECONDS);
    }

    /** Closes the connection in place of an answer. Runs in the event loop. */
    void disconnect() {
        audit.recordEnd(HttpResponses.INTERNAL_ERROR, format);
        if (logging != null) {
            logging.disconnect(accounting.elapsedNanos());
        }
        if (claim(RequestOutcome.REFUSED)) {
            accounting.count(RequestOutcome.REFUSED);
            connection.close();
        }
    }

    /** Sends a finished response, unless the exchange is over. Runs in the event loop. */
    void respond(Response ready) {
        audit.recordEnd(ready.status());
        if (logging != null) {
            logging.end(ready.status().code(), accounting.elapsedNanos());
        }
        if (claim(RequestOutcome.REFUSED)) {
            connection.respond(this, ready);
        } else {
            ready.discard();
        }
    }

    /** Has the event loop build a response and send it. Any thread may call. */
    void respondInLoop(Supplier<Response> builder) {
        connection.runInLoop(() -> respond(builder.get()));
    }

    /** Runs a task in the connection's event loop. Any thread may call it. */
    void runInLoop(Runnable task) {
        connection.runInLoop(task);
    }

    /** Frees the response and prevents later ones, after the client has disconnected. */
    void discard() {
        isDiscarded = true;
        if (!answered.getAndSet(true)) {
            accounting.countUnanswered();
        }
        if (response != null) {
            memory.release(response.bodyBytes());
            response.discard();
            response = null;
        }
    }

    /**
     * Ends the work on the request. Returns true only for the first caller, which then sends the
     * response.
     */
    private boolean claim(RequestOutcome outcome) {
        reservation.release();
        boolean isFirst = answered.compareAndSet(false, true);
        if (!isFirst) {
            connection.runInLoop(() -> accounting.releasePermit(outcome, System.nanoTime()));
        }
        return isFirst;
    }

    /** Returns the response, or null until it is ready. */
    @Nullable Response response() {
        return isDelayed ? null : response;
    }

    void setResponse(Response response) {
        if (routing != null) {
            routing.addTo(response);
        }
        this.response = head.method().equals(HttpMethod.HEAD) ? response.withoutBody() : response;
    }
}
