package dev.stator.server.cli;

import dev.stator.core.node.port.ScrubLimits;
import dev.stator.server.config.ScrubSettings;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The flags of the scrub, for one command. */
final class ScrubOptions {
    private final OptionSpec period =
            OptionSpec.builder("--scrub-period")
                    .type(Duration.class)
                    .converters(SharedOptions.converter(ScrubSettings::period))
                    .paramLabel("TIME")
                    .description(
                            "Compare the replicas of each partition once in this time, such as 12h or 7d. Default: 1d.")
                    .build();
    private final OptionSpec rate =
            OptionSpec.builder("--scrub-rate")
                    .type(Integer.class)
                    .converters(SharedOptions.converter(ScrubSettings::rate))
                    .paramLabel("MIB")
                    .description(
                            "Compare at most this many MiB a second of the partitions that a node leads. Default: 16.")
                    .build();

    void addTo(CommandSpec spec) {
        spec.addOption(period).addOption(rate);
    }

    /** Returns the file's limits with the flags that were given in their place. */
    ScrubLimits over(ScrubLimits ofFile) {
        return ScrubSettings.over(
                ofFile,
                Optional.ofNullable(period.getValue()),
                Optional.ofNullable(rate.getValue()));
    }
}
