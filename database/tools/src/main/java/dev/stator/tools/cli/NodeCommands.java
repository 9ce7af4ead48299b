package dev.stator.tools.cli;

import dev.stator.model.admin.ControlCall.ListEvents;
import dev.stator.model.admin.NodeCall;
import dev.stator.model.admin.NodeCall.DrainNode;
import dev.stator.model.admin.NodeCall.RemoveNode;
import dev.stator.model.admin.NodeCall.ReplaceNode;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.FailedCallException.NoQuorumException;
import dev.stator.tools.admin.FailedCallException.RefusedCallException;
import dev.stator.tools.cli.AdminSubcommand.Terminal;
import dev.stator.tools.report.EventLines;
import dev.stator.tools.report.Health;
import dev.stator.tools.report.NodeTable;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The subcommands that show and change the nodes of a cluster. */
final class NodeCommands {
    private NodeCommands() {}

    static final class NodesCommand extends AdminSubcommand {
        NodesCommand(Terminal terminal) {
            super(
                    terminal,
                    "nodes",
                    "Lists the nodes, with their replicas, free disk space, load and build.",
                    "Each build is shown with its commit and its highest feature level. A node offers a lower level if its configuration has featureLevel. Builds below level 10 are not shown.",
                    "The state 'down' means that the node has stopped or is unreachable. In JSON it is AWAY. Without a quorum, the command shows which nodes the endpoint's node can reach, and exits with 1.");
        }

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            try {
                return print(client.nodesWithBuilds(), asJson, NodeTable::of);
            } catch (NoQuorumException e) {
                client.nodesByReachability()
                        .ifPresent(listed -> print(listed, asJson, NodeTable::of));
                throw e;
            }
        }
    }

    static final class HealthCommand extends AdminSubcommand {
        private final OptionSpec wait =
                OptionSpec.builder("--wait")
                        .type(int.class)
                        .paramLabel("SECONDS")
                        .defaultValue("0")
                        .description(
                                "Repeat the check for up to this many seconds, until the cluster is healthy. This also waits for a node that is still starting.")
                        .build();

        private final OptionSpec replicas =
                Flags.flag(
                        "--replicas",
                        "Check only the replicas, and not the archive, backups, access keys or other regions.");

        HealthCommand(Terminal terminal) {
            super(
                    terminal,
                    "health",
                    "Checks the replicas of every partition, and the archive.",
                    "Run it before you stop a node. A cluster is healthy if every partition has a leader and three complete replicas, the archive works and has lost nothing, global tables reach their other regions, and all routers or none require access keys. Problems are listed with the worst first; docs/reference/alarms.md says what to do about each.",
                    "Each check asks every node, and waits 2 s for it. It reads no items, so it reports damage only after a node has detected it. A table that is being created is unhealthy until its replicas exist.",
                    "In JSON, Status is HEALTHY, UNHEALTHY or UNKNOWN, and each entry of Problems has a Kind. A problem names at most ten tables and ten partitions. OldestVerificationSeconds and ScrubFindings describe the scrub, and HasArchive and ArchiveLagSeconds the archive. Remarks, if present, lists notes that do not change the status.");
            exitCodes(
                    "The cluster is healthy.",
                    "The cluster is not healthy, or could not be checked.");
            spec().addOption(wait).addOption(replicas);
        }

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            int seconds = wait.getValue();
            if (seconds < 0) {
                throw new CommandLine.ParameterException(
                        spec().commandLine(), "--wait must not be negative");
            }
            Health health = await(client, System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds));
            out.println(asJson ? health.asJson() : health.asText());
            return health.isHealthy() ? ToolsCommand.OK : ToolsCommand.FAILED;
        }

        /**
         * Polls until the cluster is healthy or the deadline passes. Errors are retried, since the
         * called node may be starting.
         */
        private Health await(AdminClient client, long deadlineNanos)
                throws IOException, InterruptedException {
            while (true) {
                try {
                    Health health = client.health(!replicas.<Boolean>getValue());
                    if (health.isHealthy() || System.nanoTime() - deadlineNanos >= 0) {
                        return health;
                    }
                } catch (RefusedCallException e) {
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

    static final class EventsCommand extends AdminSubcommand {
        EventsCommand(Terminal terminal) {
            super(
                    terminal,
                    "events",
                    "Lists the changes and outages of the last day, with their reasons.",
                    "It covers nodes, replicas and leaders, with about 2,000 events at most. Partitions that change for the same reason within 5 s share one event.");
        }

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            return print(client.call(new ListEvents()), asJson, EventLines::of);
        }
    }

    /** A subcommand whose argument is a node's name. */
    abstract static class NodeSubcommand extends AdminSubcommand {
        private final PositionalParamSpec node =
                PositionalParamSpec.builder()
                        .type(String.class)
                        .arity("1")
                        .required(true)
                        .paramLabel("NODE")
                        .description("The name of the node.")
                        .build();

        NodeSubcommand(Terminal terminal, String name, String header, String... description) {
            super(terminal, name, header, description);
            spec().addPositional(node);
        }

        abstract NodeCall<NodeCall.Nodes> callFor(String nodeName);

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            return print(client.call(callFor(node.getValue())), asJson, NodeTable::of);
        }
    }

    static final class RemoveCommand extends NodeSubcommand {
        RemoveCommand(Terminal terminal) {
            super(
                    terminal,
                    "remove",
                    "Removes a drained node from the cluster.",
                    "It is refused while the node has stream records that are not yet copied to other nodes, or changes that it cannot upload to the archive. It is also refused for the last node with the role router or memds. A node with only those roles needs no drain.");
        }

        @Override
        RemoveNode callFor(String nodeName) {
            return new RemoveNode(nodeName);
        }
    }

    static final class ReplaceCommand extends NodeSubcommand {
        ReplaceCommand(Terminal terminal) {
            super(
                    terminal,
                    "replace",
                    "Rebuilds the replicas of a dead node on other nodes, without waiting.",
                    "It is refused if the node answers, or if no other storage node of its zone does.");
        }

        @Override
        ReplaceNode callFor(String nodeName) {
            return new ReplaceNode(nodeName);
        }
    }

    static final class DrainCommand extends NodeSubcommand {
        private static final String REFUSALS =
                "It is refused unless storage nodes remain in three zones. The replicas of a running node also need another running node to move to. If that one fails later, the drain waits, and 'stator admin events' says so.";

        private final boolean drains;

        DrainCommand(Terminal terminal, String name, boolean drains) {
            super(
                    terminal,
                    name,
                    drains
                            ? "Moves all replicas off a node, so that it can be removed."
                            : "Lets a drained node hold replicas again.",
                    drains ? new String[] {REFUSALS} : new String[0]);
            this.drains = drains;
        }

        @Override
        DrainNode callFor(String nodeName) {
            return new DrainNode(nodeName, drains);
        }
    }
}
