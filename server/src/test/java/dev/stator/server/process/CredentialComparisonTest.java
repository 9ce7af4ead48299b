package dev.stator.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.alarms.Alarm;
import dev.stator.core.alarms.AlarmBook;
import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.Envelope;
import dev.stator.core.wire.Message;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CredentialComparisonTest {
    private static final List<ClusterNode> NODES =
            List.of(node(0, "a"), node(1, "b"), node(2, "c"));

    private final List<CredentialComparison> routers =
            NODES.stream()
                    .map(node ->
                            new CredentialComparison(node.node(), new UUID(1, 2), this::deliver))
                    .toList();
    private final List<String> sent = new ArrayList<>();
    private final AlarmBook alarmsOfFirst = new AlarmBook();
    private long second;

    private static ClusterNode node(int number, String name) {
        return new ClusterNode(new NodeId(7, number), name, name, "", false);
    }

    private void deliver(Envelope envelope) {
        Message.CredentialsDigest message = (Message.CredentialsDigest) envelope.message();
        sent.add(message.digest());
        routers.get((int) envelope.to().node().low())
                .receive(envelope.from().node(), message, TimeUnit.SECONDS.toNanos(second));
    }

    /**
     * Returns the messages of the alarms that fire afterwards. Routers without a digest are down.
     */
    private List<String> run(int seconds, String... digests) {
        for (long end = second + seconds; second < end; second++) {
            long nanos = TimeUnit.SECONDS.toNanos(second);
            alarmsOfFirst.update(
                    routers.getFirst().look(digests[0], NODES, nanos), 0, second * 1_000);
            for (int i = 1; i < digests.length; i++) {
                routers.get(i).look(digests[i], NODES, nanos);
            }
        }
        return alarmsOfFirst.all().stream().filter(Alarm::fires).map(Alarm::message).toList();
    }

    @Test
    void aRolloutRaisesNoAlarmAndALastingDifferenceDoes() {
        assertThat(run(200, "", "", "")).isEmpty();
        assertThat(run(90, "new", "", "")).isEmpty();
        assertThat(run(2, "new", "new", "new")).isEmpty();
        assertThat(run(110, "newer", "newer", "new")).isEmpty();
        assertThat(run(20, "newer", "newer", "new"))
                .containsExactly(
                        "one version of the credentials is in force on a, b; another on c");
        assertThat(run(40, "newer", "newer")).isEmpty();
        assertThat(sent).doesNotContain("new");
    }

    @Test
    void aDifferenceThatComesAndGoesRaisesTheAlarm() {
        assertThat(run(90, "new", "new", "old")).isEmpty();
        assertThat(run(10, "new", "new", "new")).isEmpty();
        assertThat(run(30, "new", "new", "old")).hasSize(1);
    }
}
