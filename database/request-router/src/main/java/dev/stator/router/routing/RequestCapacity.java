package dev.stator.router.routing;

import dev.stator.api.catalogue.Metering;
import dev.stator.api.catalogue.RequestContext;
import dev.stator.api.rules.Arns;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.error.ThrottlingReason.Limit;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.capacity.PageUnits;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.router.admission.ThrottlingErrors;
import dev.stator.router.metering.Meter;
import dev.stator.router.operations.context.OperationContext.RangeOutcome;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Admits and meters the calls of one request.
 *
 * <p>Each item of a batch is admitted by itself. Any other request is admitted with its first call,
 * and its later calls overdraw. Else a Scan whose first partition empties the bucket would pay for
 * that partition and then fail, each time it is tried. Replicated writes are always admitted.
 */
final class RequestCapacity {
    private static final PartitionResponse.Page EMPTY_PAGE =
            new PartitionResponse.Page(List.of(), 0, 0, 0, Optional.empty());
    private final RouterCore core;
    private final CallOwner client;
    private final String region;
    private final long wallMillis;
    private final boolean isBatch;

    /** The cluster's own tables are never throttled. */
    private final boolean isExempt;

    private boolean isAdmitted;

    RequestCapacity(RouterCore core, RequestContext request, CallOwner client, boolean isExempt) {
        this.client = client;
        this.isExempt = isExempt;
        this.core = core;
        this.region = request.region();
        this.wallMillis = request.arrivedAtMillis();
        this.isBatch = request.operation().metering() == Metering.BATCH;
    }

    /**
     * Returns the request to send. A write is not blind if its table is throttled, because its cost
     * depends on the item's old size too.
     */
    @SuppressWarnings("unchecked") // Both writes have the same type of answer.
    <R extends PartitionResponse.Served> PartitionRequest<R> chargeable(
            TableDescriptor table, PartitionRequest<R> request) {
        return request instanceof PartitionRequest.Write write
                        && write.blind()
                        && (core.featureLevel() < FeatureLevel.BLIND_WRITES
                                || core.throttling().modeOf(table) != ThrottlingMode.OFF)
                ? (PartitionRequest<R>) write.notBlind()
                : request;
    }

    boolean isExempt() {
        return isExempt;
    }

    /**
     * @param owner the table, or the global index that is read
     */
    void consumed(TableDescriptor table, TableId owner, PlacementKey key, ConsumedUnits units) {
        core.meter().consumed(table, owner, key, units);
        client.consumed(units);
    }

    CapacityReservation newReservation() {
        return new CapacityReservation(core, wallMillis);
    }

    /**
     * Counts a call as throttled, and returns the error for its client.
     *
     * @param limited the table, or the global index whose limit was met
     */
    ApiError throttled(
            TableDescriptor table,
            TableId limited,
            PlacementKey key,
            ConsumedUnits minimum,
            Limit limit) {
        core.meter().throttled(table, limited, key, minimum, limit);
        String arn = Arns.arn(region, table.accountId(), table.name());
        Access access = minimum.access();
        return ThrottlingErrors.of(table, arn, limited, access, limit);
    }

    /** One call to a partition, from its admission to its answer. */
    final class CallCapacity {
        private final TableDescriptor table;
        private final TableId owner;
        private final PlacementKey key;
        private final PartitionRequest<?> request;

        /** What the page of a range has cost before this call; null for an item. */
        private @Nullable PageUnits before;

        /** Null where the table is not throttled. */
        private @Nullable CapacityReservation reservation;

        /**
         * @param owner the table, or the global index that is read
         * @param key of the item, or what {@link Meter#keyOf} gives for a range
         */
        CallCapacity(
                TableDescriptor table,
                TableId owner,
                PlacementKey key,
                PartitionRequest<?> request) {
            this.table = table;
            this.owner = owner;
            this.key = key;
            this.request = request;
        }

