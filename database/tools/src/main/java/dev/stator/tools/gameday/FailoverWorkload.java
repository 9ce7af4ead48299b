package dev.stator.tools.gameday;

import dev.stator.interchange.json.Json;
import dev.stator.tools.gameday.ScenarioResult.WriteCounts;
import dev.stator.tools.gameday.TimelineEntry.Source;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * An application that uses a global table in its home region. After two failed attempts in a row it
 * changes to the other region. It returns home once that has answered four probes in a row.
 * Thread-safe.
 */
final class FailoverWorkload implements ScenarioWorkload, AutoCloseable {
    private static final int FAILURES_MAX = 2;
    private static final int PROBES_MIN = 4;
    private static final int PROBE_MILLIS = 500;
    private static final int EXAMPLES_MAX = 10;

    record Region(String name, ConnectionPool connections) {}

    private interface RegionAction {
        void in(Region region) throws IOException, InterruptedException;
    }

    private final Region home;
    private final Region standby;
    private final RegionWrites writes;
    private final Timeline timeline;
    private final PeriodicTasks prober = new PeriodicTasks();
    private final Map<String, Integer> errors = new TreeMap<>();
    private Region active;
    private int failures;

    /** Owned by the prober. */
    private int probesAnswered;

    private OptionalLong lostMillis = OptionalLong.empty();
    private OptionalLong failoverMillis = OptionalLong.empty();

    FailoverWorkload(Region home, Region standby, RegionWrites writes, Timeline timeline) {
        this.home = home;
        this.standby = standby;
        this.writes = writes;
        this.timeline = timeline;
        active = home;
        prober.start(PROBE_MILLIS, this::probe);
    }

    @Override
    public Attempt write() {
        int number = writes.begin(timeline.nowMillis());
        String request =
                MeasuredClients.writeRequest(
                        RegionWrites.key(number), number, ",\"ReturnValues\":\"ALL_OLD\"");
        return () ->
                attempt(region -> {
                    try {
                        Json old =
                                region.connections().ask("PutItem", request).member("Attributes");
                        writes.acknowledge(
                                number,
                                region.name(),
                                timeline.nowMillis(),
                                MeasuredClients.numberOf(old));
                    } catch (IOException e) {
                        writes.fail(number);
                        throw e;
                    }
                });
    }

    @Override
    public Optional<Attempt> read() {
        return writes.toRead()
                .map(number ->
                        () ->
                                attempt(region ->
                                        writes.read(
                                                number, region.name(), numberAt(region, number))));
    }

    static OptionalInt numberAt(Region region, int number)
            throws IOException, InterruptedException {
        return MeasuredClients.numberAt(region.connections(), RegionWrites.key(number));
    }

    private void attempt(RegionAction action) throws IOException, InterruptedException {
        Region region = active();
        try {
            action.in(region);
            succeeded(region);
        } catch (IOException e) {
            failed(region, e);
            throw e;
        }
    }

    synchronized Region active() {
        return active;
    }

    private synchronized void succeeded(Region region) {
        if (region.equals(active)) {
            failures = 0;
        }
        if (region.equals(standby) && lostMillis.isPresent() && failoverMillis.isEmpty()) {
            failoverMillis = OptionalLong.of(timeline.nowMillis() - lostMillis.getAsLong());
        }
    }

    private synchronized void failed(Region region, IOException error) {
        // In the message, the error's type follows the operation or the address.
        List<String> parts = List.of(String.valueOf(error.getMessage()).split(": ", -1));
        errors.merge(
                "%s in %s".formatted(parts.get(Math.min(1, parts.size() - 1)), region.name()),
                1,
                Integer::sum);
        if (region.equals(active) && ++failures == FAILURES_MAX) {
            changeTo(region.equals(home) ? standby : home);
        }
    }

    private synchronized void changeTo(Region region) {
        active = region;
        failures = 0;
        timeline.add(Source.GAME, "the clients change to " + region.name());
    }

    private void probe() throws InterruptedException {
        probesAnswered = active().equals(standby) && homeAnswers() ? probesAnswered + 1 : 0;
        if (probesAnswered == PROBES_MIN) {
            probesAnswered = 0;
            changeTo(home);
        }
    }

    private boolean homeAnswers() throws InterruptedException {
        try {
            var _ = numberAt(home, 0);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Starts the clock of {@link #failoverMillis}. The clients do not learn of it. */
    synchronized void homeIsLost() {
        lostMillis = OptionalLong.of(timeline.nowMillis());
    }

    /** Returns the time from the loss until the other region served a call. */
    synchronized OptionalLong failoverMillis() {
        return failoverMillis;
    }

    /** Returns how many attempts have failed with each error. */
    synchronized String errors() {
        return errors.isEmpty()
                ? "none"
                : errors.entrySet().stream()
                        .map(error -> "%s (%d)".formatted(error.getKey(), error.getValue()))
                        .collect(Collectors.joining(", "));
    }

    @Override
    public WriteCounts check(Consumer<String> note) throws IOException, InterruptedException {
        var _ = writes.compare(MeasuredClients.numbers(home.connections()));
        writes.compare(MeasuredClients.numbers(standby.connections())).stream()
                .limit(EXAMPLES_MAX)
                .forEach(number ->
                        note.accept(
                                "write %d of %s is lost"
                                        .formatted(number, RegionWrites.key(number))));
        return writes.counts();
    }

    @Override
    public void close() {
        prober.close();
    }
}
