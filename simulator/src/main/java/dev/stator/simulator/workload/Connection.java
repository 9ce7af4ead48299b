package dev.stator.simulator.workload;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.CancellationReason;
import dev.stator.model.error.Messages;
import dev.stator.router.admission.ThrottlingErrors;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.items.GetItemRequest;
import dev.stator.router.operations.queries.ScanRequest;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.SignedRequest;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.RareEvent;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Sends one request at a time to a router, or to another if that one is down. */
final class Connection {
    /** The delay before a client that has reached no router tries again. */
    private static final long RETRY_NANOS = 50_000_000;

    private static final double MOVE_RATE = 0.1;

    private final Workload workload;
    private final SplittableRandom random;
    private final boolean mayBeRefused;
    private final double moveRate;
    private int home;

    /** How a request ended. */
    sealed interface Result {
        record Served(ApiResponse response) implements Result {}

        record ConditionFailed() implements Result {}

        /** A transaction did nothing. One reason for each action. */
        record Canceled(List<CancellationReason> reasons) implements Result {}

        /** Certainly nothing was done. */
        record NothingDone() implements Result {}

        record Unknown() implements Result {}

        /** Nothing was done, for a reason that lies in the request or the table. */
        record Refused(ApiError error) implements Result {}
    }

    /** Creates a connection for valid requests on tables that always exist. */
    Connection(Workload workload, SplittableRandom random, int home) {
        this(workload, random, home, false);
    }

    /**
     * @param mayBeRefused whether requests may be about a table that is not there
     */
    Connection(Workload workload, SplittableRandom random, int home, boolean mayBeRefused) {
        this(workload, random, home, mayBeRefused, MOVE_RATE);
    }

    private Connection(
            Workload workload,
            SplittableRandom random,
            int home,
            boolean mayBeRefused,
            double moveRate) {
        this.workload = workload;
        this.random = random;
        this.home = home;
        this.mayBeRefused = mayBeRefused;
        this.moveRate = moveRate;
    }

    /** Uses any router for each request, as behind a load balancer. The tables need not exist. */
    static Connection balanced(Workload workload, SplittableRandom random) {
        return new Connection(workload, random, 0, true, 1);
    }

    /** Uses another router only while that of its node is down. */
    static Connection pinned(Workload workload, SplittableRandom random, int home) {
        return new Connection(workload, random, home, false, 0);
    }

    /**
     * @param kind of the request, for the counts
     */
    void send(String kind, ApiRequest request, Consumer<Result> then) {
        send(kind, request, Optional.empty(), then);
    }

    /**
     * @param signed empty for the internal key
     */
    void send(
            String kind,
            ApiRequest request,
            Optional<SignedRequest> signed,
            Consumer<Result> then) {
        List<SimulatedNode> nodes = workload.cluster().nodes();
        if (random.nextDouble() < moveRate) {
            home = random.nextInt(nodes.size());
        }
        PendingRequest call = new PendingRequest(kind, request, signed, then);
        for (int i = 0; i < nodes.size(); i++) {
            call.router = nodes.get((home + i) % nodes.size());
            if (call.router.request(call, request)) {
                return;
            }
        }
        workload.cluster()
                .simulation()
                .after(
                        RETRY_NANOS,
                        () ->
                                call.end(
                                        RequestCounts.ResultKind.NOTHING_DONE,
                                        new Result.NothingDone()));
    }

    private final class PendingRequest implements ClientCall {
        private final String kind;
        private final ApiRequest request;
        private final long calledNanos = workload.cluster().simulation().nowNanos();
        private final Optional<SignedRequest> signed;
        private final Consumer<Result> then;
        private SimulatedNode router = workload.cluster().nodes().getFirst();

        PendingRequest(
                String kind,
                ApiRequest request,
                Optional<SignedRequest> signed,
                Consumer<Result> then) {
            this.kind = kind;
            this.request = request;
            this.signed = signed;
            this.then = then;
        }

        @Override
        public Optional<SignedRequest> signed() {
            return signed;
        }

        private void happened(RareEvent event) {
            workload.cluster().simulation().happened(event);
        }

        void end(RequestCounts.ResultKind counted, Result result) {
            if (counted == RequestCounts.ResultKind.NOTHING_DONE) {
                happened(RareEvent.REQUEST_NOT_DONE);
            }
            workload.requestCounts().count(kind, counted);
            then.accept(result);
        }

        @Override
        public void answered(ApiResponse response) {
            end(RequestCounts.ResultKind.SERVED, new Result.Served(response));
        }

        @Override
        public void failed(ApiError error) {
            switch (error) {
                case ApiError.ConditionalCheckFailed _ ->
                        end(
                                RequestCounts.ResultKind.CONDITION_FAILED,
                                new Result.ConditionFailed());
                case ApiError.TransactionCanceled(var _, List<CancellationReason> reasons) -> {
                    happened(RareEvent.TRANSACTION_CANCELED);
                    end(RequestCounts.ResultKind.CANCELED, new Result.Canceled(reasons));
                }
                // Auto-admin refuses a change that has waited too long for its turn.
                case ApiError.Throttling _
                        when mayBeRefused && ThrottlingErrors.reasonsOf(error).isEmpty() ->
                        end(RequestCounts.ResultKind.NOTHING_DONE, new Result.NothingDone());
                case ApiError.TransactionConflict _ -> {
                    happened(RareEvent.WRITE_MET_TRANSACTION);
                    end(RequestCounts.ResultKind.NOTHING_DONE, new Result.NothingDone());
                }
                case ApiError.TransactionInProgress _ -> {
                    happened(RareEvent.TRANSACTION_IN_PROGRESS);
                    end(RequestCounts.ResultKind.UNKNOWN, new Result.Unknown());
                }
                case ApiError.ServiceUnavailable(String message)
                        when message.contains(Messages.AHEAD_OF_THE_CLOCK)
                                && workload.aWallClockWasAhead() -> {
                    happened(RareEvent.PARTITION_AHEAD);
                    end(RequestCounts.ResultKind.NOTHING_DONE, new Result.NothingDone());
                }

                case ApiError.ServiceUnavailable _ -> {
                    workload.checkers()
                            .requestFailed(router, request.operation(), calledNanos, error);
                    end(RequestCounts.ResultKind.NOTHING_DONE, new Result.NothingDone());
                }
                case ApiError.InternalServerError _ -> {
                    workload.checkers()
                            .requestFailed(router, request.operation(), calledNanos, error);
                    end(RequestCounts.ResultKind.UNKNOWN, new Result.Unknown());
                }
                default -> {
                    if (workload.checkers().throttling().isOn()
                            && !ThrottlingErrors.reasonsOf(error).isEmpty()) {
                        throttled();
                    } else if (mayBeRefused) {
                        end(RequestCounts.ResultKind.REFUSED, new Result.Refused(error));
                    } else {
                        workload.checkers().unexpectedAnswer(kind, error);
                    }
                }
            }
        }

        /** The checks at the end need their reads, so these are retried. */
        private void throttled() {
            workload.checkers().throttling().throttled(kind, calledNanos);
            boolean isRead = request instanceof GetItemRequest || request instanceof ScanRequest;
            if (isRead && !workload.isRunning()) {
                workload.cluster()
                        .simulation()
                        .after(RETRY_NANOS, () -> send(kind, request, signed, then));
            } else {
                end(RequestCounts.ResultKind.THROTTLED, new Result.NothingDone());
            }
        }

        @Override
        public void lost() {
            end(RequestCounts.ResultKind.UNKNOWN, new Result.Unknown());
        }
    }
}
