package dev.stator.server.endpoint.http;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.server.config.WebOrigins;
import dev.stator.server.endpoint.console.ConsoleSite;
import dev.stator.server.network.inbound.HttpHead;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The origins and host names with which web pages may call the server.
 *
 * @param hosts accepts the Host headers under which the server answers
 */
public record BrowserAccess(WebOrigins origins, Predicate<String> hosts) {
    static final BrowserAccess ANY = new BrowserAccess(WebOrigins.ANY, _ -> true);

    /** Returns the value of Access-Control-Allow-Origin, if the page may read the response. */
    @Nullable String allowed(String origin) {
        return origins.allowsAny() ? "*" : origins.allows(origin) ? origin : null;
    }

    /** Refuses a request that a browser sends for a page which this server has not served. */
    void refuseOtherOrigins(HttpHead request, RequestTarget target) {
        String origin = request.headers().get(HttpHeaderNames.ORIGIN);
        String cause =
                origin != null && allowed(origin) == null
                        ? ": the setting 'allowedOrigins' does not list it"
                        : "";

        if (origin != null && !isSameOrigin(request, target, origin)) {
            throw new ApiException(
                    new ApiError.AccessDenied(
                            "A web page of another origin may not make this call" + cause));
        }
    }

    /** Returns whether a browser has sent the request for this server's console. */
    static boolean isOfConsole(HttpHead request, RequestTarget target) {
        String origin = request.headers().get(HttpHeaderNames.ORIGIN);
        return origin != null
                && isSameOrigin(request, target, origin)
                && request.headers()
                        .get(HttpHeaderNames.REFERER, "")
                        .startsWith(origin + ConsoleSite.PATH);
    }

    private static boolean isSameOrigin(HttpHead request, RequestTarget target, String origin) {
        // Browsers send this header only to HTTPS and local addresses. It survives a proxy.
        String relation = request.headers().get("sec-fetch-site");
        if (relation != null) {
            return relation.equals("same-origin");
        }
        return origin.equalsIgnoreCase("http://" + target.host())
                || origin.equalsIgnoreCase("https://" + target.host());
    }
}
