package dev.stator.tools.gameday;

import dev.stator.model.admin.GroupCall.Group;
import dev.stator.model.admin.GroupCall.ReplicaState;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.cluster.LocalNode;
import dev.stator.tools.cluster.ViolationException;
import dev.stator.tools.gameday.TimelineEntry.Source;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Some nodes lose their power, and with it what they have not synced. */
abstract class PowerLoss implements Fault {
    protected final Testbed testbed;
    private List<LocalNode> lost = List.of();

    PowerLoss(Testbed testbed) {
        this.testbed = testbed;
    }

    abstract List<LocalNode> choose() throws IOException, InterruptedException;

    /** Describes the loss's effect within the cluster, as part of {@link #evidence}. */
    abstract String effect(List<LocalNode> lostNodes) throws IOException, InterruptedException;

    @Override
    public void prepare() throws IOException, InterruptedException {
        lost = choose();
    }

    @Override
    public String begin() throws ViolationException, IOException, InterruptedException {
        testbed.cluster().cutPower(lost, true);
        return "power cut of " + Testbed.names(lost);
    }

    @Override
    public String evidence() throws IOException, InterruptedException {
        for (LocalNode node : lost) {
            if (listens(node)) {
                throw new IOException(node.name() + " still takes connections");
            }
        }
        return "%s refuse connections; %s".formatted(Testbed.names(lost), effect(lost));
    }

    private static boolean listens(LocalNode node) throws IOException {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(node.endpoint().address());
            return true;
        } catch (ConnectException e) {
            return false;
        }
    }

    @Override
    public boolean isShownBy(TimelineEntry entry) {
        return lost.stream().anyMatch(node -> entry.reportsDown(node.name()));
    }

    @Override
    public String end() throws IOException, InterruptedException {
        testbed.cluster().clearFaults();
        return "the power returns, and the nodes start";
    }

    @Override
    public boolean movesLeaders() {
        return true;
    }

    /** Returns the groups that had a member on these nodes; fails if there is none. */
    private static List<Group> groupsOn(Testbed testbed, List<LocalNode> nodes)
            throws IOException, InterruptedException {
        List<String> names = nodes.stream().map(LocalNode::name).toList();
        List<Group> groups =
                testbed.groups().stream()
                        .filter(group ->
                                group.members().stream()
                                        .anyMatch(member ->
                                                names.contains(member.node())
                                                        && member.is(ReplicaState.AWAY)))
                        .toList();
        if (groups.isEmpty()) {
            throw new IOException("no partition lacks a replica");
        }
        return groups;
    }

    static final class OfRack extends PowerLoss {
        OfRack(Testbed testbed) {
            super(testbed);
        }

        @Override
        List<LocalNode> choose() {
            return testbed.nodes(spec -> spec.rack().equals(Testbed.FIRST_RACK));
        }

        @Override
        String effect(List<LocalNode> lostNodes) throws IOException, InterruptedException {
            List<Group> groups = groupsOn(testbed, lostNodes);
            if (!groups.stream()
                    .allMatch(group ->
                            group.members().stream()
                                    .anyMatch(member -> member.role().equals("LOG")))) {
                throw new IOException("not every partition has a log replica");
            }
            return "log replicas in the other rack replace %d replicas".formatted(groups.size());
        }
    }

    static final class OfZone extends PowerLoss {
        OfZone(Testbed testbed) {
            super(testbed);
        }

        @Override
        List<LocalNode> choose() throws IOException, InterruptedException {
            String zone = testbed.controlPlane().zone();
            return testbed.nodes(spec -> spec.zone().equals(zone));
        }

        @Override
        String effect(List<LocalNode> lostNodes) throws IOException, InterruptedException {
            return "%d partitions lack a replica; the control plane has moved to %s"
                    .formatted(groupsOn(testbed, lostNodes).size(), testbed.controlPlane().name());
        }
    }

    static final class OfMemDs extends PowerLoss {
        /** A table that only the first router has cached. */
        private static final String UNUSED_TABLE = "gameday-unused";

        OfMemDs(Testbed testbed) {
            super(testbed);
        }

        @Override
        List<LocalNode> choose() throws IOException, InterruptedException {
            testbed.createTable(testbed.operator(), UNUSED_TABLE);
            return testbed.memDsNodes();
        }

        @Override
        String effect(List<LocalNode> lostNodes) throws IOException, InterruptedException {
            LocalNode router = testbed.balancer().routers().getLast();
            byte[] read =
                    MeasuredClients.readRequest(UNUSED_TABLE, "any")
                            .getBytes(StandardCharsets.UTF_8);
            BlockingClient.Response response =
                    testbed.operator().use(router, client -> client.call("GetItem", read));
            if (response.status() < HttpURLConnection.HTTP_INTERNAL_ERROR) {
                throw new IOException(
                        router.name()
                                + " answers for a table that it has not cached with "
                                + response.status());
            }
            return "%s cannot find a table that it has not cached (%s)"
                    .formatted(router.name(), response.errorType());
        }

        @Override
        public boolean isShownBy(TimelineEntry entry) {
            return entry.isProblem("NO_MEMDS") || super.isShownBy(entry);
        }

        @Override
        public void checkRecovered() throws IOException, InterruptedException {
            testbed.operator()
                    .use(
                            testbed.balancer().routers().getLast(),
                            client ->
                                    client.ask(
                                            "GetItem",
                                            MeasuredClients.readRequest(UNUSED_TABLE, "any")));
        }

        @Override
        public boolean movesLeaders() {
            return false;
        }
    }

    /** No node is left to report the loss, so the first report comes after the restart. */
    static final class OfAll extends PowerLoss {
        OfAll(Testbed testbed) {
            super(testbed);
        }

        @Override
        List<LocalNode> choose() {
            return testbed.nodes(_ -> true);
        }

        @Override
        String effect(List<LocalNode> lostNodes) {
            return "no process of the cluster is left";
        }

        @Override
        public boolean isHeld() {
            return false;
        }

        @Override
        public boolean isShownBy(TimelineEntry entry) {
            return entry.source() == Source.ALARM && entry.kind().equals("NodeWasSilent");
        }
    }
}
