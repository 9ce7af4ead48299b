package dev.stator.server.faults;

import dev.stator.server.faults.kinds.FaultKind;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides whether one request fails, and keeps chance from failing it too often in a row.
 *
 * <p>A retry is known by the SDK's header, and else by its operation and the first item or table
 * that it names. Either alone would not do: an application's own retry has no header, and two
 * clients that repeat one request would end each other's count.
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
    private OptionalLong identity = OptionalLong.empty();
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

    /** Tells what the request's first call is about. Later ones change nothing. */
    void identify(Object... subject) {
        if (identity.isEmpty()) {
            long key = RecentKeys.of(scope.plan().runId(), subject);
            identity = OptionalLong.of(FaultPlan.mix(key, scope.operation().wireName().hashCode()));
        }
    }

    /** Returns a wanted failure, unless the request has had enough of them. */
    Optional<Occasion.Draw> draw(FaultKind kind) {
        return scope.draw(kind).filter(draw -> !hasFailed && (draw.isOrdered() || mayFail()));
    }

    private boolean mayFail() {
        int inARow = scope.region().failures().count(identity.orElseThrow());
        return Math.max(inARow, attempt - 1) < scope.plan().chances().maxInARow()
                && !scope.occasion().isOrderedToFail();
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
        identity.ifPresent(hasFailed ? counts::increment : counts::remove);
        return ending;
    }
}
