package dev.stator.tools.canary;

import dev.stator.interchange.canary.Call;
import dev.stator.interchange.json.Json;
import java.io.StringWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;

/** A canary's results for one interval. */
public record CanaryReport(Instant from, Instant to, List<EndpointTally> endpoints) {
    private static final String ROW = "  %-22s %7s %7s %10s %9s %9s";

    public boolean passes() {
        return endpoints.stream().allMatch(tally -> tally.total().failed() == 0);
    }

    /**
     * @param byOperation whether each operation gets a row
     */
    public String asText(boolean byOperation) {
        List<String> lines = new ArrayList<>();
        for (EndpointTally tally : endpoints) {
            lines.add(tally.endpoint());
            lines.add(ROW.formatted("", "calls", "failed", "success", "p50 ms", "p99 ms"));
            for (Call call : byOperation ? Call.values() : new Call[0]) {
                lines.add(row(call.operation(), tally.of(call::equals)));
            }
            lines.add(row("reads", tally.of(Predicate.not(Call::writes))));
            lines.add(row("writes", tally.of(Call::writes)));
            tally.problems().forEach((problem, count) -> lines.add("  " + count + " x " + problem));
        }
        long calls = endpoints.stream().mapToLong(tally -> tally.total().calls()).sum();
        long failed = endpoints.stream().mapToLong(tally -> tally.total().failed()).sum();
        lines.add(
                passes()
                        ? "passed: %d calls from %s to %s".formatted(calls, from, to)
                        : "failed: %d of %d calls from %s to %s"
                                .formatted(failed, calls, from, to));
        return String.join(System.lineSeparator(), lines);
    }

    private static String row(String name, CallStats stats) {
        boolean hasLatency = stats.succeeded() > 0;
        return ROW.formatted(
                name,
                stats.calls(),
                stats.failed(),
                stats.calls() == 0 ? "-" : decimal(100 * (1 - stats.failedShare())) + " %",
                hasLatency ? decimal(stats.p50Millis()) : "-",
                hasLatency ? decimal(stats.p99Millis()) : "-");
    }

    private static String decimal(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }

    public String asJson() {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = Json.FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            out.writeStartObject();
            out.writeStringProperty("Status", passes() ? "PASSED" : "FAILED");
            out.writeNumberProperty("From", from.getEpochSecond());
            out.writeNumberProperty("To", to.getEpochSecond());
            out.writeArrayPropertyStart("Endpoints");
            endpoints.forEach(tally -> write(tally, out));
            out.writeEndArray();
            out.writeEndObject();
        }
        return text.toString();
    }

    private static void write(EndpointTally tally, JsonGenerator out) {
        out.writeStartObject();
        out.writeStringProperty("Endpoint", tally.endpoint());
        out.writeNumberProperty("WrongAnswers", tally.wrong());
        write("Reads", tally.of(Predicate.not(Call::writes)), out);
        write("Writes", tally.of(Call::writes), out);
        out.writeObjectPropertyStart("Operations");
        for (Call call : Call.values()) {
            write(call.operation(), tally.of(call::equals), out);
        }
        out.writeEndObject();
        out.writeObjectPropertyStart("Problems");
        tally.problems().forEach((problem, count) -> out.writeNumberProperty(problem, count));
        out.writeEndObject();
        out.writeEndObject();
    }

    /**
     * Writes statistics as a JSON member, with the names that the server's availability report
     * uses.
     */
    public static void write(String name, CallStats stats, JsonGenerator out) {
        out.writeObjectPropertyStart(name);
        out.writeNumberProperty("Requests", stats.calls());
        out.writeNumberProperty("Failed", stats.failed());
        if (stats.succeeded() > 0) {
            out.writeNumberProperty("P50Millis", stats.p50Millis());
            out.writeNumberProperty("P99Millis", stats.p99Millis());
        }
        out.writeEndObject();
    }
}
