package dev.stator.tools.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.json.OperatorCallJson;
import dev.stator.model.admin.ArchiveCall;
import dev.stator.model.admin.ArchiveCall.DescribeArchive;
import dev.stator.model.admin.BuildLines;
import dev.stator.model.admin.ControlCall.ListRemarks;
import dev.stator.model.admin.GroupCall.Group;
import dev.stator.model.admin.GroupCall.Groups;
import dev.stator.model.admin.GroupCall.ListGroups;
import dev.stator.model.admin.GroupCall.ListPartitions;
import dev.stator.model.admin.GroupCall.Partitions;
import dev.stator.model.admin.MonitorCall.DescribeDiagnostics;
import dev.stator.model.admin.MonitorCall.DescribeNodeMetrics;
import dev.stator.model.admin.MonitorCall.Diagnostics;
import dev.stator.model.admin.MonitorCall.ListAlarms;
import dev.stator.model.admin.MonitorCall.RunningProcess;
import dev.stator.model.admin.NodeCall.Build;
import dev.stator.model.admin.NodeCall.Level;
import dev.stator.model.admin.NodeCall.ListNodes;
import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.model.admin.NodeCall.Nodes;
import dev.stator.model.admin.OperatorCall;
import dev.stator.model.admin.ReplicationCall.ListReplication;
import dev.stator.model.admin.ReplicationCall.Replication;
import dev.stator.model.admin.ScrubCall.ListScrubs;
import dev.stator.model.admin.ScrubCall.Scrubs;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.RolloutTable;
import dev.stator.tools.admin.FailedCallException.NoQuorumException;
import dev.stator.tools.admin.FailedCallException.RefusedCallException;
import dev.stator.tools.admin.FailedCallException.UnsupportedCallException;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.MalformedAnswerException;
import dev.stator.tools.report.Health;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Sends operators' calls to one node. */
public record AdminClient(BlockingClient client) {
    private static final String OPERATIONS = "StatorAdmin_20261221.";
    private static final String TABLES = "\"Tables\":[";

    /**
     * @param json as the node has sent it, also with members that this version does not know
     */
    public record Answered<A>(A answer, String json) {}

    /**
     * @throws FailedCallException if the node answers with an error
     * @throws MalformedAnswerException if the answer lacks a required member
     */
    public <A> Answered<A> call(OperatorCall<A> call) throws IOException, InterruptedException {
        String name = OperatorCallJson.name(call);
        BlockingClient.Response response =
                client.call(
                        OPERATIONS + name,
                        OperatorCallJson.writeCall(call).serialize().getBytes(UTF_8));
        if (!response.isSuccess()) {
            throw FailedCallException.of(response, client.hintFor(response));
        }
        try {
            return new Answered<>(
                    OperatorCallJson.readAnswer(call, response.json()), response.text());
        } catch (ApiException e) {
            throw new MalformedAnswerException("no answer of " + name + ": " + e.error().message());
        }
    }

    public <A> A ask(OperatorCall<A> call) throws IOException, InterruptedException {
        return call(call).answer();
    }

    /**
     * Lists the nodes and whether the called node can reach them; empty if its version does not
     * report that.
     */
    public Optional<Answered<Nodes>> nodesByReachability()
            throws IOException, InterruptedException {
        try {
            return Optional.of(call(new ListNodes(true)))
                    .filter(listed -> listed.answer().heardBy().isPresent());
        } catch (NoQuorumException ofEarlierVersion) {
            return Optional.empty();
        }
    }

    /**
     * Lists the nodes with their builds and the feature level. A router of the release of level 10
     * does not add these, so its other calls are used. Older clusters tell no builds.
     */
    public Answered<Nodes> nodesWithBuilds() throws IOException, InterruptedException {
        Answered<Nodes> listed = call(ListNodes.WITH_BUILDS);
        if (listed.answer().level().isPresent()) {
            return listed;
        }
        try {
            Nodes nodes = withBuildsOfOlder(listed.answer());
            return new Answered<>(nodes, OperatorCallJson.write(nodes).serialize());
        } catch (RefusedCallException _) {
            return listed;
        }
    }

    private Nodes withBuildsOfOlder(Nodes nodes) throws IOException, InterruptedException {
        Map<String, Build> builds = new LinkedHashMap<>();
        long level = 0;
        for (ListedNode node : nodes.nodes()) {
            if (node.isAnswering()) {
                if (level == 0) {
                    level = process(node.name()).map(RunningProcess::featureLevel).orElse(0L);
                }
                Diagnostics told = ask(new DescribeDiagnostics(node.name()));
                BuildLines.read(told.versions().orElse(""), told.settings().orElse(""), level)
                        .ifPresent(build -> builds.put(node.name(), build));
            }
        }
        if (level == 0) {
            return nodes;
        }
        Set<String> accounts = new TreeSet<>();
        partitions(
                Optional.of(RolloutTable.NAME),
                page ->
                        page.partitions().stream()
                                .filter(partition -> partition.table().equals(RolloutTable.NAME))
                                .forEach(partition -> accounts.add(partition.account())));
        return nodes.with(new Level(level, List.copyOf(accounts)), builds);
    }

    /** Describes a node's process; empty if it does not answer. */
    public Optional<RunningProcess> process(String node) throws IOException, InterruptedException {
        return ask(new DescribeNodeMetrics(node, 1)).process();
    }

    /** Takes the pages of a listing, of which a large cluster has more than fit into memory. */
    public interface PageConsumer<P> {
        void accept(P page) throws IOException;
    }

