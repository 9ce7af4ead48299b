package dev.stator.storagenode.partition;

/**
 * The items of a partition that have expired and are not deleted yet.
 *
 * @param count the number found so far; at most 10,000 are counted a second
 * @param oldestSeconds the earliest expiry time in seconds since 1970, or zero without such items
 */
public record ExpiredItems(long count, long oldestSeconds) {
    public static final ExpiredItems NONE = new ExpiredItems(0, 0);
}
