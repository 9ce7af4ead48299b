package dev.stator.tools.upgrade;

import dev.stator.interchange.canary.Call;
import dev.stator.interchange.json.Json;
import dev.stator.model.admin.WatchCall.MeasuredNode;
import dev.stator.model.admin.WatchCall.Tally;
import dev.stator.tools.canary.CanaryReport;
import dev.stator.tools.canary.EndpointTally;
import dev.stator.tools.canary.Figures;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import tools.jackson.core.JsonGenerator;

/** The figures of one check, each under a name such as "reads at node alpha". */
public final class Reading {
    private static final String OF_CANARY = " of the canary at ";

    private final Map<String, Figures> figures = new LinkedHashMap<>();

    Map<String, Figures> figures() {
        return figures;
    }

    /** Returns the figures of that name. The slowest endpoint stands in for one that is missing. */
    Optional<Figures> comparable(String subject) {
        int at = subject.indexOf(OF_CANARY);
        if (at < 0 || figures.containsKey(subject)) {
            return Optional.ofNullable(figures.get(subject));
        }
        return figures.entrySet().stream()
                .filter(each -> each.getKey().startsWith(subject.substring(0, at) + OF_CANARY))
                .map(Map.Entry::getValue)
                .max(Comparator.comparingDouble(Figures::p50Millis));
    }

    public void addCanary(EndpointTally tally) {
        String where = OF_CANARY + tally.endpoint();
        figures.put("reads" + where, tally.of(Predicate.not(Call::writes)));
        figures.put("writes" + where, tally.of(Call::writes));
    }

    /** Adds what nodes have measured of their clients' requests. */
    public void addNodes(List<MeasuredNode> nodes) {
        for (MeasuredNode node : nodes) {
            if (node.asked().answer().equals("ANSWERED")) {
                String where = " at node " + node.asked().name();
                figures.put("reads" + where, figuresOf(node.tallies().reads()));
                figures.put("writes" + where, figuresOf(node.tallies().writes()));
            }
        }
    }

    private static Figures figuresOf(Tally tally) {
        return tally.quality()
                .map(told ->
                        new Figures(
                                tally.requests(),
                                tally.failed(),
                                told.p50Millis(),
                                told.p99Millis()))
                .orElse(new Figures(0, 0, 0, 0));
    }

    /** Returns whether the node's own measure is part of it. */
    public boolean hasNode(String name) {
        return figures.containsKey("reads at node " + name);
    }

    /**
     * Reads what {@link #write} has written.
     *
     * @throws NumberFormatException if it is something else
     */
    static Reading of(Json written) {
        if (!(written instanceof Json.Obj(List<Json.Member> members))) {
            throw new NumberFormatException("figures are missing");
        }
        Reading reading = new Reading();
        members.forEach(member -> reading.figures.put(member.name(), stored(member.value())));
        return reading;
    }

    private static Figures stored(Json json) {
        return new Figures(
                (long) number(json, "Requests"),
                (long) number(json, "Failed"),
                number(json, "P50Millis"),
                number(json, "P99Millis"));
    }

    private static double number(Json json, String name) {
        String text = json.member(name).text();
        return text.isEmpty() ? 0 : Double.parseDouble(text);
    }

    void write(String name, JsonGenerator out) {
        out.writeObjectPropertyStart(name);
        figures.forEach((subject, each) -> CanaryReport.write(subject, each, out));
        out.writeEndObject();
    }
}
