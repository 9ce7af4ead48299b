package dev.stator.tools.cli;

import dev.stator.model.admin.CapacityCall.ConfigureThrottling;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.TypeConversionException;

/** The arguments of {@code stator admin throttling}, and the request that they make. */
final class ThrottlingOptions {
    private static final List<String> MODES = List.of("off", "report", "provisioned");

    private final PositionalParamSpec mode =
            PositionalParamSpec.builder()
                    .type(String.class)
                    .converters(ThrottlingOptions::checkedMode)
                    .arity("0..1")
                    .paramLabel("MODE")
                    .description(
                            "off, report (count only) or provisioned. It is stored, and wins over --throttling.")
                    .build();
    private final OptionSpec account =
            Flags.option(
                    "--account",
                    String.class,
                    "ID",
                    "Change the quotas of this account. Default: of all that have none of their own.");
    private final OptionSpec reset =
            Flags.flag(
                    "--reset",
                    "Return to the defaults and the configured mode. With --account: drop its own quotas.");

    /** By the members of the request. */
    private final Map<String, OptionSpec> numbers = new LinkedHashMap<>();

    ThrottlingOptions() {
        number(
                "PartitionReadUnits",
                "--partition-read-units",
                "Read units a second of one replica.");
        number(
                "PartitionWriteUnits",
                "--partition-write-units",
                "Write units a second of one partition.");
        number("BurstSeconds", "--burst-seconds", "For how long a table keeps unused capacity.");
        number(
                "DoublingSeconds",
                "--doubling-seconds",
                "On-demand capacity doubles at most once in this time.");
        number(
                "TableReadUnits",
                "--table-read-units",
                "Quota of read units of each table and index.");
        number(
                "TableWriteUnits",
                "--table-write-units",
                "Quota of write units of each table and index.");
        number(
                "AccountReadUnits",
                "--account-read-units",
                "Quota of an account's provisioned read units.");
        number(
                "AccountWriteUnits",
                "--account-write-units",
                "Quota of an account's provisioned write units.");
    }

    private void number(String member, String flag, String description) {
        numbers.put(
                member,
                OptionSpec.builder(flag)
                        .type(Long.class)
                        .paramLabel("N")
                        .description(description)
                        .build());
    }

    private static String checkedMode(String text) {
        if (!MODES.contains(text)) {
            throw new TypeConversionException(
                    "'" + text + "' is not one of " + String.join(", ", MODES));
        }
        return text;
    }

    void addTo(CommandSpec spec) {
        spec.addPositional(mode);
        numbers.values().forEach(spec::addOption);
        spec.addOption(account).addOption(reset);
    }

    ConfigureThrottling request() {
        SequencedMap<String, Long> given = new LinkedHashMap<>();
        numbers.forEach((member, option) -> {
            if (option.getValue() instanceof Long number) {
                given.put(member, number);
            }
        });
        return new ConfigureThrottling(
                Optional.ofNullable(mode.getValue()),
                Optional.ofNullable(account.getValue()),
                reset.<Boolean>getValue(),
                given);
    }
}
