package dev.stator.tools.gameday;

import dev.stator.interchange.json.Json;
import dev.stator.model.admin.ReplicationCall.ListReplication;
import dev.stator.model.admin.ReplicationCall.PeerRegion;
import dev.stator.model.admin.ReplicationCall.State;
import dev.stator.tools.cluster.LocalNode;
import dev.stator.tools.cluster.NodeSpec;
import dev.stator.tools.cluster.ViolationException;
import dev.stator.tools.gameday.FailoverWorkload.Region;
import dev.stator.tools.gameday.Observer.Observation;
import dev.stator.tools.gameday.ScenarioResult.FaultResults;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The clients' region is cut off, and loses its power a second later, so that it has acknowledged
 * writes that the other region lacks. The operator's connections go to the region that survives.
 */
final class RegionLoss implements Fault {
    private static final String HOME = "us-east-1";
    private static final String STANDBY = "eu-west-1";
    private static final List<String> ROLES = List.of(Testbed.ROUTER, Testbed.MEMDS, "storage");

    static final List<NodeSpec> NODES =
            Stream.of(STANDBY, HOME)
                    .flatMap(region ->
                            Stream.of("a", "b", "c")
                                    .map(zone ->
                                            new NodeSpec(region + zone, zone, "", ROLES, region)))
                    .toList();

    private static final int CUT_OFF_MILLIS = 1_000;
    private static final int FAILOVER_SECONDS_MAX = 2;
    private static final int WARM_UP_WRITES = 100;
    private static final int KEYS_NAMED_MAX = 100;

    private final Testbed testbed;
    private final Timeline timeline;
    private final Consumer<String> note;
    private final LoadBalancer homeRouters;
    private final Region home;
    private final Region standby;
    private final RegionWrites writes = new RegionWrites();
    private final FailoverWorkload clients;

    /** The writes that the surviving region lacked at the return, and still lacks. */
    private final Deque<Integer> pending = new ArrayDeque<>();

    /**
     * The writes that have arrived since the return, with the time from their acknowledgement until
     * they were found.
     */
    private final Map<Integer, Long> delayMillis = new TreeMap<>();

    RegionLoss(Testbed testbed, Timeline timeline, Consumer<String> note) {
        this.testbed = testbed;
        this.timeline = timeline;
        this.note = note;
        homeRouters = LoadBalancer.of(testbed.cluster(), HOME);
        home = new Region(HOME, new ConnectionPool(homeRouters));
        standby = new Region(STANDBY, new ConnectionPool(testbed.balancer()));
        clients = new FailoverWorkload(home, standby, writes, timeline);
    }

    @Override
    public void prepare() throws IOException, InterruptedException {
        if (describe(standby).member("Replicas").list().isEmpty()) {
            testbed.operator()
                    .ask(
                            "UpdateTable",
                            "{\"TableName\":\"%s\",\"ReplicaUpdates\":[{\"Create\":{\"RegionName\":\"%s\"}}]}"
                                    .formatted(MeasuredClients.TABLE, HOME));
        }
        checkRecovered();
        for (int i = 0; i < WARM_UP_WRITES; i++) {
            home.connections().ask("PutItem", MeasuredClients.writeRequest("warm-up", i, ""));
        }
    }

    private static Json describe(Region region) throws IOException, InterruptedException {
        return region.connections()
                .ask("DescribeTable", "{\"TableName\":\"%s\"}".formatted(MeasuredClients.TABLE))
                .member("Table");
    }

    @Override
    public Optional<ScenarioWorkload> workload() {
        return Optional.of(clients);
    }

    @Override
    public String begin() throws ViolationException, IOException, InterruptedException {
        List<LocalNode> lost = homeRouters.routers();
        for (LocalNode node : lost) {
            for (LocalNode other : testbed.balancer().routers()) {
                testbed.cluster().network().cut(node.number(), other.number());
                testbed.cluster().network().cut(other.number(), node.number());
            }
        }
        note.accept("the link between the regions is cut");
        TimeUnit.MILLISECONDS.sleep(CUT_OFF_MILLIS);
        clients.homeIsLost();
        testbed.cluster().cutPower(lost, true);
        return "power cut of " + Testbed.names(lost);
    }

    @Override
    public String evidence() throws IOException {
        if (clients.failoverMillis().isEmpty() || !homeRouters.ready().isEmpty()) {
            throw new IOException("the clients have not failed over");
        }
        return "no router of %s is ready; %s serves the clients".formatted(HOME, STANDBY);
    }

