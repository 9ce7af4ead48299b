package dev.stator.consumers.triggers;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.consumers.streams.ConsumerPort;
import dev.stator.consumers.streams.StreamSource;
import dev.stator.model.error.ApiError;
import dev.stator.router.consumertable.Mapping;
import dev.stator.router.consumertable.RequestPort;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.IamResource;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What all mappings of a process share.
 *
 * @param node the name of this process's node; empty if the process is the whole cluster
 * @param buckets limits the concurrent writes of all mappings to their failure buckets
 */
record ConsumerContext(
        Optional<String> node,
        ConsumerPort port,
        RequestPort requests,
        FunctionPort functions,
        DeliveryMemory memory,
        CallLimiter.Memory calls,
        CallLimiter buckets,
        FilterBudget filters) {

    /**
     * Returns how many calls the mapping's function takes at once; zero if it is not known here.
     */
    int concurrency(Mapping mapping) {
        return functions
                .concurrency(mapping.accountId(), mapping.settings().functionName())
                .orElse(0);
    }

    /**
     * Returns the words that name this node in a mapping's last result; empty if it has no name.
     */
    String fromHere() {
        return node.map(name -> " from node " + name).orElse("");
    }

    StreamSource sourceOf(Mapping mapping) {
        String arn = IamResource.of(mapping.stream()).toArn(mapping.region(), mapping.accountId());
        RequestPort regional = port.requestsIn(mapping.region());
        return new StreamSource() {
            @Override
            public String streamArn() {
                return arn;
            }

            @Override
            public void run(
                    ApiRequest request, Consumer<ApiResponse> answered, Consumer<ApiError> failed) {
                regional.run(mapping.accountId(), request, answered, failed);
            }

            @Override
            public long wallMillis() {
                return port.wallMillis();
            }

            @Override
            public void after(long delayNanos, Runnable task) {
                port.after(delayNanos, task);
            }
        };
    }
}
