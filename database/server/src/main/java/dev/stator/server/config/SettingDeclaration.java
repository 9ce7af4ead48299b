package dev.stator.server.config;

import dev.stator.server.config.Setting.Command;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link Setting}. The call that gives the default comes last, and registers the setting.
 */
final class SettingDeclaration<T> {
    private final String key;
    private final Parser<T> parser;
    private String flag = "";
    private String help = "";
    private Set<Command> commands = EnumSet.allOf(Command.class);
    private boolean isHidden;
    private @Nullable Function<T, String> shown;

    SettingDeclaration(String key, Parser<T> parser) {
        this.key = key;
        this.parser = parser;
    }

    String key() {
        return key;
    }

    String flag() {
        return flag;
    }

    String help() {
        return help;
    }

    boolean isOf(Command command) {
        return commands.contains(command);
    }

    boolean isHidden() {
        return isHidden;
    }

    SettingDeclaration<T> flag(String name) {
        flag = name;
        return this;
    }

    SettingDeclaration<T> only(Command command) {
        commands = EnumSet.of(command);
        return this;
    }

    SettingDeclaration<T> hidden() {
        isHidden = true;
        return this;
    }

    /** Lets bug reports show the value. */
    SettingDeclaration<T> notSecret() {
        return shownAs(String::valueOf);
    }

    /** Lets bug reports show only that the value is set. */
    SettingDeclaration<T> secret() {
        return shownAs(_ -> Setting.REDACTED);
    }

    /** Lets bug reports show only the given parts of the value. */
    SettingDeclaration<T> shownAs(Function<T, String> parts) {
        shown = parts;
        return this;
    }

    @SuppressWarnings("unchecked") // The value comes from this declaration's parser.
    String show(Object value) {
        return Objects.requireNonNull(shown).apply((T) value);
    }

    SettingDeclaration<T> help(String text) {
        help = text;
        return this;
    }

    /** Completes the setting with a default, which is parsed like a flag's value. */
    Setting<T> orElse(String text) {
        return orElse(parser.ofFlag().apply(text), text);
    }

    Setting<T> orElse(T value, String text) {
        return add(new Setting<>(this, parser, value, text));
    }

    Setting<Optional<T>> optional() {
        return optional("");
    }

    /**
     * Completes an optional setting.
     *
     * @param text describes the behaviour without the setting
     */
    Setting<Optional<T>> optional(String text) {
        return add(new Setting<>(this, parser.optional(), Optional.empty(), text));
    }

    Setting<T> required() {
        return add(new Setting<>(this, parser, null, ""));
    }

    private <V> Setting<V> add(Setting<V> setting) {
        Objects.requireNonNull(
                shown, () -> key + " " + flag + " does not say whether it is secret");
        return Setting.declare(setting);
    }
}
