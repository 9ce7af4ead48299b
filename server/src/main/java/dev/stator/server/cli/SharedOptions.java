package dev.stator.server.cli;

import dev.stator.core.wire.ThrottlingMode;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.ThrottlingModes;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.event.Level;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/**
 * Options that several commands have. An option belongs to one command, so each call makes a new
 * one.
 */
final class SharedOptions {
    private static final List<String> LEVELS =
            Stream.of(Level.values()).map(level -> level.name().toLowerCase(Locale.ROOT)).toList();
    private static final ITypeConverter<Level> TO_LEVEL =
            text -> {
                if (!LEVELS.contains(text)) {
                    throw new TypeConversionException(
                            "'" + text + "' is not one of " + String.join(", ", LEVELS));
                }
                return Level.valueOf(text.toUpperCase(Locale.ROOT));
            };

    private SharedOptions() {}

    /**
     * {@code --help} and {@code --version} in the words of picocli, whose own are read from
     * annotations: that takes a tenth of the time to start.
     */
    static CommandSpec withHelp(CommandSpec spec) {
        return spec.addOption(
                        OptionSpec.builder("-h", "--help")
                                .usageHelp(true)
                                .description("Show this help message and exit.")
                                .build())
                .addOption(
                        OptionSpec.builder("-V", "--version")
                                .versionHelp(true)
                                .description("Print version information and exit.")
                                .build());
    }

    static OptionSpec config(boolean required) {
        return OptionSpec.builder("--config")
                .type(Path.class)
                .paramLabel("FILE")
                .required(required)
                .description("Read the configuration from this YAML file.")
                .build();
    }

    static OptionSpec metricsPort() {
        return option(
                "--metrics-port",
                Integer.class,
                "PORT",
                "Answer http://127.0.0.1:PORT/metrics with metrics in the text format of"
                        + " Prometheus; 0 takes any free port. Default: none.");
    }

    static OptionSpec cors() {
        return OptionSpec.builder("--cors")
                .type(List.class)
                .auxiliaryTypes(String.class)
                .splitRegex(",")
                .arity("1")
                .paramLabel("ORIGINS")
                .description(
                        "Let only web pages of these origins call the API, with commas between them; or none. Default: *, which is every page.")
                .build();
    }

    static OptionSpec throttling() {
        return OptionSpec.builder("--throttling")
                .type(ThrottlingMode.class)
                .converters(converter(ThrottlingModes::parse))
                .paramLabel("MODE")
                .description(
                        "provisioned: throttle requests beyond a table's capacity, as the service"
                                + " does; report: only count them. Default: off.")
                .build();
    }

    static OptionSpec logLevel(String defaultLevel) {
        return OptionSpec.builder("--log-level")
                .type(Level.class)
                .converters(TO_LEVEL)
                .defaultValue(defaultLevel)
                .paramLabel("LEVEL")
                .description(
                        "Write log messages of this level and above to the standard error: "
                                + String.join(", ", LEVELS)
                                + ". Default: "
                                + defaultLevel
                                + ".")
                .build();
    }

    /** Turns the refusal of a value into that of its flag. */
    static <T> ITypeConverter<T> converter(Function<String, T> parse) {
        return text -> {
            try {
                return parse.apply(text);
            } catch (ConfigException e) {
                throw new TypeConversionException(e.line());
            }
        };
    }

    static OptionSpec.Builder text(String name, String label, String description) {
        return OptionSpec.builder(name)
                .type(String.class)
                .paramLabel(label)
                .description(description);
    }

    static OptionSpec option(String name, Class<?> type, String label, String description) {
        return text(name, label, description).type(type).build();
    }

    static OptionSpec flag(String name, String description) {
        return OptionSpec.builder(name)
                .type(boolean.class)
                .defaultValue("false")
                .description(description)
                .build();
    }
}
