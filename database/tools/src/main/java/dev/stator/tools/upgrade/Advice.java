package dev.stator.tools.upgrade;

import dev.stator.interchange.Shown;
import dev.stator.interchange.json.Json;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;

/**
 * The result of a check.
 *
 * @param summary what the first line says after the verdict
 * @param reasons why the verdict is not {@code GO}
 * @param notes what was not checked, and what the figures were compared with
 */
public record Advice(
        Verdict verdict,
        String summary,
        List<String> reasons,
        List<String> notes,
        Reading reading) {
    private static final int LINE_CHARS_MAX = 500;

    public enum Verdict {
        GO,
        WAIT,
        STOP
    }

    public static Advice waitFor(List<String> reasons) {
        return new Advice(
                Verdict.WAIT,
                "the cluster cannot spare a node now",
                reasons,
                List.of(),
                new Reading());
    }

    /**
     * Returns the result of a check that has found the cluster healthy.
     *
     * @param failures of the canary
     * @param rises of errors or latency
     */
    public static Advice of(
            List<String> failures, List<String> rises, List<String> notes, Reading reading) {
        List<String> reasons = Stream.concat(failures.stream(), rises.stream()).toList();
        if (reasons.isEmpty()) {
            return new Advice(
                    Verdict.GO, "the next node may be restarted", reasons, notes, reading);
        }
        String summary = failures.isEmpty() ? "errors or latency have risen" : "the canary fails";
        if (!failures.isEmpty() && failures.stream().allMatch(it -> it.contains("AccessDenied"))) {
            summary = "the key lacks rights that the canary needs on the tables stator-canary-*";
        }
        return new Advice(Verdict.STOP, summary, reasons, notes, reading);
    }

    public String forPeople() {
        List<String> lines = new ArrayList<>();
        lines.add(verdict.name().toLowerCase(Locale.ROOT) + ": " + summary);
        reasons.forEach(reason -> lines.add("  " + Shown.text(reason, LINE_CHARS_MAX)));
        notes.forEach(note -> lines.add("note: " + Shown.text(note, LINE_CHARS_MAX)));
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
            reading.write("Figures", out);
            out.writeEndObject();
        }
        return text.toString();
    }
}
