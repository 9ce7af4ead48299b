package dev.stator.tools.report;

import dev.stator.model.admin.ArchiveCall.Archive;
import dev.stator.model.admin.GroupCall.Group;
import dev.stator.model.admin.GroupCall.Replica;
import dev.stator.model.admin.GroupCall.ReplicaState;
import dev.stator.model.admin.MonitorCall;
import dev.stator.model.admin.NodeCall.CountedReplicas;
import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.model.admin.NodeCall.Nodes;
import dev.stator.model.admin.ReplicationCall.PeerRegion;
import dev.stator.model.admin.ReplicationCall.ReplicatedTable;
import dev.stator.model.admin.ReplicationCall.Replication;
import dev.stator.model.admin.ScrubCall.Difference;
import dev.stator.model.admin.ScrubCall.ScrubStatus;
import dev.stator.model.admin.ScrubCall.ScrubbedGroup;
import dev.stator.model.admin.ScrubCall.ScrubbedNode;
import dev.stator.model.admin.ScrubCall.Scrubs;
import dev.stator.tools.report.Problem.Kind;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Derives a cluster's health from the responses of several admin calls, page by page. Problems are
 * merged by kind and node, so memory does not grow with the partitions.
 *
 * <p>A cluster is healthy if every partition, including the system group, has a leader and three
 * intact replicas that keep up. The scrub must have no open finding, and must not be overdue. An
 * archive must have no loss and no open finding, and must keep up, as must replication to other
 * regions. Either all routers require keys, or none. The status is unknown if the only problems are
 * replicas that could not be checked.
 */
public final class Health {
    /** The alarms about files without which a node does not start, and what those files hold. */
    private static final Map<String, String> INVALID_FILES =
            Map.of("CredentialsInvalid", "credentials", "FunctionsInvalid", "functions");

    private static final JsonFactory FACTORY = new JsonFactory();
    private static final int REPLICAS = 3;

    /**
     * A leader's report counts writes in flight as lag. This is one second of writes at the rate
     * that splits a partition, so a member with less lag catches up at once.
     */
    private static final int ENTRIES_IN_FLIGHT_MAX = 1_000;

    /** The problem for each number of replicas that are intact, or may be. */
    private static final List<Kind> SHORTAGES =
            List.of(Kind.NO_WHOLE_REPLICA, Kind.ONE_WHOLE_REPLICA, Kind.TWO_WHOLE_REPLICAS);

    private final long answeringNodes;
    private final Set<String> downNodes = new TreeSet<>();
    private final Map<ProblemKey, Problem> problems =
            new TreeMap<>(Comparator.comparing(ProblemKey::kind).thenComparing(ProblemKey::node));

    /** The reasons why replicas are not intact. */
    private final Set<Problem> replicaProblems = new HashSet<>();

    private final List<String> warnings = new ArrayList<>();
    private List<String> invalidFiles = List.of();
    private long partitions;

    /** The age of the oldest verification; empty if no partition was verified yet. */
    private OptionalLong oldestSeconds = OptionalLong.empty();

    private long findings;

    /** Whether the cluster has a scrub. */
    private boolean isScrubbed;

    private Optional<ArchiveHealth> archive = Optional.empty();

    private record ProblemKey(Kind kind, String node) {}

    private enum Status {
        HEALTHY,
        UNHEALTHY,
        /** Nothing is known to be wrong, and not all could be checked. */
        UNKNOWN
    }

    private Health(Nodes nodes) {
        answeringNodes = nodes.nodes().stream().filter(ListedNode::isAnswering).count();
        nodes.nodes().stream()
                .filter(node -> !node.isAnswering())
                .forEach(node -> downNodes.add(node.name()));
    }

    /** Starts from the control plane's list of nodes. The caller then adds all groups. */
    public static Health of(Nodes nodes) {
        Health health = new Health(nodes);
        List<ListedNode> memDs =
                nodes.nodes().stream().filter(node -> node.roles().contains("memds")).toList();
        if (!memDs.isEmpty() && memDs.stream().noneMatch(ListedNode::isAnswering)) {
            health.addProblem(Kind.NO_MEMDS, "", "routers cannot find tables");
        }
        return health;
    }

