package dev.stator.server.endpoint.http;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.error.ApiError;
import dev.stator.router.admission.WaitingRequests;
import dev.stator.router.metering.RequestOutcome;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.routing.Overload;
import io.netty.util.AsciiString;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reports how one request ends: to the window of requests, in which it holds a turn, to the
 * metrics, and to the availability counts. The event loop owns it.
 *
 * <p>A failure that an account has caused, by its own load or by a short timeout, counts only for
 * that account's alarm. After a pause of the event loop, no failure is attributed to an account.
 */
final class RequestAccounting {
    private static final AsciiString REPORT = AsciiString.cached("x-stator-report");

    /** A client that closes its side sooner has only sent all, and may still read the answer. */
    private static final long PATIENCE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);

    private final HttpConnection connection;
    private final RequestHead head;
    private final Times times;
    private final MeasuredRequest measured;
    private @Nullable String report;
    private byte region;
    private WaitingRequests<AccountTurns.Taker>.@Nullable Turn turn;

    /** Whether a failure comes from the account's own load, or from its short timeout. */
    private boolean isOfAccount;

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

    RequestAccounting(HttpConnection connection, RequestHead head, Times times) {
        this.measured = new MeasuredRequest(connection, head);
        this.connection = connection;
        this.head = head;
        this.times = times;
    }

    /** The request is authenticated and parsed, so its application's report has an account. */
    void parsed(String accountId, ApiRequest read) {
        measured.isFrom(accountId, read);
        report = head.headers().get(REPORT);
    }

    void countsForRegion(int index) {
        region = (byte) index;
    }

    void setTurn(WaitingRequests<AccountTurns.Taker>.Turn own) {
        turn = own;
    }

    void charge(long costNanos) {
        if (turn != null) {
            turn.charge(costNanos);
        }
    }

    /** Ends the turn early, so that another request may begin. */
    void leaveWindow() {
        if (turn != null) {
            endTurn(RequestOutcome.REFUSED, System.nanoTime());
        }
    }

    void endTurn(RequestOutcome outcome, long nowNanos) {
        if (turn != null) {
            turn.end(outcome, nowNanos);
            turn = null;
            loop().turns().wake();
        }
    }

    /**
     * Counts the answer; what names no operation is not counted, nor are the canaries. A report
     * counts only with a success, since its application sends it again otherwise.
     */
    void count(RequestOutcome outcome) {
        long now = System.nanoTime();
        endTurn(outcome, now);
        Operation operation = head.operation();
        if (operation != null && !measured.isOfCanary()) {
            if (report != null && outcome == RequestOutcome.SUCCESS) {
                loop().report(region, measured.account(), report);
            }
            long nanos = now - receivedAtNanos();
            loop().meter().record(operation, outcome, nanos);
            if (connection.hasInputEnded() && outcome != RequestOutcome.FAILED) {
                measureLeft(operation, nanos);
            } else {
                measured.measure(operation, outcome, nanos, isOfAccount && !followsPause(), region);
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

    /** The client has closed the connection, or its side of it. */
    void clientHungUp(long nowNanos) {
        isOfAccount |=
                !MeasuredRequest.wasGivenUp(nowNanos - receivedAtNanos())
                        || (turn != null && turn.hasMetBacklog());
        if (turn != null && nowNanos - receivedAtNanos() >= PATIENCE_NANOS_MIN) {
            turn.giveUp(nowNanos);
        }
    }

    /** Counts a request whose connection was closed before it had an answer. */
    void countUnanswered() {
        Operation operation = head.operation();
        if (operation != null) {
            measureLeft(operation, elapsedNanos());
        }
    }

    /** A request whose client has left is no success. It has failed if the client has waited. */
    private void measureLeft(Operation asked, long nanos) {
        boolean followsPause = followsPause();
        if (followsPause || nanos >= PATIENCE_NANOS_MIN) {
            measured.measure(
                    asked, RequestOutcome.FAILED, nanos, isOfAccount && !followsPause, region);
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
