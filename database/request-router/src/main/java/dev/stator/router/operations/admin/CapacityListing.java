package dev.stator.router.operations.admin;

import static dev.stator.router.operations.admin.CallMembers.require;
import static dev.stator.router.operations.admin.CallMembers.within;

import dev.stator.model.admin.CapacityCall;
import dev.stator.model.admin.CapacityCall.CountedNode;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.throttling.Consumption;
import dev.stator.protocol.throttling.Consumption.Measure;
import dev.stator.router.metering.MeterReading;
import dev.stator.router.metering.MeterReadings;
import dev.stator.router.metering.MeterRegistry;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.NodeAnswer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;

/** Adds up what the routers of all nodes have counted, for {@code stator admin hot}. */
final class CapacityListing {
    private static final int DEFAULT_LIMIT = 100;
    private static final int DEFAULT_KEYS = 10;
    private static final int KEYS_MAX = 25;
    private static final int NAME_LENGTH_MIN = 3;
    private static final int NAME_LENGTH_MAX = 255;

    private CapacityListing() {}

    static void describe(CapacityCall.DescribeCapacity call, OperationContext context) {
        call.account().ifPresent(name -> checkLength("Account", name));
        call.table().ifPresent(name -> checkLength("Table", name));
        int seconds =
                within(
                        "Seconds",
                        call.seconds().orElse(MeterRegistry.RECENT_SECONDS_MAX),
                        MeterRegistry.WINDOW_SECONDS,
                        MeterRegistry.RECENT_SECONDS_MAX);
        int limit =
                within("Limit", call.limit().orElse(DEFAULT_LIMIT), 1, MeterReadings.RESOURCES_MAX);
        int keys = within("Keys", call.keys().orElse(DEFAULT_KEYS), 0, KEYS_MAX);
        context.askEachNode(
                new AdminRequest.DescribeConsumption(call.account(), call.table(), seconds),
                answers -> context.answer(new OperatorResponse<>(call, of(answers, limit, keys))));
    }

    private static void checkLength(String member, String name) {
        require(
                name.length() >= NAME_LENGTH_MIN && name.length() <= NAME_LENGTH_MAX,
                member + " must be at least 3 characters long and at most 255 characters long");
    }

    private static CapacityCall.Capacity of(List<NodeAnswer> answers, int limit, int keys) {
        MeterReadings sum = new MeterReadings();
        Set<Long> processes = new TreeSet<>();
        List<CountedNode> nodes = new ArrayList<>();
        ApiError refusal =
                new ApiError.ServiceUnavailable(
                        "No node has reported what its routers have counted");
        int millis = 0;
        for (NodeAnswer answer : answers) {
            AdminResponse response = answer.response().orElse(null);
            nodes.add(
                    new CountedNode(
                            answer.node().name(), response instanceof AdminResponse.Consumed));
            if (response instanceof AdminResponse.Failed failed) {
                refusal = failed.error();
            } else if (response instanceof AdminResponse.Consumed reported
                    && processes.add(reported.process())) {
                millis = Math.max(millis, reported.millis());
                reported.resources().forEach(resource -> sum.add(MeterReading.of(resource)));
            }
        }
        if (processes.isEmpty() || refusal.equals(FeatureLevel.NO_INSIGHTS_YET)) {
            throw new ApiException(refusal);
        }
        List<Consumption> all = sum.ranked(keys);
        return new CapacityCall.Capacity(
                millis / 1_000.0,
                all.stream().limit(limit).map(CapacityListing::resource).toList(),
                all.size() > limit,
                nodes);
    }

    private static CapacityCall.Resource resource(Consumption resource) {
        return new CapacityCall.Resource(
                resource.accountId(),
                resource.table(),
                CallMembers.unlessEmpty(resource.index()),
                usage(resource.reads()),
                usage(resource.writes()),
                resource.insights().map(Enum::name),
                keys(resource, Measure.ACCESSED_KEYS),
                keys(resource, Measure.ACCESSED_ITEMS),
                keys(resource, Measure.THROTTLED_KEYS),
                keys(resource, Measure.THROTTLED_ITEMS),
                resource.rankings().stream()
                        .anyMatch(ranking -> ranking.keys().isEmpty() && ranking.floor() > 0));
    }

    private static CapacityCall.Usage usage(Consumption.Units units) {
        SequencedMap<String, Long> throttles = new LinkedHashMap<>();
        units.throttles()
                .forEach(
                        each -> throttles.merge(each.limit().shortWord(), each.calls(), Long::sum));
        return new CapacityCall.Usage(
                units.consumed(),
                units.throttled(),
                Optional.of(units.provisioned()).filter(provisioned -> provisioned > 0),
                Optional.of(units.burst()).filter(burst -> burst >= 0).map(Math::round),
                throttles);
    }

    private static List<CapacityCall.HotKey> keys(Consumption resource, Measure measure) {
        return resource.rankings().stream()
                .filter(ranking -> ranking.measure() == measure)
                .flatMap(ranking -> ranking.keys().stream())
                .map(hot ->
                        new CapacityCall.HotKey(
                                hot.key().partitionKey(),
                                hot.key().sortKey(),
                                hot.count(),
                                hot.error()))
                .toList();
    }
}
