package dev.stator.server.http;

import static dev.stator.server.http.ResponseHead.ascii;

import dev.stator.model.error.ApiError;
import dev.stator.server.console.ConsoleSite;
import dev.stator.server.console.SiteFile;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the requests below {@code /console}. No answer is open to pages of other origins. */
final class ConsoleDoor {
    static final ApiError OTHER_ORIGIN =
            new ApiError.AccessDenied("A web page of another origin may not make this call");

    private static final Logger LOG = LoggerFactory.getLogger(ConsoleDoor.class);

    private final ConsoleSite site;

    ConsoleDoor(ConsoleSite site) {
        this.site = site;
    }

    /** Whether a browser sends the request for a page that this server has not served. */
    static boolean isFromOtherOrigin(HttpRequest request, RequestTarget target) {
        String origin = request.headers().get(HttpHeaderNames.ORIGIN);
        if (origin == null) {
            return false;
        }
        // Browsers send this header only to HTTPS and local addresses. It survives a proxy.
        String relation = request.headers().get("sec-fetch-site");
        if (relation != null) {
            return !relation.equals("same-origin");
        }
        return !origin.equalsIgnoreCase("http://" + target.host())
                && !origin.equalsIgnoreCase("https://" + target.host());
    }

    /** Answers GET and HEAD. */
    void serve(Exchange exchange, HttpHeaders headers, String name) {
        String cachedTag = headers.get(HttpHeaderNames.IF_NONE_MATCH);
        var _ =
                site.find(name)
                        .whenComplete((found, failure) -> {
                            if (failure == null) {
                                exchange.respondInLoop(() -> response(exchange, found, cachedTag));
                            } else {
                                LOG.error("Request {} failed", exchange.requestId(), failure);
                                exchange.fail(HttpResponses.INTERNAL_ERROR);
                            }
                        });
    }

    private static Response response(
            Exchange exchange, Optional<SiteFile> found, @Nullable String cachedTag) {
        if (found.isEmpty()) {
            return HttpResponses.bare(HttpResponseStatus.NOT_FOUND, exchange);
        }
        SiteFile file = found.get();
        boolean isCached = file.entityTag().equals(cachedTag);
        boolean gzips =
                ContentCoding.accepted(exchange.acceptEncoding())
                        .equals(Optional.of(ContentCoding.GZIP));
        Response response =
                new Response(
                        isCached ? HttpResponseStatus.NOT_MODIFIED : HttpResponseStatus.OK,
                        exchange.requestId(),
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
