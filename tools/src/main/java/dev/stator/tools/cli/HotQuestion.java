package dev.stator.tools.cli;

import dev.stator.interchange.json.Json;
import dev.stator.tools.cli.Question.Terminal;
import dev.stator.tools.report.HotTable;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.OptionSpec;

/** {@code stator admin hot}. */
final class HotQuestion extends Question {
    private final OptionSpec account =
            option("--account", String.class, "ID", "Only the tables of this account.");
    private final OptionSpec table =
            option("--table", String.class, "NAME", "Only this table and its indexes.");
    private final OptionSpec seconds =
            option(
                    "--seconds",
                    Integer.class,
                    "N",
                    "How far back to look, from 10 to 60. Default: 60.");
    private final OptionSpec limit =
            option(
                    "--limit",
                    Integer.class,
                    "N",
                    "The most tables and indexes to show, up to 1000. Default: 100.");
    private final OptionSpec keys =
            option(
                    "--keys",
                    Integer.class,
                    "N",
                    "The most keys in each list, up to 25. Default: 10.");

    HotQuestion(Terminal terminal) {
        super(
                terminal,
                "hot",
                "Shows the busiest and the most throttled tables and keys of the last minute.");
        List.of(account, table, seconds, limit, keys).forEach(spec()::addOption);
    }

    private static OptionSpec option(String flag, Class<?> type, String label, String description) {
        return OptionSpec.builder(flag)
                .type(type)
                .paramLabel(label)
                .description(description)
                .build();
    }

    @Override
    String operation() {
        return "DescribeCapacity";
    }

    @Override
    String body() {
        List<Json.Member> members = new ArrayList<>();
        add(members, "Account", account);
        add(members, "Table", table);
        add(members, "Seconds", seconds);
        add(members, "Limit", limit);
        add(members, "Keys", keys);
        StringBuilder body = new StringBuilder();
        new Json.Obj(members).write(body);
        return body.toString();
    }

    private static void add(List<Json.Member> members, String name, OptionSpec option) {
        Object value = option.getValue();
        if (value != null) {
            members.add(
                    new Json.Member(
                            name,
                            value instanceof String text
                                    ? new Json.Text(text)
                                    : new Json.Raw(value.toString())));
        }
    }

    @Override
    String forPeople(String answer) {
        return HotTable.of(answer);
    }
}
