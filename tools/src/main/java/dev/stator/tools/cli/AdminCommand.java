package dev.stator.tools.cli;

import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.WaitingClient;
import dev.stator.tools.report.ArchiveTable;
import dev.stator.tools.report.EventLines;
import dev.stator.tools.report.GroupTable;
import dev.stator.tools.report.Health;
import dev.stator.tools.report.JobTable;
import dev.stator.tools.report.NodeTable;
import dev.stator.tools.report.PartitionTable;
import dev.stator.tools.report.ScrubTable;
import dev.stator.tools.report.ThrottlingTable;
import dev.stator.tools.report.WantedScrub;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code stator admin}: what operators ask of a cluster, by way of any of its nodes. */
final class AdminCommand {
    private static final long WAIT_STEP_MILLIS = 500;

    /** A wanted scrub is given up once no pass has moved for this long. */
    private static final long STALLED_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long SCRUB_STEP_MILLIS = 200;

    private final PrintStream out;
    private final Map<String, String> environment;

    AdminCommand(PrintStream out, Map<String, String> environment) {
        this.out = out;
        this.environment = environment;
    }

    CommandSpec spec() {
        CommandSpec spec =
                CommandSpec.create()
                        .name("admin")
                        .mixinStandardHelpOptions(true)
                        .addSubcommand("health", new HealthCheck().commandLine())
                        .addSubcommand("nodes", new Nodes().commandLine())
                        .addSubcommand("groups", new Groups().commandLine())
                        .addSubcommand("tables", new Tables().commandLine())
                        .addSubcommand("partitions", new Partitions().commandLine())
                        .addSubcommand("scrub", new Scrub().commandLine())
                        .addSubcommand("archive", new Archive().commandLine())
                        .addSubcommand("throttling", new Throttling().commandLine())
                        .addSubcommand("events", new Events().commandLine())
                        .addSubcommand("jobs", new Jobs().commandLine())
                        .addSubcommand("restore", new Restore().commandLine())
                        .addSubcommand(
                                "restore-cluster",
                                new RestoreClusterCommand(out, environment).commandLine())
                        .addSubcommand("drain", new Drain("drain", true).commandLine())
                        .addSubcommand("undrain", new Drain("undrain", false).commandLine())
                        .addSubcommand("replace", new Replace().commandLine())
                        .addSubcommand("remove", new Remove().commandLine());
        spec.usageMessage()
                .header(
                        "Shows the health, nodes, groups and partitions of a cluster, and changes its nodes.",
                        "")
                .synopsisSubcommandLabel("COMMAND")
                .footer(
                        "",
                        "Examples:",
                        "  stator admin health --wait 600",
                        "  stator admin nodes",
                        "  stator admin drain beta",
                        "",
                        "Where the server has credentials, AWS_ACCESS_KEY_ID names an operator's key.",
                        "");
        return spec;
    }

    /** A command that asks one question. */
    private abstract class Question implements Callable<Integer> {
        private final CommandSpec spec;
        private final ServerOptions server;
        private final OptionSpec json =
                OptionSpec.builder("--json")
                        .type(boolean.class)
                        .defaultValue("false")
                        .description("Print the answer as JSON.")
                        .build();

        Question(String name, String header) {
            spec = CommandSpec.wrapWithoutInspection(this).name(name);
            spec.mixinStandardHelpOptions(true).addOption(json);
            server = new ServerOptions(spec, environment);
            server.addTo(spec);
            spec.usageMessage().sortOptions(false).header(header, "");
        }

        CommandSpec spec() {
            return spec;
        }

        CommandLine commandLine() {
            return new CommandLine(spec);
        }

        abstract String operation();

        abstract String body();

        @Override
        public Integer call() throws IOException, InterruptedException {
            try (ClientLoop loop = new ClientLoop(server.authorities());
                    WaitingClient client =
                            new WaitingClient(
                                    loop, server.directEndpoint(), server.credentials())) {
                return run(new AdminClient(client), json.getValue());
            }
        }

        /** Prints the answer, and returns the exit code. */
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            out.println(answer(client, asJson));
            return ToolsCommand.OK;
        }

        String answer(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            String text = client.ask(operation(), body());
            return asJson ? text : forPeople(text);
        }

