package dev.stator.router.metering;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.table.Insights;
import dev.stator.protocol.throttling.Consumption;
import dev.stator.protocol.throttling.Consumption.HotKey;
import dev.stator.protocol.throttling.Consumption.KeyRanking;
import dev.stator.protocol.throttling.Consumption.KeyText;
import dev.stator.protocol.throttling.Consumption.Measure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The counts of one resource over an interval. Requests count for the table, not its indexes. */
public final class MeterReading {
    private final MeteredResource resource;
    private final UnitCounts units = new UnitCounts();
    private final Map<Operation, OperationCounts> requests = new EnumMap<>(Operation.class);
    private final Map<Measure, KeySketch<KeyText>> keys = new EnumMap<>(Measure.class);
    private Optional<Insights.Mode> insights = Optional.empty();
    private long failedConditions;
    private long conflicts;

    MeterReading(MeteredResource resource) {
        this.resource = resource;
    }

    /** Converts another process's report into a reading. */
    public static MeterReading of(Consumption reported) {
        MeterReading reading =
                new MeterReading(
                        new MeteredResource(
                                reported.accountId(), reported.table(), reported.index()));
        reading.units.addReport(Access.READ, reported.reads());
        reading.units.addReport(Access.WRITE, reported.writes());
        reading.insights = reported.insights();
        for (KeyRanking ranking : reported.rankings()) {
            KeySketch<KeyText> sketch = new KeySketch<>(ranking.floor());
            ranking.keys().forEach(hot -> sketch.restore(hot.key(), hot.count(), hot.error()));
            reading.keys.put(ranking.measure(), sketch);
        }
        return reading;
    }

    /** Returns the units, and at most {@code keysMax} keys of each ranking. */
    Consumption toReport(int keysMax) {
        List<KeyRanking> rankings = new ArrayList<>();
        keys.forEach((measure, sketch) -> {
            List<HotKey> highest = new ArrayList<>();
            double floor = sketch.floor();
            for (KeySketch.Counter<KeyText> entry : sketch.entries()) {
                if (highest.size() < keysMax) {
                    highest.add(new HotKey(entry.key(), entry.count(), entry.error()));
                } else {
                    floor = Math.max(floor, entry.count() + entry.error());
                }
            }
            rankings.add(new KeyRanking(measure, floor, highest));
        });
        return new Consumption(
                resource.accountId(),
                resource.table(),
                resource.index(),
                units.toReport(Access.READ),
                units.toReport(Access.WRITE),
                insights,
                rankings);
    }

    public MeteredResource resource() {
        return resource;
    }

    public UnitCounts units() {
        return units;
    }

    public Map<Operation, OperationCounts> requests() {
        return Collections.unmodifiableMap(requests);
    }

    OperationCounts requestsOf(Operation operation) {
        return requests.computeIfAbsent(operation, _ -> new OperationCounts());
    }

    public long failedConditions() {
        return failedConditions;
    }

    public long conflicts() {
        return conflicts;
    }

    void countFailedCondition() {
        failedConditions++;
    }

    void countConflict() {
        conflicts++;
    }

    void noteKeys(Insights.Mode mode, Map<Measure, KeySketch<KeyText>> counted) {
        insights = Optional.of(mode);
        keys.putAll(counted);
    }

    boolean hasKeys() {
        return !keys.isEmpty();
    }

    /** Adds the units and the requests of a later reading. */
    void addCounts(MeterReading later) {
        units.add(later.units);
        later.requests.forEach((operation, counts) -> requestsOf(operation).add(counts));
        failedConditions += later.failedConditions;
        conflicts += later.conflicts;
    }

    /**
     * Adds the keys of another reading. A router that had no request since Contributor Insights was
     * enabled has no mode, so an empty mode replaces none.
     *
     * @param keysMax how many keys are kept in each ranking
     */
    void addKeys(MeterReading later, int keysMax) {
        insights = later.insights.isPresent() ? later.insights : insights;
        later.keys.forEach((measure, sketch) -> {
            KeySketch<KeyText> sum = keys.computeIfAbsent(measure, _ -> new KeySketch<>());
            sum.add(sketch);
            sum.trimTo(keysMax);
        });
    }
}
