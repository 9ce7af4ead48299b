package dev.stator.tools.upgrade;

import dev.stator.interchange.canary.Call;
import dev.stator.interchange.json.Json;
import dev.stator.model.admin.MonitorCall.MeasuredNode;
import dev.stator.model.admin.MonitorCall.Tally;
import dev.stator.tools.canary.CallStats;
import dev.stator.tools.canary.CanaryReport;
import dev.stator.tools.canary.EndpointTally;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import tools.jackson.core.JsonGenerator;

/** The call statistics of one check, each under a name such as "reads at node alpha". */
public final class StatsSample {
    private static final String OF_CANARY = " of the canary at ";

    private final Map<String, CallStats> stats = new LinkedHashMap<>();

    Map<String, CallStats> stats() {
        return stats;
    }

    /**
     * Returns the statistics of that name. For a canary's endpoint that is missing, it returns
     * those of the slowest one.
     */
    Optional<CallStats> comparable(String subject) {
        int at = subject.indexOf(OF_CANARY);
        if (at < 0 || stats.containsKey(subject)) {
            return Optional.ofNullable(stats.get(subject));
        }
        return stats.entrySet().stream()
                .filter(each -> each.getKey().startsWith(subject.substring(0, at) + OF_CANARY))
                .map(Map.Entry::getValue)
                .max(Comparator.comparingDouble(CallStats::p50Millis));
    }

    public void addCanary(EndpointTally tally) {
        String where = OF_CANARY + tally.endpoint();
        stats.put("reads" + where, tally.of(Predicate.not(Call::writes)));
        stats.put("writes" + where, tally.of(Call::writes));
    }

    /** Adds what nodes have measured of their clients' requests. */
    public void addNodes(List<MeasuredNode> nodes) {
        for (MeasuredNode node : nodes) {
            if (node.asked().answer().equals("ANSWERED")) {
                String where = " at node " + node.asked().name();
                stats.put("reads" + where, statsOf(node.tallies().reads()));
                stats.put("writes" + where, statsOf(node.tallies().writes()));
            }
        }
    }

    private static CallStats statsOf(Tally tally) {
        return tally.quality()
                .map(quality ->
                        new CallStats(
                                tally.requests(),
                                tally.failed(),
                                quality.p50Millis(),
                                quality.p99Millis()))
                .orElse(new CallStats(0, 0, 0, 0));
    }

    /** Returns whether the sample has this node's own statistics. */
    public boolean hasNode(String name) {
        return stats.containsKey("reads at node " + name);
    }

    /**
     * Reads what {@link #write} has written.
     *
     * @throws NumberFormatException if it is something else
     */
    static StatsSample of(Json written) {
        if (!(written instanceof Json.Obj(List<Json.Member> members))) {
            throw new NumberFormatException("figures are missing");
        }
        StatsSample sample = new StatsSample();
        members.forEach(member -> sample.stats.put(member.name(), stored(member.value())));
        return sample;
    }

    private static CallStats stored(Json json) {
        return new CallStats(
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
        stats.forEach((subject, each) -> CanaryReport.write(subject, each, out));
        out.writeEndObject();
    }
}
