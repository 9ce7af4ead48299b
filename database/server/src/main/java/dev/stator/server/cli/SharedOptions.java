package dev.stator.server.cli;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Options that several commands have. An option belongs to one command, so each call creates a new
 * one.
 */
final class SharedOptions {
    private SharedOptions() {}

    /**
     * Adds {@code --help} and {@code --version} with picocli's texts. Picocli reads its own options
     * from annotations, which would take a tenth of the start-up time.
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
