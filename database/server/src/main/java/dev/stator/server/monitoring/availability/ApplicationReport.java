package dev.stator.server.monitoring.availability;

import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.protocol.availability.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The latencies and failures that an application reports in a request header. It has a name, and
 * entries such as {@code r800=120} for 120 reads of 800 µs, or {@code wf5000000=1} for a failed
 * write.
 */
record ApplicationReport(String application, List<LatencyCount> entries) {
    static final int ENTRIES_MAX = 160;
    static final long COUNT_MAX = 10_000_000;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,64}");
    private static final Pattern ENTRY = Pattern.compile("([rw])(f?)([0-9]{1,9})=([0-9]{1,8})");

    record LatencyCount(Access access, boolean failed, long micros, long count) {}

    /**
     * Parses the header's value.
     *
     * @throws IllegalArgumentException if the text is not a report; the message does not quote it
     */
    static ApplicationReport parse(String text) {
        String[] words = text.split(" ", ENTRIES_MAX + 2);
        if (!NAME.matcher(words[0]).matches()) {
            throw new IllegalArgumentException(
                    "it must begin with a name of 1 to 64 letters, digits, '_', '-' and '.'");
        }
        if (words.length > ENTRIES_MAX + 1) {
            throw new IllegalArgumentException("it has more than " + ENTRIES_MAX + " entries");
        }
        List<LatencyCount> entries = new ArrayList<>();
        for (int i = 1; i < words.length; i++) {
            Matcher entry = ENTRY.matcher(words[i]);
            if (!entry.matches() || Long.parseLong(entry.group(4)) > COUNT_MAX) {
                throw new IllegalArgumentException(
                        "entry %d is not of the form r800=120, with a count of at most %d"
                                .formatted(i, COUNT_MAX));
            }
            entries.add(
                    new LatencyCount(
                            entry.group(1).equals("r") ? Access.READ : Access.WRITE,
                            !entry.group(2).isEmpty(),
                            Long.parseLong(entry.group(3)),
                            Long.parseLong(entry.group(4))));
        }
        return new ApplicationReport(words[0], entries);
    }

    /**
     * Adds the report to the process's counts.
     *
     * @param account the account that signed the request; a report cannot name one
     */
    void countInto(Measurements measurements, String account) {
        Subject subject = Subject.application(account, application);
        for (LatencyCount entry : entries) {
            measurements.report(
                    subject,
                    entry.access(),
                    entry.count(),
                    entry.failed() ? entry.count() : 0,
                    TimeUnit.MICROSECONDS.toNanos(entry.micros()));
        }
    }
}
