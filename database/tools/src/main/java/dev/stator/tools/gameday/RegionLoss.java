package dev.stator.tools.gameday;

import dev.stator.interchange.json.Json;
import dev.stator.model.admin.ReplicationCall.ListReplication;
import dev.stator.model.admin.ReplicationCall.PeerRegion;
import dev.stator.model.admin.ReplicationCall.State;
import dev.stator.tools.cluster.FindingException;
import dev.stator.tools.cluster.Node;
import dev.stator.tools.cluster.Place;
import dev.stator.tools.gameday.Failover.Region;
import dev.stator.tools.gameday.Observer.Report;
import dev.stator.tools.gameday.ScenarioResult.Further;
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
 * writes that the other region lacks. The stage's operator works in the region that survives.
 */
final class RegionLoss implements Fault {
    private static final String HOME = "us-east-1";
    private static final String STANDBY = "eu-west-1";
    private static final List<String> ROLES = List.of(Stage.ROUTER, Stage.MEMDS, "storage");

    static final List<Place> PLACES =
            Stream.of(STANDBY, HOME)
                    .flatMap(region ->
                            Stream.of("a", "b", "c")
                                    .map(zone -> new Place(region + zone, zone, "", ROLES, region)))
                    .toList();

    private static final int CUT_OFF_MILLIS = 1_000;
    private static final int FAILOVER_SECONDS_MAX = 2;
    private static final int WARM_UP_WRITES = 100;
    private static final int KEYS_NAMED_MAX = 100;

    private final Stage stage;
    private final Timeline timeline;
    private final Consumer<String> note;
    private final Balancer homeRouters;
    private final Region home;
    private final Region standby;
    private final RegionWrites writes = new RegionWrites();
    private final Failover clients;

    /** The writes that the surviving region lacked at the return, and still lacks. */
    private final Deque<Integer> pending = new ArrayDeque<>();

    /** The others of them, with the time from their acknowledgement until they were found. */
    private final Map<Integer, Long> delayMillis = new TreeMap<>();

    RegionLoss(Stage stage, Timeline timeline, Consumer<String> note) {
        this.stage = stage;
        this.timeline = timeline;
        this.note = note;
        homeRouters = Balancer.of(stage.cluster(), HOME);
        home = new Region(HOME, new Connections(homeRouters));
        standby = new Region(STANDBY, new Connections(stage.balancer()));
        clients = new Failover(home, standby, writes, timeline);
    }

    @Override
    public void prepare() throws IOException, InterruptedException {
        if (describe(standby).member("Replicas").list().isEmpty()) {
            stage.operator()
                    .ask(
                            "UpdateTable",
                            "{\"TableName\":\"%s\",\"ReplicaUpdates\":[{\"Create\":{\"RegionName\":\"%s\"}}]}"
                                    .formatted(Clients.TABLE, HOME));
        }
        checkOver();
        for (int i = 0; i < WARM_UP_WRITES; i++) {
            home.connections().ask("PutItem", Clients.writeRequest("warm-up", i, ""));
        }
    }

    private static Json describe(Region region) throws IOException, InterruptedException {
        return region.connections()
                .ask("DescribeTable", "{\"TableName\":\"%s\"}".formatted(Clients.TABLE))
                .member("Table");
    }

    @Override
    public Optional<Workload> workload() {
        return Optional.of(clients);
    }

    @Override
    public String begin() throws FindingException, IOException, InterruptedException {
        List<Node> lost = homeRouters.routers();
        for (Node node : lost) {
            for (Node other : stage.balancer().routers()) {
                stage.cluster().network().cut(node.number(), other.number());
                stage.cluster().network().cut(other.number(), node.number());
            }
        }
        note.accept("the link between the regions is cut");
        TimeUnit.MILLISECONDS.sleep(CUT_OFF_MILLIS);
        clients.homeIsLost();
        stage.cluster().cutPower(lost, true);
        return "power cut of " + Stage.names(lost);
    }

    @Override
    public String evidence() throws IOException {
        if (clients.failoverMillis().isEmpty() || !homeRouters.ready().isEmpty()) {
            throw new IOException("the clients have not failed over");
        }
        return "no router of %s is ready; %s serves the clients".formatted(HOME, STANDBY);
    }

    @Override
    public List<Report> reports() throws IOException, InterruptedException {
        return peers(standby).stream()
                .filter(peer -> peer.state() == State.UNREACHABLE)
                .map(peer ->
                        new Report(
                                peer.region(),
                                "",
                                "",
                                "replication: %s is unreachable".formatted(peer.region())))
                .toList();
    }

    private static List<PeerRegion> peers(Region region) throws IOException, InterruptedException {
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
        pending.addAll(writes.missing(HOME, Clients.numbers(stage.operator())));
        stage.cluster().bringBack();
        return "the region returns; %s lacks %d of its writes".formatted(STANDBY, pending.size());
    }

    @Override
    public void checkOver() throws IOException, InterruptedException {
        while (!pending.isEmpty()) {
            int number = pending.getFirst();
            if (!writes.isKept(number, Failover.numberAt(standby, number))) {
                throw new IOException(
                        "%s still lacks %s".formatted(STANDBY, RegionWrites.key(number)));
            }
            delayMillis.put(
                    pending.removeFirst(),
                    timeline.nowMillis() - writes.acknowledgedMillis(number));
        }
        for (Region region : List.of(standby, home)) {
            List<State> states = peers(region).stream().map(PeerRegion::state).toList();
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
    public Further finish(long endMillis) throws IOException, InterruptedException {
        Map<String, Integer> atHome = Clients.numbers(home.connections());
        Map<String, Integer> atStandby = Clients.numbers(standby.connections());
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
        List<Check> checks =
                List.of(
                        Check.ofTime(
                                "time to fail over",
                                FAILOVER_SECONDS_MAX,
                                clients.failoverMillis()),
                        reported("failed attempts", clients.errors()),
                        reported("stale reads", Integer.toString(writes.staleReads())),
                        reported(
                                "writes that arrived after the return", keys(delayMillis.keySet())),
                        reported("their delay", delays()),
                        reported("writes overwritten before they arrived", keys(overtaken)),
                        new Check(
                                "the regions converge",
                                "equal items",
                                atHome.size() + " equal items",
                                true));
        checks.forEach(check -> note.accept(check.subject() + ": " + check.measured()));
        return new Further(checks, List.of());
    }

    private static Check reported(String subject, String measured) {
        return new Check(subject, "any", measured, true);
    }

    private String delays() {
        LongSummaryStatistics all =
                delayMillis.values().stream().mapToLong(Long::longValue).summaryStatistics();
        return all.getCount() == 0
                ? "none"
                : Check.seconds(all.getMin()) + " to " + Check.seconds(all.getMax());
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
