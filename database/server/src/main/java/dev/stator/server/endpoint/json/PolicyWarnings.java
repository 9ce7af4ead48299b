package dev.stator.server.endpoint.json;

import dev.stator.protocol.admission.TokenBucket;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the warnings of the policies that clients send: each once, on one line of printable ASCII,
 * and at a bounded rate. Any thread may call it.
 */
public final class PolicyWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(PolicyWarnings.class);
    private static final int REMEMBERED_MAX = 1_000;
    private static final int LINE_LENGTH_MAX = 1_000;
    private static final int LINES_PER_SECOND = 1;
    private static final int BURST_LINES = 100;

    private final SequencedSet<Integer> logged = new LinkedHashSet<>();
    private final TokenBucket rate =
            new TokenBucket(LINES_PER_SECOND, BURST_LINES, System.nanoTime());

    public void log(String name, List<String> warnings) {
        if (warnings.isEmpty()) {
            return;
        }
        String line = name + ": " + String.join("; ", warnings);
        if (admits(line)) {
            String truncated =
                    line.length() > LINE_LENGTH_MAX
                            ? line.substring(0, LINE_LENGTH_MAX) + "..."
                            : line;
            LOG.warn("{}", truncated.replaceAll("[^ -~]", "?"));
        }
    }

    private synchronized boolean admits(String line) {
        long nowNanos = System.nanoTime();
        if (!rate.admits(nowNanos) || !logged.add(line.hashCode())) {
            return false;
        }
        rate.debit(1, nowNanos);
        if (logged.size() > REMEMBERED_MAX) {
            logged.removeFirst();
        }
        return true;
    }
}
