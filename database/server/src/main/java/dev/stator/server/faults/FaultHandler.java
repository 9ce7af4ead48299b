package dev.stator.server.faults;

import dev.stator.api.catalogue.Operation;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.router.operations.globaltables.RemoteRequest;
import dev.stator.server.endpoint.http.ApiCall;
import dev.stator.server.endpoint.http.ApiHandler;
import dev.stator.server.faults.kinds.FaultKind;
import java.util.concurrent.TimeUnit;

/** Passes requests on to the routers, with the faults of their accounts. */
public record FaultHandler(ApiHandler routers, Faults faults) implements ApiHandler {
    private static final int REPLICA_MILLIS_MIN = 500;
    private static final int REPLICA_MILLIS_MAX = 2_000;

    @Override
    public void handle(ApiCall call) {
        FaultPlan plan = faults.planOf(call.caller().accountId());
        if (plan == null) {
            routers.handle(call);
        } else if (call.request()
                instanceof RemoteRequest(var from, RemoteCall.ApplyWrites writes)) {
            replicate(call, from, writes);
        } else if (call.isOfApplication() && FaultKind.isOfDynamoDb(call.request().operation())) {
            faults.region(call.caller().region())
                    .ifPresentOrElse(
                            region -> handle(new FaultyCall(call, plan, region), region),
                            () -> routers.handle(call));
        } else {
            routers.handle(call);
        }
    }

    private void handle(FaultyCall call, RegionalFaults region) {
        if (region.pausedIndexes().hasAnyOf(call.caller().accountId())) {
            region.turns().take(call, call.ended(), routers::handle);
        } else {
            routers.handle(call);
        }
    }

    /** Applies the writes of another region, perhaps late. That region sends no more meanwhile. */
    private void replicate(ApiCall call, String fromRegion, RemoteCall.ApplyWrites writes) {
        String region = call.caller().region();
        String table = writes.target().tableName();
        Occasion.Draw draw =
                faults.occasion(
                                call.caller().accountId(),
                                region,
                                Operation.APPLY_WRITES.wireName(),
                                table)
                        .filter(_ -> !writes.items().isEmpty())
                        .flatMap(occasion -> occasion.draw(FaultKind.LATE_REPLICA))
                        .orElse(null);
        int millis = draw == null ? 0 : draw.millis(REPLICA_MILLIS_MIN, REPLICA_MILLIS_MAX);
        if (draw != null
                && draw.inject(
                        "Writes of %s reach table %s in %s %d ms late."
                                .formatted(fromRegion, table, region, millis))) {
            call.awaitsLeader();
            var _ =
                    call.eventLoop()
                            .schedule(() -> routers.handle(call), millis, TimeUnit.MILLISECONDS);
        } else {
            routers.handle(call);
        }
    }
}
