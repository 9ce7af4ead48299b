package dev.stator.tools.upgrade;

import dev.stator.interchange.DisplayText;
import dev.stator.interchange.json.Json;
import dev.stator.interchange.json.OperatorCallJson;
import dev.stator.model.admin.NodeCall.Nodes;
import dev.stator.tools.report.LevelLines;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;

/**
 * The result of a check.
 *
 * @param summary what the first line says after the verdict
 * @param reasons why the verdict is not {@code GO}
 * @param notes what was not checked, and what the figures were compared with
 * @param nodes with their builds; empty unless the cluster is healthy
 */
public record UpgradeResult(
        Verdict verdict,
        String summary,
        List<String> reasons,
        List<String> notes,
        StatsSample sample,
        Optional<Nodes> nodes) {
    private static final int LINE_CHARS_MAX = 500;

    public enum Verdict {
        GO,
        WAIT,
        STOP
    }

    public static UpgradeResult waitFor(List<String> reasons) {
        return new UpgradeResult(
                Verdict.WAIT,
                "the cluster cannot spare a node now",
                reasons,
                List.of(),
                new StatsSample(),
                Optional.empty());
    }

    /**
     * Returns the result of a check that has found the cluster healthy.
     *
     * @param failures of the canary
     * @param regressions of errors or latency
     */
    public static UpgradeResult of(
            List<String> failures,
            List<String> regressions,
            List<String> notes,
            StatsSample sample) {
        List<String> reasons = Stream.concat(failures.stream(), regressions.stream()).toList();
        if (reasons.isEmpty()) {
            return new UpgradeResult(
                    Verdict.GO,
                    "the next node may be restarted",
                    reasons,
                    notes,
                    sample,
                    Optional.empty());
        }
        String summary = failures.isEmpty() ? "errors or latency have risen" : "the canary fails";
        if (!failures.isEmpty() && failures.stream().allMatch(it -> it.contains("AccessDenied"))) {
            summary = "the key lacks rights that the canary needs on the tables stator-canary-*";
        }
        return new UpgradeResult(Verdict.STOP, summary, reasons, notes, sample, Optional.empty());
    }

    public UpgradeResult with(Nodes listed) {
        return new UpgradeResult(verdict, summary, reasons, notes, sample, Optional.of(listed));
    }

    private Optional<String> warning() {
        return nodes.map(LevelLines::new).flatMap(LevelLines::warning);
    }

    public String asText() {
        List<String> lines = new ArrayList<>();
        lines.add(verdict.name().toLowerCase(Locale.ROOT) + ": " + summary);
        reasons.forEach(reason -> lines.add("  " + DisplayText.text(reason, LINE_CHARS_MAX)));
        warning().ifPresent(warning -> lines.add("warning: " + warning));
        nodes.ifPresent(listed ->
                new LevelLines(listed).lines().forEach(line -> lines.add("note: " + line)));
        notes.forEach(note -> lines.add("note: " + DisplayText.text(note, LINE_CHARS_MAX)));
        return String.join(System.lineSeparator(), lines);
    }

    public String asJson() {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = Json.FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            out.writeStartObject();
            out.writeStringProperty("Verdict", verdict.name());
            out.writeArrayPropertyStart("Reasons");
            reasons.forEach(out::writeString);
            out.writeEndArray();
            out.writeArrayPropertyStart("Notes");
            notes.forEach(out::writeString);
            out.writeEndArray();
            warning().ifPresent(warning -> out.writeStringProperty("Warning", warning));
            nodes.ifPresent(listed ->
                    out.writeName("Cluster")
                            .writeRawValue(OperatorCallJson.write(listed).serialize()));
            sample.write("Figures", out);
            out.writeEndObject();
        }
        return text.toString();
    }
}
