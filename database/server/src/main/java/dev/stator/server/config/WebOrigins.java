package dev.stator.server.config;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The setting {@code allowedOrigins}: the origins whose pages may call the API.
 *
 * @param allowsAny whether the list has {@code *}, which names no host
 */
public record WebOrigins(boolean allowsAny, List<WebOrigin> listed) {
    public static final WebOrigins ANY = new WebOrigins(true, List.of());

    private static final int ORIGINS_MAX = 100;
    private static final Pattern FORM =
            Pattern.compile(
                    "(?:([a-z][a-z0-9+.-]*)://)?((?:\\*\\.)?[\\w.-]+|\\[[0-9a-f:.]+])(?::([0-9]{1,5}|\\*))?/?");

    /**
     * An origin or a pattern of origins. A scheme or port of {@code *} matches all, and a host
     * {@code *.name} all subdomains.
     */
    record WebOrigin(String scheme, String host, String port) {
        private static @Nullable WebOrigin parse(String text) {
            Matcher form = FORM.matcher(text.toLowerCase(Locale.ROOT));
            if (!form.matches()) {
                return null;
            }
            String scheme = form.group(1) == null ? "*" : form.group(1);
            String usualPort = scheme.equals("*") ? "*" : scheme.equals("https") ? "443" : "80";
            return new WebOrigin(
                    scheme, form.group(2), form.group(3) == null ? usualPort : form.group(3));
        }

        private boolean hasHost(String name) {
            return host.startsWith("*") ? name.endsWith(host.substring(1)) : host.equals(name);
        }

        private boolean covers(WebOrigin page) {
            return hasHost(page.host)
                    && (scheme.equals("*") || scheme.equals(page.scheme))
                    && (port.equals("*") || port.equals(page.port));
        }
    }

    /** Reads origins, bare host names as DynamoDB Local takes them, {@code *} or {@code none}. */
    public static WebOrigins parse(List<String> words) {
        if (words.size() > ORIGINS_MAX) {
            throw new ConfigException("at most " + ORIGINS_MAX + " origins are allowed");
        }
        // Quotes remain where no shell has read the command, as in a container's arguments.
        List<String> bare =
                words.stream().map(word -> word.strip().replaceAll("^['\"]|['\"]$", "")).toList();
        return new WebOrigins(
                bare.contains("*"),
                bare.stream()
                        .filter(word -> !word.matches("\\*|none|"))
                        .map(WebOrigins::entry)
                        .toList());
    }

    private static WebOrigin entry(String word) {
        WebOrigin origin = WebOrigin.parse(word);
        if (origin == null || word.matches("(?i)true|false|on|off|yes|no|all|any")) {
            throw new ConfigException(
                    ConfigException.quotedUrl(word)
                            + " is not an origin such as http://localhost:3000, a host name, '*' or none");
        }
        return origin;
    }

    /** Returns whether a page that sends this Origin header may call the API. */
    public boolean allows(String origin) {
        WebOrigin page = allowsAny ? null : WebOrigin.parse(origin);
        return allowsAny || (page != null && listed.stream().anyMatch(entry -> entry.covers(page)));
    }
}
