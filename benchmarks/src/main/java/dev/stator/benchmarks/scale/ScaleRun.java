package dev.stator.benchmarks.scale;

import dev.stator.api.rules.TableQuota;
import dev.stator.model.admin.GroupCall;
import dev.stator.model.admin.NodeCall;
import dev.stator.model.admin.ScrubCall;
import dev.stator.protocol.admin.NodeReport;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.tools.admin.AdminClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The measurements of one {@link ScaleCluster}. Each prints a row, and fails if its result is
 * wrong.
 */
@SuppressWarnings("AnnotateFormatMethod")
final class ScaleRun {
    private static final long POLL_MILLIS = 200;
    private static final long BACKUP_SECONDS_MAX = 900;

    /**
     * Bounds the wait for copies. A small cluster runs few at once, and would take hours for many
     * groups.
     */
    private static final long COPY_SECONDS_MAX = 300;

    private final ScaleCluster cluster;
    private final ScaleTables tables;
    private final AdminClient admin;
    private final PrintWriter out;
    private long beganNanos = System.nanoTime();

    private record Page(long rows, Optional<String> last) {}

    private interface Listing {
        Page after(Optional<String> group) throws IOException, InterruptedException;
    }

    ScaleRun(ScaleCluster cluster, int partitions, PrintWriter out) {
        this.cluster = cluster;
        this.tables = new ScaleTables(cluster, partitions);
        this.admin = new AdminClient(cluster.newClient());
        this.out = out;
        out.println(
                "| groups | what | result | longest step, ms | largest message, KB | MB sent a second |");
        out.println("|---|---|---|---|---|---|");
    }

    /** Returns the time since the last row. */
    private double seconds() {
        return (System.nanoTime() - beganNanos) / 1e9;
    }

    private void row(String what, String format, Object... values) {
        row(cluster.network.takeTraffic(), what, format, values);
    }

    private void row(ScaleNetwork.Traffic sent, String what, String format, Object... values) {
        out.printf(
                Locale.ROOT,
                "| %,d | %s | %s | %,.0f | %,.0f | %,.1f |%n",
                tables.groups(),
                what,
                String.format(Locale.ROOT, format, values),
                cluster.takeLongestStepNanos() / 1e6,
                sent.largestBytes() / 1e3,
                sent.bytes() / 1e6 / seconds());
        out.flush();
        beganNanos = System.nanoTime();
    }

    private static void require(boolean condition, String otherwise) throws IOException {
        if (!condition) {
            throw new IOException(otherwise);
        }
    }

    private void awaitUsage() throws IOException, InterruptedException {
        cluster.await(
                "the usage of the nodes",
                POLL_MILLIS,
                () -> {
                    List<NodeReport> nodes = cluster.nodes();
                    return nodes.stream().anyMatch(node -> !node.isDown())
                            && nodes.stream()
                                    .allMatch(node -> node.isDown() || node.usage().isPresent());
                });
    }

    void grow(long groups) throws IOException, InterruptedException {
        awaitUsage();
        tables.grow(groups);
        row("growth", "%,d tables after %.0f s", tables.count(), seconds());
    }

    /** Waits for a new manifest with all groups. */
    void archive() throws IOException, InterruptedException {
        long before = cluster.archive.lastManifest();
        cluster.await(
                "a manifest of all groups",
                POLL_MILLIS,
                () ->
                        cluster.manifest()
                                .filter(it ->
                                        it.number() > before
                                                && it.groups() > tables.groups()
                                                && it.windows() >= tables.count())
                                .isPresent());
        row("archive", "all groups are in a new manifest after %.0f s", seconds());
    }

