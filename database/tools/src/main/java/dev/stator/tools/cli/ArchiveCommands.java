package dev.stator.tools.cli;

import dev.stator.model.admin.ArchiveCall.DescribeArchive;
import dev.stator.model.admin.ControlCall;
import dev.stator.model.admin.JobCall.CancelJob;
import dev.stator.model.admin.JobCall.ListJobs;
import dev.stator.model.admin.JobCall.RestoreArchivedTable;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.FailedCallException.UnsupportedCallException;
import dev.stator.tools.cli.AdminSubcommand.Terminal;
import dev.stator.tools.report.ArchiveTable;
import dev.stator.tools.report.JobTable;
import dev.stator.tools.report.WorkerTable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The subcommands about the archive, and the jobs that read it. */
final class ArchiveCommands {
    private ArchiveCommands() {}

    /**
     * Returns an answer with what the workers do, as further lines or as the member Work. An older
     * cluster does not tell that, and a key may lack the right to ask; the rest is shown anyway.
     */
    private static String withWorkers(
            AdminClient client,
            String answer,
            boolean asJson,
            Function<WorkerTable, List<String>> lines)
            throws InterruptedException {
        try {
            var workers = client.call(new ControlCall.ListWorkers());
            return asJson
                    ? answer.substring(0, answer.lastIndexOf('}'))
                            + ",\"Work\":"
                            + workers.json()
                            + "}"
                    : Stream.concat(
                                    Stream.of(answer),
                                    lines.apply(new WorkerTable(workers.answer())).stream())
                            .collect(Collectors.joining(System.lineSeparator()));
        } catch (UnsupportedCallException e) {
            return answer;
        } catch (IOException e) {
            return asJson
                    ? answer
                    : "%s%n%nwhich nodes do the work is not known: %s"
                            .formatted(answer, e.getMessage());
        }
    }

    static final class ArchiveCommand extends AdminSubcommand {
        ArchiveCommand(Terminal terminal) {
            super(
                    terminal,
                    "archive",
                    "Shows the archive, and the recovery window of each table.",
                    "It also shows gaps in the recovery windows, the changes that each node has yet to upload, which nodes compact them, damage that was found, and lost backups.");
        }

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            String archive =
                    asJson
                            ? client.archive().json()
                            : ArchiveTable.of(
                                    client.withAllTables(client.ask(DescribeArchive.FIRST_PAGE)));
            out.println(withWorkers(client, archive, asJson, WorkerTable::ofArchive));
            return ToolsCommand.OK;
        }
    }

    static final class JobsCommand extends AdminSubcommand {
        private final OptionSpec cancel =
                Flags.option(
                        "--cancel",
                        Long.class,
                        "JOB",
                        "Cancel this job. A table that it was loading is deleted. An export leaves its data files behind. The FailureCode of an export or import is Cancelled.");

        JobsCommand(Terminal terminal) {
            super(
                    terminal,
                    "jobs",
                    "Lists restores, exports and imports, or cancels one.",
                    "Each job is shown with its progress, the reason why it waits, or its result, and a large one with the nodes that work on it. Its state is running, waiting, done, failed or cancelled. The last 50 jobs that have ended stay listed.",
                    "Below feature level 10, the limit of jobs for one account applies to all accounts together.");
            spec().addOption(cancel);
        }

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            Long job = cancel.getValue();
            var jobs = client.call(job == null ? new ListJobs() : new CancelJob(job));
            String answer = asJson ? jobs.json() : new JobTable(jobs.answer().jobs()).asText();
            out.println(
                    job == null
                            ? withWorkers(client, answer, asJson, WorkerTable::ofJobs)
                            : answer);
            return ToolsCommand.OK;
        }
    }

    static final class RestoreCommand extends AdminSubcommand {
        private final PositionalParamSpec table =
                PositionalParamSpec.builder()
                        .type(String.class)
                        .arity("1")
                        .required(true)
                        .paramLabel("TABLE")
                        .description("The table to restore.")
                        .build();
        private final OptionSpec time =
                OptionSpec.builder("--to")
                        .type(String.class)
                        .required(true)
                        .paramLabel("TIME")
                        .description(
                                "The point in time: 2026-12-24T18:30:00Z, or seconds since 1970.")
                        .build();
        private final OptionSpec target =
                OptionSpec.builder("--as")
                        .type(String.class)
                        .required(true)
                        .paramLabel("NAME")
                        .description("The name of the new table.")
                        .build();
        private final OptionSpec account =
                Flags.option(
                        "--account",
                        String.class,
                        "ID",
                        "The account of both tables. Default: that of the access key.");
        private final OptionSpec wait = Flags.flag("--wait", "Wait until the restore has ended.");

        RestoreCommand(Terminal terminal) {
            super(
                    terminal,
                    "restore",
                    "Restores a table to a point in time, as a new table.",
                    "It works for any table in the archive, including deleted tables and those without point-in-time recovery. It takes the table that had the name at that time, with the indexes and settings that it had then.");
            exitCodes(
                    "The restore has started. With --wait: the table is restored.",
                    "The restore was refused, or has failed.");
            spec().addPositional(table)
                    .addOption(time)
                    .addOption(target)
                    .addOption(account)
                    .addOption(wait);
        }

        private RestoreArchivedTable request() {
            try {
                return new RestoreArchivedTable(
                        account(),
                        table.getValue(),
                        target.getValue(),
                        RestoreTime.seconds(time.<String>getValue()));
            } catch (IllegalArgumentException e) {
                throw new CommandLine.ParameterException(spec().commandLine(), e.getMessage(), e);
            }
        }

        private Optional<String> account() {
            return Optional.ofNullable(account.getValue());
        }

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            String answer = client.call(request()).json();
            JobTable job = job(client);
            while (wait.<Boolean>getValue() && !job.haveEnded()) {
                Thread.sleep(WAIT_STEP_MILLIS);
                job = job(client);
            }
            out.println(asJson ? answer : job.asText());
            return job.hasFailure() ? ToolsCommand.FAILED : ToolsCommand.OK;
        }

        /**
         * Fetches the restore's job. Errors are retried, because the job survives a failure of
         * auto-admin's node.
         */
        private JobTable job(AdminClient client) throws IOException, InterruptedException {
            long sinceNanos = System.nanoTime();
            while (true) {
                try {
                    return new JobTable(client.ask(new ListJobs()).jobs())
                            .restoring(target.getValue(), account());
                } catch (IOException e) {
                    if (System.nanoTime() - sinceNanos >= STALLED_NANOS) {
                        throw e;
                    }
                }
                Thread.sleep(WAIT_STEP_MILLIS);
            }
        }
    }
}
