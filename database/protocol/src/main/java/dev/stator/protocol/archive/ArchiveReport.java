package dev.stator.protocol.archive;

import dev.stator.generator.Fixed;
import dev.stator.generator.Tail;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.GroupId;
import java.util.List;

/**
 * A storage node's report on its spool, in answer to {@link ArchiveOrders}.
 *
 * @param uploads the log objects that the node's directory confirms, by incarnation, the oldest
 *     first. A sequence number is reported only once it is durable, because a report that falls
 *     behind an earlier one indicates a restored directory
 * @param servedRequest the last {@link ArchiveOrders#uploadRequest} whose watermarks and entries
 *     are uploaded, or zero
 * @param fullCopiesInProgress the groups whose requested full copy is not completely uploaded yet
 * @param heldGroups the groups whose entries the node holds back; beyond {@link #HELD_MAX} they
 *     take turns
 */
public record ArchiveReport(
        List<Uploaded> uploads,
        long servedRequest,
        List<GroupId> fullCopiesInProgress,
        Spool spool,
        ScrubRequests scrubRequests,
        @Tail(since = FeatureLevel.HELD_COPIES) List<GroupId> heldGroups) {
    /** How many incarnations a report names at most. */
    public static final int INCARNATIONS_MAX = 64;

    public static final int HELD_MAX = 512;

    public static final ArchiveReport NONE =
            new ArchiveReport(List.of(), 0, List.of(), Spool.EMPTY, ScrubRequests.NONE);

    public ArchiveReport {
        uploads = List.copyOf(uploads);
        fullCopiesInProgress = List.copyOf(fullCopiesInProgress);
        heldGroups = List.copyOf(heldGroups);
    }

    public ArchiveReport(
            List<Uploaded> uploads,
            long servedRequest,
            List<GroupId> fullCopiesInProgress,
            Spool spool,
            ScrubRequests scrubRequests) {
        this(uploads, servedRequest, fullCopiesInProgress, spool, scrubRequests, List.of());
    }

    public ArchiveReport with(ScrubRequests others) {
        return new ArchiveReport(
                uploads, servedRequest, fullCopiesInProgress, spool, others, heldGroups);
    }

    /**
     * The log objects of one incarnation of a node, which are numbered from 1 on without a hole.
     *
     * @param incarnation the random name of the incarnation
     * @param sequence the highest number, or zero if the incarnation has no object
     */
    public record Uploaded(@Fixed long incarnation, long sequence) {}

    /**
     * The state of the spool, for operators.
     *
     * @param bytes what waits for an upload
     * @param ageMillis for how long the oldest of it has waited
     * @param lostBytes what was dropped at the spool's bound in this incarnation of the node
     * @param lastError why the last upload failed; empty if it succeeded
     */
    public record Spool(long bytes, long ageMillis, long lostBytes, String lastError) {
        public static final Spool EMPTY = new Spool(0, 0, 0, "");
    }

    /**
     * What a node's scrub asks of the archive.
     *
     * @param uploadsWanted each change to a value other than zero makes all nodes upload at once
     * @param contradictions resent until the archive has a later full copy of the group
     */
    public record ScrubRequests(long uploadsWanted, List<Contradiction> contradictions) {
        public static final ScrubRequests NONE = new ScrubRequests(0, List.of());

        public ScrubRequests {
            contradictions = List.copyOf(contradictions);
        }
    }

    /** The archive's copy of a group differs at this LSN from replicas that agree. */
    public record Contradiction(GroupId group, long lsn) {}
}
