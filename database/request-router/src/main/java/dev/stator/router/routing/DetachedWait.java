package dev.stator.router.routing;

import java.util.function.Consumer;

/** Waits for work that goes on when the request is given up, such as a transaction. */
final class DetachedWait<T> implements Question, Consumer<T> {
    private final Consumer<T> answer;
    private final T late;
    private boolean ended;

    DetachedWait(Consumer<T> answer, T late) {
        this.answer = answer;
        this.late = late;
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
        accept(late);
    }
}
