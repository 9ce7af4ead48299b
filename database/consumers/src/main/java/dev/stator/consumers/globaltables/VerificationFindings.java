package dev.stator.consumers.globaltables;

import dev.stator.model.admin.ReplicationCall.Copy;
import dev.stator.model.admin.ReplicationCall.Finding;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.KeyVersion;
import dev.stator.router.operations.globaltables.KeyValueText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The differences that verifications have found in one remote region. They never hold an item's
 * values.
 */
final class VerificationFindings {
    static final int KEPT_MAX = 10;
    private static final int KEY_CHARS_MAX = 128;

    private final LocalReplica replica;
    private final String region;
    private final List<Finding> latest;
    private long count;
    private long savedCount;

    /** The local version of a key, and the remote version that differs from it. */
    record Difference(KeyVersion local, Optional<KeyVersion> remote) {}

    VerificationFindings(LocalReplica replica, String region, List<Finding> latest, long count) {
        this.replica = replica;
        this.region = region;
        this.latest = new ArrayList<>(latest);
        this.count = count;
        savedCount = count;
    }

    long count() {
        return count;
    }

    List<Finding> latest() {
        return List.copyOf(latest);
    }

    void saved(long upToCount) {
        savedCount = upToCount;
    }

    boolean isSaved(long upToCount) {
        return savedCount >= upToCount;
    }

    /** Counts the differences of one page, and logs and keeps the first few. */
    void add(List<Difference> differences) {
        count += differences.size();
        Instant now = Instant.ofEpochMilli(replica.context.port.wallMillis());
        for (Difference each : differences.subList(0, Math.min(KEPT_MAX, differences.size()))) {
            Finding finding =
                    new Finding(
                            now,
                            describe(each.local().key()),
                            copy(each.local()),
                            each.remote().map(VerificationFindings::copy));
            latest.add(finding);
            replica.warn(
                    "verification found a difference in region %s, and heals it: %s"
                            .formatted(region, finding.describe()));
        }
        latest.subList(0, Math.max(0, latest.size() - KEPT_MAX)).clear();
    }

    private static Copy copy(KeyVersion copy) {
        return new Copy(
                Long.toString(copy.version().micros()),
                copy.version().region(),
                copy.version().isDelete(),
                HexFormat.of().toHexDigits(copy.checksum()));
    }

    private static String describe(PlacementKey key) {
        return key.values().stream()
                .map(value -> RetryBackoff.truncate(KeyValueText.of(value), KEY_CHARS_MAX))
                .map(text -> text.replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?"))
                .collect(Collectors.joining(", "));
    }
}
