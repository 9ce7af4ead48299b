package dev.stator.tools.report;

import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Follows the check of the archive's objects that an operator has asked for. */
final class ArchiveCheckTracker {
    /** The wait ends once this many responses in a row report that the archiver fails. */
    static final int FAILURES_MAX = 50;

    private boolean needsRequest = true;
    private Optional<ScrubbedArchive> last = Optional.empty();

    /** When the check was first asked for. */
    private @Nullable Instant since;

    private int failures;

    /** Returns whether the next request is to ask for the check. */
    boolean needsRequest() {
        return needsRequest;
    }

    /** Applies a response, and returns whether the check is making progress. */
    boolean update(Optional<ScrubbedArchive> answer) {
        last = answer;
        if (answer.isEmpty()) {
            needsRequest = false;
            return false;
        }
        ScrubbedArchive archive = answer.get();
        if (since == null) {
            since = archive.now();
        }
        failures = archive.works() ? 0 : failures + 1;
        // A new archiver knows nothing of the request.
        needsRequest = !archive.isChecking() && !isVerified();
        return archive.isChecking() && archive.works();
    }

    boolean isVerified() {
        return last.map(archive ->
                        since != null && !archive.isChecking() && archive.wasCheckedSince(since))
                .orElse(!needsRequest);
    }

    boolean isDone() {
        return isVerified() || failures >= FAILURES_MAX;
    }

    /** Returns the last answer, without the findings that were closed before the check. */
    Optional<ScrubbedArchive> result() {
        return last.map(archive -> since == null ? archive : archive.since(since));
    }

    long findings() {
        return result().map(archive -> archive.findings().size()).orElse(0);
    }
}
