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
                            "off, report (only count what would be throttled) or provisioned. It overrides the setting 'throttling' of the nodes.")
                    .build();
    private final OptionSpec account =
            Flags.option(
                    "--account",
                    String.class,
                    "ID",
                    "Change the quotas of this account. Default: those of all accounts without their own.");
    private final OptionSpec reset =
            Flags.flag(
                    "--reset",
                    "Return to the default limits and the configured mode. Accounts keep their own quotas. With --account: delete that account's own quotas.");

    /** The numeric flags, by the name of their member in the request. */
    private final Map<String, OptionSpec> numbers = new LinkedHashMap<>();

    ThrottlingOptions() {
        number(
                "PartitionReadUnits",
                "--partition-read-units",
                "Read capacity units per second of one replica. Initially 3000.");
        number(
                "PartitionWriteUnits",
                "--partition-write-units",
                "Write capacity units per second of one partition. Initially 1000.");
        number(
                "BurstSeconds",
                "--burst-seconds",
                "How many seconds of unused capacity a table keeps for bursts, from 0 to 3600. It keeps 2 at least. Initially 300.");
        number(
                "DoublingSeconds",
                "--doubling-seconds",
                "On-demand capacity doubles at most once in this many seconds, from 1 to 86400. Initially 1800.");
        number(
                "TableReadUnits",
                "--table-read-units",
                "The quota of read capacity units of each table and global index. Initially 40000.");
        number(
                "TableWriteUnits",
                "--table-write-units",
                "The quota of write capacity units of each table and global index. Initially 40000.");
        number(
                "AccountReadUnits",
                "--account-read-units",
                "The quota of provisioned read capacity units of an account. Initially 80000.");
        number(
                "AccountWriteUnits",
                "--account-write-units",
                "The quota of provisioned write capacity units of an account. Initially 80000.");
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
