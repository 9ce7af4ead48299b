package dev.stator.server.endpoint.http;

import dev.stator.server.network.inbound.HttpHead;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The target of a request line (RFC 9112, section 3.2). A client that is configured with a proxy
 * sends a full URL, which a server must accept too.
 *
 * @param pathAndQuery as signatures cover it; at least a slash, or an asterisk
 * @param host the host and port that the client has called; null if it names none
 * @param account the one that the path began with, on a server that accepts every key
 */
record RequestTarget(String pathAndQuery, @Nullable String host, @Nullable String account) {
    private static final Pattern ACCOUNT = Pattern.compile("/([0-9]{12})(?:/|$|(?=\\?))");
    private static final String[] SCHEMES = {"http://", "https://"};

    static RequestTarget of(HttpHead request) {
        return of(request.uri(), request.headers().get(HttpHeaderNames.HOST));
    }

    static RequestTarget of(String uri, @Nullable String host) {
        for (String scheme : SCHEMES) {
            if (uri.regionMatches(true, 0, scheme, 0, scheme.length())) {
                return absolute(uri, scheme.length(), host);
            }
        }
        return new RequestTarget(uri, host, null);
    }

    /** Parses a full URL. Its host overrides the Host header (section 3.2.2). */
    private static RequestTarget absolute(String uri, int from, @Nullable String header) {
        int end = from;
        while (end < uri.length() && uri.charAt(end) != '/' && uri.charAt(end) != '?') {
            end++;
        }
        String authority = uri.substring(from, end);
        String host = authority.substring(authority.indexOf('@') + 1);
        String rest = uri.substring(end);
        return new RequestTarget(
                rest.startsWith("/") ? rest : "/" + rest, host.isEmpty() ? header : host, null);
    }

    /** Takes an account from the start of the path, as in the endpoint http://host/000000000042. */
    RequestTarget withAccountApart() {
        if (isRoot()) {
            return this;
        }
        Matcher start = ACCOUNT.matcher(pathAndQuery);
        return start.lookingAt()
                ? new RequestTarget("/" + pathAndQuery.substring(start.end()), host, start.group(1))
                : this;
    }

    boolean isRoot() {
        return pathAndQuery.equals("/") || pathAndQuery.startsWith("/?");
    }
}
