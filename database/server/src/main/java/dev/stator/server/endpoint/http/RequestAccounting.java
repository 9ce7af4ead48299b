package dev.stator.server.endpoint.http;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.admin.MonitorCall;
import dev.stator.model.error.ApiError;
import dev.stator.router.admission.WaitingRequests;
import dev.stator.router.metering.RequestOutcome;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.routing.Overload;
import dev.stator.router.routing.TimedCall;
import dev.stator.server.monitoring.slow.ProcessPauses;
import dev.stator.server.monitoring.slow.RequestTimes;
import dev.stator.server.monitoring.slow.SlowRequestLog;
import io.netty.util.AsciiString;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reports how one request ends: to the window of requests, in which it holds a permit, to the
 * metrics, to the availability counts, and to the log of slow requests. The event loop owns it.
 *
 * <p>A failure that an account has caused, by its own load or by a short timeout, counts only for
 * that account's alarm. After a pause of the event loop, no failure is attributed to an account.
 */
final class RequestAccounting {
    private static final AsciiString REPORT = AsciiString.cached("x-stator-report");

    /**
     * A client that closes its side sooner has only finished sending, and may still read the
     * answer.
     */
    private static final long ABANDON_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);

    private final HttpConnection connection;
    private final RequestHead head;
    private final Times times;
    private final MeasuredRequest measured;
    private final RequestTimes stages;
    private @Nullable String report;
    private byte region;
    private WaitingRequests<RequestScheduler.QueuedConnection>.@Nullable Permit permit;

    /** Whether a failure comes from the account's own load, or from its short timeout. */
    private boolean isAccountFault;

    /** Whether the error is a fault for a test, which must raise no alarm. */
    private boolean failsOnPurpose;

    /**
     * Times of System.nanoTime.
     *
     * @param notBeforeNanos see {@link LoopPauses#mayHaveDelayed}
     * @param receivedAtNanos when the request was complete
     */
    record Times(
            OptionalLong notBeforeNanos,
            long headAtNanos,
            long receivedAtNanos,
            long deadlineNanos) {}

    RequestAccounting(HttpConnection connection, RequestHead head, Times times) {
        this.measured =
                new MeasuredRequest(
                        connection.sender().account(), () -> connection.excerptOf(head.request()));
        this.connection = connection;
        this.head = head;
        this.times = times;
        this.stages = new RequestTimes(times.receivedAtNanos);
    }

    /**
     * Records the authenticated and parsed request. Only now can the application's availability
     * report be attributed to an account.
     */
    void onParsed(String accountId, ApiRequest request) {
        measured.onParsed(accountId, request);
        report = head.headers().get(REPORT);
    }

    void onFailingOnPurpose() {
        failsOnPurpose = true;
    }

    void setRegion(int index) {
        region = (byte) index;
    }

    void setPermit(WaitingRequests<RequestScheduler.QueuedConnection>.Permit own) {
        permit = own;
    }

    /** The request leaves the queue, to begin or to be refused. */
    void onDequeued() {
        stages.onAdmitted(System.nanoTime());
    }

    void onCall(TimedCall call) {
        stages.onCall(call, System.nanoTime());
    }

    void charge(long costNanos) {
        if (permit != null) {
            permit.charge(costNanos);
        }
    }

    /** Releases the permit early, so that another request may begin. */
    void leaveWindow() {
        if (permit != null) {
            releasePermit(RequestOutcome.REFUSED, System.nanoTime());
        }
    }

    void releasePermit(RequestOutcome outcome, long nowNanos) {
        if (permit != null) {
            permit.end(outcome, nowNanos);
            permit = null;
            loop().scheduler().wake();
        }
    }

    /**
     * Counts the answer, except for canaries and requests without an operation. An application's
     * report counts only with a success, since the application sends it again otherwise.
     */
    void count(RequestOutcome outcome) {
        count(outcome, outcome.name());
    }

    private void count(RequestOutcome outcome, String result) {
        long now = System.nanoTime();
        releasePermit(outcome, now);
        Operation operation = head.operation();
        if (operation != null && !measured.isCanary()) {
            if (report != null && outcome == RequestOutcome.SUCCESS) {
                loop().report(region, measured.account(), report);
            }
            long nanos = now - receivedAtNanos();
            loop().meter().record(operation, outcome, nanos);
            if (connection.hasInputEnded() && outcome != RequestOutcome.FAILED) {
                measureAbandoned(operation, nanos);
            } else {
                measured.measure(
                        operation,
                        outcome,
                        nanos,
                        isAccountFault && !followsPause(),
                        loop().counts(region));
            }
            logIfSlow(operation, result, now);
        }
    }

    /** Logs only the operations on items. The others wait for the control plane by their nature. */
    private void logIfSlow(Operation operation, String result, long nowNanos) {
        SlowRequestLog log = loop().slowLog(region);
        if (log == null || !operation.metering().consumesCapacity()) {
            return;
        }
        ProcessPauses pauses = ProcessPauses.ofProcess();
        long unreadNanos = pauses.unreadNanos(times.headAtNanos, nowNanos);
        if (times.notBeforeNanos.isPresent()) {
            unreadNanos =
                    Math.clamp(
                            times.headAtNanos - times.notBeforeNanos.getAsLong(), 0, unreadNanos);
        }
        long totalNanos = unreadNanos + nowNanos - receivedAtNanos();
        if (log.isSlow(totalNanos)) {
            long pauseNanos = unreadNanos + pauses.pausedNanos(receivedAtNanos(), nowNanos);
            log.add(
                    new MonitorCall.SlowRequest(
                            Instant.ofEpochMilli(System.currentTimeMillis()),
                            log.node(),
                            head.requestId().toString(),
                            measured.account(),
                            measured.tables(SlowRequestLog.TABLES_MAX),
                            operation.wireName(),
                            result,
                            RequestTimes.millis(totalNanos),
                            stages.slowestCall(),
                            stages.stages(totalNanos, pauseNanos)));
        }
    }

    void count(ApiError error) {
        RequestOutcome outcome = failsOnPurpose ? RequestOutcome.REFUSED : RequestOutcome.of(error);
        if (error instanceof ApiError.ConditionalCheckFailed
                || (error instanceof ApiError.TransactionCanceled
                        && outcome == RequestOutcome.REFUSED)) {
            releasePermit(
                    RequestOutcome.SUCCESS, System.nanoTime()); // The cluster has done its work.
        }
        Overload cause = Overload.of(error).orElse(null);
        isAccountFault |= cause != null || (permit != null && permit.hasMetBacklog());
        if (cause != null && (cause != Overload.ROUTER || !connection.hasInputEnded())) {
            loop().meter().refused(cause);
        }
        count(outcome, error.getClass().getSimpleName());
    }

    /** The client has closed the connection, or its side of it. */
    void onDisconnect(long nowNanos) {
        isAccountFault |=
                !MeasuredRequest.isClientTimeout(nowNanos - receivedAtNanos())
                        || (permit != null && permit.hasMetBacklog());
        if (permit != null && nowNanos - receivedAtNanos() >= ABANDON_NANOS_MIN) {
            permit.giveUp(nowNanos);
        }
    }

    /** Counts a request whose connection was closed before it had an answer. */
    void countUnanswered() {
        Operation operation = head.operation();
        if (operation != null) {
            measureAbandoned(operation, elapsedNanos());
            if (!measured.isCanary()) {
                logIfSlow(operation, "ClientLeft", System.nanoTime());
            }
        }
    }

    /**
     * Counts a request whose client has disconnected. It is a failure if the client has waited, and
     * is otherwise not counted.
     */
    private void measureAbandoned(Operation operation, long nanos) {
        boolean followsPause = followsPause();
        if (followsPause || nanos >= ABANDON_NANOS_MIN) {
            measured.measure(
                    operation,
                    RequestOutcome.FAILED,
                    nanos,
                    isAccountFault && !followsPause,
                    loop().counts(region));
        }
    }

    /** Returns whether the request may have waited unread while the event loop was paused. */
    boolean followsPause() {
        return loop().pauses()
                .mayHaveDelayed(times.headAtNanos, times.notBeforeNanos, System.nanoTime());
    }

    /** Returns whether a request on a new connection would have followed a pause. */
    boolean arrivedInPause() {
        return loop().pauses()
                .mayHaveDelayed(times.headAtNanos, OptionalLong.empty(), System.nanoTime());
    }

    MeasuredRequest measured() {
        return measured;
    }

    long receivedAtNanos() {
        return times.receivedAtNanos;
    }

    long elapsedNanos() {
        return System.nanoTime() - receivedAtNanos();
    }

    long deadlineNanos() {
        return times.deadlineNanos;
    }

    private LoopContext loop() {
        return connection.loop();
    }
}
