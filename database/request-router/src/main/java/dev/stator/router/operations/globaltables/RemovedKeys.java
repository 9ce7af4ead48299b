package dev.stator.router.operations.globaltables;

import dev.stator.model.admin.RegionCall.Outcome;
import dev.stator.model.table.GlobalTable.Removal;
import dev.stator.protocol.globaltables.RemoteAnswer.RemovedPage;
import dev.stator.protocol.items.KeyVersion;
import dev.stator.protocol.items.Version;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Classifies the difference between this table and a removed replica, for one key. */
record RemovedKeys(Removal removal, RemovedPage page) {
    /**
     * If their rounds differ by no more than this, neither side has purged a tombstone that the
     * other lacks.
     */
    private static final int ROUNDS_APART_MAX = 2;

    /** Returns empty if the removed replica has nothing that this table lacks. */
    Optional<Outcome> evaluate(@Nullable KeyVersion theirs, @Nullable KeyVersion ours) {
        if (!isItem(theirs) && !isItem(ours)) {
            return Optional.empty();
        }
        if (theirs == null) {
            boolean hasAllDeletes =
                    page.keepsVersions() && page.round() - removal.round() <= ROUNDS_APART_MAX;
            return hasAllDeletes ? Optional.empty() : Optional.of(Outcome.UNDECIDED);
        }
        Version version = theirs.version();
        if (ours == null) {
            boolean hasAllDeletes =
                    removal.round() - page.round() <= ROUNDS_APART_MAX
                            || isOwnSince(version, removal.roundBeganMillis());
            return Optional.of(
                    hasAllDeletes && removal.keepsVersions() ? Outcome.WINS : Outcome.UNDECIDED);
        }
        boolean isSame = isItem(theirs) && isItem(ours) && theirs.checksum() == ours.checksum();
        if (version.isAbove(ours.version())) {
            return removal.keepsVersions()
                    ? Optional.of(Outcome.WINS)
                    : isSame ? Optional.empty() : Optional.of(Outcome.UNDECIDED);
        }
        boolean wasUnsent =
                !isSame
                        && isOwnSince(version, removal.arrivedUpToMillis())
                        && !ours.version().isExpiryOf(version);
        return wasUnsent ? Optional.of(Outcome.LOSES) : Optional.empty();
    }

    private boolean isOwnSince(Version version, long millis) {
        return version.region().equals(removal.region())
                && version.micros() >= TimeUnit.MILLISECONDS.toMicros(millis);
    }

    static boolean isItem(@Nullable KeyVersion key) {
        return key != null && !key.version().isDelete();
    }
}
