package dev.stator.model.admin;

import dev.stator.generator.Default;
import dev.stator.generator.Inline;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/** The call about the scrub. */
public sealed interface ScrubCall<A> extends OperatorCall<A> {
    /**
     * @param passesAfter the groups that are to be scrubbed now, with the number that the pass must
     *     exceed
     * @param checkFiles whether the nodes are to check their own files now
     */
    record ListScrubs(
            Optional<String> startAfter,
            @Default("{}") SequencedMap<String, Long> passesAfter,
            @Default("false") boolean checkFiles)
            implements ScrubCall<Scrubs> {
        public static final int PASSES_MAX = 1_000;
    }

    /**
     * The scrubs of one page of groups, as their nodes have reported them during this call.
     *
     * @param on whether a node has reported that the feature level of the scrub is in force
     */
    record Scrubs(
            boolean on,
            List<ScrubbedGroup> groups,
            List<ScrubbedNode> nodes,
            Optional<String> lastGroup) {}

    /**
     * @param status the newest one; empty if no replica has answered
     */
    record ScrubbedGroup(
            String group, String table, boolean answers, @Inline Optional<ScrubStatus> status) {
        public Optional<Pass> lastPass() {
            return status.flatMap(ScrubStatus::lastPass);
        }

        public Optional<Pass> runningPass() {
            return status.flatMap(ScrubStatus::runningPass);
        }

        /** Returns the number of the last pass that has ended; zero before the first. */
        public long endedPass() {
            return lastPass().map(Pass::number).orElse(0L);
        }

        /** Returns the number of the last pass that was begun; zero before the first. */
        public long begunPass() {
            return Math.max(endedPass(), runningPass().map(Pass::number).orElse(0L));
        }

        public List<Difference> findings() {
            return status.map(ScrubStatus::findings).orElse(List.of());
        }
    }

    record ScrubStatus(
            Optional<Instant> verified,
            long ageSeconds,
            boolean overdue,
            Optional<Pass> lastPass,
            Optional<Pass> runningPass,
            List<Difference> findings) {}

    /** What a pass has compared, and what it has left out. Passes are numbered from 1. */
    record Pass(
            long number,
            Optional<Instant> began,
            long bytes,
            boolean complete,
            List<String> copies,
            List<String> missed,
            long indexes,
            long missedIndexes,
            String archive) {}

    /**
     * @param key the first one that differs, in hexadecimal digits
     */
    record Difference(
            String kind,
            boolean open,
            Optional<String> node,
            long pass,
            Instant found,
            long rows,
            String key) {}

    /**
     * @param files empty if the node has not answered
     */
    record ScrubbedNode(String node, boolean answers, @Inline Optional<FileCheck> files) {
        public List<String> damagedFiles() {
            return files.map(FileCheck::damagedFiles).orElse(List.of());
        }
    }

    record FileCheck(Optional<Instant> checked, boolean checking, List<String> damagedFiles) {}
}
