package dev.stator.server.security.signature;

import dev.stator.server.network.inbound.Headers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The canonical form of a request, which both sides hash. */
final class CanonicalRequest {
    private CanonicalRequest() {}

    /**
     * Appends the canonical form.
     *
     * @param signedHeaders sorted and in lower case, see {@link #signedHeaders}
     * @param bodyHash SHA-256 of the body
     */
    static void append(
            SignedMessage message,
            QueryString query,
            List<String> signedHeaders,
            byte[] bodyHash,
            CanonicalText text) {
        text.append(message.method()).append('\n');
        if (message.uri().equals("/")) {
            text.append("/\n");
        } else {
            StringBuilder target = new StringBuilder();
            appendPath(message.uri(), target);
            query.appendCanonical(target.append('\n'));
            text.append(target.toString());
        }
        text.append('\n');
        Headers.ValueVisitor values = text::appendValue;
        for (String name : signedHeaders) {
            text.append(name).append(':');
            message.headers().forEach(name, values);
            text.append('\n');
        }
        char separator = '\n';
        for (String name : signedHeaders) {
            text.append(separator).append(name);
            separator = ';';
        }
        text.append('\n').appendHex(bodyHash);
    }

    /** Splits the list of signed headers, and returns the names sorted and in lower case. */
    static List<String> signedHeaders(String names) {
        List<String> sorted = new ArrayList<>();
        int at = 0;
        while (at <= names.length()) {
            int end = names.indexOf(';', at);
            end = end < 0 ? names.length() : end;
            if (end > at) {
                sorted.add(lowerCase(names.substring(at, end)));
            }
            at = end + 1;
        }
        sorted.sort(null);
        return sorted;
    }

    private static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    private static void appendPath(String uri, StringBuilder target) {
        int end = uri.indexOf('?');
        String path = end < 0 ? uri : uri.substring(0, end);
        if (path.isEmpty() || path.equals("/")) {
            target.append('/');
            return;
        }
        List<String> segments = new ArrayList<>();
        for (String segment : path.split("/", -1)) {
            if (segment.equals("..")) {
                if (!segments.isEmpty()) {
                    segments.removeLast();
                }
            } else if (!segment.isEmpty() && !segment.equals(".")) {
                segments.add(segment);
            }
        }
        for (String segment : segments) {
            target.append('/');
            PercentEncoding.append(segment, true, target);
        }
        boolean folder = path.endsWith("/") || path.endsWith("/.") || path.endsWith("/..");
        if (segments.isEmpty() || folder) {
            target.append('/');
        }
    }
}
