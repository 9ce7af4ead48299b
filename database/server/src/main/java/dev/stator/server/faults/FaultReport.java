package dev.stator.server.faults;

import dev.stator.model.admin.TestCall;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Words what a failing test prints: its seed, its faults, and what to do about them. */
final class FaultReport {
    private static final int FAULTS_MAX = 30;

    private FaultReport() {}

    /**
     * Returns no lines if the account has had no fault, and waits for none.
     *
     * @param injected how many faults it has had
     * @param requests those that had faults and are still kept; empty if the server keeps no
     *     requests
     */
    static TestCall.FaultReport of(
            TestCall.AccountFaults plan,
            long injected,
            Optional<List<TestCall.RecentRequest>> requests) {
        List<String> faults = new ArrayList<>();
        Set<String> advice = new LinkedHashSet<>();
        for (TestCall.RecentRequest request : requests.orElse(List.of())) {
            for (TestCall.Fault fault : request.faults()) {
                faults.add(
                        "  %s, %s: %s"
                                .formatted(request.operation(), fault.kind(), fault.description()));
                advice.add("  %s: %s".formatted(fault.kind(), fault.advice()));
            }
        }
        List<String> lines = new ArrayList<>();
        if (requests.isEmpty()) {
            lines.add(
                    "Stator's faults have the seed %d. With --request-log it would list them."
                            .formatted(plan.seed()));
        } else if (injected > 0) {
            lines.add(
                    "Stator has injected these faults. To repeat them, run the test with STATOR_FAULT_SEED=%d."
                            .formatted(plan.seed()));
            if (injected > faults.size()) {
                lines.add(
                        "  The list of requests keeps only the latest, and has lost %d."
                                .formatted(injected - faults.size()));
            }
            int leftOut = Math.max(0, faults.size() - FAULTS_MAX);
            if (leftOut > 0) {
                lines.add("  %d earlier ones are in the list of requests.".formatted(leftOut));
            }
            lines.addAll(faults.subList(leftOut, faults.size()));
            if (!advice.isEmpty()) {
                lines.add("What a correct application does:");
            }
            lines.addAll(advice);
        }
        for (TestCall.InjectFault order : plan.waiting()) {
            lines.add(
                    "The fault %s%s%s still waits for a request that it could change."
                            .formatted(
                                    order.kind(),
                                    order.operation().map(name -> " for " + name).orElse(""),
                                    order.tableName().map(name -> " on " + name).orElse("")));
        }
        return new TestCall.FaultReport(lines);
    }
}
