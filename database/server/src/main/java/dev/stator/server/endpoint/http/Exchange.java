package dev.stator.server.endpoint.http;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.router.admission.WaitingRequests;
import dev.stator.router.metering.RequestOutcome;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.routing.Caller;
import dev.stator.router.routing.Overload;
import dev.stator.server.monitoring.availability.LoopCounts;
import dev.stator.server.security.audit.AuditLog;
import dev.stator.server.security.audit.AuditedCall;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One request of a connection and its response. Created and completed by the event loop; only
 * {@link #answer} and {@link #fail} may be called by other threads. {@link LargeBodies} also reads
 * it.
 */
final class Exchange extends AuditedRequest {
    private static final AsciiString REPORT = AsciiString.cached("x-stator-report");

    /** A client that closes its side sooner has only sent all, and may still read the answer. */
    private static final long PATIENCE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);

    private final HttpConnection connection;
    private final HttpRequest head;
    private final RequestId requestId = new RequestId();
    private final Times times;
    private final boolean http10;
    private final boolean isHead;
    private final @Nullable String acceptEncoding;
    private final @Nullable String report;
    private final byte[] contentType;
    private final BufferBudget.Part memory;
    private final Reservation reservation;
    private final @Nullable String origin;
    private @Nullable String allowedOrigin;
    private boolean keepAlive;
    private boolean readiness;
    private boolean isOfLambda;
    private boolean isOfSts;

    /** Whether a failure comes from the account's own load, or from its short timeout. */
    private boolean isOfAccount;

    private volatile boolean isDiscarded;
    private final AtomicBoolean answered = new AtomicBoolean();
    private @Nullable Response response;
    private @Nullable Operation operation;
    private LinkDoor.@Nullable Reply linkReply;
    private byte region;
    private WaitingRequests<AccountTurns.Taker>.@Nullable Turn turn;

    Exchange(HttpConnection connection, HttpRequest request, Times times) {
        super(connection.sender().account());
        this.connection = connection;
        head = request;
        memory = connection.sender().memory();
        reservation = new Reservation(memory);
        this.times = times;
        HttpHeaders headers = request.headers();
        keepAlive = HttpUtil.isKeepAlive(request);
        http10 = request.protocolVersion().equals(HttpVersion.HTTP_1_0);
        isHead = request.method().equals(HttpMethod.HEAD);
        origin = headers.get(HttpHeaderNames.ORIGIN);
        allowedOrigin = origin == null ? null : connection.browsers().allowed(origin);
        // Only the first of several is looked at, as the service does.
        acceptEncoding = headers.get(HttpHeaderNames.ACCEPT_ENCODING);
        report = headers.get(REPORT);
        contentType = ContentTypes.ofResponse(headers.get(HttpHeaderNames.CONTENT_TYPE));
    }

    /**
     * Times of System.nanoTime.
     *
     * @param notBeforeNanos see {@link LoopPauses#mayHaveHeld}
     * @param receivedAtNanos when the request was complete
     */
    record Times(
            OptionalLong notBeforeNanos,
            long headAtNanos,
            long receivedAtNanos,
            long deadlineNanos) {}

    /** The request only asks whether requests can be served. */
    void asksReadiness() {
        readiness = true;
    }

    /** The request is of Lambda's API, and gets its statuses and errors. */
    void asksLambda() {
        isOfLambda = true;
    }

    boolean isOfLambda() {
        return isOfLambda;
    }

    /** The request is of STS's API, and gets its errors as XML. */
    void asksSts(boolean asks) {
        isOfSts = asks;
    }

    boolean isOfSts() {
        return isOfSts;
    }

    /** The request is another region's, and gets a signed answer. */
    void repliesBy(LinkDoor.Reply reply) {
        linkReply = reply;
    }

    LinkDoor.@Nullable Reply linkReply() {
        return linkReply;
    }

    void countsForRegion(int index) {
        region = (byte) index;
    }

    boolean isAboutReadiness() {
        return readiness;
    }

    /** The request is of this operation, whatever comes of it. */
    void isOf(Operation asked) {
        operation = asked;
    }

    /**
     * Counts the answer; what names no operation is not counted, nor are the canaries. A report
     * counts only with a success, since its application sends it again otherwise.
     */
    void count(RequestOutcome outcome) {
        long now = System.nanoTime();
        endTurn(outcome, now);
        if (operation != null && !isOfCanary()) {
            if (report != null && outcome == RequestOutcome.SUCCESS && !isOfSts) {
                loop().report(region, account(), report);
            }
            long nanos = now - receivedAtNanos();
            loop().meter().record(operation, outcome, nanos);
            if (connection.hasInputEnded() && outcome != RequestOutcome.FAILED) {
                measureLeft(operation, nanos);
            } else {
                measure(operation, outcome, nanos, isOfAccount && !followsPause());
            }
        }
    }

    void count(ApiError error) {
        RequestOutcome outcome = RequestOutcome.of(error);
        if (error instanceof ApiError.ConditionalCheckFailed
                || (error instanceof ApiError.TransactionCanceled
                        && outcome == RequestOutcome.REFUSED)) {
            endTurn(RequestOutcome.SUCCESS, System.nanoTime()); // The cluster has done its work.
        }
        Overload cause = Overload.of(error).orElse(null);
        isOfAccount |= cause != null || (turn != null && turn.hasMetBacklog());
        if (cause != null && (cause != Overload.ROUTER || !connection.hasInputEnded())) {
            loop().meter().refused(cause);
        }
        count(outcome);
    }

    /** A request whose client has left is no success. It has failed if the client has waited. */
    private void measureLeft(Operation asked, long nanos) {
        boolean followsPause = followsPause();
        if (followsPause || nanos >= PATIENCE_NANOS_MIN) {
            measure(asked, RequestOutcome.FAILED, nanos, isOfAccount && !followsPause);
        }
    }

    /** Returns whether the request may have waited unread while the event loop was frozen. */
    boolean followsPause() {
        return loop().pauses()
                .mayHaveHeld(times.headAtNanos, times.notBeforeNanos, System.nanoTime());
    }

    /** Returns whether a request on a new connection would have followed a pause. */
    boolean arrivedInPause() {
        return loop().pauses()
                .mayHaveHeld(times.headAtNanos, OptionalLong.empty(), System.nanoTime());
    }

    @Override
    BodyExcerpt excerpt() {
        return connection.excerptOf(head);
    }

    @Override
    LoopCounts counts() {
        return loop().counts(region);
    }

    @Override
    ErrorMapping mappingOf(ApiError error) {
        if (isOfSts) {
            return ErrorMapping.ofSts(error);
        }
        return isOfLambda ? ErrorMapping.ofLambda(error) : ErrorMapping.of(error);
    }

    @Override
    AuditLog auditLog() {
        return connection.auditLog();
    }

    @Override
    AuditedCall.Origin auditOrigin() {
        return new AuditedCall.Origin(
                requestId.toString(),
                source().sourceIp(),
                head.headers().get(HttpHeaderNames.USER_AGENT),
                sender().knownKeyOf(head));
    }

    LoopContext loop() {
        return connection.loop();
    }

    RequestId requestId() {
        return requestId;
    }

    Caller.Connection source() {
        return connection.client().of(head.headers());
    }

    /** Returns the sender of the connection's latest request. */
    Sender sender() {
        return connection.sender();
    }

    /** Returns the part of the budget that holds the request and its response. */
    BufferBudget.Part memory() {
        return memory;
    }

    Reservation reservation() {
        return reservation;
    }

    @Override
    @Nullable Operation operation() {
        return operation;
    }

    void setTurn(WaitingRequests<AccountTurns.Taker>.Turn own) {
        turn = own;
    }

    void charge(long costNanos) {
        if (turn != null) {
            turn.charge(costNanos);
        }
    }

    void leaveWindow() {
        if (turn != null) {
            endTurn(RequestOutcome.REFUSED, System.nanoTime());
        }
    }

    private void endTurn(RequestOutcome outcome, long nowNanos) {
        if (turn != null) {
            turn.end(outcome, nowNanos);
            turn = null;
            loop().turns().wake();
        }
    }

    /** The client has closed the connection, or its side of it. */
    void clientHungUp(long nowNanos) {
        isOfAccount |=
                !wasGivenUp(nowNanos - receivedAtNanos()) || (turn != null && turn.hasMetBacklog());
        if (turn != null && nowNanos - receivedAtNanos() >= PATIENCE_NANOS_MIN) {
            turn.giveUp(nowNanos);
        }
    }

    /** A client that has closed only its side may still read an answer that comes soon. */
    boolean isGivenUp() {
        return isDiscarded
                || (connection.hasInputEnded()
                        && wasGivenUp(System.nanoTime() - receivedAtNanos()));
    }

    /** Whether it has an answer, or its client has gone. */
    boolean isOver() {
        return answered.get();
    }

    long receivedAtNanos() {
        return times.receivedAtNanos;
    }

    long deadlineNanos() {
        return times.deadlineNanos;
    }

    boolean keepAlive() {
        return keepAlive;
    }

    /** The connection is not used after this. */
    void closeAfter() {
        keepAlive = false;
    }

    boolean isHttp10() {
        return http10;
    }

    boolean acceptsHost(RequestTarget target) {
        return connection.acceptsHost(target.host());
    }

    @Nullable String origin() {
        return origin;
    }

    @Nullable String allowedOrigin() {
        return allowedOrigin;
    }

    /** Keeps browsers from showing the response to a page of another origin. */
    void closeToOtherOrigins() {
        allowedOrigin = null;
    }

    @Nullable String acceptEncoding() {
        return acceptEncoding;
    }

    /** Of the response: that of the request, if it was one of the two that are known. */
    byte[] contentType() {
        return contentType;
    }

    /**
     * The request may be given up while it waits for the parser, as while it waits for its turn.
     */
    void parseApart(Supplier<ApiRequest> parser, Consumer<ApiRequest> taker) {
        connection.parseApart(
                this,
                () -> {
                    refuseIfLate();
                    return parser.get();
                },
                read -> {
                    refuseIfLate();
                    taker.accept(read);
                });
    }

    private void refuseIfLate() {
        if (isGivenUp() || System.nanoTime() - receivedAtNanos() > WaitingRequests.WAIT_NANOS_MAX) {
            throw new ApiException(Overload.ROUTER.error());
        }
    }

    void answer(ApiResponse answer) {
        if (LargeBodies.isLarge(answer)) {
            connection.writeApart(this, answer);
        } else {
            answerInLoop(answer);
        }
    }

    /** In the event loop: sends an answer that another thread has written. */
    void answered(ApiResponse answer, Response written) {
        recordEnd(answer);
        if (claim(RequestOutcome.SUCCESS)) {
            count(RequestOutcome.SUCCESS);
            connection.respond(this, written);
        } else {
            written.discard();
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
            connection.toLoop(() -> connection.respond(this, answer));
        }
    }

    void fail(ApiError error) {
        recordEnd(error);
        if (!claim(RequestOutcome.of(error))) {
            return;
        }
        if (connection.isInLoop()) {
            connection.respond(this, error);
        } else {
            connection.toLoop(() -> connection.respond(this, error));
        }
    }

    /** In the event loop. */
    void respond(Response ready) {
        recordEnd(ready.status());
        if (claim(RequestOutcome.REFUSED)) {
            connection.respond(this, ready);
        } else {
            ready.discard();
        }
    }

    /** Has the event loop make a response and send it. Any thread may call. */
    void respondInLoop(Supplier<Response> made) {
        connection.toLoop(() -> respond(made.get()));
    }

    /** Any thread may call. */
    void toLoop(Runnable task) {
        connection.toLoop(task);
    }

    /** Lets other requests begin while this one waits for a server outside the cluster. */
    void giveUpTurn() {
        endTurn(RequestOutcome.REFUSED, System.nanoTime());
    }

    /** The client has gone: frees the response, and lets no other come. */
    void discard() {
        isDiscarded = true;
        long nanos = System.nanoTime() - receivedAtNanos();
        if (!answered.getAndSet(true) && operation != null) {
            measureLeft(operation, nanos);
        }
        if (response != null) {
            memory.giveBack(response.bodyBytes());
            response.discard();
            response = null;
        }
    }

    /** The work on the request has ended. True for the one who may answer. */
    private boolean claim(RequestOutcome outcome) {
        reservation.release();
        boolean isFirst = answered.compareAndSet(false, true);
        if (!isFirst) {
            connection.toLoop(() -> endTurn(outcome, System.nanoTime()));
        }
        return isFirst;
    }

    /** The response, once it is there. */
    @Nullable Response response() {
        return response;
    }

    void setResponse(Response response) {
        this.response = isHead ? response.withoutBody() : response;
    }
}
