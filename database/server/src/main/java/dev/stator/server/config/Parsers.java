package dev.stator.server.config;

import dev.stator.interchange.UserInput;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.server.faults.kinds.FaultRates;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.event.Level;

/** The parsers for the values of settings. */
public final class Parsers {
    private static final int NAME_LENGTH_MAX = 40;
    private static final int CLIENT_URL_LENGTH_MAX = 200;
    private static final int WEBHOOKS_MAX = 8;
    private static final int TABLES_MAX = 1_000;
    private static final String ALERTMANAGER_PATH = "/api/v2/alerts";
    private static final Pattern PERIOD = Pattern.compile("([1-9][0-9]{0,7})([smhd])");
    private static final Duration PERIOD_MAX = Duration.ofDays(365);

    static final Parser<Boolean> SWITCH =
            new Parser<>(
                    Parser.FlagForm.SWITCH,
                    "",
                    Boolean::valueOf,
                    (top, key, _) -> top.bool(key),
                    List.of());
    static final Parser<Integer> PORT = number("PORT", 0, Endpoint.PORT_MAX);
    static final Parser<Integer> MIB =
            number("MIB", "a number of MiB from %d to %d", 16, 100_000_000);
    static final Parser<String> S3_NAME = Parser.text("NAME", S3Access::name);
    static final Parser<S3Access.Addressing> S3_STYLE =
            Parser.text("STYLE", S3Access.Addressing::parse);

    /** Parses a listen address. The flag takes only a port, on the loopback address. */
    static final Parser<Endpoint> LISTENER =
            Parser.text("PORT", PORT.ofFlag().andThen(port -> new Endpoint("127.0.0.1", port)))
                    .inFile((top, key, _) -> top.parsed(key, Endpoint::parse));

    /** Parses the allowed origins. An empty list allows none. */
    static final Parser<WebOrigins> ORIGINS =
            Parser.words("ORIGINS", WebOrigins::parse)
                    .inFile((top, key, _) ->
                            top.isEmptyList(key)
                                    ? Optional.of(WebOrigins.parse(List.of()))
                                    : top.parsedWords(key, WebOrigins::parse));

    private Parsers() {}

    static Parser<Integer> number(String label, int min, int max) {
        return number(label, "a whole number between %d and %d", min, max);
    }

    /**
     * Returns a parser of bounded integers.
     *
     * @param expected a format for the error, which receives both bounds
     */
    static Parser<Integer> number(String label, String expected, int min, int max) {
        return Parser.text(
                label,
                text -> {
                    if (!text.matches("[0-9]{1,18}")
                            || Long.parseLong(text) < min
                            || Long.parseLong(text) > max) {
                        throw new ConfigException(
                                "'" + text + "' is not " + expected.formatted(min, max));
                    }
                    return Integer.valueOf(text);
                });
    }

    static Parser<Path> path(String label) {
        return Parser.text(label, text -> UserInput.path(text, ConfigException::new))
                .inFile((top, key, _) -> top.parsed(key, top::path));
    }

    /** Returns the parser of a location: a directory that the server creates, or a remote store. */
    static <T> Parser<T> location(
            DirectorySetting setting, BiFunction<String, Function<String, Path>, T> parse) {
        return Parser.text("PLACE", text -> parse.apply(text, setting::parse))
                .inFile((top, key, _) -> setting.read(top, key, parse));
    }

    static <T> Parser<T> section(List<NestedKey<?>> keys, Function<ConfigSection, T> read) {
        return Parser.structured(
                keys,
                (top, key, _) ->
                        top.section(key)
                                .map(section -> {
                                    T value = read.apply(section);
                                    NestedKey.refuseOthers(section, keys);
                                    return value;
                                }));
    }

    static Level level(String text) {
        return ConfigSection.oneOf(
                text, Level.values(), level -> level.name().toLowerCase(Locale.ROOT));
    }

    static ThrottlingMode throttling(String text) {
        return ConfigSection.oneOf(text, ThrottlingMode.values(), ThrottlingMode::word);
    }

    static FaultRates faults(List<String> words) {
        try {
            return FaultRates.NONE.with(words);
        } catch (IllegalArgumentException wrong) {
            throw new ConfigException(String.valueOf(wrong.getMessage()));
        }
    }

    static NodeRoles roles(List<String> words) {
        return new NodeRoles(
                words.stream()
                        .map(word ->
                                ConfigSection.oneOf(
                                        word.strip(), NodeRole.values(), NodeRole::word))
                        .toList());
    }

    /**
     * Returns a parser that only checks that its key is in the same file as the credentials. {@link
     * CredentialsFile} reads the value.
     */
    static Parser<Boolean> besideCredentials(List<NestedKey<?>> nested) {
        return Parser.structured(
                nested,
                (top, key, _) -> {
                    if (top.has(key) && !top.has("credentials")) {
                        throw top.refuse(
                                key, "belongs in the file that has the list 'credentials'");
                    }
                    return Optional.of(true).filter(_ -> top.has(key));
                });
    }

