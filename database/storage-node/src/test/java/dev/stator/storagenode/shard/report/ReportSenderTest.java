package dev.stator.storagenode.shard.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.MetadataMessage.CommittedSplit;
import dev.stator.protocol.messages.MetadataMessage.ContentsCounted;
import dev.stator.protocol.messages.MetadataMessage.GroupContents;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.PushRoutes;
import dev.stator.protocol.messages.MetadataMessage.ReplicasHeld;
import dev.stator.protocol.tables.Contents;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Node 10 leads groups whose other members are the nodes 11 and 12. All nodes have all roles. */
class ReportSenderTest implements ReportSender.Source {
    private final List<Envelope> sent = new ArrayList<>();

    private static NodeId node(int number) {
        return new NodeId(1, number);
    }

    private static GroupRoute route(long group, int... members) {
        return new GroupRoute(
                new GroupId(group),
                node(members[0]),
                IntStream.of(members)
                        .mapToObj(i -> new Member(node(i), Member.Role.STORAGE))
                        .toList(),
                1);
    }

    private ReportSender sender(int nodes, int groups) {
        ReportSender sender =
                new ReportSender(
                        node(10),
                        IntStream.range(0, nodes).mapToObj(ReportSenderTest::node).toList(),
                        (to, message) ->
                                sent.add(new Envelope(Address.storage(node(10)), to, message)));
        IntStream.range(0, groups).forEach(i -> sender.routes().addLed(route(2L + i, 10, 11, 12)));
        while (sender.hasUpdates()) {
            sender.sendUpdates(this);
        }
        sent.clear();
        return sender;
    }

    private List<GroupRoute> routesTo(Address to) {
        return sent.stream()
                .filter(each -> each.to().equals(to))
                .flatMap(each ->
                        each.message() instanceof PushRoutes(var routes)
                                ? routes.stream()
                                : Stream.<GroupRoute>empty())
                .distinct()
                .toList();
    }

    private List<Integer> notifiedNodes(int nodes, Function<NodeId, Address> role) {
        return IntStream.range(0, nodes)
                .filter(i -> !routesTo(role.apply(node(i))).isEmpty())
                .boxed()
                .toList();
    }

    @Test
    void aSliceHasFewReceiversHoweverManyNodesThereAre() {
        sender(300, 100).sendPage(this);

        assertThat(notifiedNodes(300, Address::admin)).containsExactly(0, 1, 2);
        assertThat(notifiedNodes(300, Address::memDs)).hasSize(ReportSender.MEMDS_NODES_MAX);
        assertThat(sent).hasSizeLessThan(23);
    }

    @Test
    void inTimeEveryMemDsGetsEveryRouteAndEveryAutoAdminHearsTheNode() {
        ReportSender sender = sender(16, 100);
        IntStream.range(0, 16).forEach(_ -> sender.sendPage(this));

        assertThat(IntStream.range(0, 16))
                .allMatch(i -> routesTo(Address.memDs(node(i))).size() == 100);
        assertThat(
                        sent.stream()
                                .filter(each -> each.message() instanceof ReplicasHeld)
                                .map(Envelope::to)
                                .distinct())
                .hasSize(16);
    }

    @Test
    void aChangeReachesEveryMemDsAndTheMembers() {
        ReportSender sender = sender(30, 0);
        sender.routes().addLed(route(7, 10, 11, 12));
        sender.sendUpdates(this);

        assertThat(notifiedNodes(30, Address::memDs)).hasSize(30);
        assertThat(notifiedNodes(30, Address::admin)).containsExactly(0, 1, 2, 10, 11, 12);
    }

    @Test
    void theRouteOfTheSystemGroupIsRepeatedToAllNodes() {
        ReportSender sender = sender(30, 0);
        sender.routes().addLed(route(1, 10, 11, 12));
        sender.sendPage(this);

        assertThat(notifiedNodes(30, Address::admin)).hasSize(30);
    }

    @Test
    void aNewMemberOfTheSystemGroupGetsAllWithinTenSecondsAndTheFormerOneNothing() {
        ReportSender sender = sender(30, 10_000);
        sender.setSystemRoute(route(1, 0, 1, 20));
        sender.sendUpdates(this);
        assertThat(routesTo(Address.admin(node(20)))).hasSize(1_001);
        IntStream.range(0, 9).forEach(_ -> sender.sendPage(this));

        assertThat(routesTo(Address.admin(node(20)))).hasSize(10_000);
        assertThat(
                        sent.stream()
                                .filter(each -> each.to().node().equals(node(20)))
                                .flatMap(each ->
                                        each.message() instanceof ContentsCounted(var all)
                                                ? all.stream()
                                                : Stream.<GroupContents>empty())
                                .distinct())
                .hasSize(10_000);
        assertThat(notifiedNodes(30, Address::admin)).containsExactly(0, 1, 20);
    }

    @Test
    void aNodeThatIsBackGetsWhatConcernsItAndNoOtherNodeGetsAnything() {
        ReportSender sender = sender(30, 100);
        sender.catchUp(node(11));
        sender.catchUp(node(20));
        sender.sendUpdates(this);

        assertThat(notifiedNodes(30, Address::memDs)).containsExactly(11, 20);
        assertThat(notifiedNodes(30, Address::admin)).containsExactly(11);
    }

    @Override
    public Optional<CommittedSplit> lastSplit(GroupId group) {
        return Optional.empty();
    }

    @Override
    public SequencedMap<NodeId, Long> missingEntries(GroupId group) {
        return new LinkedHashMap<>();
    }

    @Override
    public Optional<GroupContents> contents(GroupId group) {
        return Optional.of(new GroupContents(group, 1, Contents.NONE, new LinkedHashMap<>()));
    }
}