    /** Returns the health as one node sees it, for when the control plane does not answer. */
    public static Health withoutQuorum(Nodes view) {
        Health health = new Health(view);
        health.addProblem(Kind.NO_QUORUM, "", NodeTable.reachability(view).orElse(""));
        for (ListedNode node : view.nodes()) {
            if (!node.isAnswering()) {
                health.addProblem(Kind.AWAY, node.name(), "");
            }
            node.counted().ifPresent(counted -> health.add(node, counted));
        }
        return health;
    }

    private void add(ListedNode node, CountedReplicas counted) {
        long damaged = counted.damagedReplicas();
        long incomplete = node.replicas() - counted.wholeReplicas() - damaged;
        if (damaged > 0) {
            addProblem(Kind.DAMAGED, node.name(), Problem.counted(damaged, "partition"));
        }
        if (incomplete > 0) {
            addProblem(Kind.INCOMPLETE, node.name(), Problem.counted(incomplete, "partition"));
        }
    }

    private Problem addProblem(Kind kind, String node, String detail) {
        return problems.computeIfAbsent(
                new ProblemKey(kind, node), _ -> new Problem(kind, node, detail));
    }

    public void add(Group group) {
        partitions++;
        if (group.leader().isEmpty()) {
            addProblem(Kind.NO_LEADER, "", "").add(group.group(), group.table());
        }
        for (Replica member : group.members()) {
            if (member.is(ReplicaState.LACKS_RECORDS)) {
                addProblem(Kind.LACKS_RECORDS, member.node(), "").add(group.group(), group.table());
            }
        }
        List<Optional<Kind>> kinds =
                group.members().stream()
                        .filter(member -> member.role().equals("STORAGE"))
                        .map(this::problemOf)
                        .toList();
        int intact = (int) kinds.stream().filter(Optional::isEmpty).count();
        int unknown = (int) kinds.stream().filter(Optional.of(Kind.UNKNOWN)::equals).count();
        if (intact + unknown < REPLICAS) {
            addProblem(SHORTAGES.get(intact + unknown), "", "").add(group.group(), group.table());
        }
        if (intact < REPLICAS) {
            for (Replica member : group.members()) {
                problemOf(member)
                        .ifPresent(kind -> {
                            Problem cause = addProblem(kind, member.node(), "");
                            cause.add(group.group(), group.table());
                            replicaProblems.add(cause);
                        });
            }
        }
    }

    public void add(Scrubs scrubs) {
        isScrubbed |= scrubs.on();
        for (ScrubbedGroup group : scrubs.groups()) {
            findings += group.findings().size();
            Optional<ScrubStatus> status = group.status();
            status.filter(scrub -> scrub.verified().isPresent())
                    .ifPresent(scrub ->
                            oldestSeconds =
                                    OptionalLong.of(
                                            Math.max(oldestSeconds.orElse(0), scrub.ageSeconds())));
            if (group.findings().stream().anyMatch(Difference::open)) {
                addProblem(Kind.SCRUB_FINDING, "", "").add(group.group(), group.table());
            }
            if (status.filter(ScrubStatus::overdue).isPresent()) {
                addProblem(Kind.SCRUB_OVERDUE, "", "").add(group.group(), group.table());
            }
        }
        for (ScrubbedNode node : scrubs.nodes()) {
            if (!node.damagedFiles().isEmpty()) {
                addProblem(Kind.DAMAGED_FILES, node.node(), String.join(", ", node.damagedFiles()));
            }
        }
    }

    public void addArchive(Archive answer) {
        ArchiveHealth health = new ArchiveHealth(answer);
        archive = Optional.of(health);
        health.problems()
                .forEach(each -> problems.put(new ProblemKey(each.kind(), each.node()), each));
    }