        /** The answer as a table. */
        String forPeople(String answer) {
            return NodeTable.of(answer);
        }
    }

    private final class Groups extends Question {
        private final OptionSpec after =
                OptionSpec.builder("--after")
                        .type(String.class)
                        .paramLabel("GROUP")
                        .defaultValue("0")
                        .description("Go on behind this group.")
                        .build();

        Groups() {
            super(
                    "groups",
                    "Lists the groups of partitions, 1,000 at a time: who leads, who are members, how each is, and how many"
                            + " entries of the log each lacks.");
            spec().addOption(after);
        }

        @Override
        String operation() {
            return "ListGroups";
        }

        @Override
        String body() {
            return AdminClient.startAfter(after.getValue());
        }

        @Override
        String forPeople(String answer) {
            return GroupTable.of(answer);
        }
    }

    /** One that reads all pages of partitions. */
    private abstract class PartitionQuestion extends Question {
        PartitionQuestion(String name, String header) {
            super(name, header);
        }

        @Override
        String operation() {
            return "ListPartitions";
        }

        @Override
        String body() {
            return "{}";
        }

        final PartitionTable all(AdminClient client) throws IOException, InterruptedException {
            PartitionTable all = new PartitionTable();
            Optional<String> last = all.add(client.ask(operation(), body()));
            while (last.isPresent()) {
                last = all.add(client.ask(operation(), AdminClient.startAfter(last.get())));
            }
            return all;
        }
    }

    private final class Tables extends PartitionQuestion {
        Tables() {
            super("tables", "Lists tables and global indexes: partitions, sizes and requests.");
        }

        @Override
        String answer(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            return all(client).tables(asJson);
        }
    }

    private final class Partitions extends PartitionQuestion {
        private final PositionalParamSpec table =
                PositionalParamSpec.builder()
                        .type(String.class)
                        .arity("0..1")
                        .paramLabel("TABLE")
                        .description("Only those of this table and its indexes.")
                        .build();

        Partitions() {
            super(
                    "partitions",
                    "Lists partitions: ranges, sizes, requests, and splits with their reasons.");
            spec().addPositional(table);
        }

        @Override
        String answer(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            PartitionTable all = all(client);
            String name = table.getValue();
            if (name != null && !all.keepOnly(name)) {
                throw new IOException("there is no table '" + name + "'");
            }
            return all.partitions(asJson);
        }
    }

    private final class Scrub extends Question {
        private final PositionalParamSpec table =
                PositionalParamSpec.builder()
                        .type(String.class)
                        .arity("0..1")
                        .paramLabel("TABLE")
                        .description("Only those of this table and its indexes.")
                        .build();
        private final OptionSpec now =
                OptionSpec.builder("--now")
                        .type(boolean.class)
                        .defaultValue("false")
                        .description(
                                "Run a pass and wait for it. Exit with 0 only if it finds all copies equal.")
                        .build();

        Scrub() {
            super(
                    "scrub",
                    "Lists for each partition when its copies were compared, which ones, and the findings.");
            spec().addPositional(table).addOption(now);
        }

        @Override
        String operation() {
            return "ListScrubs";
        }

        @Override
        String body() {
            return "{}";
        }

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            ScrubTable first = list(client, Optional.empty());
            if (!now.<Boolean>getValue()) {
                out.println(asJson ? first.asJson(List.of()) : first.forPeople());
                return ToolsCommand.OK;
            }
            if (!first.isOn()) {
                throw new IOException("the scrub needs feature level 9, which is not in force");
            }
            WantedScrub wanted = await(client);
            out.println(asJson ? wanted.asJson() : wanted.forPeople());
            return wanted.outcome() == WantedScrub.Outcome.EQUAL
                    ? ToolsCommand.OK
                    : ToolsCommand.FAILED;
        }

        /** Errors are waited out: healing a leader of the system group moves the control plane. */
        private WantedScrub await(AdminClient client) throws IOException, InterruptedException {
            WantedScrub wanted = new WantedScrub(table.getValue() == null);
            long movedNanos = System.nanoTime();
            while (true) {
                boolean isStalled = System.nanoTime() - movedNanos >= STALLED_NANOS;
                try {
                    if (wanted.take(list(client, Optional.of(wanted)))) {
                        movedNanos = System.nanoTime();
                        isStalled = false;
                    }
                    if (wanted.isDone() || isStalled) {
                        return wanted;
                    }
                } catch (IOException e) {
                    if (isStalled || e instanceof AdminClient.RefusedCallException) {
                        throw e;
                    }
                }
                Thread.sleep(SCRUB_STEP_MILLIS);
            }
        }

        private ScrubTable list(AdminClient client, Optional<WantedScrub> wanted)
                throws IOException, InterruptedException {
            ScrubTable all =
                    client.scrubs(
                            wanted.<Map<String, Long>>map(WantedScrub::awaited).orElse(Map.of()),
                            wanted.filter(WantedScrub::asksForFiles).isPresent());
            if (all.isOn()) {
                boolean checks = wanted.filter(WantedScrub::asksForObjects).isPresent();
                all.addArchive(
                        client.ask("DescribeArchive", "{\"CheckObjects\":%s}".formatted(checks)));
            }
            String name = table.getValue();
            if (name != null && !all.keepOnly(name)) {
                throw new AdminClient.RefusedCallException("there is no table '" + name + "'");
            }
            return all;
        }
    }

    private final class Archive extends Question {
        Archive() {
            super(
                    "archive",
                    "Shows the archive: each table's window and gaps, each node's spool, and the findings.");
        }

        @Override
        String operation() {
            return "DescribeArchive";
        }

        @Override
        String body() {
            return "{}";
        }

        @Override
        String forPeople(String answer) {
            return ArchiveTable.of(answer);
        }
    }

    private final class Throttling extends Question {
        private final ThrottlingOptions options = new ThrottlingOptions();

        Throttling() {
            super(
                    "throttling",
                    "Shows or changes throttling: its mode, its limits, and the quotas of accounts.");
            options.addTo(spec());
        }

        @Override
        String operation() {
            return "ConfigureThrottling";
        }

        @Override
        String body() {
            return options.body();
        }

        @Override
        String forPeople(String answer) {
            return ThrottlingTable.of(answer);
        }
    }

    private final class Events extends Question {
        Events() {
            super("events", "Tells what has become of nodes and groups in the last day, and why.");
        }

        @Override
        String operation() {
            return "ListEvents";
        }

        @Override
        String body() {
            return "{}";
        }

        @Override
        String forPeople(String answer) {
            return EventLines.of(answer);
        }
    }

    private final class Jobs extends Question {
        private final OptionSpec cancel =
                OptionSpec.builder("--cancel")
                        .type(Long.class)
                        .paramLabel("JOB")
                        .description("Cancel this job. The table that it fills is deleted.")
                        .build();

        Jobs() {
            super(
                    "jobs",
                    "Lists the jobs, such as restores: their progress, why they wait, and how they ended.");
            spec().addOption(cancel);
        }

        @Override
        String operation() {
            return cancel.getValue() == null ? "ListJobs" : "CancelJob";
        }

        @Override
        String body() {
            Long job = cancel.getValue();
            return job == null ? "{}" : "{\"Job\":" + job + "}";
        }

        @Override
        String forPeople(String answer) {
            return JobTable.of(answer).forPeople();
        }
    }

    private final class Restore extends Question {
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
                        .description("The moment: 2026-12-24T18:30:00Z, or seconds since 1970.")
                        .build();
        private final OptionSpec target =
                OptionSpec.builder("--as")
                        .type(String.class)
                        .required(true)
                        .paramLabel("NAME")
                        .description("The name of the new table.")
                        .build();
        private final OptionSpec account =
                OptionSpec.builder("--account")
                        .type(String.class)
                        .paramLabel("ID")
                        .description("The account of both tables. Default: that of the access key.")
                        .build();
        private final OptionSpec wait =
                OptionSpec.builder("--wait")
                        .type(boolean.class)
                        .defaultValue("false")
                        .description(
                                "Wait for the job's end. Exit with 0 only if the table is restored.")
                        .build();

        Restore() {
            super(
                    "restore",
                    "Restores an archived table as a new one, with or without point-in-time recovery.");
            spec().addPositional(table)
                    .addOption(time)
                    .addOption(target)
                    .addOption(account)
                    .addOption(wait);
        }

        @Override
        String operation() {
            return "RestoreArchivedTable";
        }

        @Override
        String body() {
            try {
                return "{%s\"TableName\":%s,\"TargetTableName\":%s,\"RestoreDateTime\":%s}"
                        .formatted(
                                account()
                                        .map(id -> "\"AccountId\":" + AdminClient.quoted(id) + ",")
                                        .orElse(""),
                                AdminClient.quoted(table.getValue()),
                                AdminClient.quoted(target.getValue()),
                                RestoreTime.seconds(time.getValue()));
            } catch (IllegalArgumentException e) {
                throw new CommandLine.ParameterException(spec().commandLine(), e.getMessage(), e);
            }
        }

        private Optional<String> account() {
            return Optional.ofNullable(account.getValue());
        }

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            String answer = client.ask(operation(), body());
            JobTable job = job(client);
            while (wait.<Boolean>getValue() && !job.haveEnded()) {
                Thread.sleep(WAIT_STEP_MILLIS);
                job = job(client);
            }
            out.println(asJson ? answer : job.forPeople());
            return job.hasFailure() ? ToolsCommand.FAILED : ToolsCommand.OK;
        }

        /**
         * Errors are waited out, because the job survives the death of the control plane's node.
         */
        private JobTable job(AdminClient client) throws IOException, InterruptedException {
            long sinceNanos = System.nanoTime();
            while (true) {
                try {
                    return JobTable.of(client.ask("ListJobs", "{}"))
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

    /** One that begins with the list of nodes. */
    private abstract class NodesQuestion extends Question {
        NodesQuestion(String name, String header) {
            super(name, header);
        }

        @Override
        String operation() {
            return "ListNodes";
        }

        @Override
        String body() {
            return "{}";
        }
    }

    private final class Nodes extends NodesQuestion {
        Nodes() {
            super(
                    "nodes",
                    "Lists the nodes of the cluster, and how full and how busy each is. Without a quorum it tells whom the asked node hears, and fails.");
        }

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            try {
                return super.run(client, asJson);
            } catch (AdminClient.NoQuorumException e) {
                client.nodesAsHeard()
                        .ifPresent(heard -> out.println(asJson ? heard : forPeople(heard)));
                throw e;
            }
        }
    }

    private final class HealthCheck extends NodesQuestion {
        private final OptionSpec wait =
                OptionSpec.builder("--wait")
                        .type(int.class)
                        .paramLabel("SECONDS")
                        .defaultValue("0")
                        .description(
                                "Check again and again for so long, until the cluster is healthy.")
                        .build();

        HealthCheck() {
            super(
                    "health",
                    "Exits with 0 where every partition has a leader and three whole replicas; else with 1, and tells what is wrong, the worst first.");
            spec().addOption(wait);
        }

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            int seconds = wait.getValue();
            if (seconds < 0) {
                throw new CommandLine.ParameterException(
                        spec().commandLine(), "--wait must not be negative");
            }
            Health health = await(client, System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds));
            out.println(asJson ? health.asJson() : health.forPeople());
            return health.isHealthy() ? ToolsCommand.OK : ToolsCommand.FAILED;
        }

        /** Errors are waited out too: the asked node may be the one that is starting. */
        private static Health await(AdminClient client, long deadlineNanos)
                throws IOException, InterruptedException {
            while (true) {
                try {
                    Health health = client.health();
                    if (health.isHealthy() || System.nanoTime() - deadlineNanos >= 0) {
                        return health;
                    }
                } catch (AdminClient.RefusedCallException e) {
                    throw e;
                } catch (IOException e) {
                    if (System.nanoTime() - deadlineNanos >= 0) {
                        throw e;
                    }
                }
                Thread.sleep(WAIT_STEP_MILLIS);
            }
        }
    }

    /** One about a node. */
    private abstract class NodeQuestion extends Question {
        private final PositionalParamSpec node =
                PositionalParamSpec.builder()
                        .type(String.class)
                        .arity("1")
                        .required(true)
                        .paramLabel("NODE")
                        .description("The name of the node.")
                        .build();

        NodeQuestion(String name, String header) {
            super(name, header);
            spec().addPositional(node);
        }

        @Override
        String body() {
            return "{\"NodeName\":%s}".formatted(nodeName());
        }

        /** The name as JSON. */
        final String nodeName() {
            return AdminClient.quoted(node.getValue());
        }
    }

    private final class Remove extends NodeQuestion {
        Remove() {
            super("remove", "Takes a drained node out of the cluster, which forgets it.");
        }

        @Override
        String operation() {
            return "RemoveNode";
        }
    }

    private final class Replace extends NodeQuestion {
        Replace() {
            super("replace", "Gives the replicas of a dead node to others at once.");
        }

        @Override
        String operation() {
            return "ReplaceNode";
        }
    }

    private final class Drain extends NodeQuestion {
        private final boolean drains;

        Drain(String name, boolean drains) {
            super(
                    name,
                    drains
                            ? "Moves all replicas of a node, dead or alive, to others, so that it can be shut down."
                            : "Lets a drained node get replicas again.");
            this.drains = drains;
        }

        @Override
        String operation() {
            return "DrainNode";
        }

        @Override
        String body() {
            return "{\"NodeName\":%s,\"Drain\":%s}".formatted(nodeName(), drains);
        }
    }
}
