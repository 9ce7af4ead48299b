package dev.stator.benchmarks.peers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.model.admin.NodeCall.ListNodes;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.load.BenchException;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;

/** What can happen to a cluster of Stator under load. Each event returns when it is over. */
final class ClusterEvents {
    /** The member that is restarted, and whose replicas move. No client sends to it. */
    static final int CHANGED_MEMBER = MemberProcesses.COUNT - 1;

    private static final String CHANGED = MemberProcesses.name(CHANGED_MEMBER);
    private static final String JOINED = "joined";
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final int WRITE_UNITS_OF_PARTITION = 1_000;
    private static final int MOVED_REPLICAS_MAX = 8;

    enum Event {
        RESTART,
        SPLIT,
        BACKUP,
        SCRUB,
        MOVE;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final StatorCluster cluster;
    private final MemberProcesses members;
    private final Workspace workspace;

    ClusterEvents(StatorCluster cluster, MemberProcesses members, Workspace workspace) {
        this.cluster = cluster;
        this.members = members;
        this.workspace = workspace;
    }

    void run(Event event) throws IOException, InterruptedException, BenchException {
        try (BlockingClient client = cluster.blockingClient()) {
            switch (event) {
                case RESTART -> restart();
                case SPLIT -> split(client);
                case BACKUP -> backUp(client);
                case SCRUB -> cluster.administer("scrub", "--now", StatorCluster.TABLE);
                case MOVE -> move(new AdminClient(client));
            }
        }
    }

    /** It is over when the node leads as much as before. */
    private void restart() throws IOException, InterruptedException, BenchException {
        Map<String, Long> leaders = cluster.leadersByNode();
        members.restart(CHANGED_MEMBER);
        members.await(
                "the leaderships to leave", POLL, () -> !cluster.leadersByNode().equals(leaders));
        members.await(
                "the leaderships to return", POLL, () -> cluster.leadersByNode().equals(leaders));
    }

    /** Splits the table into twice as many partitions, at least. */
    private void split(BlockingClient client)
            throws IOException, InterruptedException, BenchException {
        Workspace.markChanged(members);
        long wanted = 2 * partitions();
        var _ =
                client.ask(
                        "UpdateTable",
                        "{\"TableName\":\"%s\",\"WarmThroughput\":{\"WriteUnitsPerSecond\":%d}}"
                                .formatted(StatorCluster.TABLE, wanted * WRITE_UNITS_OF_PARTITION));
        members.await("the splits", POLL, () -> partitions() >= wanted);
    }

    private long partitions() throws IOException, InterruptedException {
        return cluster.leadersByNode().values().stream().mapToLong(Long::longValue).sum();
    }

    private void backUp(BlockingClient client)
            throws IOException, InterruptedException, BenchException {
        Workspace.markChanged(members);
        String table = "{\"TableName\":\"" + StatorCluster.TABLE + "\"";
        var _ = client.ask("CreateBackup", table + ",\"BackupName\":\"bench\"}");
        members.await(
                "the backup",
                POLL,
                () ->
                        client.call("ListBackups", (table + "}").getBytes(UTF_8))
                                .text()
                                .contains("\"AVAILABLE\""));
    }

    /** A fourth node joins, and a third is drained. It is over when some replicas have moved. */
    private void move(AdminClient admin) throws IOException, InterruptedException, BenchException {
        Workspace.markChanged(members);
        long wanted = Math.min(MOVED_REPLICAS_MAX, partitions() / 2);
        MemberProcesses joined = workspace.members(JOINED);
        cluster.join(joined, JOINED, CHANGED_MEMBER);
        joined.await(
                "the node to join",
                POLL,
                () ->
                        admin.ask(new ListNodes(false)).nodes().stream()
                                .anyMatch(
                                        node -> node.name().equals(JOINED) && node.replicas() > 0));
        cluster.administer("drain", CHANGED);
        joined.await("the replicas to move", POLL, () -> movedReplicas(admin) >= wanted);
    }

    private static long movedReplicas(AdminClient admin) throws IOException, InterruptedException {
        return admin.groups().stream()
                .filter(group ->
                        group.members().stream().noneMatch(member -> member.node().equals(CHANGED)))
                .count();
    }
}