    /** Notes the first table of each problem with each other region. */
    public void addReplication(Replication page) {
        page.ended()
                .forEach(table ->
                        addProblem(
                                Kind.REPLICATION_ENDED,
                                "",
                                "table %s/%s: %s"
                                        .formatted(
                                                table.account(), table.table(), table.describe())));
        page.lost()
                .forEach(table ->
                        addProblem(
                                Kind.REPLICA_LOST,
                                "",
                                "table %s/%s: %s"
                                        .formatted(
                                                table.account(), table.table(), table.describe())));
        for (ReplicatedTable table : page.tables()) {
            for (PeerRegion remote : table.peers()) {
                if (remote.lag().stale()) {
                    String detail =
                            "table %s may lack the writes of %s of the last %d s"
                                    .formatted(
                                            ReplicationTable.nameOf(table),
                                            remote.region(),
                                            remote.lag().stalenessMillis().orElse(0L) / 1_000);
                    problems.putIfAbsent(
                            new ProblemKey(Kind.REGION_STALE, remote.region()),
                            new Problem(Kind.REGION_STALE, "", detail));
                }
                if (remote.isBehind()) {
                    String detail =
                            "a write to table %s waits for %s since %d s"
                                    .formatted(
                                            ReplicationTable.nameOf(table),
                                            remote.region(),
                                            remote.latencyMillis() / 1_000);
                    problems.putIfAbsent(
                            new ProblemKey(Kind.REPLICATION_BEHIND, remote.region()),
                            new Problem(Kind.REPLICATION_BEHIND, "", detail));
                }
                if (!remote.state().isWorking()) {
                    String detail =
                            "table %s is %s for %s"
                                    .formatted(
                                            ReplicationTable.nameOf(table),
                                            remote.state(),
                                            remote.region());
                    problems.putIfAbsent(
                            new ProblemKey(Kind.NOT_REPLICATED, remote.region()),
                            new Problem(Kind.NOT_REPLICATED, "", detail));
                }
            }
        }
    }

    public void addReplicationFailure(String cause) {
        addProblem(Kind.NOT_REPLICATED, "", "its state cannot be read: " + cause);
    }

    /** Adds a warning, which does not change the status. */
    public void warn(String line) {
        warnings.add(line);
    }

    public void add(MonitorCall.Alarms fired) {
        fired.alarms().stream()
                .filter(alarm -> alarm.name().equals("RouterWithoutKeys"))
                .forEach(alarm -> addProblem(Kind.ROUTER_WITHOUT_KEYS, "", alarm.message()));
        invalidFiles =
                fired.alarms().stream()
                        .filter(alarm -> INVALID_FILES.containsKey(alarm.name()))
                        .map(alarm ->
                                "the %s of %s are invalid, so it could not start again: %s"
                                        .formatted(
                                                INVALID_FILES.get(alarm.name()),
                                                String.join(", ", alarm.nodes()),
                                                alarm.message()))
                        .toList();
        invalidFiles.forEach(this::warn);
    }

    /** Returns the warnings about nodes that would not come back from a restart. */
    public List<String> invalidFiles() {
        return invalidFiles;
    }

    public boolean doAllNodesAnswer() {
        return downNodes.isEmpty();
    }

    /** Returns the end of a healthy cluster's line; empty before the scrub has any result. */
    private String scrubSummary() {
        if (oldestSeconds.isEmpty() && findings == 0) {
            return "";
        }
        String oldest =
                oldestSeconds.isEmpty()
                        ? ""
                        : "oldest verification %s ago, "
                                .formatted(ScrubLines.age(oldestSeconds.getAsLong()));
        return "; scrub: "
                + oldest
                + (findings == 0 ? "no findings" : Problem.counted(findings, "closed finding"));
    }

    private Optional<Kind> problemOf(Replica member) {
        if (member.state().isEmpty()) {
            return Optional.of(
                    downNodes.contains(member.node()) ? Kind.AWAY : problemByReport(member));
        }
        ReplicaState state = member.state().get();
        if (state == ReplicaState.OK || state == ReplicaState.LACKS_RECORDS) {
            downNodes.remove(member.node()); // It has come back since the nodes were listed.
        }
        return switch (state) {
            case OK, LACKS_RECORDS ->
                    member.role().equals("ABSENT") ? Optional.of(Kind.ABSENT) : Optional.empty();
            case BEHIND, INCOMPLETE, MISSING, DAMAGED, STOPPED, AWAY ->
                    Optional.of(Kind.valueOf(state.name()));
            case UNKNOWN -> Optional.of(problemByReport(member));
        };
    }

    /**
     * Judges a replica by its leader's report, the only source below feature level 9. It can show
     * lag, but cannot show that a replica is intact.
     */
    private static Kind problemByReport(Replica member) {
        return member.missingEntries() > ENTRIES_IN_FLIGHT_MAX ? Kind.BEHIND : Kind.UNKNOWN;
    }

    private Status status() {
        if (problems.isEmpty() && partitions > 0) {
            return Status.HEALTHY;
        }
        return problems.values().stream().allMatch(problem -> problem.kind() == Kind.UNKNOWN)
                ? Status.UNKNOWN
                : Status.UNHEALTHY;
    }

