package dev.stator.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.replication.GroupId;
import dev.stator.router.operations.ApiRequest;
import dev.stator.simulator.cluster.ClientCall;
import dev.stator.simulator.cluster.NetworkConditions;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.Latency;
import dev.stator.simulator.workload.TableCreation;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random histories in which an account is cleared, while some of its tables are still being
 * created, messages are lost and repeated, and the node of auto-admin loses its power.
 */
class AccountClearingTest {
    private static final String ACCOUNT = "000000000001";
    private static final int SEEDS = Integer.getInteger("stator.seeds", 8);

    private static final class History extends OperatedCluster {
        private static final int TABLES = 6;
        private static final int STEPS_MAX = 200;
        private static final NetworkConditions LOSSY =
                new NetworkConditions(Latency.micros(100, 1_000), 0.03, 0.03, 0);

        History(long seed) {
            super(3, 0, 2, seed);
        }

        /** One table has the name of the other account's. */
        void createTables() {
            for (int i = 0; i < TABLES; i++) {
                String name = i == 0 ? TABLE : "table" + i;
                ApiRequest request = TableCreation.expiring(name, random.nextBoolean());
                any().request(ClientCall.of(ACCOUNT, _ -> {}, _ -> {}), request);
                int created = i + 1;
                await(name + " is listed", () -> tablesOf(ACCOUNT).size() == created);
            }
        }

        List<String> tablesOf(String account) {
            var list = new AdminRequest.ListTables(account, Optional.empty(), 100);
            return administer(list, AdminResponse.TableNames.class).names();
        }

        void clearUnderFaults() {
            cluster.network().setConditions(LOSSY);
            var cleared = new AdminResponse.AccountCleared(Optional.empty(), false);
            List<AdminResponse> answers = new ArrayList<>();
            for (int step = 0; !answers.contains(cleared); step++) {
                assertThat(step).as("%s", answers).isLessThan(STEPS_MAX);
                any().administer(new AdminRequest.ClearAccount(ACCOUNT), answers::add);
                passUpTo(SECOND / 10);
                if (random.nextInt(3) == 0) {
                    restartAutoAdmin();
                }
                passUpTo(2 * SECOND);
            }
        }

        private void restartAutoAdmin() {
            for (SimulatedNode node : cluster.nodes()) {
                if (node.replica(GroupId.SYSTEM).filter(ReplicaStatus::serves).isPresent()) {
                    node.crash(SimulatedNode.Crash.POWER);
                    passUpTo(2 * SECOND);
                    node.start();
                    await("the node is back", node::isUp);
                    return;
                }
            }
        }

        Set<GroupId> storedGroups() {
            return cluster.nodes().stream()
                    .flatMap(node -> node.replicas().stream())
                    .map(ReplicaStatus::group)
                    .collect(Collectors.toSet());
        }
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, SEEDS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void nothingOfItStaysAndAllOfAnotherAccount(long seed) {
        History history = new History(seed);
        Set<GroupId> ofOthers = history.storedGroups();
        history.createTables();

        history.clearUnderFaults();

        assertThat(history.tablesOf(ACCOUNT)).isEmpty();
        history.await("the replicas are gone", () -> history.storedGroups().equals(ofOthers));
        history.await("the other table is whole", () -> history.isIntactWithout(List.of()));
        assertThat(history.tablesOf(ClientCall.ACCOUNT)).containsExactly(FaultFreeCluster.TABLE);
        assertThat(history.failures).isEmpty();
    }
}
