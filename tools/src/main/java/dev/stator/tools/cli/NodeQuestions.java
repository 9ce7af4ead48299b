package dev.stator.tools.cli;

import dev.stator.model.admin.NodeCall;
import dev.stator.model.admin.NodeCall.DrainNode;
import dev.stator.model.admin.NodeCall.ListEvents;
import dev.stator.model.admin.NodeCall.ListNodes;
import dev.stator.model.admin.NodeCall.RemoveNode;
import dev.stator.model.admin.NodeCall.ReplaceNode;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.FailedCallException.NoQuorumException;
import dev.stator.tools.admin.FailedCallException.RefusedCallException;
import dev.stator.tools.cli.Question.Terminal;
import dev.stator.tools.report.EventLines;
import dev.stator.tools.report.Health;
import dev.stator.tools.report.NodeTable;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The subcommands that show and change the nodes of a cluster. */
final class NodeQuestions {
    private NodeQuestions() {}

    static final class Nodes extends Question {
        Nodes(Terminal terminal) {
            super(
                    terminal,
                    "nodes",
                    "Lists the nodes of the cluster, and how full and how busy each is. Without a quorum it tells whom the asked node hears, and fails.");
        }

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            try {
                return print(client.call(new ListNodes(false)), asJson, NodeTable::of);
            } catch (NoQuorumException e) {
                client.nodesAsHeard().ifPresent(heard -> print(heard, asJson, NodeTable::of));
                throw e;
            }
        }
    }

    static final class HealthCheck extends Question {
        private final OptionSpec wait =
                OptionSpec.builder("--wait")
                        .type(int.class)
                        .paramLabel("SECONDS")
                        .defaultValue("0")
                        .description(
                                "Check again and again for so long, until the cluster is healthy.")
                        .build();

        private final OptionSpec replicas =
                Flags.flag(
                        "--replicas",
                        "Judge the replicas alone, and not the archive and its backups.");

        HealthCheck(Terminal terminal) {
            super(
                    terminal,
                    "health",
                    "Exits with 0 where every partition has a leader and three whole replicas, and the archive is sound; else with 1, and tells what is wrong, the worst first.");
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
            out.println(asJson ? health.asJson() : health.forPeople());
            return health.isHealthy() ? ToolsCommand.OK : ToolsCommand.FAILED;
        }

        /** Errors are waited out too: the asked node may be the one that is starting. */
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

    static final class Events extends Question {
        Events(Terminal terminal) {
            super(
                    terminal,
                    "events",
                    "Tells what has become of nodes and groups in the last day, and why.");
        }

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            return print(client.call(new ListEvents()), asJson, EventLines::of);
        }
    }

    /** One about a node. */
    abstract static class NodeQuestion extends Question {
        private final PositionalParamSpec node =
                PositionalParamSpec.builder()
                        .type(String.class)
                        .arity("1")
                        .required(true)
                        .paramLabel("NODE")
                        .description("The name of the node.")
                        .build();

        NodeQuestion(Terminal terminal, String name, String header) {
            super(terminal, name, header);
            spec().addPositional(node);
        }

        abstract NodeCall<NodeCall.Nodes> about(String nodeName);

        @Override
        int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
            return print(client.call(about(node.getValue())), asJson, NodeTable::of);
        }
    }

    static final class Remove extends NodeQuestion {
        Remove(Terminal terminal) {
            super(terminal, "remove", "Takes a drained node out of the cluster, which forgets it.");
        }

        @Override
        RemoveNode about(String nodeName) {
            return new RemoveNode(nodeName);
        }
    }

    static final class Replace extends NodeQuestion {
        Replace(Terminal terminal) {
            super(terminal, "replace", "Gives the replicas of a dead node to others at once.");
        }

        @Override
        ReplaceNode about(String nodeName) {
            return new ReplaceNode(nodeName);
        }
    }

    static final class Drain extends NodeQuestion {
        private final boolean drains;

        Drain(Terminal terminal, String name, boolean drains) {
            super(
                    terminal,
                    name,
                    drains
                            ? "Moves all replicas of a node, dead or alive, to others, so that it can be shut down."
                            : "Lets a drained node get replicas again.");
            this.drains = drains;
        }

        @Override
        DrainNode about(String nodeName) {
            return new DrainNode(nodeName, drains);
        }
    }
}
