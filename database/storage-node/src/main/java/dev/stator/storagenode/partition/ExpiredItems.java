package dev.stator.storagenode.partition;

/**
 * Items of a partition whose time to live has passed, and that are still there.
 *
 * @param count as far as they are counted: 10,000 a second
 * @param oldestSeconds when the first of them expired, since 1970; zero where there is none
 */
public record ExpiredItems(long count, long oldestSeconds) {
    public static final ExpiredItems NONE = new ExpiredItems(0, 0);
}
