package dev.stator.consumers.triggers;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.router.consumertable.Mapping;
import dev.stator.router.consumertable.MappingProgress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Counts the outcomes of a mapping's records. The counts are saved together with the cursors. */
final class DeliveryTotals {
    private static final long TRIM_ALARM_MILLIS = TimeUnit.HOURS.toMillis(24);
    private static final long DISCARD_ALARM_MILLIS = TimeUnit.HOURS.toMillis(1);

    long delivered;
    long givenUp;
    long invocations;
    long errors;

    /** The outcome of the last invocation, as the API's LastProcessingResult. */
    String outcome = MappingProgress.NONE.lastResult();

    /** How many entries of a disabled stream are lost if it expires now. */
    long unread;

    /** When records were last given up without a failure destination, or zero. */
    long discardedAtMillis;

    private long trimmed;
    private long trimmedAtMillis;
    private long trimmedInRevision;

    DeliveryTotals(MappingProgress progress) {
        delivered = progress.delivered();
        givenUp = progress.givenUp();
        trimmed = progress.trimmed();
    }

    void addTrimmed(long records, Mapping mapping, long nowMillis) {
        trimmed += records;
        unread = Math.max(0, unread - records);
        trimmedAtMillis = nowMillis;
        trimmedInRevision = mapping.revision();
    }

    /** Lets the alarm for trimmed records last from one revision into a later one. */
    void keepTrimAlarm(long fromRevision, long toRevision) {
        if (trimmedInRevision > 0 && trimmedInRevision >= fromRevision) {
            trimmedInRevision = Math.max(trimmedInRevision, toRevision);
        }
    }

    MappingProgress progress(long revision, String result, Optional<String> stopReason) {
        return new MappingProgress(revision, result, stopReason, delivered, givenUp, trimmed);
    }

    MappingStatus status(Mapping mapping, long oldestAgeMillis, long nowMillis) {
        boolean isAlarmDue =
                trimmedInRevision == mapping.revision()
                        && nowMillis - trimmedAtMillis < TRIM_ALARM_MILLIS;
        boolean hasDiscarded =
                discardedAtMillis != 0 && nowMillis - discardedAtMillis < DISCARD_ALARM_MILLIS;
        return new MappingStatus(
                mapping,
                oldestAgeMillis,
                invocations,
                errors,
                givenUp,
                trimmed,
                isAlarmDue,
                hasDiscarded);
    }

    /** Writes what {@link #progress} lacks. */
    void write(BinaryWriter writer) {
        writer.writeVarint(invocations);
        writer.writeVarint(errors);
        writer.writeString(outcome);
        writer.writeZigzag(trimmedAtMillis);
        writer.writeVarint(trimmedInRevision);
        writer.writeVarint(unread);
    }

    void read(BinaryReader reader) {
        invocations = reader.readVarint();
        errors = reader.readVarint();
        outcome = reader.readString();
        trimmedAtMillis = reader.readZigzag();
        trimmedInRevision = reader.readVarint();
        unread = reader.readVarint();
    }
}
