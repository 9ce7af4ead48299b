package dev.stator.server.cli;

import java.util.List;

/**
 * All subcommands of {@code stator}, for its help and its suggestions. Most of them are in the
 * program of the module tools, to which the launchers send them; a test compares the two.
 */
final class Subcommands {
    private record Entry(String name, String summary) {}

    private record Group(String heading, List<Entry> entries) {}

    private static final List<Group> GROUPS =
            List.of(
                    new Group(
                            "Servers",
                            List.of(
                                    new Entry("start", "Runs a whole cluster in this process."),
                                    new Entry("node", "Runs one node of a cluster of processes."),
                                    new Entry(
                                            "certificates",
                                            "Makes certificates for TLS between the nodes of a cluster."),
                                    new Entry(
                                            "admin",
                                            "Shows the nodes, groups and partitions of a cluster, and changes its nodes."))),
                    new Group(
                            "Stored data, without a cluster",
                            List.of(
                                    new Entry(
                                            "recover",
                                            "Writes the tables of stopped nodes into another cluster or into files."),
                                    new Entry(
                                            "verify",
                                            "Checks stored data, and says what is restorable."))),
                    new Group(
                            "Data, with any server of the API",
                            List.of(
                                    new Entry("import", "Brings the items of files into a table."),
                                    new Entry("export", "Writes the items of a table to a file."),
                                    new Entry(
                                            "tail",
                                            "Prints the changes of a table as they come."))),
                    new Group(
                            "Measuring and testing",
                            List.of(
                                    new Entry(
                                            "bench",
                                            "Measures any endpoint of the API under load."),
                                    new Entry(
                                            "canary",
                                            "Checks the answers of each endpoint, and reports success and latency."),
                                    new Entry(
                                            "fuzz",
                                            "Sends mutated requests of every operation, and checks the answers."),
                                    new Entry(
                                            "poweroff-test",
                                            "Cuts the power of a cluster under load, and checks what it answers."),
                                    new Entry(
                                            "gameday",
                                            "Runs named failures on a cluster of its own, and writes a report."),
                                    new Entry(
                                            "bare-server",
                                            "Runs a server that answers and does nothing else, to compare with."),
                                    new Entry(
                                            "disk-floor",
                                            "Tells how often a second a disk makes an append durable."),
                                    new Entry(
                                            "profile-report",
                                            "Tells where a server's processor time went."))),
                    new Group(
                            "About the program",
                            List.of(
                                    new Entry(
                                            "help",
                                            "Prints this, or the help of the command that follows."),
                                    new Entry("version", "Prints the version."))));

    private Subcommands() {}

    static List<String> names() {
        return GROUPS.stream().flatMap(group -> group.entries.stream()).map(Entry::name).toList();
    }

    /** The list as the help prints it. */
    static String listing() {
        StringBuilder text = new StringBuilder();
        for (Group group : GROUPS) {
            text.append("%n %s%n".formatted(group.heading));
            group.entries.forEach(
                    entry -> text.append("  %-16s%s%n".formatted(entry.name, entry.summary)));
        }
        return text.toString();
    }
}
