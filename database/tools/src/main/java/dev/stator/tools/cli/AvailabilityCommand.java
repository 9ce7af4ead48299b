package dev.stator.tools.cli;

import dev.stator.model.admin.MonitorCall.DescribeAvailability;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.report.AvailabilityTable;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.TypeConversionException;

/** {@code stator admin availability}. */
final class AvailabilityCommand extends AdminSubcommand {
    private static final Pattern DURATION = Pattern.compile("([1-9][0-9]{0,3})([smhd])");
    private static final int PERIOD_SECONDS = 300;
    private static final int DAY_SECONDS = 86_400;

    /** What each measure breaks its counts down by. */
    private static final Map<String, String> SUBJECTS =
            Map.of(
                    "server", "account and table",
                    "canary", "canary and target",
                    "application", "account and application");

    private final PositionalParamSpec name =
            PositionalParamSpec.builder()
                    .type(String.class)
                    .arity("0..1")
                    .paramLabel("NAME")
                    .description(
                            "Show only this table. With --measure: this application, or this target of a canary.")
                    .build();
    private final OptionSpec since =
            option("--since", "TIME", AvailabilityCommand::parseTime)
                    .defaultValue("1h")
                    .description(
                            "The start: a time ago, such as 90m, 12h or 30d, or a time such as 2026-12-24T18:30:00Z.")
                    .build();
    private final OptionSpec until =
            option("--until", "TIME", AvailabilityCommand::parseTime)
                    .description("The end, in the same forms. Default: now.")
                    .build();
    private final OptionSpec step =
            option("--step", "DURATION", AvailabilityCommand::seconds)
                    .description(
                            "The period of one row: a multiple of 5m, or 1s and more within the last two hours. At most 2,000 rows are allowed. Default: 5m for up to a day.")
                    .build();
    private final OptionSpec measure =
            option("--measure", "WHO", AvailabilityCommand::checkedMeasure)
                    .defaultValue("server")
                    .description("Whose measurements to show: server, canary or application.")
                    .build();
    private final OptionSpec account =
            option("--account", "ID", text -> text).description("Show only this account.").build();
    private final OptionSpec node =
            option("--node", "NODE", text -> text)
                    .description("Show only what this node has recorded.")
                    .build();
    private final OptionSpec top =
            OptionSpec.builder("--top")
                    .type(int.class)
                    .paramLabel("N")
                    .defaultValue("20")
                    .description(
                            "List this many tables, 1,000 at most. Those with the most failures come first.")
                    .build();

    AvailabilityCommand(Terminal terminal) {
        super(
                terminal,
                "availability",
                "Shows how many requests succeeded, and when nodes did not answer.",
                "It works without a quorum. The objective is 99.99 percent. A request has failed if it got status 500 or 503, or if its client hung up before the response. Throttled requests and other errors with status 400 count as successes. Each retry of an SDK counts as a request. Requests with a wrong signature or a malformed body are not counted, nor are those of 'stator admin' and the canaries.",
                "Time in which no router was ready also counts against the objective. The counts of a node that is down are missing until it returns.",
                "A node reads its history for 1.2 s, newest first, and reports 1,000 outages at most. If the report says 'incomplete before', ask for the earlier time with --until. You may delete the folder 'availability' in the data directory of a stopped node.");
        spec().usageMessage()
                .footer(
                        "In JSON, times are seconds since 1970, and the members are:",
                        "  Reads, Writes       Requests, Failed and Throttled; with requests also Availability,",
                        "                      P50Millis and P99Millis",
                        "  MeasuredSeconds     the time for which there is a record",
                        "  SilentSeconds       the time that counts against the objective",
                        "  LeaderlessSeconds   the part of that time which is due to partitions without a leader",
                        "  Silences            From and To of each period in which no router was ready",
                        "  Points              for each step Time, Reads, Writes, SilentSeconds, and PartlySilentSeconds,",
                        "                      in which at least one router was not ready",
                        "  Subjects            Account, Name, Reads and Writes of each table, canary or application",
                        "  Nodes               Name, Router, Damaged, Reads, Writes, SilentSeconds, Silences, and Answer,",
                        "                      which is ANSWERED, NO_ANSWER or OLDER (an earlier version)",
                        "  IncompleteBefore    present if a limit has shortened the report",
                        "Each entry in a node's Silences has a Cause:",
                        "  STOPPED     it was shut down cleanly",
                        "  DIED        it was killed, or its machine failed",
                        "  FROZEN      it did not run for 1.5 s or more",
                        "  UNHEARD     it is unreachable now",
                        "  NOT_READY   it ran without a quorum; recorded from feature level 10 on");
        spec().addPositional(name)
                .addOption(since)
                .addOption(until)
                .addOption(step)
                .addOption(measure)
                .addOption(account)
                .addOption(node)
                .addOption(top);
    }

    private static OptionSpec.Builder option(String flag, String label, Function<String, ?> parse) {
        return OptionSpec.builder(flag)
                .type(Object.class)
                .paramLabel(label)
                .converters(parse::apply);
    }

    private static String checkedMeasure(String text) {
        if (!SUBJECTS.containsKey(text)) {
            throw new TypeConversionException(
                    "'" + text + "' is not one of server, canary, application");
        }
        return text;
    }

    static long seconds(String text) {
        Matcher form = DURATION.matcher(text);
        if (!form.matches()) {
            throw new TypeConversionException(
                    "'" + text + "' is not a duration such as 10s, 5m, 1h or 30d");
        }
        int unit =
                switch (form.group(2)) {
                    case "s" -> 1;
                    case "m" -> 60;
                    case "h" -> 3_600;
                    default -> DAY_SECONDS;
                };
        return Long.parseLong(form.group(1)) * unit;
    }

    /** Returns seconds since 1970. */
    private static long parseTime(String text) {
        if (DURATION.matcher(text).matches()) {
            return Math.max(0, Instant.now().getEpochSecond() - seconds(text));
        }
        try {
            return Math.max(0, OffsetDateTime.parse(text).toEpochSecond());
        } catch (DateTimeException e) {
            throw new TypeConversionException(
                    "'"
                            + text
                            + "' is neither a duration such as 90m, 12h or 30d, nor a time such as 2026-12-24T18:30:00Z");
        }
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        String subjects = SUBJECTS.getOrDefault(measure.<String>getValue(), "");
        return print(
                client.call(request()),
                asJson,
                response -> AvailabilityTable.of(response, subjects));
    }

    private DescribeAvailability request() {
        long from = since.<Long>getValue();
        Optional<Long> to = Optional.ofNullable(until.getValue());
        long seconds = to.orElse(Instant.now().getEpochSecond()) - from;
        Optional<Integer> stepSeconds =
                Optional.<Long>ofNullable(step.getValue()).map(Math::toIntExact);
        if (stepSeconds.isEmpty() && seconds <= DAY_SECONDS + PERIOD_SECONDS) {
            stepSeconds = Optional.of(PERIOD_SECONDS);
        }
        return new DescribeAvailability(
                Optional.of(from),
                to,
                stepSeconds,
                measure.<String>getValue().toUpperCase(Locale.ROOT),
                Objects.requireNonNullElse(account.getValue(), ""),
                Objects.requireNonNullElse(name.getValue(), ""),
                Objects.requireNonNullElse(node.getValue(), ""),
                top.<Integer>getValue());
    }
}
