package dev.stator.server.endpoint.http;

import static dev.stator.server.endpoint.http.ResponseHead.ascii;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.server.endpoint.console.ConsoleSite;
import dev.stator.server.endpoint.console.FileConversion;
import dev.stator.server.endpoint.console.SiteFile;
import dev.stator.server.endpoint.http.BodyDecompression.RequestBody;
import dev.stator.server.endpoint.json.ParseMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the requests below {@code /console}, and leads a browser there from {@code /}. Pages of
 * other origins cannot read its responses.
 */
final class ConsoleProtocol implements ClientProtocol {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleProtocol.class);

    private static final int CONVERSIONS_MAX = 2;

    private final ConsoleSite site;
    private final ResponseFormat format;
    private final RequestChecks checks;
    private final Semaphore conversions = new Semaphore(CONVERSIONS_MAX);

    ConsoleProtocol(ConsoleSite site, ResponseFormat format, RequestChecks checks) {
        this.site = site;
        this.format = format;
        this.checks = checks;
    }

    @Override
    public boolean accepts(RequestHead head) {
        if (head.target().isRoot()) {
            return isNavigation(head);
        }
        String path = head.target().pathAndQuery();
        return head.isPost()
                ? FileConversion.at(path).isPresent()
                : head.isGetOrHead() && ConsoleSite.nameIn(path).isPresent();
    }

    /**
     * Returns whether a person has opened the URL in a browser. The Accept header does not show
     * that: Java's HTTP client asks for HTML too.
     */
    private static boolean isNavigation(RequestHead head) {
        return head.method().equals(HttpMethod.GET)
                && head.headers().contains(HttpHeaderNames.UPGRADE_INSECURE_REQUESTS);
    }

    @Override
    public ResponseFormat format() {
        return format;
    }

    /** The console's files need no credentials. Any valid key may have a file converted. */
    @Override
    public void handle(Exchange exchange, RequestBody body) {
        RequestHead head = exchange.head();
        String path = head.target().pathAndQuery();
        if (head.target().isRoot()) {
            Response redirect =
                    HttpResponses.plain(HttpResponseStatus.FOUND, head, ConsoleSite.PATH);
            header(redirect, "location", ConsoleSite.PATH);
            header(redirect, "cache-control", "no-store");
            exchange.respond(redirect);
        } else if (head.isGetOrHead()) {
            serve(exchange, ConsoleSite.nameIn(path).orElseThrow());
        } else if (DynamoDbProtocol.postsJson(head, body)) {
            checks.requireSameOrigin(head);
            checks.authenticate(exchange, body, signingService(head));
            convert(exchange, FileConversion.at(path).orElseThrow(), body);
        } else {
            exchange.respond(HttpResponses.unknown(head));
        }
    }

    /** Answers GET and HEAD. */
    private void serve(Exchange exchange, String name) {
        RequestHead head = exchange.head();
        String cachedTag = head.headers().get(HttpHeaderNames.IF_NONE_MATCH);
        var _ =
                site.find(name)
                        .whenComplete((found, failure) -> {
                            if (failure == null) {
                                exchange.respondInLoop(() -> response(head, found, cachedTag));
                            } else {
                                LOG.error("Request {} failed", head.requestId(), failure);
                                exchange.fail(HttpResponses.INTERNAL_ERROR);
                            }
                        });
    }

    /** Converts a file for a caller whose signature is verified, on a thread of its own. */
    private void convert(Exchange exchange, FileConversion conversion, RequestBody body) {
        ParseMemory memory = exchange.reservation().forParsing(0);
        // This covers the copy of the request, the copy of its file, and the readers' buffers.
        memory.reserve(3L * body.length());
        byte[] request =
                Arrays.copyOfRange(body.bytes(), body.offset(), body.offset() + body.length());
        if (!conversions.tryAcquire()) {
            throw new ApiException(
                    new ApiError.ServiceUnavailable(
                            "The server is converting other files. Try again in a few seconds."));
        }
        Thread.ofPlatform()
                .daemon()
                .name("console-file")
                .start(() -> run(exchange, conversion, request, new ReservedOutput(memory)));
    }

    private void run(
            Exchange exchange, FileConversion conversion, byte[] request, ReservedOutput answer) {
        try {
            try {
                conversion.convert(request, answer);
            } finally {
                conversions.release();
            }
            exchange.respondInLoop(() -> {
                ByteBuf body = Unpooled.wrappedBuffer(answer.written());
                Response response =
                        new Response(HttpResponseStatus.OK, exchange.head().requestId(), body);
                header(response, "content-type", conversion.contentType());
                header(response, "x-content-type-options", "nosniff");
                return response;
            });
        } catch (ApiException refused) {
            exchange.fail(refused.error());
        } catch (RuntimeException bug) {
            LOG.error("Request {} failed", exchange.head().requestId(), bug);
            exchange.fail(HttpResponses.INTERNAL_ERROR);
        }
    }

    private static Response response(
            RequestHead head, Optional<SiteFile> found, @Nullable String cachedTag) {
        if (found.isEmpty()) {
            return HttpResponses.bare(HttpResponseStatus.NOT_FOUND, head);
        }
        SiteFile file = found.get();
        boolean isCached = file.entityTag().equals(cachedTag);
        boolean gzips =
                ContentCoding.accepted(head.acceptEncoding())
                        .equals(Optional.of(ContentCoding.GZIP));
        Response response =
                new Response(
                        isCached ? HttpResponseStatus.NOT_MODIFIED : HttpResponseStatus.OK,
                        head.requestId(),
                        HttpResponses.text(gzips ? file.gzipped() : file.plain()));
        if (gzips) {
            header(response, "content-encoding", ContentCoding.GZIP.token());
        }
        header(response, "content-type", file.contentType());
        header(response, "etag", file.entityTag());
        header(response, "cache-control", "no-cache");
        header(response, "vary", "accept-encoding");
        header(response, "content-security-policy", file.policy());
        header(response, "x-content-type-options", "nosniff");
        header(response, "cross-origin-resource-policy", "same-origin");
        header(response, "referrer-policy", "same-origin");
        return isCached ? response.withoutBody() : response;
    }

    private static void header(Response response, String name, String value) {
        response.with(ascii(name + ": "), ascii(value));
    }
}
