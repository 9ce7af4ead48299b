package dev.stator.router.routing;

import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.NODE_C;
import static dev.stator.router.routing.GatedWorld.ALICE;
import static dev.stator.router.routing.GatedWorld.ORDERS;
import static dev.stator.router.routing.GatedWorld.getting;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.replication.NodeId;
import dev.stator.router.routing.GatedWorld.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A table's policy changes again and again while messages are lost, auto-admin's leader changes,
 * and MemDS nodes and routers restart. No request is decided by a policy that was replaced 5 s
 * before it began. To replay a seed, run the test with it alone.
 */
class PolicyPropagationTest {
    private static final List<NodeId> NODES = List.of(NODE_A, NODE_B, NODE_C);
    private static final int BOUND_MILLIS = 5_000;
    private static final int CHANGES = 9;
    private static final int STEP_MILLIS = 50;

    /** How often each router gets a request, in steps: a busy one, and one that is mostly idle. */
    private static final List<Integer> PAUSES = List.of(1, 7, 120);

    /**
     * @param oldest the number of the oldest change that may decide on it
     */
    private record Sent(Client client, int oldest, long atMillis) {}

    private final List<Sent> requests = new ArrayList<>();

    /** When each change was answered. Every third deletes the policy, as if the first had. */
    private final List<Long> answeredMillis = new ArrayList<>(List.of(Long.MIN_VALUE));

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void aChangeHoldsOnEveryRouterWithinFiveSeconds(long seed) {
        GatedWorld cluster = new GatedWorld(seed, FeatureLevel.HIGHEST);
        Random random = new Random(seed);
        for (int change = 1; change <= CHANGES; change++) {
            disturb(cluster, random, change);
            put(cluster, random, change);
            if (random.nextBoolean()) {
                cluster.world.lead(NODES.get(random.nextInt(NODES.size())));
            }
            request(cluster, random, BOUND_MILLIS + 2_000);
            cluster.run(2_000);
            check(seed, change);
            cluster.world.transmitted.clear();
            cluster.sent.clear();
        }
    }

    private static void disturb(GatedWorld cluster, Random random, int change) {
        SmallWorld world = cluster.world;
        NodeId node = NODES.get(random.nextInt(NODES.size()));
        world.faults = new SmallWorld.Faults(5, 5, 5, 40);
        world.isLost = _ -> false;
        Predicate<Envelope> isPush =
                sent ->
                        sent.from().role() == Address.Role.ADMIN
                                && sent.to().role() == Address.Role.MEMDS;
        switch (change % 4) {
            case 0 -> world.isLost = isPush.and(sent -> sent.to().node().equals(node));
            case 1 -> { // Only auto-admin can tell the routers.
                world.faults = new SmallWorld.Faults(0, 5, 5, 40);
                world.isLost = isPush;
            }
            case 2 -> world.deposeSilently(node);
            default -> {
                cluster.startRouter(node);
                world.crash(node);
                world.restart(node);
                world.lead(NODES.get(random.nextInt(NODES.size())));
            }
        }
    }

    private void put(GatedWorld cluster, Random random, int change) {
        SmallWorld world = cluster.world;
        AdminRequest request = GatedWorld.change(change % 3 == 0 ? null : "Deny " + change);
        for (int attempt = 0; answeredMillis.size() == change; attempt++) {
            assertThat(attempt).as("attempts of change %d", change).isLessThan(20);
            long callId = world.ask(world.systemLeader().orElseThrow(), request);
            for (int i = 0; i < 80 && !world.answers.containsKey(callId); i++) {
                request(cluster, random, STEP_MILLIS);
            }
            if (world.answers.get(callId) instanceof AdminResponse.Policy) {
                answeredMillis.add(world.nowMillis);
            }
        }
    }

    private void request(GatedWorld cluster, Random random, int millis) {
        for (int passed = 0; passed < millis; passed += STEP_MILLIS) {
            long now = cluster.world.nowMillis;
            int oldest =
                    (int) answeredMillis.stream().filter(at -> at <= now - BOUND_MILLIS).count()
                            - 1;
            for (int i = 0; i < NODES.size(); i++) {
                boolean isLast = millis > STEP_MILLIS && passed + STEP_MILLIS == millis;
                if (isLast || random.nextInt(PAUSES.get(i)) == 0) {
                    requests.add(
                            new Sent(
                                    cluster.start(
                                            NODES.get(i), new Client(), ALICE, getting(ORDERS)),
                                    oldest,
                                    now));
                }
            }
            cluster.run(STEP_MILLIS);
        }
    }

    private void check(long seed, int latest) {
        int ofLatest = 0;
        for (Sent sent : requests) {
            Client client = sent.client();
            if (client.isAnswered || client.error instanceof ApiError.AccessDenied) {
                String statement = client.isAnswered ? "" : client.decisions.getLast().statement();
                int used =
                        client.isAnswered
                                ? latest - latest % 3
                                : Integer.parseInt(
                                        statement.substring(statement.lastIndexOf(' ') + 1));
                assertThat(used)
                        .as("seed %d: the change that decided at %d ms", seed, sent.atMillis())
                        .isBetween(sent.oldest(), latest);
                ofLatest += sent.oldest() == latest ? 1 : 0;
            }
        }
        assertThat(ofLatest)
                .as("seed %d: requests that needed change %d", seed, latest)
                .isGreaterThan(20);
        requests.clear();
    }
}
