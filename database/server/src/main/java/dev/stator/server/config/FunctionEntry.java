package dev.stator.server.config;

import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A function that triggers may invoke: an entry of the key {@code functions}. */
public record FunctionEntry(
        String name, CallTarget target, List<String> accounts, int concurrency, Duration timeout) {
    /**
     * Matches Lambda's function names, with an optional version or alias. None has a slash or a
     * percent sign, or begins with a dot.
     */
    static final Pattern NAME_FORM =
            Pattern.compile("[\\w-]{1,64}(:(\\$LATEST(\\.PUBLISHED)?|[\\w-]{1,128}))?");

    static final int DEFAULT_CONCURRENCY = 1;
    static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);

    private static final int FUNCTIONS_MAX = 1_000;
    private static final int CONCURRENCY_MAX = 100;
    private static final Duration TIMEOUT_MAX = Duration.ofMinutes(15);

    private static final NestedKey<String> NAME =
            NestedKey.text("name", FunctionEntry::nameOf, "The FunctionName that mappings use.");
    private static final NestedKey<URI> URL =
            NestedKey.text(
                    "url",
                    CallTarget::urlOf,
                    "Post events to this URL. USER:PASSWORD@HOST uses basic authentication.");
    private static final NestedKey<List<String>> ACCOUNTS =
            NestedKey.words(
                    "accounts",
                    BucketAccounts::accountsOf,
                    "The accounts whose mappings may invoke the function.");
    private static final NestedKey<Integer> CONCURRENCY =
            NestedKey.text(
                            "concurrency",
                            Parsers.number("CALLS", 1, CONCURRENCY_MAX).ofFlag(),
                            "How many calls the function takes at once, from all triggers together; 100 at most.")
                    .orElse(DEFAULT_CONCURRENCY, "1");
    private static final NestedKey<Duration> TIMEOUT =
            NestedKey.text(
                            "timeout",
                            FunctionEntry::timeoutOf,
                            "A call fails after this time, from 1s to 15m.")
                    .orElse(DEFAULT_TIMEOUT, "1m");
    static final List<NestedKey<?>> KEYS =
            Stream.concat(
                            Stream.of(NAME, URL, ACCOUNTS, CONCURRENCY, TIMEOUT),
                            CallTarget.KEYS.stream())
                    .toList();

    static Optional<Map<String, FunctionEntry>> read(ConfigSection top, String key) {
        Map<String, FunctionEntry> all = new HashMap<>();
        for (ConfigSection section : top.sections(key, FUNCTIONS_MAX)) {
            NestedKey.refuseOthers(section, KEYS);
            FunctionEntry entry =
                    new FunctionEntry(
                            NAME.in(section),
                            CallTarget.read(section, URL.in(section)),
                            ACCOUNTS.in(section),
                            CONCURRENCY.in(section),
                            TIMEOUT.in(section));
            if (all.put(entry.name, entry) != null) {
                throw section.refuse(
                        NAME.key(), "'" + entry.name + "' is the name of another function");
            }
        }
        return all.isEmpty() ? Optional.empty() : Optional.of(Map.copyOf(all));
    }

    private static String nameOf(String text) {
        if (!NAME_FORM.matcher(text).matches()) {
            throw new ConfigException(
                    "'"
                            + text
                            + "' is not a function's name, which has 1 to 64 of A-Z, a-z, 0-9, _ and -");
        }
        return text;
    }

    private static Duration timeoutOf(String text) {
        if (!text.matches("[1-9][0-9]{0,2}[sm]")
                || Parsers.period(text).compareTo(TIMEOUT_MAX) > 0) {
            throw new ConfigException("'" + text + "' is not a time from 1s to 15m");
        }
        return Parsers.period(text);
    }

    @Override
    public String toString() {
        return "%s: %s, accounts %s, concurrency %d, timeout %d s, %s"
                .formatted(
                        name,
                        CallTarget.serverOf(target.url()),
                        accounts,
                        concurrency,
                        timeout.toSeconds(),
                        target.describeOptions());
    }
}
