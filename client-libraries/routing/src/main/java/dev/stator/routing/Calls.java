package dev.stator.routing;

import java.net.URI;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttribute;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.HttpStatusCode;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;

/**
 * Follows each call of one client through its attempts. The SDK shows a signer nothing but the HTTP
 * request, so the call's number travels there in a header, which is removed before signing.
 */
final class Calls implements ExecutionInterceptor {
    private static final String NUMBER_HEADER = "X-Stator-Call";
    private static final String CLUSTER_HEADER = "X-Stator-Cluster";
    private static final System.Logger LOG = System.getLogger(LeaderRouting.class.getName());
    private static final ExecutionAttribute<String> NUMBER =
            new ExecutionAttribute<>(Calls.class.getName());

    private final Cluster cluster;
    private final AtomicLong numbers = new AtomicLong();

    /**
     * A call's attributes keep its number alive. The SDK does not report a call that is cancelled.
     */
    private final Map<String, Call> running = Collections.synchronizedMap(new WeakHashMap<>());

    private static final class Call {
        private final @Nullable Target target;
        private volatile Cluster.@Nullable Attempt attempt;

        Call(@Nullable Target target) {
            this.target = target;
        }
    }

    Calls(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public SdkHttpRequest modifyHttpRequest(
            Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
        String number = Long.toString(numbers.incrementAndGet());
        attributes.putAttribute(NUMBER, number);
        running.put(number, new Call(Target.of(context.request())));
        return context.httpRequest().toBuilder().putHeader(NUMBER_HEADER, number).build();
    }

    /** Begins an attempt, and returns the request with its node's address. */
    SdkHttpRequest route(SdkHttpRequest request) {
        Call call = request.firstMatchingHeader(NUMBER_HEADER).map(running::get).orElse(null);
        if (call == null) {
            return request;
        }
        Cluster.Attempt attempt =
                cluster.begin(
                        Node.address(request.protocol(), request.host(), request.port()),
                        call.target,
                        call.attempt);
        call.attempt = attempt;
        URI address = attempt.address();
        SdkHttpRequest.Builder routed =
                request.toBuilder()
                        .protocol(address.getScheme())
                        .host(address.getHost())
                        .port(address.getPort())
                        .removeHeader(NUMBER_HEADER)
                        .putHeader("X-Stator-Routing", attempt.wanted());
        if (!attempt.expected().isEmpty()) {
            routed.putHeader(CLUSTER_HEADER, attempt.expected());
        }
        return routed.build();
    }

    /** Turns the response of a stranger into an error that the SDK retries. */
    @Override
    public SdkHttpResponse modifyHttpResponse(
            Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
        SdkHttpResponse response = context.httpResponse();
        Cluster.Attempt attempt = attemptOf(running.get(attributes.getAttribute(NUMBER)));
        if (attempt == null
                || attempt.onResponse(
                        response.statusCode(),
                        response.firstMatchingHeader(CLUSTER_HEADER).orElse(""),
                        response.firstMatchingHeader("X-Stator-Route").orElse(""),
                        response.firstMatchingHeader("X-Stator-Nodes").orElse(""))) {
            return response;
        }

        String problem =
                "What answers at %s with HTTP %s is no node of cluster %s. Check the clientUrl of the nodes"
                        .formatted(attempt.address(), response.statusCode(), attempt.expected());
        LOG.log(System.Logger.Level.WARNING, problem);
        return response.toBuilder()
                .statusCode(HttpStatusCode.SERVICE_UNAVAILABLE)
                .clearHeaders() // The SDK would obey any Retry-After.
                .putHeader("x-amzn-ErrorType", "ServiceUnavailable")
                .putHeader("x-amzn-error-message", problem)
                .build();
    }

    @Override
    public void afterExecution(Context.AfterExecution context, ExecutionAttributes attributes) {
        running.remove(attributes.getAttribute(NUMBER));
    }

    @Override
    public void onExecutionFailure(
            Context.FailedExecution context, ExecutionAttributes attributes) {
        Cluster.Attempt attempt = attemptOf(running.remove(attributes.getAttribute(NUMBER)));
        if (attempt != null) {
            attempt.end();
        }
    }

    private static Cluster.@Nullable Attempt attemptOf(@Nullable Call call) {
        return call == null ? null : call.attempt;
    }
}
