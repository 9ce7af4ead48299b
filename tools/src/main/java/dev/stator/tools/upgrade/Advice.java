package dev.stator.tools.upgrade;

import dev.stator.interchange.Shown;
import dev.stator.interchange.json.Json;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;

/**
 * The result of a check.
 *
 * @param reasons why the verdict is not {@code GO}
 * @param notes what was not checked, and what the figures were compared with
 */
public record Advice(Verdict verdict, List<String> reasons, List<String> notes, Reading reading) {
    private static final int LINE_CHARS_MAX = 500;

    public enum Verdict {
        GO("go: the next node may be restarted"),
        WAIT("wait: the cluster cannot spare a node now"),
        STOP("stop: errors or latency have risen");

        private final String line;

        Verdict(String line) {
            this.line = line;
        }
    }

    public static Advice waitFor(List<String> reasons) {
        return new Advice(Verdict.WAIT, reasons, List.of(), new Reading());
    }

    public String forPeople() {
        List<String> lines = new ArrayList<>(List.of(verdict.line));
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
