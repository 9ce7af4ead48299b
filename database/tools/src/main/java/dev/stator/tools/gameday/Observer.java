package dev.stator.tools.gameday;

import dev.stator.interchange.json.Json;
import dev.stator.model.admin.ControlCall.Events;
import dev.stator.model.admin.ControlCall.ListEvents;
import dev.stator.model.admin.MonitorCall.Alarms;
import dev.stator.model.admin.MonitorCall.ListAlarms;
import dev.stator.tools.cluster.LocalNode;
import dev.stator.tools.gameday.TimelineEntry.Source;
import dev.stator.tools.report.AlarmLines;
import dev.stator.tools.report.Health;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Polls what an operator would check, twice a second, and writes each change to the timeline: the
 * health check, the events, the alarms, and which routers are ready. A failed query is retried.
 */
final class Observer implements AutoCloseable {
    private static final int PERIOD_MILLIS = 500;

    /** One thing that Stator reports at present. The key stays the same while it does. */
    record Observation(String key, String kind, String node, String text) {}

    interface Query {
        List<Observation> ask() throws IOException, InterruptedException;
    }

    private final Timeline timeline;
    private final PeriodicTasks pollers = new PeriodicTasks();

    /**
     * Starts polling. What is already reported does not enter the timeline.
     *
     * @param faultQuery the query that is specific to the fault
     */
    Observer(Testbed testbed, Timeline timeline, Query faultQuery)
            throws IOException, InterruptedException {
        this.timeline = timeline;
        ConnectionPool operator = testbed.operator();
        Map<Source, Query> queries = new EnumMap<>(Source.class);
        queries.put(Source.HEALTH, () -> problems(operator.health()));
        queries.put(Source.EVENT, () -> events(operator.askAdmin(new ListEvents())));
        queries.put(Source.ALARM, () -> alarms(operator.askAdmin(new ListAlarms())));
        queries.put(Source.READY, () -> readiness(testbed.balancer()));
        queries.put(Source.ADMIN, faultQuery);
        List<PeriodicTasks.Task> steps = new ArrayList<>();
        for (Map.Entry<Source, Query> each : queries.entrySet()) {
            steps.add(step(each.getKey(), each.getValue(), each.getValue().ask()));
        }
        steps.forEach(step -> pollers.start(PERIOD_MILLIS, step));
    }

    private PeriodicTasks.Task step(Source source, Query query, List<Observation> before) {
        Set<String> known = new HashSet<>();
        before.forEach(report -> known.add(report.key()));
        // A node that does not answer hides its alarms for a while; they are not new when it does.
        boolean isState = source == Source.HEALTH || source == Source.READY;
        return () -> {
            try {
                List<Observation> reports = query.ask();
                if (isState) {
                    known.retainAll(reports.stream().map(Observation::key).toList());
                }
                for (Observation report : reports) {
                    if (known.add(report.key())) {
                        timeline.add(source, report.kind(), report.node(), report.text());
                    }
                }
            } catch (IOException e) {
                // The clients' calls show the outage.
            }
        };
    }

    private static List<Observation> problems(Health health) {
        if (health.isHealthy()) {
            return List.of(new Observation("", "", "", "healthy"));
        }
        return Json.parse(health.asJson()).member("Problems").list().stream()
                .map(problem -> {
                    String kind = problem.member("Kind").text();
                    String node = problem.member("Node").text();
                    return new Observation(
                            kind + " " + node, kind, node, problem.member("Message").text());
                })
                .toList();
    }

    private static List<Observation> events(Events answer) {
        return answer.events().stream()
                .map(each -> new Observation(each.time() + each.event(), "", "", each.event()))
                .toList();
    }

    private static List<Observation> alarms(Alarms answer) {
        return answer.alarms().stream()
                .map(alarm -> {
                    String title = AlarmLines.title(alarm);
                    return new Observation(
                            title + alarm.since(),
                            alarm.name(),
                            "",
                            title + ": " + alarm.message());
                })
                .toList();
    }

    private static List<Observation> readiness(LoadBalancer balancer) {
        List<LocalNode> ready = balancer.ready();
        String text =
                ready.isEmpty() ? "no router is ready" : "ready routers: " + Testbed.names(ready);
        return List.of(new Observation(text, "", "", text));
    }

    @Override
    public void close() {
        pollers.close();
    }
}
