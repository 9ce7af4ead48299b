package dev.stator.tools.cli;

import dev.stator.interchange.json.OperatorCallJson;
import dev.stator.model.admin.ReplicationCall.ListReplication;
import dev.stator.model.admin.ReplicationCall.ReplicatedTable;
import dev.stator.model.admin.ReplicationCall.Replication;
import dev.stator.model.admin.ReplicationCall.VerifyReplication;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.FailedCallException.RefusedCallException;
import dev.stator.tools.report.PendingVerification;
import dev.stator.tools.report.ReplicationTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code stator admin replication}. */
final class ReplicationCommand extends AdminSubcommand {
    private static final long STEP_MILLIS = 200;

    private final PositionalParamSpec table =
            PositionalParamSpec.builder()
                    .type(String.class)
                    .arity("0..1")
                    .paramLabel("TABLE")
                    .description("Only this table, as NAME or ACCOUNT/NAME.")
                    .build();
    private final OptionSpec verify =
            Flags.flag(
                    "--verify",
                    "Compare all regions with each other now, and wait for the result. It gives up after a minute in which replication does not work.");
    private final OptionSpec timeout =
            Flags.text("--timeout", "SECONDS", "With --verify: give up after this time.")
                    .type(int.class)
                    .defaultValue("3600")
                    .build();

    ReplicationCommand(Terminal terminal) {
        super(
                terminal,
                "replication",
                "Shows how global tables replicate to other regions, or verifies them.",
                "The latency is the age of the oldest write that the other region has not acknowledged. 'pending' estimates the number of such writes. The other region has all writes from before 'arrived up to'. This region has all of the other's from before 'received up to', which is 'stale' seconds ago.",
                "Regions are compared daily. A finding is an item or a delete that the other region lacked; it is healed. The last ten are listed. With --verify, the last line begins with 'equal', 'findings' or 'not verified'. A verification continues after the command has given up.");
        exitCodes(
                "The list was printed. With --verify: all regions are equal.",
                "The command failed. With --verify: regions differed, or were not all compared.");
        spec().addPositional(table).addOption(verify).addOption(timeout);
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        if (timeout.<Integer>getValue() < 0) {
            throw new CommandLine.ParameterException(
                    spec().commandLine(), "--timeout must not be negative");
        }
        Replication listed = list(client);
        List<ReplicatedTable> tables = listed.tables();
        boolean isUnknown =
                table.getValue() != null
                        && listed.ended().isEmpty()
                        && listed.removed().isEmpty()
                        && listed.lost().isEmpty();
        if (tables.isEmpty() && (isUnknown || verify.<Boolean>getValue())) {
            String name = table.getValue() == null ? "" : " '" + table.getValue() + "'";
            throw new RefusedCallException("", "there is no global table" + name);
        }
        if (!verify.<Boolean>getValue()) {
            show(listed, asJson);
            return ToolsCommand.OK;
        }
        List<PendingVerification> pending = new ArrayList<>();
        for (ReplicatedTable each : tables) {
            long request =
                    client.ask(new VerifyReplication(each.account(), each.table())).request();
            pending.add(new PendingVerification(each, request));
        }
        List<ReplicatedTable> last = await(client, pending);
        long findings = pending.stream().mapToLong(each -> each.findings(last)).sum();
        long open = pending.stream().filter(each -> !each.isDone(last)).count();
        show(
                new Replication(
                        last, Optional.empty(), listed.ended(), listed.removed(), listed.lost()),
                asJson);
        if (!asJson) {
            out.println(verdict(findings, open));
        }
        return findings == 0 && open == 0 ? ToolsCommand.OK : ToolsCommand.FAILED;
    }

    private static String verdict(long findings, long open) {
        if (open > 0) {
            return "not verified: unfinished tables: %d; findings so far: %d"
                    .formatted(open, findings);
        }
        return findings > 0
                ? "findings: %d, all healed; verify again to see 'equal'".formatted(findings)
                : "equal: all regions have the same items";
    }

    /**
     * Polls until all verifications are done or time out. Errors are retried, since a verification
     * continues without the called node.
     */
    private List<ReplicatedTable> await(AdminClient client, List<PendingVerification> pending)
            throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeout.<Integer>getValue());
        long workedNanos = System.nanoTime();
        while (true) {
            long nowNanos = System.nanoTime();
            boolean givesUp = nowNanos - workedNanos >= STALLED_NANOS || nowNanos - endNanos >= 0;
            try {
                List<ReplicatedTable> tables = list(client).tables();
                if (givesUp || pending.stream().allMatch(each -> each.isDone(tables))) {
                    return tables;
                }
                if (pending.stream().anyMatch(it -> !it.isDone(tables) && !it.isBlocked(tables))) {
                    workedNanos = nowNanos;
                }
            } catch (IOException e) {
                if (givesUp || e instanceof RefusedCallException) {
                    throw e;
                }
            }
            Thread.sleep(STEP_MILLIS);
        }
    }

    private void show(Replication all, boolean asJson) {
        out.println(
                asJson
                        ? OperatorCallJson.writeAnswer(new ListReplication(Optional.empty()), all)
                                .serialize()
                        : new ReplicationTable(all).asText());
    }

    private Replication list(AdminClient client) throws IOException, InterruptedException {
        Replication all = client.replication();
        String name = table.getValue();
        all.tables()
                .removeIf(each -> !ReplicationTable.isNamed(name, each.account(), each.table()));
        all.ended().removeIf(each -> !ReplicationTable.isNamed(name, each.account(), each.table()));
        all.removed()
                .removeIf(each -> !ReplicationTable.isNamed(name, each.account(), each.table()));
        all.lost().removeIf(each -> !ReplicationTable.isNamed(name, each.account(), each.table()));
        return all;
    }
}
