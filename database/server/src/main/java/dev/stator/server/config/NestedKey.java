package dev.stator.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A key inside the value of a {@link Setting}, such as {@code tls.certificate}. The class that
 * reads the value declares its keys. A key is required until it is given a default.
 */
public final class NestedKey<T> {
    private final String key;
    private final BiFunction<ConfigSection, String, Optional<T>> reader;
    private final String help;
    private final @Nullable T defaultValue;
    private final String defaultText;

    private NestedKey(
            String key,
            BiFunction<ConfigSection, String, Optional<T>> reader,
            String help,
            @Nullable T defaultValue,
            String defaultText) {
        this.key = key;
        this.reader = reader;
        this.help = help;
        this.defaultValue = defaultValue;
        this.defaultText = defaultText;
    }

    static <T> NestedKey<T> of(
            String key, BiFunction<ConfigSection, String, Optional<T>> reader, String help) {
        return new NestedKey<>(key, reader, help, null, "");
    }

    static <T> NestedKey<T> text(String key, Function<String, T> parse, String help) {
        return of(key, (section, name) -> section.parsed(name, parse), help);
    }

    static <T> NestedKey<T> words(String key, Function<List<String>, T> parse, String help) {
        return of(key, (section, name) -> section.parsedWords(name, parse), help);
    }

    static NestedKey<Path> path(String key, String help) {
        return of(key, (section, name) -> section.parsed(name, section::path), help);
    }

    static NestedKey<Boolean> bool(String key, boolean byDefault, String help) {
        return of(key, ConfigSection::bool, help).orElse(byDefault, Boolean.toString(byDefault));
    }

    NestedKey<T> orElse(T value, String text) {
        return new NestedKey<>(key, reader, help, value, text);
    }

    @SuppressWarnings("OptionalMapToOptional") // The outer Optional is empty if the key is absent.
    NestedKey<Optional<T>> optional() {
        return new NestedKey<>(
                key,
                (section, name) -> reader.apply(section, name).map(Optional::of),
                help,
                Optional.empty(),
                "");
    }

    T in(ConfigSection section) {
        return reader.apply(section, key)
                .or(() -> Optional.ofNullable(defaultValue))
                .orElseThrow(() -> section.missing(key));
    }

    static void refuseOthers(ConfigSection section, List<NestedKey<?>> keys) {
        section.refuseOtherKeys(keys.stream().map(NestedKey::key).toList());
    }

    public String key() {
        return key;
    }

    public String help() {
        return help;
    }

    public boolean isRequired() {
        return defaultValue == null;
    }

    /** Returns the default as the help shows it, or an empty text if there is none. */
    public String defaultText() {
        return defaultText;
    }
}
