package dev.stator.router.operations.context;

/**
 * What the read of a stream shard does when nodes lack records.
 *
 * @param awaitsUnresponsive whether it waits for an unresponsive node that may have what the others
 *     lack
 */
public record ShardReadRules(boolean awaitsUnresponsive, MissingTail missingTail) {
    /** For a table that exists, and a reader that may miss nothing. */
    public static final ShardReadRules EXACT = new ShardReadRules(true, MissingTail.PENDING);

    /**
     * How to interpret that no node has any entry of a closed shard beyond the reader's position.
     */
    public enum MissingTail {
        /** The table exists, and its replicas have yet to apply the rest. */
        PENDING,

        /**
         * The table is deleted, and its replicas logged their end positions. Those entries are gone
         * too, so the rest is lost.
         */
        LOST,

        /**
         * The table was deleted below feature level 11. Its change logs may end with their last
         * record, so the rest is taken to have none.
         */
        EMPTY
    }
}
