package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import dev.stator.interchange.json.OperatorCallJson;
import dev.stator.model.admin.ArchiveCall.Archive;
import dev.stator.model.admin.ArchiveCall.ArchiveFinding;
import dev.stator.model.admin.ArchiveCall.ArchiveState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The state of the check of the archive's objects, from a response of DescribeArchive. */
record ScrubbedArchive(Archive archive, List<ArchiveFinding> findings) {
    /** The members of the answer that the scrub's JSON repeats. */
    private static final List<String> SHOWN = List.of("State", "Checked", "Checking", "Error");

    /** Returns empty if the cluster has no archive, or does not use it. */
    static Optional<ScrubbedArchive> of(Archive archive) {
        return switch (archive.state()) {
            case NONE, UNUSED -> Optional.empty();
            case OPENING, OPEN -> Optional.of(new ScrubbedArchive(archive, archive.findings()));
        };
    }

    /** Drops the findings that are about other groups. */
    ScrubbedArchive about(Set<String> groups) {
        return new ScrubbedArchive(
                archive,
                findings.stream()
                        .filter(finding -> finding.group().stream().allMatch(groups::contains))
                        .toList());
    }

    /** Returns the time of the answer on the archiver's clock. */
    Instant now() {
        return archive.now().orElseThrow();
    }

    boolean isChecking() {
        return archive.checking();
    }

    /** Returns whether the archiver has its manifest, and the object store answers. */
    boolean works() {
        return archive.state() == ArchiveState.OPEN && archive.error().isEmpty();
    }

    boolean wasCheckedSince(Instant time) {
        return archive.checked().filter(checked -> !checked.isBefore(time)).isPresent();
    }

    /**
     * Keeps the findings that are open or new. A contradiction is a delayed duplicate of a
     * partition's own finding, so it counts only while it is open.
     */
    ScrubbedArchive since(Instant time) {
        return new ScrubbedArchive(
                archive,
                findings.stream()
                        .filter(finding ->
                                finding.open()
                                        || (!finding.found().isBefore(time)
                                                && !finding.kind().equals("CONTRADICTED")))
                        .toList());
    }

    List<String> asText() {
        List<String> lines = new ArrayList<>();
        lines.add(
                "objects of the archive: "
                        + archive.checked().map(time -> "checked " + time).orElse("not checked yet")
                        + archive.error()
                                .map(error -> "; the archiver fails: " + error)
                                .orElse(""));
        findings.forEach(finding -> lines.add("  " + ArchiveTable.finding(finding)));
        return lines;
    }

    Json asJson() {
        Json all = OperatorCallJson.write(archive);
        List<Json.Member> members = new ArrayList<>();
        SHOWN.stream()
                .filter(name -> all.member(name).isPresent())
                .forEach(name -> members.add(new Json.Member(name, all.member(name))));
        members.add(
                new Json.Member(
                        "Findings",
                        new Json.Arr(
                                findings.stream().<Json>map(OperatorCallJson::write).toList())));
        return new Json.Obj(members);
    }
}