    @Override
    public List<Observation> reports() throws IOException, InterruptedException {
        return remoteRegions(standby).stream()
                .filter(remote -> remote.state() == State.UNREACHABLE)
                .map(remote ->
                        new Observation(
                                remote.region(),
                                "",
                                "",
                                "replication: %s is unreachable".formatted(remote.region())))
                .toList();
    }

    private static List<PeerRegion> remoteRegions(Region region)
            throws IOException, InterruptedException {
        return region
                .connections()
                .askAdmin(new ListReplication(Optional.empty()))
                .tables()
                .stream()
                .flatMap(table -> table.peers().stream())
                .toList();
    }

    @Override
    public String end() throws IOException, InterruptedException {
        pending.addAll(writes.missing(HOME, MeasuredClients.numbers(testbed.operator())));
        testbed.cluster().clearFaults();
        return "the region returns; %s lacks %d of its writes".formatted(STANDBY, pending.size());
    }

    @Override
    public void checkRecovered() throws IOException, InterruptedException {
        while (!pending.isEmpty()) {
            int number = pending.getFirst();
            if (!writes.isKept(number, FailoverWorkload.numberAt(standby, number))) {
                throw new IOException(
                        "%s still lacks %s".formatted(STANDBY, RegionWrites.key(number)));
            }
            delayMillis.put(
                    pending.removeFirst(),
                    timeline.nowMillis() - writes.acknowledgedMillis(number));
        }
        for (Region region : List.of(standby, home)) {
            List<State> states = remoteRegions(region).stream().map(PeerRegion::state).toList();
            if (!states.equals(List.of(State.ACTIVE))
                    || !describe(region).member("TableStatus").text().equals("ACTIVE")) {
                throw new IOException(
                        "the replica in %s is not active; its replication is %s"
                                .formatted(region.name(), states));
            }
        }
        if (!clients.active().equals(home) || !home.connections().health().isHealthy()) {
            throw new IOException(HOME + " is not healthy, or the clients have not returned");
        }
    }

    @Override
    public FaultResults finish(long endMillis) throws IOException, InterruptedException {
        Map<String, Integer> atHome = MeasuredClients.numbers(home.connections());
        Map<String, Integer> atStandby = MeasuredClients.numbers(standby.connections());
        List<String> differing =
                Stream.concat(atHome.keySet().stream(), atStandby.keySet().stream())
                        .distinct()
                        .filter(key -> !Objects.equals(atHome.get(key), atStandby.get(key)))
                        .toList();
        if (!differing.isEmpty()) {
            throw new IOException("the regions differ in " + listed(differing));
        }
        List<Integer> overtaken = writes.overtaken();
        delayMillis.keySet().removeAll(Set.copyOf(overtaken));
        List<ObjectiveCheck> checks =
                List.of(
                        ObjectiveCheck.ofTime(
                                "time to fail over",
                                FAILOVER_SECONDS_MAX,
                                clients.failoverMillis()),
                        reported("failed attempts", clients.errors()),
                        reported("stale reads", Integer.toString(writes.staleReads())),
                        reported(
                                "writes that arrived after the return", keys(delayMillis.keySet())),
                        reported("their delay", delays()),
                        reported("writes overwritten before they arrived", keys(overtaken)),
                        new ObjectiveCheck(
                                "the regions converge",
                                "equal items",
                                atHome.size() + " equal items",
                                true));
        checks.forEach(check -> note.accept(check.subject() + ": " + check.measured()));
        return new FaultResults(checks, List.of());
    }

    private static ObjectiveCheck reported(String subject, String measured) {
        return new ObjectiveCheck(subject, "any", measured, true);
    }

    private String delays() {
        LongSummaryStatistics all =
                delayMillis.values().stream().mapToLong(Long::longValue).summaryStatistics();
        return all.getCount() == 0
                ? "none"
                : ObjectiveCheck.seconds(all.getMin())
                        + " to "
                        + ObjectiveCheck.seconds(all.getMax());
    }

    private static String keys(Collection<Integer> numbers) {
        return listed(numbers.stream().map(RegionWrites::key).toList());
    }

    private static String listed(List<String> keys) {
        return keys.isEmpty()
                ? "none"
                : "%d (%s%s)"
                        .formatted(
                                keys.size(),
                                String.join(", ", keys.stream().limit(KEYS_NAMED_MAX).toList()),
                                keys.size() > KEYS_NAMED_MAX ? ", ..." : "");
    }

    @Override
    public void close() {
        clients.close();
        home.connections().close();
        standby.connections().close();
        homeRouters.close();
    }
}
