package dev.stator.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The files of the console. They hold no data, so anybody may fetch them. Each is read from the
 * class path when it is first asked for. Any thread may call.
 */
public final class ConsoleSite {
    public static final String PATH = "/console";

    private static final String INDEX = "index.html";
    private static final String SETTINGS = "settings.json";

    /** No part of a name begins with a dot, so no name leaves the folder. */
    private static final Pattern NAME = Pattern.compile("([\\w-]+/){0,3}[\\w-][\\w.-]*\\.(\\w+)");

    private static final Pattern IMPORT_MAP =
            Pattern.compile("<script type=\"importmap\">(.*?)</script>", Pattern.DOTALL);
    private static final Map<String, String> CONTENT_TYPES =
            Map.of(
                    "html", "text/html; charset=utf-8",
                    "js", "text/javascript; charset=utf-8",
                    "css", "text/css; charset=utf-8",
                    "svg", "image/svg+xml");
    private static final String NOTHING_ALLOWED =
            "default-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /** Holds only files that exist. */
    private final Map<String, SiteFile> files = new ConcurrentHashMap<>();

    /**
     * @param region the one that the console signs for: letters, digits and hyphens
     * @param requiresKey whether the server accepts only configured access keys
     */
    public ConsoleSite(String region, boolean requiresKey) {
        String settings = "{\"Region\":\"%s\",\"RequiresKey\":%b}".formatted(region, requiresKey);
        files.put(
                SETTINGS,
                SiteFile.of("application/json", NOTHING_ALLOWED, settings.getBytes(UTF_8)));
    }

    /** Returns the name that a request's path and query ask for, if they lie below the console. */
    public static Optional<String> nameIn(String pathAndQuery) {
        int query = pathAndQuery.indexOf('?');
        String path = query < 0 ? pathAndQuery : pathAndQuery.substring(0, query);
        if (path.equals(PATH) || path.equals(PATH + "/")) {
            return Optional.of(INDEX);
        }
        return path.startsWith(PATH + "/")
                ? Optional.of(path.substring(PATH.length() + 1))
                : Optional.empty();
    }

    /** Finds a file without blocking the caller. */
    public CompletableFuture<Optional<SiteFile>> find(String name) {
        SiteFile known = files.get(name);
        if (known != null) {
            return CompletableFuture.completedFuture(Optional.of(known));
        }
        Matcher matcher = NAME.matcher(name);
        String type = matcher.matches() ? CONTENT_TYPES.get(matcher.group(2)) : null;
        return type == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : CompletableFuture.supplyAsync(() -> read(name, type), Thread::startVirtualThread);
    }

    private Optional<SiteFile> read(String name, String contentType) {
        try (InputStream in = ConsoleSite.class.getResourceAsStream("site/" + name)) {
            if (in == null) {
                return Optional.empty();
            }
            byte[] content = in.readAllBytes();
            String policy = name.equals(INDEX) ? policyOfPage(content) : NOTHING_ALLOWED;
            return Optional.of(
                    files.computeIfAbsent(name, _ -> SiteFile.of(contentType, policy, content)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Allows the server's own files and calls, and of all that is inline only the import map. */
    private static String policyOfPage(byte[] page) {
        String importMap =
                IMPORT_MAP
                        .matcher(new String(page, UTF_8))
                        .results()
                        .findFirst()
                        .orElseThrow()
                        .group(1);
        return NOTHING_ALLOWED
                + "; script-src 'self' 'sha256-"
                + SiteFile.sha256(importMap.getBytes(UTF_8))
                + "'; style-src 'self'; img-src 'self'; connect-src 'self'";
    }
}
