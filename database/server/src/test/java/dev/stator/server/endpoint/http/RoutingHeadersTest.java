package dev.stator.server.endpoint.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.router.routing.UsedRoute;
import dev.stator.server.network.inbound.Headers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Node 0 answers, and node 1 leads. */
class RoutingHeadersTest {
    private final List<ClusterNode> nodes = new ArrayList<>(List.of(node(0), node(1), node(2)));
    private final Set<NodeId> unresponsive = new HashSet<>();

    private static NodeId id(int number) {
        return new NodeId(0, number);
    }

    private static ClusterNode node(int number) {
        return new ClusterNode(
                id(number),
                "z" + number % 3,
                "n" + number,
                "",
                false,
                NodeRoles.ALL,
                "",
                "http://n" + number);
    }

    private static UsedRoute route(KeyRange range, boolean needsLeader) {
        List<Member> members =
                IntStream.range(0, 3)
                        .mapToObj(i -> new Member(id(i), Member.Role.STORAGE))
                        .toList();
        return new UsedRoute(
                "a key",
                new PartitionRoute(new GroupId(7), range, members, Optional.of(id(1)), 1),
                needsLeader);
    }

    private static UsedRoute between(long from, long to) {
        return route(new KeyRange(PlacementKey.atHash(from), PlacementKey.atHash(to)), true);
    }

    private String head(String wanted, UsedRoute route) {
        RoutingHeaders headers =
                Objects.requireNonNull(
                        RoutingHeaders.of(
                                Headers.of(Map.of("X-Stator-Routing", wanted).entrySet()), "id"));
        headers.offer(new PublishedNodes(id(0), nodes, unresponsive::contains));
        headers.setRoute(route);
        Response response = new Response(HttpResponseStatus.OK, new RequestId(), Unpooled.buffer());
        headers.addTo(response);
        ByteBuf encoded =
                response.encode(
                        new ResponseHead(),
                        new HttpDate(InstantSource.system()),
                        Response.ConnectionHeader.OPEN);
        try {
            return encoded.toString(ISO_8859_1);
        } finally {
            encoded.release();
        }
    }

    @Test
    void boundsHaveTooFewBitsToGiveAKeyAway() {
        assertThat(head("route", between(0x1234_5678_9abc_def0L, 0xfedc_ba98_7654_3210L)))
                .contains(
                        "x-stator-route: key=a%20key first=12340000 last=fedbffff"
                                + " follower=z0@http://n0 leader=z1@http://n1 follower=z2@http://n2\r\n");
        assertThat(head("route", between(0x1234_0001L << 32, 0x1234_fffeL << 32)))
                .doesNotContain("x-stator-route");
    }

    @Test
    void aRouteIsSentUnaskedOnlyIfItSavesAHop() {
        assertThat(head("changes", route(KeyRange.ALL, true)))
                .contains("first=00000000 last=ffffffff");
        assertThat(head("changes", route(KeyRange.ALL, false))).doesNotContain("x-stator-route");

        unresponsive.add(id(1));

        assertThat(head("changes", route(KeyRange.ALL, true))).doesNotContain("x-stator-route");
    }

    @Test
    void onlyRoutersThatAnswerAndStayAreNamed() {
        nodes.set(1, node(1).withDraining(true));
        nodes.set(2, node(2).as(NodeRoles.of(NodeRole.STORAGE)));
        nodes.addAll(List.of(node(3), node(4).withClientUrl("")));
        unresponsive.add(id(3));

        assertThat(head("route nodes", route(KeyRange.ALL, true)))
                .contains("last=ffffffff follower=z0@http://n0\r\n")
                .contains("x-stator-nodes: node=z0@http://n0\r\n");
    }

    @Test
    void aLargeClusterListsFourNodesOfEachZone() {
        IntStream.range(3, 90).forEach(i -> nodes.add(node(i)));

        String head = head("nodes", route(KeyRange.ALL, false));

        for (String zone : List.of("z0", "z1", "z2")) {
            assertThat(head.split("node=" + zone, -1)).hasSize(4 + 1);
        }
    }
}
