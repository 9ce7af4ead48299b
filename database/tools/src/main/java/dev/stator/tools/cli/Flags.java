package dev.stator.tools.cli;

import picocli.CommandLine.Model.OptionSpec;

/** Declares the usual kinds of flags. */
final class Flags {
    private Flags() {}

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