    /** Measures the manifests until a backup is available, and all tables have reached its time. */
    void backup() throws IOException, InterruptedException {
        long before = cluster.manifest().orElseThrow().number();
        long calledMillis = System.currentTimeMillis();
        var _ = cluster.archive.takeRequestedWatermarks();
        String table = "{\"TableName\":\"" + ScaleTables.name(0) + "\"";
        admin.client().ask("CreateBackup", table + ",\"BackupName\":\"scale\"}");
        Map<Long, ScaleArchive.ManifestStats> manifests = new TreeMap<>();
        double available = 0;
        for (long slowestMillis = 0; available == 0 || slowestMillis < calledMillis; ) {
            require(
                    seconds() < BACKUP_SECONDS_MAX,
                    "the backup or a recovery window does not advance");
            Thread.sleep(POLL_MILLIS);
            ScaleArchive.ManifestStats latest = cluster.manifest().orElseThrow();
            require(latest.error().isEmpty(), "the archive has failed: " + latest.error());
            manifests.put(latest.number(), latest);
            slowestMillis = latest.slowestMillis();
            if (available == 0
                    && admin.client()
                            .ask("ListBackups", table + "}")
                            .toString()
                            .contains("AVAILABLE")) {
                available = seconds();
            }
        }
        manifests.remove(before);
        var bytes =
                manifests.values().stream().mapToLong(it -> it.writtenBytes()).summaryStatistics();
        var millis =
                manifests.values().stream().mapToLong(it -> it.publishMillis()).summaryStatistics();
        row(
                "CreateBackup",
                "available after %.0f s and %,d watermarks out of turn; all tables reach its time after %.0f s; a manifest writes %,.0f KB in %,.0f ms, at most %,d KB and %,d ms",
                available,
                cluster.archive.takeRequestedWatermarks(),
                seconds(),
                bytes.getAverage() / 1_000,
                millis.getAverage(),
                bytes.getMax() / 1_000,
                millis.getMax());
    }

    void idle(int seconds) throws IOException, InterruptedException {
        NodeId leader = cluster.leader();
        long before = cluster.controlNanos(leader);
        TimeUnit.SECONDS.sleep(seconds);
        ScaleNetwork.Traffic sent = cluster.network.takeTraffic();
        row(
                sent,
                "idle",
                "%.0f reports a second from each node; auto-admin and its MemDS take %.0f %% of a core",
                sent.reports() / seconds() / (cluster.members.size() - ScaleCluster.REAL_NODES),
                (cluster.controlNanos(leader) - before) / 1e7 / seconds());
    }

    ScaleTables.Times changes(String what, int rounds) throws IOException, InterruptedException {
        ScaleTables.Times times = tables.time(rounds);
        row(
                what,
                "CreateTable %.1f ms; a split %.0f ms, of which its record %.1f ms",
                times.createMillis(),
                times.splitMillis(),
                times.recordMillis());
        return times;
    }

    /** Makes the calls of {@code stator admin} and the console over HTTP. */
    void listings(int pagesMax) throws IOException, InterruptedException {
        int nodes = admin.ask(new NodeCall.ListNodes(false)).nodes().size();
        require(nodes == cluster.members.size(), "ListNodes has " + nodes + " nodes");
        row("ListNodes", "%.0f ms", seconds() * 1e3);
        long partitions = admin.ask(new GroupCall.DescribeHeat("", "", 900)).partitions();
        require(partitions == tables.groups(), "DescribeHeat counts " + partitions + " partitions");
        row("DescribeHeat", "%.0f ms", seconds() * 1e3);
        admin.archive();
        row("DescribeArchive", "%.0f ms", seconds() * 1e3);
        admin.client().ask("ListTables", "{}");
        row("ListTables", "%.0f ms a page", seconds() * 1e3);
        list(
                "ListGroups",
                tables.groups() + 1,
                pagesMax,
                after -> {
                    GroupCall.Groups page = admin.ask(new GroupCall.ListGroups(after));
                    return new Page(page.groups().size(), page.lastGroup());
                });
        list(
                "ListPartitions",
                tables.groups(),
                pagesMax,
                after -> {
                    GroupCall.Partitions page = admin.ask(new GroupCall.ListPartitions(after));
                    return new Page(page.partitions().size(), page.lastGroup());
                });
        list(
                "ListScrubs",
                tables.groups() + 1,
                pagesMax,
                after -> {
                    ScrubCall.Scrubs page =
                            admin.ask(
                                    new ScrubCall.ListScrubs(after, new LinkedHashMap<>(), false));
                    return new Page(page.groups().size(), page.lastGroup());
                });
    }