    /** Returns the nodes that problems name. */
    public Set<String> nodesAtFault() {
        return problems.values().stream()
                .map(Problem::node)
                .filter(node -> !node.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Takes it out of the verdict that only some routers require keys. */
    public void excludeKeys() {
        problems.remove(new ProblemKey(Kind.ROUTER_WITHOUT_KEYS, ""));
    }

    public boolean hasQuorum() {
        return !problems.containsKey(new ProblemKey(Kind.NO_QUORUM, ""));
    }

    public long answeringNodes() {
        return answeringNodes;
    }

    public boolean isHealthy() {
        return status() == Status.HEALTHY;
    }

    /** Returns whether something is known to be wrong. */
    public boolean isUnhealthy() {
        return status() == Status.UNHEALTHY;
    }

    /**
     * Takes lost backups and recovery windows out of the verdict, with the findings that stay open
     * for them. Waiting does not resolve them.
     *
     * @return the lines of these problems
     */
    public List<String> excludeLosses() {
        List<Problem> excluded = new ArrayList<>();
        for (Kind kind : List.of(Kind.BACKUP_LOST, Kind.WINDOW_LOST, Kind.ARCHIVE_FINDING)) {
            if (kind != Kind.ARCHIVE_FINDING || !excluded.isEmpty()) {
                Optional.ofNullable(problems.remove(new ProblemKey(kind, "")))
                        .ifPresent(excluded::add);
            }
        }
        return excluded.stream().map(Problem::message).toList();
    }

    /**
     * Returns a line for each problem, the worst first. If one node is the only cause of a
     * shortage, they share a line.
     */
    public List<String> problemLines() {
        Map<Problem, String> lines = new LinkedHashMap<>();
        problems.values().forEach(problem -> lines.put(problem, problem.message()));
        Problem shortage = problems.get(new ProblemKey(Kind.TWO_WHOLE_REPLICAS, ""));
        if (shortage != null && replicaProblems.size() == 1) {
            Problem cause = replicaProblems.iterator().next();
            cause.messageWith(shortage)
                    .ifPresent(line -> {
                        lines.remove(shortage);
                        lines.put(cause, line);
                    });
        }
        return List.copyOf(lines.values());
    }

    public String asText() {
        return Stream.concat(Stream.of(verdict()), warnings.stream().map(line -> "note: " + line))
                .collect(Collectors.joining(System.lineSeparator()));
    }

    /** Returns one line for a healthy cluster; else the status, and a line for each problem. */
    private String verdict() {
        if (isHealthy()) {
            return "healthy: %s, each with a leader and three complete replicas%s%s"
                    .formatted(
                            Problem.counted(partitions, "partition"),
                            downNodes.isEmpty()
                                    ? ""
                                    : "; no answer from "
                                            + String.join(", ", downNodes)
                                            + ", which no partition needs",
                            scrubSummary() + archive.map(ArchiveHealth::summary).orElse(""));
        }
        String head =
                status() == Status.UNKNOWN
                        ? "unknown: no problem was found, but not every replica can be checked"
                        : "unhealthy:";
        return Stream.concat(Stream.of(head), problemLines().stream().map(line -> "  " + line))
                .collect(Collectors.joining(System.lineSeparator()));
    }

    public String asJson() {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            out.writeStartObject();
            out.writeStringProperty("Status", status().name());
            out.writeNumberProperty("Partitions", partitions);
            oldestSeconds.ifPresent(
                    seconds -> out.writeNumberProperty("OldestVerificationSeconds", seconds));
            if (isScrubbed) {
                out.writeNumberProperty("ScrubFindings", findings);
            }
            archive.map(ArchiveHealth::lagSeconds)
                    .orElse(OptionalLong.empty())
                    .ifPresent(seconds -> out.writeNumberProperty("ArchiveLagSeconds", seconds));
            archive.ifPresent(
                    health -> out.writeBooleanProperty("HasArchive", !health.isMissing()));
            out.writeArrayPropertyStart("Problems");
            problems.values().forEach(problem -> problem.write(out));
            out.writeEndArray();
            if (!warnings.isEmpty()) {
                out.writeArrayPropertyStart("Remarks");
                warnings.forEach(out::writeString);
                out.writeEndArray();
            }
            out.writeEndObject();
        }
        return text.toString();
    }
}
