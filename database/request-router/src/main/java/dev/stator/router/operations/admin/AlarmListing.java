package dev.stator.router.operations.admin;

import dev.stator.model.admin.MonitorCall;
import dev.stator.model.admin.MonitorCall.AskedNode;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.alarms.Alarm;
import dev.stator.protocol.availability.QueryOutcome;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.NodeAnswer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Answers ListAlarms. It lists an alarm once, however many nodes have raised it at the same time.
 */
public final class AlarmListing {
    private static final int ENDED_MAX = 1_000;

    private final List<AskedNode> nodes = new ArrayList<>();
    private final Map<List<?>, List<Raised>> byCause = new LinkedHashMap<>();

    /** An alarm as the first of its nodes has raised it. */
    private record Raised(Alarm alarm, List<String> nodes) {
        MonitorCall.Alarm listed() {
            return new MonitorCall.Alarm(
                    alarm.name(),
                    alarm.severity().name(),
                    alarm.subject(),
                    nodes.getFirst(),
                    nodes,
                    TimeUnit.MILLISECONDS.toSeconds(alarm.sinceMillis()),
                    alarm.fires()
                            ? Optional.empty()
                            : Optional.of(TimeUnit.MILLISECONDS.toSeconds(alarm.untilMillis())),
                    alarm.message(),
                    alarm.page());
        }
    }

    static void list(MonitorCall.ListAlarms call, OperationContext context) {
        context.askEachNode(
                new AdminRequest.ForwardedToMonitor(call),
                answers -> {
                    AlarmListing listing = new AlarmListing();
                    for (NodeAnswer answer : answers) {
                        if (answer.response().orElse(null)
                                instanceof AdminResponse.Alarms(var node, var alarms)) {
                            listing.add(node, QueryOutcome.ANSWERED, alarms);
                        } else {
                            listing.add(
                                    answer.node().name(),
                                    MonitorOperations.missing(answer),
                                    List.of());
                        }
                    }
                    context.answer(new OperatorResponse<>(call, listing.toAnswer()));
                });
    }

    /**
     * @param alarms those that fire, and those that have ended recently
     */
    public void add(String node, QueryOutcome answer, List<Alarm> alarms) {
        nodes.add(new AskedNode(node, answer.name()));
        for (Alarm alarm : alarms) {
            List<?> cause =
                    List.of(
                            alarm.name(),
                            alarm.subject(),
                            alarm.fires(),
                            alarm.isOfItsNode() ? node : "");
            List<Raised> known = byCause.computeIfAbsent(cause, _ -> new ArrayList<>());
            known.stream()
                    .filter(each -> each.alarm.overlaps(alarm) && !each.nodes.contains(node))
                    .findFirst()
                    .ifPresentOrElse(
                            same -> same.nodes.add(node),
                            () -> known.add(new Raised(alarm, new ArrayList<>(List.of(node)))));
        }
    }

    public MonitorCall.Alarms toAnswer() {
        List<Raised> all = byCause.values().stream().flatMap(List::stream).toList();
        return new MonitorCall.Alarms(
                all.stream()
                        .filter(each -> each.alarm.fires())
                        .sorted(
                                Comparator.comparing((Raised each) -> each.alarm.severity())
                                        .thenComparingLong(each -> each.alarm.sinceMillis()))
                        .map(Raised::listed)
                        .toList(),
                all.stream()
                        .filter(each -> !each.alarm.fires())
                        .sorted(Comparator.comparingLong(each -> -each.alarm.untilMillis()))
                        .limit(ENDED_MAX)
                        .map(Raised::listed)
                        .toList(),
                nodes);
    }
}
