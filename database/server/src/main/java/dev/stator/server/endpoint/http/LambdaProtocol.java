package dev.stator.server.endpoint.http;

import static dev.stator.server.endpoint.http.ResponseHead.ascii;

import dev.stator.api.catalogue.Audience;
import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.router.operations.ApiRequest;
import dev.stator.server.endpoint.http.BodyDecompression.RequestBody;
import dev.stator.server.endpoint.http.BodyDecompression.TooLargeException;
import dev.stator.server.endpoint.json.ApiJson;
import dev.stator.server.security.signature.CallerIdentity;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Serves the part of Lambda's REST API that the catalogue lists, and refuses the rest. */
final class LambdaProtocol implements ClientProtocol {
    /** Each path of the API begins with a date. */
    private static final Pattern PATH = Pattern.compile("/20\\d\\d-\\d\\d-\\d\\d/");

    private static final ApiError UNKNOWN =
            new ApiError.UnknownOperation(
                    "Of Lambda's API, this server has only event source mappings and their tags. It runs no code: its operator names the functions.");
    private static final byte[] ERROR_TYPE = ascii("x-amzn-ErrorType: ");

    private final ApiJson json;
    private final ResponseFormat format;
    private final RequestChecks checks;
    private final ApiHandler handler;

    LambdaProtocol(ApiJson json, JsonFormat format, RequestChecks checks, ApiHandler handler) {
        this.json = json;
        this.format = new RestFormat(format);
        this.checks = checks;
        this.handler = handler;
    }

    @Override
    public boolean accepts(RequestHead head) {
        return !head.target().isRoot()
                && !head.method().equals(HttpMethod.OPTIONS)
                && PATH.matcher(head.target().pathAndQuery()).lookingAt();
    }

    @Override
    public ResponseFormat format() {
        return format;
    }

    @Override
    public Optional<Operation> operationOf(RequestHead head) {
        return LambdaRoute.find(head.method(), head.target()).map(LambdaRoute::operation);
    }

    @Override
    public boolean isCall(RequestHead head) {
        return true;
    }

    /**
     * A web page can GET mappings without an Origin header. That matters only if every key is
     * accepted, since the page has no valid key.
     */
    @Override
    public boolean needsAllowedHost(RequestHead head) {
        return head.method().equals(HttpMethod.GET) && checks.acceptsAnyKey();
    }

    @Override
    public @Nullable String signingService(RequestHead head) {
        return Audience.LAMBDA_CLIENTS.signingService();
    }

    @Override
    public void handle(Exchange exchange, RequestBody sent) throws TooLargeException {
        RequestHead head = exchange.head();
        RequestBody body = checks.decompress(exchange, sent);
        LambdaRoute route =
                LambdaRoute.find(head.method(), head.target())
                        .orElseThrow(() -> new ApiException(UNKNOWN));
        checks.checkOrigin(head, route.operation());
        CallerIdentity caller = checks.authenticate(exchange, sent, signingService(head));
        exchange.audit().recordBody(body, route.members(head.target()));
        exchange.log(caller, body);
        ApiRequest request =
                json.readLambda(
                        route.operation(),
                        route.members(head.target()),
                        body.length() == 0
                                ? ByteBuffer.wrap(ascii("{}"))
                                : ByteBuffer.wrap(body.bytes(), body.offset(), body.length()),
                        exchange.reservation().forParsing(sent.length()));
        RequestChecks.admit(exchange, route.operation(), caller, request);
        handler.handle(new ApiCall(request, caller, exchange));
    }

    /** Writes JSON with Lambda's statuses, and with the type of an error in a header. */
    private record RestFormat(JsonFormat json) implements ResponseFormat {
        @Override
        public Response success(RequestHead head, ApiResponse answer, ByteBufAllocator allocator) {
            HttpResponseStatus status =
                    LambdaRoute.successOf(Objects.requireNonNull(head.operation()));
            return json.success(head, answer, allocator, status);
        }

        @Override
        public Response error(RequestHead head, ApiError error, ByteBufAllocator allocator) {
            ErrorMapping mapping = mappingOf(error);
            return json.error(head, error, allocator, mapping)
                    .with(ERROR_TYPE, ascii(mapping.type()));
        }

        @Override
        public ErrorMapping mappingOf(ApiError error) {
            return ErrorMapping.ofLambda(error);
        }
    }
}
