package dev.stator.simulator.engine;

import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Records a history as lines of text and as a digest. Every line and every mixed value goes into
 * the digest, so two runs with the same digest did the same. Lines beyond a limit are only counted.
 */
public final class Trace {
    private static final long FNV_PRIME = 0x100000001b3L;
    private static final long NANOS_PER_MICRO = 1_000;
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private static final Pattern OF_GROUP = Pattern.compile("group |auto-admin: [0-9]+ partition");

    private final int linesMax;
    private final Consumer<String> out;
    private long digest = 0xcbf29ce484222325L;
    private long lines;
    private long linesPrinted;
    private boolean omitsGroups;

    /**
     * @param linesMax lines that are printed at most
     * @param out takes a line
     */
    public Trace(int linesMax, Consumer<String> out) {
        this.linesMax = linesMax;
        this.out = out;
    }

    /** Omits the lines about groups, which in a large cluster would hide all others. */
    public void omitGroups() {
        omitsGroups = true;
    }

    void line(long atNanos, String text) {
        mix(atNanos);
        mix(text.hashCode());
        lines++;
        if (linesPrinted < linesMax && !(omitsGroups && OF_GROUP.matcher(text).lookingAt())) {
            linesPrinted++;
            out.accept(
                    String.format(
                            Locale.ROOT,
                            "%4d.%06d  %s",
                            atNanos / NANOS_PER_SECOND,
                            atNanos % NANOS_PER_SECOND / NANOS_PER_MICRO,
                            text));
        }
    }

    /** Adds a value to the digest without printing a line. */
    public void mix(long value) {
        digest = (digest ^ value) * FNV_PRIME;
        digest ^= digest >>> 29;
    }

    public long linesOmitted() {
        return lines - linesPrinted;
    }

    public String digest() {
        return String.format(Locale.ROOT, "%016x", digest);
    }
}
