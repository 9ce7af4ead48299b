package dev.stator.replication;

/**
 * The range of truncated entries that a member needs next.
 *
 * @param afterLsn exclusive
 * @param toLsn inclusive
 * @param maxBytes the size of one message
 */
public record BacklogRange(long afterLsn, long toLsn, int maxBytes) {}
