package dev.stator.storagenode.shard.context;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.port.ShardPort;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SpareCapacityTest {
    private static final long SECOND = 1_000_000_000;
    private static final NodeId NODE = new NodeId(0, 1);
    private static final Address ROUTER = new Address(NODE, Address.Role.ROUTER, 0);

    private final List<Envelope> sent = new ArrayList<>();
    private final SpareCapacity spare = new SpareCapacity(port(), Address.storage(NODE));

    /** A shard that serves 100 units a second. */
    private ShardPort port() {
        return (ShardPort)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {ShardPort.class},
                        (_, method, arguments) ->
                                switch (method.getName()) {
                                    case "capacityUnits" -> 100L;
                                    case "featureLevel" -> FeatureLevel.HIGHEST;
                                    case "send" -> sent.add((Envelope) arguments[0]);
                                    default -> throw new AssertionError(method);
                                });
    }

    private void readForSeconds(int from, int to, int unitsASecond) {
        ConsumedUnits one =
                ConsumedUnits.of(
                        new PartitionRequest.Get(PlacementKey.atHash(1), true, Optional.empty()),
                        new PartitionResponse.Got(Optional.empty(), 0));
        for (long nanos = from * SECOND; nanos < to * SECOND; nanos += SECOND / unitsASecond) {
            spare.onAnswer(ROUTER, one, nanos);
        }
    }

    @Test
    void routersAreToldOnceASecondWhileTheShardServesMoreThanItsCapacity() {
        readForSeconds(0, 10, 90);
        assertThat(sent).isEmpty();

        readForSeconds(10, 20, 200);
        assertThat(sent)
                .hasSizeBetween(8, 10)
                .allMatch(each -> each.message() instanceof Message.NoSpareCapacity);

        readForSeconds(20, 23, 50);
        sent.clear();
        readForSeconds(23, 30, 50);
        assertThat(sent).isEmpty();
    }
}
