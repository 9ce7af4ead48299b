package dev.stator.server.faults;

import dev.stator.server.faults.kinds.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether one request fails, and keeps chance from failing it too often in a row.
 *
 * <p>A retry is known in three ways, and the highest count holds: by the SDK's header, by the items
 * or tables that it names, and by these together with what it does there. None alone would do. An
 * application's own retry has no header, it may have new values, and another client's success with
 * the same item must not end its count.
 */
final class Failures {
    /** How the client's connection gets the end of the request. */
    enum Ending {
        AS_IT_IS,
        SERVER_ERROR,
        DISCONNECT
    }

    private final FaultScope scope;
    private final int attempt;
    private List<Long> identities = List.of();
    private final List<Long> processed = new ArrayList<>();
    private boolean hasWritten;
    private boolean hasFailed;
    private Ending ending = Ending.AS_IT_IS;

    /**
     * @param attempt as the SDK counts it, from 1
     */
    Failures(FaultScope scope, int attempt) {
        this.scope = scope;
        this.attempt = attempt;
    }

    /**
     * Tells what the request's first call is about.
     *
     * @param subject its items or tables
     * @param action what it does there
     */
    void identify(Object subject, Object action) {
        long key = RecentKeys.of(scope.plan().runId(), scope.operation().wireName(), subject);
        identities = List.of(key, RecentKeys.of(key, action));
    }

    /** Returns a wanted failure, unless the request has had enough of them. */
    Optional<Occasion.Draw> draw(FaultKind kind) {
        return scope.draw(kind).filter(draw -> !hasFailed && (draw.isOrdered() || mayFail()));
    }

    private boolean mayFail() {
        RecentKeys counts = scope.region().failures();
        int inARow = identities.stream().mapToInt(counts::count).max().orElseThrow();
        return Math.max(inARow, attempt - 1) < scope.plan().chances().maxInARow()
                && !scope.occasion().hasUsedOrder()
                && !scope.occasion()
                        .isOrdered(kind -> kind.isFailure() && kind.concerns(scope.operation()));
    }

    /** As {@link Occasion.Draw#inject}, for a draw of this class. */
    boolean inject(Occasion.Draw draw, String description) {
        hasFailed = draw.inject(description);
        return hasFailed;
    }

    /** Returns whether the request is to end before it has done anything. */
    boolean endsAtOnce() {
        return ends(
                        FaultKind.ERROR_BEFORE,
                        Ending.SERVER_ERROR,
                        "Nothing was done, and the answer was 500.")
                || ends(
                        FaultKind.DISCONNECT_BEFORE,
                        Ending.DISCONNECT,
                        "Nothing was done, and the connection was closed.");
    }

    /** Ends the count of a batch's member, if the client gets to know that it was processed. */
    void onProcessed(long member) {
        processed.add(member);
    }

    void onWritten() {
        hasWritten = true;
    }

    /** May take the answer from a request that has succeeded. */
    void considerAfterWrite() {
        if (hasWritten
                && !ends(
                        FaultKind.ERROR_AFTER,
                        Ending.SERVER_ERROR,
                        "The write took effect, and the answer was 500.")) {
            var _ =
                    ends(
                            FaultKind.DISCONNECT_AFTER,
                            Ending.DISCONNECT,
                            "The write took effect, and the connection was closed.");
        }
    }

    private boolean ends(FaultKind kind, Ending how, String description) {
        boolean isInjected = draw(kind).filter(draw -> inject(draw, description)).isPresent();
        ending = isInjected ? how : ending;
        return isInjected;
    }

    /** Counts the request's result, and returns how it is to end. */
    Ending end() {
        RecentKeys counts = scope.region().failures();
        identities.forEach(hasFailed ? counts::increment : counts::remove);
        if (ending == Ending.AS_IT_IS) {
            processed.forEach(counts::remove);
        }
        return ending;
    }
}
