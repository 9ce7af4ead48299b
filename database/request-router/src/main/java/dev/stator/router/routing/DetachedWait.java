package dev.stator.router.routing;

import java.util.function.Consumer;

/** Waits for work that outlives its request's deadline, such as a transaction. */
final class DetachedWait<T> implements PendingCall, Consumer<T> {
    private final Consumer<T> answer;
    private final T timeoutOutcome;
    private boolean ended;

    DetachedWait(Consumer<T> answer, T timeoutOutcome) {
        this.answer = answer;
        this.timeoutOutcome = timeoutOutcome;
    }

    @Override
    public void accept(T outcome) {
        if (!ended) {
            ended = true;
            answer.accept(outcome);
        }
    }

    @Override
    public void expire() {
        accept(timeoutOutcome);
    }
}
