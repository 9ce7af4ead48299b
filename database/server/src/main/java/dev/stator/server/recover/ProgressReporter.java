package dev.stator.server.recover;

import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Prints what a long command is doing, at most once in five seconds. */
public final class ProgressReporter {
    private static final long LINE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Consumer<String> lines;
    private long lastLineNanos = System.nanoTime();
    private String currentStep = "";

    public ProgressReporter(Consumer<String> lines) {
        this.lines = lines;
    }

    void begin(String step) {
        currentStep = step;
        if (isDue()) {
            lines.accept(step);
        }
    }

    /**
     * Prints the step's progress if a line is due.
     *
     * @param share how much of the step is done, from 0 to 1; NaN if that is unknown
     */
    void update(double share, long count) {
        if (isDue()) {
            String percent = Double.isNaN(share) ? "" : Math.round(100 * share) + " %, ";
            lines.accept(
                    String.format(Locale.ROOT, "%s: %s%,d so far", currentStep, percent, count));
        }
    }

    public void printIfDue(Supplier<String> line) {
        if (isDue()) {
            lines.accept(line.get());
        }
    }

    /** Prints a line immediately. */
    void print(String line) {
        lines.accept(line);
    }

    private boolean isDue() {
        long nowNanos = System.nanoTime();
        boolean isDue = nowNanos - lastLineNanos >= LINE_NANOS;
        lastLineNanos = isDue ? nowNanos : lastLineNanos;
        return isDue;
    }
}