    /** Validates the name of a node or a zone. */
    public static String name(String text) {
        if (text.length() > NAME_LENGTH_MAX || !text.matches("[a-z0-9]([a-z0-9-]*[a-z0-9])?")) {
            throw new ConfigException(
                    "'%s' is not a name of 1 to %d characters a-z, 0-9 and - inside"
                            .formatted(text, NAME_LENGTH_MAX));
        }
        return text;
    }

    static List<String> tables(List<String> words) {
        if (words.size() > TABLES_MAX) {
            throw new ConfigException("at most " + TABLES_MAX + " tables are allowed");
        }
        List<String> tables = words.stream().map(String::strip).toList();
        for (String table : tables) {
            if (!table.matches("([0-9]{12}/)?([\\w.-]{3,255}|\\*)")) {
                throw new ConfigException("'" + table + "' is not TABLE or ACCOUNT/TABLE");
            }
        }
        return tables;
    }

    static Duration period(String text) {
        Matcher form = PERIOD.matcher(text);
        if (form.matches()) {
            long number = Long.parseLong(form.group(1));
            Duration period =
                    switch (form.group(2)) {
                        case "s" -> Duration.ofSeconds(number);
                        case "m" -> Duration.ofMinutes(number);
                        case "h" -> Duration.ofHours(number);
                        default -> Duration.ofDays(number);
                    };
            if (period.compareTo(PERIOD_MAX) <= 0) {
                return period;
            }
        }
        throw new ConfigException(
                "'" + text + "' is not a period from 1s to 365d, such as 90m, 12h or 7d");
    }

    /** Reads a node's address for clients, and returns it as SCHEME://HOST:PORT. */
    static String clientUrl(String text) {
        if (text.length() > CLIENT_URL_LENGTH_MAX) {
            throw new ConfigException(
                    "the URL has more than " + CLIENT_URL_LENGTH_MAX + " characters");
        }
        try {
            URI uri = new URI(text);
            boolean isSecure = "https".equalsIgnoreCase(uri.getScheme());
            int port = uri.getPort() >= 0 ? uri.getPort() : isSecure ? 443 : 80;
            if ((isSecure || "http".equalsIgnoreCase(uri.getScheme()))
                    && uri.getHost() != null
                    && !uri.getHost().matches("0\\.0\\.0\\.0|\\[[0:]+]|.*%.*")
                    && port > 0
                    && port <= Endpoint.PORT_MAX
                    && text.matches("[^/]*//[^/?#@]*/?")) {
                return (uri.getScheme() + "://" + uri.getHost() + ":" + port)
                        .toLowerCase(Locale.ROOT);
            }
        } catch (URISyntaxException _) {
            // The error below names the expected form.
        }
        throw new ConfigException(
                ConfigException.quotedUrl(text)
                        + " is not an address that clients can call, such as https://db1.example.com:8000, without a user or a path");
    }

    /** Reads the address of a server that speaks the API of S3. */
    public static URI s3Endpoint(String text) {
        try {
            URI uri = new URI(text);
            boolean isHttp = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
            if (isHttp
                    && uri.getUserInfo() == null
                    && uri.getHost() != null
                    && uri.getPort() <= Endpoint.PORT_MAX
                    && uri.getQuery() == null) {
                return uri;
            }
        } catch (URISyntaxException _) {
            // The error below names the expected form.
        }
        if (text.contains("@")) {
            throw new ConfigException(
                    "the endpoint must hold no credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
        }
        throw new ConfigException(
                ConfigException.quotedUrl(text)
                        + " is not a URL such as http://10.0.0.9:9000"
                        + UserInput.hostAdvice(text));
    }

    static List<URI> webhooks(List<String> urls) {
        if (urls.size() > WEBHOOKS_MAX) {
            throw new ConfigException("at most " + WEBHOOKS_MAX + " URLs are allowed");
        }
        return urls.stream().map(String::strip).map(Parsers::webhook).distinct().toList();
    }

    /**
     * Parses a webhook's URL. One without a path gets Alertmanager's path. The error does not quote
     * the URL, which may hold a secret.
     */
    private static URI webhook(String text) {
        try {
            URI url = new URI(text);
            boolean isHttp = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
            if (isHttp && url.getHost() != null && url.getPort() <= Endpoint.PORT_MAX) {
                boolean isBare = url.getRawPath().length() <= 1 && url.getRawQuery() == null;
                return isBare ? url.resolve(ALERTMANAGER_PATH) : url;
            }
        } catch (URISyntaxException _) {
            // The error below names the expected form.
        }
        throw new ConfigException(
                "expected URLs such as http://10.0.0.9:9093" + UserInput.hostAdvice(text));
    }
}
