package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import dev.stator.model.admin.ScrubCall.FileCheck;
import dev.stator.model.admin.ScrubCall.Pass;
import dev.stator.model.admin.ScrubCall.ScrubbedGroup;
import dev.stator.model.admin.ScrubCall.ScrubbedNode;
import io.netty.util.collection.LongObjectHashMap;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Tracks the scrub of {@code stator admin scrub --now} across repeated listings.
 *
 * <p>A pass that was already running may have missed recent damage. So only a pass counts that
 * began after its group was first listed, and each listing requests the passes that are still
 * missing. The scrub is done when every group has ended such a pass, and the checks of the nodes'
 * files and the archive's objects are over.
 */
public final class ScrubTracker {
    /** The number of each group's last pass when it was first listed. */
    private final LongObjectHashMap<Long> before = new LongObjectHashMap<>();

    /** The nodes that have answered a request to check their files. */
    private final Set<String> checking = new HashSet<>();

    private final ArchiveCheckTracker objects = new ArchiveCheckTracker();
    private ScrubTable last;
    private GroupCounts counts = new GroupCounts();
    private boolean asksForFiles;

    /** The outcome, the worst last. */
    public enum ScrubOutcome {
        EQUAL,
        NOT_VERIFIED,
        FINDINGS
    }

    /** What the groups of one listing add up to. */
    public static final class GroupCounts {
        private long groups;
        private long unfinished;
        private long notVerified;
        private long withFindings;

        /** A hash of the positions of the unfinished passes. It changes when one advances. */
        private long progress;

        /** For each page, the groups that have answered once and lack their pass. */
        private final List<long[]> awaited = new ArrayList<>();
    }

    /**
     * @param first a listing from before the request
     * @param checksFiles whether the nodes are to check their own files too
     */
    public ScrubTracker(ScrubTable first, boolean checksFiles) {
        this.last = first;
        this.asksForFiles = checksFiles;
    }

    /** Returns the groups that still lack their pass, with the number that it must exceed. */
    public Iterator<Map.Entry<String, Long>> awaited() {
        return counts.awaited.stream()
                .flatMapToLong(Arrays::stream)
                .mapToObj(group -> Map.entry(Long.toUnsignedString(group), before.get(group)))
                .iterator();
    }

    /** Counts a page of the current listing. */
    public void count(List<ScrubbedGroup> page, GroupCounts into) {
        LongStream.Builder awaited = LongStream.builder();
        for (ScrubbedGroup group : page) {
            long id = Long.parseUnsignedLong(group.group());
            if (group.answers()) {
                before.putIfAbsent(id, group.begunPass());
            }
            long passBefore = before.getOrDefault(id, Long.MAX_VALUE);
            boolean hasEnded = group.endedPass() > passBefore;
            into.groups++;
            if (!hasEnded) {
                into.unfinished++;
                into.progress =
                        31 * (31 * into.progress + group.begunPass() + 1)
                                + group.runningPass().map(Pass::bytes).orElse(0L);
                if (before.containsKey(id)) {
                    awaited.add(id);
                }
            }
            if (!hasEnded || group.lastPass().filter(Pass::complete).isEmpty()) {
                into.notVerified++;
            }
            if (group.findings().stream()
                    .anyMatch(each -> each.open() || each.pass() > passBefore)) {
                into.withFindings++;
            }
        }
        into.awaited.add(awaited.build().toArray());
    }

    public boolean asksForFiles() {
        return asksForFiles;
    }

    /** Returns whether the archiver is to be asked for a check of its objects. */
    public boolean asksForObjects() {
        return objects.needsRequest();
    }

    /**
     * Applies the listing that answered the current requests, and returns whether there was
     * progress.
     */
    public boolean update(ScrubTable listing, GroupCounts counted) {
        boolean hasMoved = counted.progress != counts.progress;
        last = listing;
        counts = counted;
        List<ScrubbedNode> answering =
                listing.nodes().stream().filter(ScrubbedNode::answers).toList();
        if (asksForFiles) {
            answering.forEach(node -> checking.add(node.node()));
        }
        // A node may have missed the request, or have restarted since.
        asksForFiles =
                answering.stream()
                        .anyMatch(node ->
                                !checking.contains(node.node())
                                        || (!isChecking(node)
                                                && node.files()
                                                        .flatMap(FileCheck::checked)
                                                        .isEmpty()));
        return objects.update(listing.archive())
                || hasMoved
                || answering.stream().anyMatch(ScrubTracker::isChecking);
    }

    private static boolean isChecking(ScrubbedNode node) {
        return node.files().filter(FileCheck::checking).isPresent();
    }

    public boolean isDone() {
        return !asksForFiles
                && objects.isDone()
                && counts.unfinished == 0
                && last.nodes().stream().noneMatch(ScrubTracker::isChecking);
    }

    private long damagedFiles() {
        return last.nodes().stream().mapToLong(node -> node.damagedFiles().size()).sum();
    }

    public ScrubOutcome outcome() {
        if (counts.withFindings + damagedFiles() + objects.findings() + last.lost() > 0) {
            return ScrubOutcome.FINDINGS;
        }
        return counts.notVerified == 0 && isDone() && objects.isVerified()
                ? ScrubOutcome.EQUAL
                : ScrubOutcome.NOT_VERIFIED;
    }

    public void print(PrintStream out) throws IOException {
        if (last.isJson()) {
            last.printJson(
                    List.of(new Json.Member("Status", new Json.Text(outcome().name()))), out);
            return;
        }
        String all = Problem.counted(counts.groups, "partition");
        String verdict =
                switch (outcome()) {
                    case EQUAL -> "equal: all copies of " + all;
                    case NOT_VERIFIED ->
                            "not verified: %d of %s%s"
                                    .formatted(
                                            counts.notVerified,
                                            all,
                                            objects.isVerified()
                                                    ? ""
                                                    : ", and the archive's objects");
                    case FINDINGS ->
                            "findings: in %d of %s, %s%s; %d not verified"
                                    .formatted(
                                            counts.withFindings,
                                            all,
                                            Problem.counted(damagedFiles(), "damaged file"),
                                            objects.findings() == 0
                                                    ? ""
                                                    : ", %d in the archive"
                                                            .formatted(objects.findings()),
                                            counts.notVerified);
                };
        last.printText(objects.result(), out);
        out.println(
                verdict
                        + (last.lost() == 0
                                ? ""
                                : "; lost backups and recovery windows: " + last.lost()));
    }
}
