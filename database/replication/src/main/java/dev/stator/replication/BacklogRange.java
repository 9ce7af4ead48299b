package dev.stator.replication;

/**
 * A part of a log that was cut, as a member needs it next.
 *
 * @param afterLsn excluded
 * @param toLsn included
 * @param maxBytes of one message
 */
public record BacklogRange(long afterLsn, long toLsn, int maxBytes) {}
