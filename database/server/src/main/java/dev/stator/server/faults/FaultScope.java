package dev.stator.server.faults;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.operations.ApiRequest;
import dev.stator.server.faults.kinds.FaultKind;
import java.util.Optional;

/**
 * What the parts that give one request its faults share.
 *
 * @param request as the client has sent it
 */
record FaultScope(ApiRequest request, Occasion occasion, RegionalFaults region) {
    Operation operation() {
        return request.operation();
    }

    FaultPlan plan() {
        return occasion.plan();
    }

    /** Returns empty also if the kind does not concern the request's operation. */
    Optional<Occasion.Draw> draw(FaultKind kind) {
        return kind.concerns(operation()) ? occasion.draw(kind) : Optional.empty();
    }
}
