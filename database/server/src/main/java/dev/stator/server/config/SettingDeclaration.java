package dev.stator.server.config;

import dev.stator.server.config.Setting.Command;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Collects the parts of a setting. The default comes last, and completes it. */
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

    /** A bug report has the value. */
    SettingDeclaration<T> notSecret() {
        return shownAs(String::valueOf);
    }

    /** A bug report says only that it is set. */
    SettingDeclaration<T> secret() {
        return shownAs(_ -> Setting.REDACTED);
    }

    /** A bug report has these parts of the value, and no others. */
    SettingDeclaration<T> shownAs(Function<T, String> parts) {
        shown = parts;
        return this;
    }

    @SuppressWarnings("unchecked") // Only this declaration's parser has made the value.
    String show(Object value) {
        return Objects.requireNonNull(shown).apply((T) value);
    }

    SettingDeclaration<T> help(String text) {
        help = text;
        return this;
    }

    /** Takes the default as a flag would give it. */
    Setting<T> orElse(String text) {
        return orElse(parser.ofFlag().apply(text), text);
    }

    Setting<T> orElse(T value, String text) {
        return add(new Setting<>(this, parser, value, text));
    }

    Setting<Optional<T>> optional() {
        return optional("");
    }

    /** Takes the words for what holds without the setting. */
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
