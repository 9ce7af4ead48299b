package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import dev.stator.model.admin.ScrubCall.FileCheck;
import dev.stator.model.admin.ScrubCall.Pass;
import dev.stator.model.admin.ScrubCall.ScrubbedGroup;
import dev.stator.model.admin.ScrubCall.ScrubbedNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Follows the passes that an operator has asked for. Only a pass counts that began after its group
 * was first listed.
 */
public final class WantedScrub {
    /** The number of each group's last pass when it was first listed. */
    private final Map<String, Long> before = new HashMap<>();

    /** The nodes that have answered a request to check their files. */
    private final Set<String> checking = new HashSet<>();

    private final WantedCheck objects = new WantedCheck();
    private ScrubTable last = new ScrubTable();
    private boolean asksForFiles;

    /** The outcome, the worst last. */
    public enum Outcome {
        EQUAL,
        NOT_VERIFIED,
        FINDINGS
    }

    /**
     * @param checksFiles whether the nodes are to check their own files too
     */
    public WantedScrub(boolean checksFiles) {
        this.asksForFiles = checksFiles;
    }

    /** Returns the groups that still lack their pass, with the number that it must exceed. */
    public SequencedMap<String, Long> awaited() {
        SequencedMap<String, Long> awaited = new LinkedHashMap<>();
        last.groups().stream()
                .filter(group -> before.containsKey(group.group()) && !hasEnded(group))
                .forEach(group -> awaited.put(group.group(), before.get(group.group())));
        return awaited;
    }

    public boolean asksForFiles() {
        return asksForFiles;
    }

    /** Returns whether the archivist is to be asked for a check of its objects. */
    public boolean asksForObjects() {
        return objects.asks();
    }

    /**
     * Takes the listing that has answered the present wishes, and returns whether anything has
     * moved.
     */
    public boolean take(ScrubTable listing) {
        List<Long> progressBefore = progress();
        last = listing;
        listing.groups().stream()
                .filter(ScrubbedGroup::answers)
                .forEach(group -> before.putIfAbsent(group.group(), group.begunPass()));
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
        return objects.take(listing.archive())
                || !progress().equals(progressBefore)
                || answering.stream().anyMatch(WantedScrub::isChecking);
    }

    private static boolean isChecking(ScrubbedNode node) {
        return node.files().filter(FileCheck::checking).isPresent();
    }

    private List<Long> progress() {
        return last.groups().stream()
                .filter(group -> !hasEnded(group))
                .flatMap(group ->
                        Stream.of(
                                group.begunPass(), group.runningPass().map(Pass::bytes).orElse(0L)))
                .toList();
    }

    private boolean hasEnded(ScrubbedGroup group) {
        return group.endedPass() > passBefore(group);
    }

    private long passBefore(ScrubbedGroup group) {
        return before.getOrDefault(group.group(), Long.MAX_VALUE);
    }

    public boolean isDone() {
        return !asksForFiles
                && objects.isDone()
                && last.groups().stream().allMatch(this::hasEnded)
                && last.nodes().stream().noneMatch(WantedScrub::isChecking);
    }

    private long withFindings() {
        return last.groups().stream()
                .filter(group ->
                        group.findings().stream()
                                .anyMatch(finding ->
                                        finding.open() || finding.pass() > passBefore(group)))
                .count();
    }

    private long damagedFiles() {
        return last.nodes().stream().mapToLong(node -> node.damagedFiles().size()).sum();
    }

    private long notVerified() {
        return last.groups().stream()
                .filter(group ->
                        !hasEnded(group) || group.lastPass().filter(Pass::complete).isEmpty())
                .count();
    }

    public Outcome outcome() {
        if (withFindings() + damagedFiles() + objects.findings() + last.lost() > 0) {
            return Outcome.FINDINGS;
        }
        return notVerified() == 0 && isDone() && objects.isVerified()
                ? Outcome.EQUAL
                : Outcome.NOT_VERIFIED;
    }

    public String forPeople() {
        String all = Problem.counted(last.groups().size(), "partition");
        String verdict =
                switch (outcome()) {
                    case EQUAL -> "equal: all copies of " + all;
                    case NOT_VERIFIED ->
                            "not verified: %d of %s%s"
                                    .formatted(
                                            notVerified(),
                                            all,
                                            objects.isVerified()
                                                    ? ""
                                                    : ", and the archive's objects");
                    case FINDINGS ->
                            "findings: in %d of %s, %s%s; %d not verified"
                                    .formatted(
                                            withFindings(),
                                            all,
                                            Problem.counted(damagedFiles(), "damaged file"),
                                            objects.findings() == 0
                                                    ? ""
                                                    : ", %d in the archive"
                                                            .formatted(objects.findings()),
                                            notVerified());
                };
        return last.forPeople(objects.result())
                + System.lineSeparator()
                + verdict
                + (last.lost() == 0 ? "" : "; lost backups and recovery windows: " + last.lost());
    }

    public String asJson() {
        return last.asJson(List.of(new Json.Member("Status", new Json.Text(outcome().name()))));
    }
}
