package dev.stator.interchange.canary;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.DisplayText;
import dev.stator.interchange.canary.Outcome.Result;
import dev.stator.interchange.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Makes the calls of one check, and records their outcomes. The first failure ends the check. */
final class CheckSession {
    /** How long an index or a stream may lag. */
    static final int LAG_SECONDS_MAX = 5;

    private static final int PROBLEM_CHARS_MAX = 200;
    private static final long FIRST_PAUSE_MILLIS = 10;

    private final Connection connection;
    private final Check check;
    private final List<Outcome> outcomes = new ArrayList<>();

    /** The check has failed, and its last outcome says why. */
    static final class CheckFailedException extends Exception {
        private static final long serialVersionUID = 1L;

        CheckFailedException() {
            super(null, null, false, false);
        }
    }

    /** A condition that eventually becomes true. */
    interface Condition {
        boolean holds() throws CheckFailedException, InterruptedException;
    }

    CheckSession(Connection connection, Check check) {
        this.connection = connection;
        this.check = check;
    }

    /** Makes a call that must succeed. */
    Json ask(Call call, String body) throws CheckFailedException, InterruptedException {
        Connection.Reply answer = send(call, body);
        if (!answer.isSuccess()) {
            throw fail(Result.REFUSED, answer.error());
        }
        return answer.json();
    }

    /** Makes a call that must be refused with this error. */
    void expectError(Call call, String body, String errorType)
            throws CheckFailedException, InterruptedException {
        Connection.Reply answer = send(call, body);
        expect(!answer.isSuccess(), "it succeeded in place of a " + errorType);
        if (!answer.errorType().equals(errorType)) {
            throw fail(Result.REFUSED, answer.error());
        }
    }

    private Connection.Reply send(Call call, String body)
            throws CheckFailedException, InterruptedException {
        long startNanos = System.nanoTime();
        try {
            Connection.Reply reply = connection.call(call.target(), body.getBytes(UTF_8));
            outcomes.add(
                    new Outcome(check, call, Result.PASSED, System.nanoTime() - startNanos, ""));
            return reply;
        } catch (IOException e) {
            outcomes.add(
                    new Outcome(check, call, Result.PASSED, System.nanoTime() - startNanos, ""));
            throw fail(Result.UNANSWERED, String.valueOf(e.getMessage()));
        }
    }

    /** Fails the last call unless its answer is as expected. */
    void expect(boolean holds, String otherwise) throws CheckFailedException {
        if (!holds) {
            throw fail(Result.WRONG, "wrong answer: " + otherwise);
        }
    }

    /** Fails the last call if it has left a part of its work undone. */
    void expectDone(Json answer, String unprocessed) throws CheckFailedException {
        if (answer.at("/" + unprocessed).hasValues()) {
            throw fail(Result.REFUSED, "the answer has " + unprocessed);
        }
    }

    /** Polls a condition with exponential backoff, for up to {@link #LAG_SECONDS_MAX} of pauses. */
    void await(Condition condition, String otherwise)
            throws CheckFailedException, InterruptedException {
        long leftMillis = TimeUnit.SECONDS.toMillis(LAG_SECONDS_MAX);
        for (long pauseMillis = FIRST_PAUSE_MILLIS; !condition.holds(); pauseMillis *= 2) {
            if (leftMillis <= 0) {
                throw fail(Result.REFUSED, otherwise + " after " + LAG_SECONDS_MAX + " s");
            }
            Thread.sleep(Math.min(pauseMillis, leftMillis));
            leftMillis -= pauseMillis;
        }
    }

    /** Marks the last call as failed. */
    CheckFailedException fail(Result result, String problem) {
        Outcome last = outcomes.removeLast();
        String line = DisplayText.text(last.call().operation() + ": " + problem, PROBLEM_CHARS_MAX);
        outcomes.add(new Outcome(check, last.call(), result, last.nanos(), line));
        return new CheckFailedException();
    }

    /** Records the calls that were not made as skipped. */
    void skipRest() {
        List<Call> left = new ArrayList<>(check.calls());
        Call previous = null;
        for (Outcome outcome : outcomes) {
            if (outcome.call() != previous) {
                left.remove(outcome.call());
            }
            previous = outcome.call();
        }
        left.forEach(call -> outcomes.add(new Outcome(check, call, Result.SKIPPED, 0, "")));
    }

    List<Outcome> outcomes() {
        return outcomes;
    }
}
