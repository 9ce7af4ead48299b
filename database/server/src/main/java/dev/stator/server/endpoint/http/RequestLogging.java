package dev.stator.server.endpoint.http;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.admin.TestCall;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.server.endpoint.requests.LoggedRequest;
import dev.stator.server.endpoint.requests.RequestLog;
import dev.stator.server.security.signature.CallerIdentity;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Puts one request into the {@link RequestLog}, before its client gets the answer. Any thread may
 * end it.
 */
final class RequestLogging {
    private final RequestLog log;
    private final LoggedRequest request;
    private final int successStatus;
    private boolean hasEnded;

    private RequestLogging(RequestLog log, LoggedRequest request, int successStatus) {
        this.log = log;
        this.request = request;
        this.successStatus = successStatus;
    }

    /**
     * Begins with a request whose signature is verified. Returns null for one that is no
     * application's.
     */
    static @Nullable RequestLogging begin(
            RequestLog log, RequestHead head, CallerIdentity caller, ByteBuffer body) {
        Operation operation = head.operation();
        if (operation == null || !isOfApplication(head)) {
            return null;
        }
        return new RequestLogging(
                log,
                new LoggedRequest(caller.accountId(), caller.region(), operation.wireName(), body),
                operation.isOfLambda()
                        ? LambdaRoute.successOf(operation).code()
                        : HttpResponseStatus.OK.code());
    }

    /** Returns false for an operator's call, and for one of the console. */
    static boolean isOfApplication(RequestHead head) {
        Operation operation = head.operation();
        return operation != null
                && !operation.isForOperators()
                && !BrowserAccess.isOfConsole(head.request(), head.target());
    }

    synchronized void add(TestCall.Fault fault) {
        if (!hasEnded) {
            request.add(fault);
        }
    }

    /** Ends a request that gets no answer, and so has no status. */
    synchronized void disconnect(long nanos) {
        if (!hasEnded) {
            request.setError("ConnectionClosed", "");
            end(0, nanos);
        }
    }

    synchronized void add(ConsumedUnits units) {
        if (!hasEnded) {
            request.add(units);
        }
    }

    void succeed(long nanos) {
        end(successStatus, nanos);
    }

    synchronized void fail(ApiError error, ErrorMapping mapping, long nanos) {
        if (!hasEnded) {
            String type = mapping.type();
            request.setError(type.substring(type.indexOf('#') + 1), error.message());
            end(mapping.status().code(), nanos);
        }
    }

    synchronized void end(int status, long nanos) {
        if (!hasEnded) {
            hasEnded = true;
            request.setEnd(status, nanos);
            log.add(request);
        }
    }
}
