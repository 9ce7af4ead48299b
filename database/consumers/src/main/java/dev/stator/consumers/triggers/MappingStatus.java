package dev.stator.consumers.triggers;

import dev.stator.router.consumertable.Mapping;

/**
 * The state of a mapping that this process runs. The counts are totals since the mapping was
 * created; they move with it to the next process.
 *
 * @param oldestAgeMillis the age of the oldest undelivered record, or the time for which the stream
 *     has been unreadable or the mapping unclaimed; zero if nothing waits. It also rises while the
 *     mapping is disabled
 * @param errors the invocations that failed, in whole or in part, or did not start
 * @param givenUp counts records
 * @param trimmed counts records; it is an upper estimate from sequence numbers
 * @param isTrimAlarmDue true for 24 hours after records were trimmed, or until the mapping is
 *     updated other than by a pause or a resumption
 * @param isDiscardAlarmDue true for an hour after records were given up without a failure
 *     destination
 */
public record MappingStatus(
        Mapping mapping,
        long oldestAgeMillis,
        long invocations,
        long errors,
        long givenUp,
        long trimmed,
        boolean isTrimAlarmDue,
        boolean isDiscardAlarmDue) {}
