package dev.stator.server.faults;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.server.endpoint.http.ApiCall;
import dev.stator.server.faults.kinds.FaultKind;
import java.util.concurrent.CompletableFuture;

/**
 * A request of an account that gets faults. It has those that concern the answer as a whole, and
 * leaves the others to the {@link FaultyContext} of its operation. Its event loop owns it.
 */
final class FaultyCall extends ApiCall {
    private static final int SLOW_MILLIS_MIN = 200;
    private static final int SLOW_MILLIS_MAX = 1_000;

    private final FaultScope scope;
    private final Failures failures;
    private final Listings listings;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    FaultyCall(ApiCall call, FaultPlan plan, RegionalFaults region) {
        super(call, call.request(), call.caller());
        Operation operation = call.request().operation();
        Occasion occasion = new Occasion(plan, operation.wireName(), call::addFault);
        if (FaultKind.SHORT_PAGE.concerns(operation) && operation != Operation.GET_RECORDS) {
            occasion.keepPagesOf(call.request(), region.pageSeeds());
        }
        scope = new FaultScope(call.request(), occasion, region);
        failures = new Failures(scope, call.attempt());
        listings = new Listings(scope);
    }

    /** Completes when the operation has ended. Its answer may still be delayed. */
    CompletableFuture<Boolean> ended() {
        return ended;
    }

    @Override
    public ApiRequest requestToRun() {
        ApiRequest request = listings.shortened();
        return new ApiRequest() {
            @Override
            public Operation operation() {
                return request.operation();
            }

            @Override
            public void start(OperationContext context) {
                request.start(new FaultyContext(context, scope, failures));
            }
        };
    }

    @Override
    public void answer(ApiResponse response) {
        listings.onAnswer(response);
        failures.considerAfterWrite();
        end(() -> super.answer(response));
    }

    @Override
    public void fail(ApiError error) {
        end(() -> super.fail(error));
    }

    private void end(Runnable asItIs) {
        ended.complete(true);
        switch (failures.end()) {
            case AS_IT_IS -> perhapsLate(asItIs);
            case SERVER_ERROR -> perhapsLate(this::failOnPurpose);
            case DISCONNECT -> disconnect();
        }
    }

    private void perhapsLate(Runnable answer) {
        Occasion.Draw draw = scope.draw(FaultKind.SLOW_ANSWER).orElse(null);
        int millis = draw == null ? 0 : draw.millis(SLOW_MILLIS_MIN, SLOW_MILLIS_MAX);
        if (draw != null && draw.inject("The answer came %d ms late.".formatted(millis))) {
            delayAnswer(millis);
        }
        answer.run();
    }
}
