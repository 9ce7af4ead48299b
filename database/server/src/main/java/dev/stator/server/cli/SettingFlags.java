package dev.stator.server.cli;

import dev.stator.server.config.ConfigException;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import java.nio.file.InvalidPathException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** The flags of some settings, as options of one command. */
final class SettingFlags {
    private final Map<Setting<?>, OptionSpec> options = new LinkedHashMap<>();

    SettingFlags(List<Setting<?>> settings) {
        for (Setting<?> setting : settings) {
            if (!setting.flag().isEmpty()) {
                options.put(setting, option(setting));
            }
        }
    }

    private static OptionSpec option(Setting<?> setting) {
        boolean namesDefault = !setting.isSwitch() && !setting.defaultText().isEmpty();
        OptionSpec.Builder option =
                OptionSpec.builder(setting.flag())
                        .required(setting.isRequired())
                        .hidden(setting.isHidden())
                        .description(
                                setting.help()
                                        + (namesDefault
                                                ? " Default: " + setting.defaultText() + "."
                                                : ""));
        if (setting.isSwitch()) {
            return option.type(boolean.class).build();
        }
        if (setting.takesWords()) {
            option.type(List.class).auxiliaryTypes(String.class).splitRegex(",");
        } else {
            option.type(String.class);
        }
        return option.arity("1").paramLabel(setting.label()).build();
    }

    /** Returns the paragraph of a command's help that names the keys of its file. */
    static String keysOf(Setting.Command command) {

        return "Flags override the configuration file. Its keys are "
                + String.join(", ", Setting.keysOf(command))
                + ". docs/reference/configuration.md describes them.";
    }

    CommandSpec addTo(CommandSpec spec) {
        options.values().forEach(spec::addOption);
        return spec;
    }

    /** Returns the values of the flags that were given. An invalid value is a usage error. */
    Settings given() {
        Settings given = Settings.NONE;
        for (var entry : options.entrySet()) {
            Setting<?> setting = entry.getKey();
            OptionSpec option = entry.getValue();
            Object value = option.getValue();
            if (value == null || value.equals(false)) {
                continue;
            }
            try {
                given =
                        given.with(
                                setting,
                                setting.takesWords()
                                        ? String.join(",", option.<List<String>>getValue())
                                        : value.toString());
            } catch (ConfigException | InvalidPathException e) {
                throw new ParameterException(
                        option.command().commandLine(),
                        "Invalid value for option '%s': %s"
                                .formatted(setting.flag(), e.getMessage()));
            }
        }
        return given;
    }
}
