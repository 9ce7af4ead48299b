package dev.stator.tools.cli;

import static dev.stator.tools.cli.Flags.flag;
import static dev.stator.tools.cli.Flags.text;

import dev.stator.model.admin.JobCall.EntryState;
import dev.stator.model.admin.JobCall.PlanEntry;
import dev.stator.model.admin.JobCall.RestoreSource;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.report.ClusterRestorePlan;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * {@code stator admin restore-cluster}: brings an old cluster's tables and backups into this one.
 */
final class RestoreClusterCommand implements Callable<Integer> {
    private final PrintStream out;
    private final CommandSpec spec;
    private final ServerOptions server;

    private final OptionSpec from =
            text(
                            "--from",
                            "ARCHIVE",
                            "The old cluster's setting 'archive': s3://BUCKET/PREFIX, or a directory that the nodes can read.")
                    .required(true)
                    .build();
    private final OptionSpec time =
            text(
                            "--to",
                            "TIME",
                            "The point in time: 2026-12-24T18:30:00Z, or seconds since 1970. Default: the latest time to which all tables can be restored.")
                    .build();
    private final OptionSpec tables =
            text(
                            "--table",
                            "[ACCOUNT/]NAME",
                            "Restore only this table and its backups. Repeat the flag for more.")
                    .type(List.class)
                    .auxiliaryTypes(String.class)
                    .build();
    private final OptionSpec cluster =
            text(
                            "--cluster",
                            "ID",
                            "The ID of the old cluster, if the archive holds several. The error lists them.")
                    .build();
    private final OptionSpec epoch =
            text(
                            "--epoch",
                            "ID",
                            "The epoch to read, if two copies of the cluster wrote to the archive at the same time. Default: the last.")
                    .build();
    private final OptionSpec dryRun = flag("--dry-run", "Print the plan, and change nothing.");
    private final OptionSpec acceptLoss =
            flag(
                    "--accept-loss",
                    "Restore even if the archive is damaged, or more than the last minutes are lost.");
    private final OptionSpec noCheck =
            flag(
                    "--no-check",
                    "Do not read every object first. Damage then shows only when a table fails to load.");
    private final OptionSpec json =
            flag("--json", "Print the plan, with the final state of each entry, as JSON.");

    RestoreClusterCommand(PrintStream out, Map<String, String> environment) {
        this.out = out;
        spec = CommandSpec.wrapWithoutInspection(this).name("restore-cluster");
        spec.mixinStandardHelpOptions(true);
        List.of(from, time, tables, cluster, epoch, dryRun, acceptLoss, noCheck, json)
                .forEach(spec::addOption);
        server = new ServerOptions(spec, environment);
        server.addTo(spec);
        spec.usageMessage()
                .header("Restores all tables and backups of a lost cluster from its archive.")
                .description(
                        "Run it against a new cluster. It first prints a plan of what it will restore and what is lost. All tables are restored to the same point in time. After an interruption, run the same command again.",
                        "The nodes read the archive with their own endpoint, credentials and key file, and change nothing in it.",
                        "A table is 'left out' if it was created after that time, or was being loaded or deleted then. That does not stop the command. A table that has 'failed' is deleted, and the next run tries it again. The plan begins with what is never restored, such as triggers and replicas in other regions.")
                .exitCodeList(
                        ExitCodes.of(
                                "Everything in the plan is restored. With --dry-run: the plan can be carried out.",
                                "A restore failed, or the plan has losses that you have not accepted."));
    }

    CommandLine commandLine() {
        return new CommandLine(spec);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        RestoreSource source = source();
        try (ClientLoop loop = new ClientLoop(server.caBundle());
                BlockingClient client =
                        new BlockingClient(loop, server.directEndpoint(), server.credentials())) {
            return run(new ClusterRestoreRun(new AdminClient(client), source, this::log));
        }
    }

    private RestoreSource source() {
        String location = from.getValue();
        List<String> names = tables.getValue();
        try {
            // A relative path refers to this command's working directory, not the node's.
            boolean isPath =
                    !location.isBlank() && !location.contains("://") && !location.startsWith("s3:");
            return new RestoreSource(
                    isPath ? Path.of(location).toAbsolutePath().toString() : location,
                    given(cluster),
                    given(epoch),
                    given(time).map(RestoreTime::seconds),
                    names == null ? List.of() : names,
                    !isSet(noCheck));
        } catch (IllegalArgumentException e) {
            throw new CommandLine.ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private static Optional<String> given(OptionSpec option) {
        return Optional.ofNullable(option.getValue());
    }

    private static boolean isSet(OptionSpec flag) {
        return flag.<Boolean>getValue();
    }

    /**
     * Prints a line. With {@code --json} it goes to standard error, so that standard output has
     * only the JSON.
     */
    private void log(String line) {
        if (isSet(json)) {
            spec.commandLine().getErr().println(line);
        } else {
            out.println(line);
            out.flush();
        }
    }

    private int run(ClusterRestoreRun run) throws IOException, InterruptedException {
        ClusterRestorePlan plan = run.plan();
        boolean isTimeGiven = given(time).isPresent();
        log(plan.asText(isTimeGiven));
        log("");
        List<PlanEntry> restorable =
                plan.entries().stream().filter(PlanEntry::isRestorable).toList();
        if (restorable.isEmpty()) {
            return end(plan, "Nothing can be restored to this point in time.", ToolsCommand.FAILED);
        }
        if (plan.losesMore(isTimeGiven) && !isSet(acceptLoss)) {
            return end(
                    plan,
                    "Nothing was changed, because of the loss or damage above. Choose with --to or --table, or add --accept-loss.",
                    ToolsCommand.FAILED);
        }
        if (isSet(dryRun)) {
            return end(
                    plan,
                    "Nothing was changed. Without --dry-run, this restores "
                            + count(restorable)
                            + ".",
                    ToolsCommand.OK);
        }
        log(
                "Restoring "
                        + count(restorable)
                        + ". After an interruption, run the same command again.");
        ClusterRestorePlan last = run.restore(plan);
        Set<String> keys = restorable.stream().map(PlanEntry::key).collect(Collectors.toSet());
        List<PlanEntry> done =
                last.entries().stream()
                        .filter(entry ->
                                keys.contains(entry.key()) && entry.state() == EntryState.DONE)
                        .toList();
        String restored =
                "Restored %s, as of %s.".formatted(count(done), plan.summary().restoreTime());
        if (!done.isEmpty()) {
            log(
                    "Before you let clients in, create the triggers again, and the rest of what the plan calls lost.");
        }
        return done.size() == restorable.size()
                ? end(last, restored, ToolsCommand.OK)
                : end(
                        last,
                        "%s %d failed; run the command again to see what is left."
                                .formatted(restored, restorable.size() - done.size()),
                        ToolsCommand.FAILED);
    }

    private int end(ClusterRestorePlan plan, String verdict, int exitCode) {
        log(verdict);
        if (isSet(json)) {
            out.println(plan.asJson());
        }
        return exitCode;
    }

    private static String count(List<PlanEntry> entries) {
        long backups = entries.stream().filter(PlanEntry::isBackup).count();
        long tables = entries.size() - backups;
        return "%d table%s and %d backup%s"
                .formatted(tables, tables == 1 ? "" : "s", backups, backups == 1 ? "" : "s");
    }
}
