package dev.stator.tools.report;

import dev.stator.model.admin.MonitorCall.AskedNode;
import dev.stator.model.admin.MonitorCall.SlowRequest;
import dev.stator.model.admin.MonitorCall.SlowRequests;
import dev.stator.model.admin.MonitorCall.StageCount;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Formats the response of ListSlowRequests: two lines for each request, and then the sums.
 *
 * @param isSelection whether only some tables or requests were asked for
 */
public record SlowRequestTable(SlowRequests answer, boolean isSelection) {
    /** Returns whether every node has answered. */
    public boolean isComplete() {
        return answer.nodes().stream().allMatch(node -> node.answer().equals("ANSWERED"));
    }

    public String asText() {
        List<String> lines = new ArrayList<>();
        answer.requests().reversed().forEach(request -> lines.addAll(linesOf(request)));
        long all = answer.slowestStages().stream().mapToLong(StageCount::requests).sum();
        if (all > 0) {
            lines.add("");
            lines.add(
                    "%d of %d slow requests are listed. Most of their time went to: %s"
                            .formatted(
                                    answer.requests().size(),
                                    all,
                                    answer.slowestStages().stream()
                                            .map(each ->
                                                    "%s (%d)"
                                                            .formatted(
                                                                    words(each.stage()),
                                                                    each.requests()))
                                            .collect(Collectors.joining(", "))));
        } else if (isSelection) {
            lines.add("no slow request in the log matches");
        } else {
            lines.add(
                    isComplete() && answer.dropped() == 0
                            ? "no request was slow"
                            : "no slow request is known");
        }
        if (answer.dropped() > 0) {
            lines.add(
                    "up to %d more, of any table, were slow and are not kept"
                            .formatted(answer.dropped()));
        }
        for (AskedNode node : answer.nodes()) {
            if (node.answer().equals("OLDER")) {
                lines.add("node %s runs a version without this log".formatted(node.name()));
            } else if (!node.answer().equals("ANSWERED")) {
                lines.add(
                        "node %s does not answer: its requests are missing".formatted(node.name()));
            }
        }
        return String.join(System.lineSeparator(), lines);
    }

    private static List<String> linesOf(SlowRequest request) {
        String tables = request.tables().isEmpty() ? "-" : String.join(",", request.tables());
        return List.of(
                String.format(
                        Locale.ROOT,
                        "%s  %.1f ms  %s %s%s  %s  at node %s  request %s",
                        request.time(),
                        request.millis(),
                        request.operation(),
                        ClusterRestorePlan.sanitize(tables),
                        request.account().isEmpty() ? "" : " of account " + request.account(),
                        request.outcome().equals("SUCCESS") ? "ok" : request.outcome(),
                        request.node(),
                        request.requestId()),
                "  "
                        + request.stages().stream()
                                .map(each ->
                                        String.format(
                                                Locale.ROOT,
                                                "%s %.1f",
                                                words(each.stage()),
                                                each.millis()))
                                .collect(Collectors.joining(", "))
                        + request.slowestCall()
                                .map(call ->
                                        "; partition %s on node %s"
                                                .formatted(call.partition(), call.node()))
                                .orElse(""));
    }

    private static String words(String stage) {
        return stage.toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