    private void list(String call, long expected, int pagesMax, Listing listing)
            throws IOException, InterruptedException {
        Optional<String> after = Optional.empty();
        long rows = 0;
        int pages = 0;
        do {
            Page page = listing.after(after);
            rows += page.rows();
            after = page.last();
        } while (++pages < pagesMax && after.isPresent());
        require(
                after.isPresent() || rows == expected,
                call + " has " + rows + " of " + expected + " groups");
        row(
                call,
                "%.0f ms a page; %s %,d pages take %.1f s",
                seconds() * 1e3 / pages,
                after.isPresent() ? "the first" : "all",
                pages,
                seconds());
    }

    /**
     * Kills a stub node and replaces it.
     *
     * @param waits whether to wait first until its groups have log replicas
     */
    void loseNode(boolean waits) throws IOException, InterruptedException {
        ClusterNode lost = cluster.members.get(ScaleCluster.REAL_NODES);
        List<GroupId> groups = cluster.stubNodes.kill(lost.node());
        if (waits) {
            cluster.await(
                    "log replicas",
                    POLL_MILLIS,
                    () -> cluster.stubNodes.countUnderReplicated(groups, Member::votes) == 0);
            row(
                    "a node is lost",
                    "log replicas stand in for its %,d replicas after %.0f s",
                    groups.size(),
                    seconds());
        }
        admin.ask(new NodeCall.ReplaceNode(lost.name()));
        LongSupplier left =
                () ->
                        cluster.stubNodes.countUnderReplicated(
                                groups, member -> member.role() == Member.Role.STORAGE);
        cluster.await(
                "storage replicas",
                POLL_MILLIS,
                () ->
                        left.getAsLong() > 0
                                ? seconds() > COPY_SECONDS_MAX
                                : cluster.nodes().stream()
                                        .anyMatch(node ->
                                                node.node().node().equals(lost.node())
                                                        && node.replicas() == 0));
        long copied = groups.size() - left.getAsLong();
        require(copied > 0 || groups.isEmpty(), "no replica of the lost node was copied");
        row(
                "it is replaced",
                "%s %,d copies of %d ms each take %.0f s",
                copied < groups.size() ? "the first" : "all",
                copied,
                StubNodes.CHANGE_MILLIS,
                seconds());
    }

    void takeover() throws IOException, InterruptedException {
        ItemClient client =
                new ItemClient(
                        cluster.newClient(), Math.min(tables.count(), TableQuota.TABLES_MAX));
        cluster.kill(cluster.leader());
        cluster.await("the next auto-admin", POLL_MILLIS, () -> !cluster.nodes().isEmpty());
        double answers = seconds();
        awaitUsage();
        cluster.await("MemDS", POLL_MILLIS, cluster::isMemDsCurrent);
        ItemClient.Result items = client.stop();
        row(
                "takeover",
                "auto-admin answers after %.1f s, MemDS is confirmed after %.1f s; %d of %,d requests for items fail, the slowest takes %,d ms",
                answers,
                seconds(),
                items.errors().size(),
                items.requests(),
                items.slowestMillis());
        require(
                items.errors().isEmpty(),
                "requests for items have failed: " + Set.copyOf(items.errors()));
        require(
                admin.ask(new GroupCall.DescribeHeat("", "", 900)).partitions() == tables.groups(),
                "the next auto-admin has other partitions");
    }

    /** Ends the leading node, and measures what that frees. */
    void heap() throws IOException, InterruptedException {
        NodeId leader = cluster.leader();
        cluster.disconnectAll();
        long all = liveBytes();
        cluster.kill(leader);
        cluster.awaitThreadsOf(leader);
        row(
                "heap",
                "%,d MiB on the leading node, of %,d MiB in the process",
                (all - liveBytes()) >> 20,
                all >> 20);
    }

    private static long liveBytes() {
        System.gc();
        System.gc(); // Collects what cleaners have released since the first collection.
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
