package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import dev.stator.tools.report.Problem.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** What the answer of DescribeArchive means for the health of a cluster. */
final class ArchiveHealth {
    /** The latest restorable time is promised to be no older. */
    private static final long LAG_SECONDS_MAX = 300;

    /** For so long a new epoch is named in the healthy line. */
    private static final Duration EPOCH_IS_NEWS = Duration.ofDays(1);

    /** The finding is repeated daily while the copy writes, and an idle copy writes hourly. */
    private static final Duration COPY_IS_NEWS = Duration.ofHours(26);

    private final Json archive;

    ArchiveHealth(String answer) {
        archive = Json.parse(answer);
    }

    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>(new LossTable(archive).problems());
        List<Json> open =
                archive.member("Findings").list().stream()
                        .filter(finding -> ScrubbedGroup.isTrue(finding, "Open"))
                        .toList();
        if (!open.isEmpty()) {
            String more = open.size() > 1 ? ", and " + (open.size() - 1) + " more" : "";

            Kind kind =
                    text(open.getFirst(), "Kind").equals("TOO_LARGE")
                            ? Kind.ARCHIVE_FULL
                            : Kind.ARCHIVE_FINDING;
            problems.add(new Problem(kind, "", text(open.getFirst(), "Detail") + more));
        }
        if (!text(archive, "Error").isEmpty()) {
            problems.add(new Problem(Kind.ARCHIVIST_FAILS, "", text(archive, "Error")));
        }
        for (Json node : archive.member("Nodes").list()) {
            if (!text(node, "Error").isEmpty()) {
                problems.add(
                        new Problem(Kind.UPLOAD_FAILS, text(node, "Node"), text(node, "Error")));
            }
        }
        if (lagSeconds().orElse(0) > LAG_SECONDS_MAX) {
            problems.add(new Problem(Kind.ARCHIVE_BEHIND, "", lag()));
        }
        return problems;
    }

    /** Returns the age of the oldest latest restorable time; empty while no table has a window. */
    OptionalLong lagSeconds() {
        return archive.member("Tables").list().stream()
                .filter(table -> !text(table, "Latest").isEmpty())
                .mapToLong(table -> ScrubbedGroup.number(table, "LagSeconds"))
                .max();
    }

    /** Returns the end of a healthy cluster's line. */
    String summary() {
        if (isMissing()) {
            return "; no archive: nothing can be backed up or restored";
        }
        String summary = lagSeconds().isEmpty() ? "" : "; archive: " + lag();
        long gaps =
                archive.member("Tables").list().stream()
                        .mapToLong(table -> table.member("Gaps").list().size())
                        .sum();
        if (gaps > 0) {
            summary += "; gaps in the archive's windows: " + gaps;
        }
        if (text(archive, "State").equals("OPENING")) {
            summary += "; the archive is not read yet";
        }
        summary += new LossTable(archive).summary();
        summary += copy();
        if (text(archive, "EpochCause").isEmpty()) {
            return summary;
        }
        Instant began = Instant.parse(text(archive, "EpochBegan"));
        return began.plus(EPOCH_IS_NEWS).isBefore(Instant.parse(text(archive, "Now")))
                ? summary
                : summary
                        + "; the archive began a new epoch at "
                        + began
                        + ", and left the one before: "
                        + text(archive, "EpochCause");
    }

    boolean isMissing() {
        return text(archive, "State").equals("NONE");
    }

    private String copy() {
        return archive.member("Findings").list().reversed().stream()
                .filter(finding -> text(finding, "Kind").equals("COPY"))
                .filter(finding ->
                        Instant.parse(text(finding, "Found"))
                                .plus(COPY_IS_NEWS)
                                .isAfter(Instant.parse(text(archive, "Now"))))
                .findFirst()
                .map(finding -> "; " + text(finding, "Detail"))
                .orElse("");
    }

    private String lag() {
        return "restorable up to %s ago".formatted(ScrubbedGroup.age(lagSeconds().orElseThrow()));
    }

    private static String text(Json object, String member) {
        return object.member(member).text();
    }
}
