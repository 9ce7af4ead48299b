package dev.stator.tools.gameday;

import dev.stator.interchange.json.Json;
import dev.stator.model.admin.ControlCall.Events;
import dev.stator.model.admin.ControlCall.ListEvents;
import dev.stator.model.admin.WatchCall.Alarms;
import dev.stator.model.admin.WatchCall.ListAlarms;
import dev.stator.tools.cluster.Node;
import dev.stator.tools.gameday.Entry.Source;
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
 * Asks what an operator would ask, twice a second, and writes each change to the timeline: the
 * health check, the events, the alarms, and which routers are ready. A question that fails is asked
 * again.
 */
final class Observer implements AutoCloseable {
    private static final int PERIOD_MILLIS = 500;

    /** One thing that Stator reports at present. The key stays the same while it does. */
    record Report(String key, String kind, String node, String text) {}

    interface Question {
        List<Report> ask() throws IOException, InterruptedException;
    }

    private final Timeline timeline;
    private final Repeaters askers = new Repeaters();

    /**
     * Begins to ask. What is reported now is taken as known.
     *
     * @param ofFault a further question
     */
    Observer(Stage stage, Timeline timeline, Question ofFault)
            throws IOException, InterruptedException {
        this.timeline = timeline;
        Connections operator = stage.operator();
        Map<Source, Question> questions = new EnumMap<>(Source.class);
        questions.put(Source.HEALTH, () -> problems(operator.health()));
        questions.put(Source.EVENT, () -> events(operator.askAdmin(new ListEvents())));
        questions.put(Source.ALARM, () -> alarms(operator.askAdmin(new ListAlarms())));
        questions.put(Source.READY, () -> readiness(stage.balancer()));
        questions.put(Source.ADMIN, ofFault);
        List<Repeaters.Step> steps = new ArrayList<>();
        for (Map.Entry<Source, Question> each : questions.entrySet()) {
            steps.add(step(each.getKey(), each.getValue(), each.getValue().ask()));
        }
        steps.forEach(step -> askers.start(PERIOD_MILLIS, step));
    }

    private Repeaters.Step step(Source source, Question question, List<Report> before) {
        Set<String> known = new HashSet<>();
        before.forEach(report -> known.add(report.key()));
        // A node that does not answer hides its alarms for a while; they are not new when it does.
        boolean isState = source == Source.HEALTH || source == Source.READY;
        return () -> {
            try {
                List<Report> reports = question.ask();
                if (isState) {
                    known.retainAll(reports.stream().map(Report::key).toList());
                }
                for (Report report : reports) {
                    if (known.add(report.key())) {
                        timeline.add(source, report.kind(), report.node(), report.text());
                    }
                }
            } catch (IOException e) {
                // The clients' calls show the outage.
            }
        };
    }

    private static List<Report> problems(Health health) {
        if (health.isHealthy()) {
            return List.of(new Report("", "", "", "healthy"));
        }
        return Json.parse(health.asJson()).member("Problems").list().stream()
                .map(problem -> {
                    String kind = problem.member("Kind").text();
                    String node = problem.member("Node").text();
                    return new Report(
                            kind + " " + node, kind, node, problem.member("Message").text());
                })
                .toList();
    }

    private static List<Report> events(Events answer) {
        return answer.events().stream()
                .map(each -> new Report(each.time() + each.event(), "", "", each.event()))
                .toList();
    }

    private static List<Report> alarms(Alarms answer) {
        return answer.alarms().stream()
                .map(alarm -> {
                    String title = AlarmLines.title(alarm);
                    return new Report(
                            title + alarm.since(),
                            alarm.name(),
                            "",
                            title + ": " + alarm.message());
                })
                .toList();
    }

    private static List<Report> readiness(Balancer balancer) {
        List<Node> ready = balancer.ready();
        String text =
                ready.isEmpty() ? "no router is ready" : "ready routers: " + Stage.names(ready);
        return List.of(new Report(text, "", "", text));
    }

    @Override
    public void close() {
        askers.close();
    }
}
