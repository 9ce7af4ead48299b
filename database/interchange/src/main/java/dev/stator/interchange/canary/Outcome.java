package dev.stator.interchange.canary;

/**
 * The outcome of one call of a round.
 *
 * @param nanos from sending to the answer; 0 for a skipped call
 * @param problem one line without control characters; empty if the call passed or was skipped
 */
public record Outcome(Check check, Call call, Result result, long nanos, String problem) {
    public enum Result {
        PASSED,
        /** The server answered with an error. */
        REFUSED,
        /** The server answered with success, and the content contradicts an earlier answer. */
        WRONG,
        UNANSWERED,
        /** It was not sent, because it depends on a call that failed. It counts as failed. */
        SKIPPED
    }

    public boolean passed() {
        return result == Result.PASSED;
    }
}
