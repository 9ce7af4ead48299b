package dev.stator.model.table;

/**
 * Lets a router check that it has the current policies of a table and of its latest stream.
 * Auto-admin derives it for MemDS, and does not store it.
 *
 * @param version that of the table's record, which orders two of these
 * @param ofTable zero unless the table has a policy that is evaluated
 * @param ofStream the same for the stream
 * @param ofStreamTags a hash of the stream's tags; zero if it has none
 */
public record PolicyRevisions(long version, long ofTable, long ofStream, long ofStreamTags) {
    /** The revisions of a table that never had a policy or stream tags. */
    public static final PolicyRevisions NONE = new PolicyRevisions(0, 0, 0, 0);

    /** Returns whether both name the same policy of the table, or policy and tags of its stream. */
    public boolean agreesWith(PolicyRevisions other, boolean onStream) {
        return onStream
                ? ofStream == other.ofStream && ofStreamTags == other.ofStreamTags
                : ofTable == other.ofTable;
    }
}
