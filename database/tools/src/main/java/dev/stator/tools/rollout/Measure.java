package dev.stator.tools.rollout;

/** A figure of one node's latency. */
enum Measure {
    TEST_READS("the median of test reads", 1, 0.25),
    TEST_WRITES("the median of test writes", 1, 0.25),
    SLOW_TEST_READS("the 90th percentile of test reads", 2, 2),
    SLOW_TEST_WRITES("the 90th percentile of test writes", 2, 2),
    MEAN_OF_TESTS("the mean of test requests", 2, 1),
    READS("the median of clients' reads", 1, 2),
    WRITES("the median of clients' writes", 1, 2),
    SLOW_READS("the 99th percentile of clients' reads", 2, 25),
    SLOW_WRITES("the 99th percentile of clients' writes", 2, 25);

    final String text;

    /** Multiplies the factor by which the figure may grow. */
    final int tolerance;

    /** Is added to both figures of a comparison, so that small ones may vary. */
    final double slackMillis;

    Measure(String text, int tolerance, double slackMillis) {
        this.text = text;
        this.tolerance = tolerance;
        this.slackMillis = slackMillis;
    }

    /** Returns whether the command measures it, so that it includes the way to the cluster. */
    boolean isOfTests() {
        return compareTo(READS) < 0;
    }
}
