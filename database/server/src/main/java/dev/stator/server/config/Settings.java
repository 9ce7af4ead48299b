package dev.stator.server.config;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** The values that flags and the configuration file give to settings. It is immutable. */
public final class Settings {
    /** Every setting has its default. */
    public static final Settings NONE = new Settings(Map.of());

    private final Map<Setting<?>, Object> given;

    private Settings(Map<Setting<?>, Object> given) {
        this.given = given;
    }

    /** Returns the value that was given, or else the default. */
    @SuppressWarnings("unchecked") // The value comes from the setting's own parser.
    public <T> T get(Setting<T> setting) {
        Object value = given.get(setting);
        return value == null ? setting.defaultValue() : (T) value;
    }

    public boolean has(Setting<?> setting) {
        return given.containsKey(setting);
    }

    public boolean isEmpty() {
        return given.isEmpty();
    }

    /**
     * Returns these settings with the value of a flag.
     *
     * @throws ConfigException if the text is not valid for the setting
     */
    public Settings with(Setting<?> setting, String text) {
        return withValue(setting, setting.parser().ofFlag().apply(text));
    }

    /** Returns a line for each setting that was given, with secrets redacted. */
    public String withoutSecrets() {
        return given.entrySet().stream()
                .map(each -> each.getKey().lineOf(each.getValue()) + "\n")
                .sorted()
                .collect(Collectors.joining());
    }

    Settings withValue(Setting<?> setting, Object value) {
        Map<Setting<?>, Object> more = new HashMap<>(given);
        more.put(setting, value);
        return new Settings(more);
    }
}
