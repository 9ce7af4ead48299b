package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What an answer of DescribeArchive says of the check of the archive's objects. */
record ScrubbedArchive(Json json, List<Json> findings) {
    /** The members of the answer that the scrub's JSON repeats. */
    private static final List<String> SHOWN = List.of("State", "Checked", "Checking", "Error");

    /** Returns empty if the cluster has no archive, or does not use it. */
    static Optional<ScrubbedArchive> of(String answer) {
        Json json = Json.parse(answer);
        return Set.of("NONE", "UNUSED").contains(json.member("State").text())
                ? Optional.empty()
                : Optional.of(new ScrubbedArchive(json, json.member("Findings").list()));
    }

    /** Drops the findings that are about other groups. */
    ScrubbedArchive about(Set<String> groups) {
        return new ScrubbedArchive(
                json,
                findings.stream()
                        .filter(finding -> {
                            String group = finding.member("Group").text();
                            return group.isEmpty() || groups.contains(group);
                        })
                        .toList());
    }

    /** Returns the time of the answer on the archivist's clock. */
    Instant now() {
        return Instant.parse(json.member("Now").text());
    }

    boolean isChecking() {
        return ScrubbedGroup.isTrue(json, "Checking");
    }

    /** Returns whether the archivist has its manifest, and the object store answers. */
    boolean works() {
        return json.member("State").text().equals("OPEN") && error().isEmpty();
    }

    private String error() {
        return json.member("Error").text();
    }

    boolean wasCheckedSince(Instant time) {
        return isSince(json.member("Checked"), time);
    }

    private static boolean isSince(Json member, Instant time) {
        return !member.text().isEmpty() && !Instant.parse(member.text()).isBefore(time);
    }

    /**
     * Counts the findings that are open or new. A contradiction is the late echo of a partition's
     * own finding, so it counts only while it is open.
     */
    long findingsSince(Instant time) {
        return findings.stream()
                .filter(finding ->
                        ScrubbedGroup.isTrue(finding, "Open")
                                || (isSince(finding.member("Found"), time)
                                        && !finding.member("Kind").text().equals("CONTRADICTED")))
                .count();
    }

    List<String> forPeople() {
        String checked = json.member("Checked").text();
        List<String> lines = new ArrayList<>();
        lines.add(
                "objects of the archive: %s%s"
                        .formatted(
                                checked.isEmpty() ? "not checked yet" : "checked " + checked,
                                error().isEmpty() ? "" : "; the archivist fails: " + error()));
        findings.forEach(finding -> lines.add("  " + ArchiveTable.finding(finding)));
        return lines;
    }

    Json asJson() {
        List<Json.Member> members = new ArrayList<>();
        SHOWN.stream()
                .filter(name -> !json.member(name).text().isEmpty())
                .forEach(name -> members.add(new Json.Member(name, json.member(name))));
        members.add(new Json.Member("Findings", new Json.Arr(findings)));
        return new Json.Obj(members);
    }
}
