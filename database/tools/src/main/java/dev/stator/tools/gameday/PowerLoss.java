package dev.stator.tools.gameday;

import dev.stator.model.admin.GroupCall.Group;
import dev.stator.model.admin.GroupCall.ReplicaState;
import dev.stator.tools.client.WaitingClient;
import dev.stator.tools.cluster.FindingException;
import dev.stator.tools.cluster.Node;
import dev.stator.tools.gameday.Entry.Source;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Some nodes lose their power, and with it what they have not synced. */
abstract class PowerLoss implements Fault {
    protected final Stage stage;
    private List<Node> lost = List.of();

    PowerLoss(Stage stage) {
        this.stage = stage;
    }

    abstract List<Node> choose() throws IOException, InterruptedException;

    /** Returns what the loss has done within the cluster; as {@link #evidence}. */
    abstract String effect(List<Node> lostNodes) throws IOException, InterruptedException;

    @Override
    public void prepare() throws IOException, InterruptedException {
        lost = choose();
    }

    @Override
    public String begin() throws FindingException, IOException, InterruptedException {
        stage.cluster().cutPower(lost, true);
        return "power cut of " + Stage.names(lost);
    }

    @Override
    public String evidence() throws IOException, InterruptedException {
        for (Node node : lost) {
            if (listens(node)) {
                throw new IOException(node.name() + " still takes connections");
            }
        }
        return "%s refuse connections; %s".formatted(Stage.names(lost), effect(lost));
    }

    private static boolean listens(Node node) throws IOException {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(node.endpoint().address());
            return true;
        } catch (ConnectException e) {
            return false;
        }
    }

    @Override
    public boolean isShownBy(Entry entry) {
        return lost.stream().anyMatch(node -> entry.saysAway(node.name()));
    }

    @Override
    public String end() throws IOException, InterruptedException {
        stage.cluster().bringBack();
        return "the power returns, and the nodes start";
    }

    @Override
    public boolean movesLeaders() {
        return true;
    }

    /** Returns the groups that had a member on these nodes; fails if there is none. */
    private static List<Group> groupsOn(Stage stage, List<Node> nodes)
            throws IOException, InterruptedException {
        List<String> names = nodes.stream().map(Node::name).toList();
        List<Group> groups =
                stage.groups().stream()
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
        OfRack(Stage stage) {
            super(stage);
        }

        @Override
        List<Node> choose() {
            return stage.nodes(place -> place.rack().equals(Stage.FIRST_RACK));
        }

        @Override
        String effect(List<Node> lostNodes) throws IOException, InterruptedException {
            List<Group> groups = groupsOn(stage, lostNodes);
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
        OfZone(Stage stage) {
            super(stage);
        }

        @Override
        List<Node> choose() throws IOException, InterruptedException {
            String zone = stage.controlPlane().zone();
            return stage.nodes(place -> place.zone().equals(zone));
        }

        @Override
        String effect(List<Node> lostNodes) throws IOException, InterruptedException {
            return "%d partitions lack a replica; the control plane has moved to %s"
                    .formatted(groupsOn(stage, lostNodes).size(), stage.controlPlane().name());
        }
    }

    static final class OfMemDs extends PowerLoss {
        /** Only the first router has ever been asked for it. */
        private static final String UNUSED_TABLE = "gameday-unused";

        OfMemDs(Stage stage) {
            super(stage);
        }

        @Override
        List<Node> choose() throws IOException, InterruptedException {
            stage.createTable(stage.operator(), UNUSED_TABLE);
            return stage.memDsNodes();
        }

        @Override
        String effect(List<Node> lostNodes) throws IOException, InterruptedException {
            Node router = stage.balancer().routers().getLast();
            byte[] read = Clients.readRequest(UNUSED_TABLE, "any").getBytes(StandardCharsets.UTF_8);
            WaitingClient.Response response =
                    stage.operator().use(router, client -> client.call("GetItem", read));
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
        public boolean isShownBy(Entry entry) {
            return entry.isProblem("NO_MEMDS") || super.isShownBy(entry);
        }

        @Override
        public void checkOver() throws IOException, InterruptedException {
            stage.operator()
                    .use(
                            stage.balancer().routers().getLast(),
                            client ->
                                    client.ask(
                                            "GetItem", Clients.readRequest(UNUSED_TABLE, "any")));
        }

        @Override
        public boolean movesLeaders() {
            return false;
        }
    }

    /** No node is left to report the loss, so the first report comes after the restart. */
    static final class OfAll extends PowerLoss {
        OfAll(Stage stage) {
            super(stage);
        }

        @Override
        List<Node> choose() {
            return stage.nodes(_ -> true);
        }

        @Override
        String effect(List<Node> lostNodes) {
            return "no process of the cluster is left";
        }

        @Override
        public boolean isHeld() {
            return false;
        }

        @Override
        public boolean isShownBy(Entry entry) {
            return entry.source() == Source.ALARM && entry.kind().equals("NodeWasSilent");
        }
    }
}