        CallCapacity(
                TableDescriptor table,
                TableId owner,
                PartitionRequest.Range range,
                PageUnits before) {
            this(table, owner, Meter.keyOf(table, owner, range.range()), range);
            this.before = before;
        }

        /** Returns whether the call must be {@linkplain #admit admitted} before it is sent. */
        boolean isLimited() {
            return !isExempt
                    && core.throttling().modeOf(table) != ThrottlingMode.OFF
                    && !(request.isOfReplication() && ConsumedUnits.minimum(request).isFree());
        }

        /** Runs one of the callbacks, unless the call fails while it waits for tokens. */
        void admit(Runnable admitted, Consumer<ApiError> refused) {
            ConsumedUnits minimum = ConsumedUnits.minimum(request);
            CapacityReservation tokens = newReservation();
            reservation = tokens;
            tokens.add(table, owner, minimum, request instanceof PartitionRequest.Write);
            if (request.isOfReplication()) {
                tokens.takeAvailable();
                admitted.run();
                return;
            }
            if (isAdmitted) {
                tokens.overdraw();
                admitted.run();
                return;
            }
            tokens.admit(
                    () -> {
                        isAdmitted = !isBatch;
                        admitted.run();
                    },
                    part -> {
                        ApiError error =
                                throttled(table, part.owner(), key, minimum, part.limit().cause());
                        if (part.isEnforced()) {
                            refused.accept(error);
                        }
                    });
        }

        /** An empty range needs no partition, but it costs what any page without items costs. */
        void readNothing(Consumer<RangeOutcome> answer) {
            Runnable admitted =
                    () -> {
                        served(EMPTY_PAGE);
                        answer.accept(new RangeOutcome.Served(EMPTY_PAGE, Optional.empty()));
                    };
            if (isLimited()) {
                admit(admitted, error -> answer.accept(new RangeOutcome.Failed(error)));
            } else {
                admitted.run();
            }
        }

        /**
         * Charges for the answer. Returns the client's error if the partition has throttled the
         * call.
         */
        @Nullable ApiError served(PartitionResponse response) {
            if (response instanceof PartitionResponse.Refused refused && refused.isThrottled()) {
                return throttled(
                        table, owner, key, ConsumedUnits.minimum(request), Limit.KEY_RANGE);
            }
            ConsumedUnits consumedUnits =
                    before != null && response instanceof PartitionResponse.Page page
                            ? before.increaseBy(page)
                            : ConsumedUnits.of(request, response);
            consumed(table, owner, key, consumedUnits);
            if (request instanceof PartitionRequest.Write write) {
                countWrite(write, response);
            }
            if (reservation != null && consumedUnits.isFree()) {
                reservation.refund();
            } else if (reservation != null) {
                reservation.charge(table, owner, consumedUnits);
                reservation.settle();
            }
            return null;
        }

        private void countWrite(PartitionRequest.Write write, PartitionResponse response) {
            if (response instanceof PartitionResponse.Written written) {
                core.meter().wroteIndexes(table, write.change(), written);
            } else if (write.isOfReplication()) {
                return; // Only clients' failed conditions and conflicts count.
            } else if (response instanceof PartitionResponse.ConditionFailed) {
                core.meter().failedCondition(table);
            } else if (response instanceof PartitionResponse.Conflict) {
                core.meter().conflict(table);
            }
        }

        void withholdBurst() {
            if (reservation != null) {
                reservation.onOverload();
            }
        }

        /** Counts the call as one that the partition would have throttled. */
        void overCap() {
            core.meter()
                    .throttled(table, owner, key, ConsumedUnits.minimum(request), Limit.KEY_RANGE);
        }

        void failed(ApiError error, boolean nothingDone) {
            if (reservation == null) {
                return;
            }
            if (error.equals(Overload.NODE.error())) {
                reservation.onOverload();
            }
            if (nothingDone) {
                reservation.refund();
            } else {
                reservation.forfeit();
            }
        }
    }
}