    private <P> void list(
            Function<Optional<String>, OperatorCall<P>> callAfter,
            Function<P, Optional<String>> last,
            PageConsumer<P> pages)
            throws IOException, InterruptedException {
        Optional<String> after = Optional.empty();
        do {
            P page = ask(callAfter.apply(after));
            pages.accept(page);
            after = last.apply(page);
        } while (after.isPresent());
    }

    /** Returns the groups of all pages, for tools that start a small cluster of their own. */
    public List<Group> groups() throws IOException, InterruptedException {
        List<Group> all = new ArrayList<>();
        list(ListGroups::new, Groups::lastGroup, page -> all.addAll(page.groups()));
        return all;
    }

    /**
     * @param table the only one that is needed; an older cluster lists the others too
     */
    public void partitions(Optional<String> table, PageConsumer<Partitions> pages)
            throws IOException, InterruptedException {
        list(
                after -> new ListPartitions(after, Optional.empty(), table),
                Partitions::lastGroup,
                pages);
    }

    /** Returns the archive with the tables of all pages. */
    public Answered<ArchiveCall.Archive> archive() throws IOException, InterruptedException {
        Answered<ArchiveCall.Archive> first = call(DescribeArchive.FIRST_PAGE);
        ArchiveCall.Archive all = withAllTables(first.answer());
        if (first.answer().lastTable().isEmpty()) {
            return first;
        }
        // One tree of all tables would not fit into a tool's heap.
        String rest = OperatorCallJson.write(all.with(List.of())).serialize();
        int at = rest.indexOf(TABLES) + TABLES.length();
        return new Answered<>(
                all,
                all.tables().stream()
                        .map(table -> OperatorCallJson.write(table).serialize())
                        .collect(
                                Collectors.joining(
                                        ",", rest.substring(0, at), rest.substring(at))));
    }

    /** Adds the tables of the later pages to the first. */
    public ArchiveCall.Archive withAllTables(ArchiveCall.Archive first)
            throws IOException, InterruptedException {
        ArchiveCall.Archive page = first;
        List<ArchiveCall.ArchivedTable> all = new ArrayList<>(page.tables());
        while (page.lastTable().isPresent()) {
            page = ask(new DescribeArchive(false, page.lastTable()));
            if (page.state() != first.state()) {
                throw new IOException(
                        "the state of the archive has changed while it was listed: try again");
            }
            all.addAll(page.tables());
        }
        return page.with(all);
    }

    /** Returns all pages as one. */
    public Replication replication() throws IOException, InterruptedException {
        Replication all =
                new Replication(
                        new ArrayList<>(),
                        Optional.empty(),
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>());
        list(
                ListReplication::new,
                Replication::lastTable,
                page -> {
                    all.tables().addAll(page.tables());
                    all.ended().addAll(page.ended());
                    all.removed().addAll(page.removed());
                    all.lost().addAll(page.lost());
                });
        return all;
    }

    /**
     * Lists the scrubs of all groups.
     *
     * @param wanted the groups that are to be scrubbed now, with the number that the pass must
     *     exceed
     * @param checksFiles whether the nodes are to check their own files now
     */
    public void scrubs(
            Iterator<Map.Entry<String, Long>> wanted,
            boolean checksFiles,
            PageConsumer<Scrubs> pages)
            throws IOException, InterruptedException {
        list(
                after -> new ListScrubs(after, nextPasses(wanted), checksFiles && after.isEmpty()),
                Scrubs::lastGroup,
                pages);
    }

    private static SequencedMap<String, Long> nextPasses(Iterator<Map.Entry<String, Long>> left) {
        SequencedMap<String, Long> passes = new LinkedHashMap<>();
        while (passes.size() < ListScrubs.PASSES_MAX && left.hasNext()) {
            Map.Entry<String, Long> pass = left.next();
            passes.put(pass.getKey(), pass.getValue());
        }
        return passes;
    }

    public Health health() throws IOException, InterruptedException {
        return health(true);
    }

    private void addWarnings(Health health) throws IOException, InterruptedException {
        try {
            ask(new ListRemarks()).remarks().forEach(health::warn);
            // The call would wait for nodes that are down.
            if (health.isHealthy() || health.doAllNodesAnswer()) {
                health.add(ask(new ListAlarms()));
            }
        } catch (UnsupportedCallException e) {
            // A cluster of an earlier version lacks these calls.
        }
    }

    private void addReplication(Health health) throws IOException, InterruptedException {
        try {
            list(ListReplication::new, Replication::lastTable, health::addReplication);
        } catch (
                UnsupportedCallException
                        e) { // A cluster of an earlier version has no global tables.
        } catch (FailedCallException e) {
            health.addReplicationFailure(String.valueOf(e.getMessage()));
        }
    }

    /**
     * @param checksArchive false to check the replicas alone
     */
    public Health health(boolean checksArchive) throws IOException, InterruptedException {
        try {
            Health health = Health.of(ask(new ListNodes(false)));
            list(ListGroups::new, Groups::lastGroup, page -> page.groups().forEach(health::add));
            try {
                scrubs(Collections.emptyIterator(), false, health::add);
            } catch (UnsupportedCallException e) {
                // A cluster of an earlier version has no scrub.
            }
            try {
                if (checksArchive) {
                    health.addArchive(withAllTables(ask(DescribeArchive.FIRST_PAGE)));
                }
            } catch (UnsupportedCallException e) {
                // A cluster of an earlier version has no archive.
            }
            if (checksArchive) {
                addReplication(health);
                addWarnings(health);
            }
            return health;
        } catch (NoQuorumException e) {
            return Health.withoutQuorum(
                    nodesByReachability()
                            .map(Answered::answer)
                            .orElse(new Nodes(List.of(), Optional.empty())));
        }
    }
}
