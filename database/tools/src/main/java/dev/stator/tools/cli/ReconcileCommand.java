package dev.stator.tools.cli;

import dev.stator.interchange.json.Json;
import dev.stator.interchange.json.OperatorCallJson;
import dev.stator.model.admin.RegionCall.MissingWrite;
import dev.stator.model.admin.RegionCall.MissingWrites;
import dev.stator.model.admin.RegionCall.Outcome;
import dev.stator.model.admin.RegionCall.ReconcileRegion;
import dev.stator.model.admin.ReplicationCall.RemovedReplica;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.FailedCallException;
import dev.stator.tools.admin.FailedCallException.RefusedCallException;
import dev.stator.tools.report.ReplicationTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code stator admin reconcile}. It prints as it reads, so a long list takes no memory. */
final class ReconcileCommand extends AdminSubcommand {
    private final PositionalParamSpec region =
            PositionalParamSpec.builder()
                    .index("0")
                    .type(String.class)
                    .arity("1")
                    .required(true)
                    .paramLabel("REGION")
                    .description("The region that was removed, and answers again.")
                    .build();
    private final PositionalParamSpec table =
            PositionalParamSpec.builder()
                    .index("1")
                    .type(String.class)
                    .arity("0..1")
                    .paramLabel("TABLE")
                    .description("Only this table, as NAME or ACCOUNT/NAME.")
                    .build();
    private final OptionSpec apply =
            Flags.flag("--apply", "Store the writes that win, in all regions of their table.");

    private final Map<Outcome, Long> counts = new EnumMap<>(Outcome.class);
    private long failedTables;

    ReconcileCommand(Terminal terminal) {
        super(
                terminal,
                "reconcile",
                "Lists the writes that only a removed region has, or applies them.",
                "Run it in a region that remained. Each line has a table, a key, and what becomes of the put or delete: it 'wins' if it is the last write of its item, 'loses' to a later one, or is 'undecided' because the tombstones that would tell are gone. Only those that win are applied.",
                "It knows only the tables that this region still has. It reads both sides in full, and may be repeated. With --json each line is one object.");
        exitCodes(
                "No write that wins or is undecided is left.",
                "Such writes are left, a table could not be compared, or the command failed.");
        spec().addPositional(region).addPositional(table).addOption(apply);
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        String name = region.getValue();
        List<RemovedReplica> tables =
                client.replication().removed().stream()
                        .filter(each ->
                                each.region().equals(name)
                                        && ReplicationTable.isNamed(
                                                table.getValue(), each.account(), each.table()))
                        .toList();
        if (tables.isEmpty()) {
            throw new RefusedCallException(
                    "",
                    "%s has been removed from no %s of this region"
                            .formatted(name, table.getValue() == null ? "table" : "such table"));
        }
        for (RemovedReplica each : tables) {
            try {
                compare(client, each, asJson);
            } catch (FailedCallException e) {
                failedTables++;
                String cause = String.valueOf(e.getMessage());
                out.println(
                        asJson
                                ? line(
                                        each,
                                        List.of(new Json.Member("Failure", new Json.Text(cause))))
                                : "%s/%s: not compared to the end: %s"
                                        .formatted(each.account(), each.table(), cause));
            }
        }
        boolean applies = apply.getValue();
        if (!asJson) {
            out.println(
                    "%s: %d, lose to later writes: %d, undecided: %d, tables compared: %d of %d"
                            .formatted(
                                    applies ? "applied" : "win",
                                    count(Outcome.WINS),
                                    count(Outcome.LOSES),
                                    count(Outcome.UNDECIDED),
                                    tables.size() - failedTables,
                                    tables.size()));
        }
        return failedTables + count(Outcome.UNDECIDED) + (applies ? 0 : count(Outcome.WINS)) == 0
                ? ToolsCommand.OK
                : ToolsCommand.FAILED;
    }

    private long count(Outcome outcome) {
        return counts.getOrDefault(outcome, 0L);
    }

    private void compare(AdminClient client, RemovedReplica of, boolean asJson)
            throws IOException, InterruptedException {
        Optional<String> next = Optional.empty();
        do {
            MissingWrites page =
                    client.ask(
                            new ReconcileRegion(
                                    of.region(), of.account(), of.table(), apply.getValue(), next));
            for (MissingWrite write : page.writes()) {
                counts.merge(write.outcome(), 1L, Long::sum);
                out.println(
                        asJson
                                ? line(of, OperatorCallJson.write(write).members())
                                : asText(of, write));
            }
            next = page.next();
        } while (next.isPresent());
    }

    private static String line(RemovedReplica of, List<Json.Member> more) {
        List<Json.Member> members =
                new ArrayList<>(
                        List.of(
                                new Json.Member("Account", new Json.Text(of.account())),
                                new Json.Member("Table", new Json.Text(of.table()))));
        members.addAll(more);
        return new Json.Obj(members).serialize();
    }

    private static String asText(RemovedReplica of, MissingWrite write) {
        String key =
                new Json.Obj(
                                write.key().entrySet().stream()
                                        .map(it ->
                                                new Json.Member(
                                                        it.getKey(), new Json.Text(it.getValue())))
                                        .toList())
                        .serialize();
        return "%s/%s %s %s %s%s"
                .formatted(
                        of.account(),
                        of.table(),
                        key.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?"),
                        write.deleted() ? "delete" : "put",
                        write.outcome().name().toLowerCase(Locale.ROOT),
                        write.written().map(time -> ", from " + time).orElse(""));
    }
}
