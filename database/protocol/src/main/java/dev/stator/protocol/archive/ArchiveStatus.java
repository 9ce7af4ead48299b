package dev.stator.protocol.archive;

import dev.stator.generator.Tag;
import dev.stator.model.admin.ArchiveCall;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveReport.Uploaded;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The archiver's report to auto-admin. Its recovery windows and compacted objects come from a
 * published manifest.
 *
 * @param epoch the epoch of the assignment that this answers
 * @param token that assignment's token
 * @param lastError why the last request to the object store failed, or why the epoch is foreign;
 *     otherwise empty
 * @param windows one for each restorable table, in the order of the tables
 * @param findings the most recent ones, at most {@link #FINDINGS_MAX}, the oldest first
 * @param wantedFullCopies the groups without an intact archived log, in order
 * @param spans is not sent to other nodes
 */
public record ArchiveStatus(
        long epoch,
        long token,
        State state,
        String lastError,
        Manifest manifest,
        List<Window> windows,
        List<Finding> findings,
        List<GroupId> wantedFullCopies,
        Check check,
        RestorableSpans spans) {
    public static final int FINDINGS_MAX = 100;

    public ArchiveStatus(
            long epoch,
            long token,
            State state,
            String lastError,
            Manifest manifest,
            List<Window> windows,
            List<Finding> findings,
            List<GroupId> wantedFullCopies,
            Check check) {
        this(
                epoch,
                token,
                state,
                lastError,
                manifest,
                windows,
                findings,
                wantedFullCopies,
                check,
                RestorableSpans.NONE);
    }

    public ArchiveStatus {
        windows = List.copyOf(windows);
        findings = List.copyOf(findings);
        wantedFullCopies = List.copyOf(wantedFullCopies);
    }

    /** Returns the status of an archiver that knows nothing of the epoch's contents. */
    public static ArchiveStatus without(long epoch, long token, State state, String lastError) {
        return new ArchiveStatus(
                epoch,
                token,
                state,
                lastError,
                Manifest.NONE,
                List.of(),
                List.of(),
                List.of(),
                Check.NONE);
    }

    public Optional<Window> windowOf(TableId table) {
        int index =
                Collections.binarySearch(
                        windows,
                        new Window(table, 0, 0, List.of()),
                        Comparator.comparing(Window::table));
        return index < 0 ? Optional.empty() : Optional.of(windows.get(index));
    }

    public boolean wantsFullCopy(GroupId group) {
        return Collections.binarySearch(wantedFullCopies, group) >= 0;
    }

    /** Returns this status with one more finding, as its first. */
    public ArchiveStatus with(Finding finding) {
        List<Finding> all = new ArrayList<>(findings);
        if (all.size() >= FINDINGS_MAX) {
            all.removeFirst();
        }
        all.addFirst(finding);
        return new ArchiveStatus(
                epoch,
                token,
                state,
                lastError,
                manifest,
                windows,
                all,
                wantedFullCopies,
                check,
                spans);
    }

    public ArchiveStatus withoutWindows(String error) {
        return new ArchiveStatus(
                epoch,
                token,
                state,
                error,
                manifest,
                List.of(),
                findings,
                wantedFullCopies.subList(
                        0, Math.min(wantedFullCopies.size(), ArchiveCall.WANTED_FULL_COPIES_MAX)),
                check);
    }

    /** The archiver's relation to its epoch. */
    public enum State {
        /** It has not read the epoch's latest manifest yet. */
        @Tag(0)
        OPENING,
        /** The epoch has no manifest, or its latest has a known token. */
        @Tag(1)
        OPEN,
        /** The latest manifest has an unknown token, or cannot be used. The archiver is idle. */
        @Tag(2)
        FOREIGN
    }

    /**
     * The latest manifest.
     *
     * @param number zero if the epoch has none
     * @param storedBytes the size of its sorted runs
     */
    public record Manifest(
            long number,
            long publishedMillis,
            long sortedRuns,
            long storedBytes,
            List<CompactedUploads> compacted) {
        public static final Manifest NONE = new Manifest(0, 0, 0, 0, List.of());

        public Manifest {
            compacted = List.copyOf(compacted);
        }

        private List<Uploaded> incarnationsOf(NodeId node) {
            return compacted.stream()
                    .filter(each -> each.node().equals(node))
                    .findFirst()
                    .map(CompactedUploads::incarnations)
                    .orElse(List.of());
        }

        /** Returns how many of these log objects of a node are not compacted. */
        public long uncompacted(NodeId node, List<Uploaded> uploads) {
            List<Uploaded> incarnations = incarnationsOf(node);
            return uploads.stream()
                    .mapToLong(each ->
                            Math.max(
                                    0,
                                    each.sequence()
                                            - sequenceOf(each.incarnation(), incarnations)
                                                    .orElse(0L)))
                    .sum();
        }

        /** Returns whether the last of these log objects of a node is compacted. */
        public boolean hasCompacted(NodeId node, List<Uploaded> uploads) {
            List<Uploaded> incarnations = incarnationsOf(node);
            return uploads.reversed().stream()
                    .filter(last -> last.sequence() > 0)
                    .limit(1)
                    .allMatch(last ->
                            sequenceOf(last.incarnation(), incarnations).orElse(0L)
                                    >= last.sequence());
        }

        /**
         * Returns whether the manifest has log objects beyond a node's report, from a reported
         * incarnation or a later one. A report that shares no incarnation with the manifest proves
         * nothing, because the node's disk may have been replaced.
         */
        public boolean isAheadOf(NodeId node, List<Uploaded> reported) {
            boolean knowsEarlier = false;
            for (Uploaded incarnation : incarnationsOf(node)) {
                Optional<Long> sequence = sequenceOf(incarnation.incarnation(), reported);
                if (incarnation.sequence() > sequence.orElse(knowsEarlier ? 0 : Long.MAX_VALUE)) {
                    return true;
                }
                knowsEarlier |= sequence.isPresent();
            }
            return false;
        }

        private static Optional<Long> sequenceOf(long incarnation, List<Uploaded> incarnations) {
            return incarnations.stream()
                    .filter(each -> each.incarnation() == incarnation)
                    .findFirst()
                    .map(Uploaded::sequence);
        }
    }

    /** The compacted log objects of one node, by incarnation, in the order of its reports. */
    public record CompactedUploads(NodeId node, List<Uploaded> incarnations) {
        public CompactedUploads {
            incarnations = List.copyOf(incarnations);
        }
    }

    /** A table's recovery window. It includes both ends, and excludes the gaps. */
    public record Window(TableId table, long earliestMicros, long latestMicros, List<Gap> gaps) {
        public Window {
            gaps = List.copyOf(gaps);
        }

        public boolean contains(long micros) {
            return earliestMicros <= micros
                    && micros <= latestMicros
                    && gaps.stream().noneMatch(gap -> gap.contains(micros));
        }
    }

    /**
     * Points in time that cannot be restored.
     *
     * @param fromMicros the first of them
     * @param toMicros the first that can be restored again, or {@link #OPEN} until a full copy ends
     *     it
     */
    public record Gap(long fromMicros, long toMicros) {
        public static final long OPEN = Long.MAX_VALUE;

        public boolean contains(long micros) {
            return fromMicros <= micros && micros < toMicros;
        }
    }

    /**
     * Something that is wrong with the archive.
     *
     * @param group empty where the finding is not about one group
     * @param detail a sentence for operators that names the object or the LSNs
     * @param isOpen whether a full copy that ends it is still wanted
     */
    public record Finding(
            Kind kind, long foundMillis, Optional<GroupId> group, String detail, boolean isOpen) {
        public enum Kind {
            /** No replica has uploaded some entries of a group. */
            @Tag(0)
            HOLE,
            /** Two replicas have uploaded different entries for one LSN. */
            @Tag(1)
            COPIES_DIFFER,
            /** The object store lacks an object. */
            @Tag(2)
            OBJECT_MISSING,
            /** An object fails its checks, or does not belong where it lies. */
            @Tag(3)
            OBJECT_ALTERED,
            /** The scrub has found that the archive differs from replicas that agree. */
            @Tag(4)
            CONTRADICTED,
            /** A table does not fit into the archive's bound of size, and is given up. */
            @Tag(5)
            TOO_LARGE,
            /** The object store does not do what the archive relies on. No manifest holds this. */
            @Tag(value = 8, since = FeatureLevel.MANIFESTS_2)
            STORE_UNFIT,
            /** A wall clock was wrong, so the times of some writes are uncertain. */
            @Tag(6)
            LATE_WRITE,
            /** A copy of the cluster has an epoch in the same folder. It is never open. */
            @Tag(value = 7, since = FeatureLevel.MANIFESTS_2)
            COPY
        }
    }

    /**
     * The check that reads every object of the manifest.
     *
     * @param checkedMillis when the last complete check began, or zero if none has ended
     * @param servedRequest the last request for a check after which a complete one has run, or zero
     */
    public record Check(long checkedMillis, long servedRequest) {
        public static final Check NONE = new Check(0, 0);
    }
}
