package dev.stator.server.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.protocol.messages.LinkCodec;
import dev.stator.server.endpoint.http.BodyDecompression.RequestBody;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a call of another region takes of the memory for requests. */
class LinkProtocolTest {
    private static final long BUDGET_BYTES = 8 << 20;

    private static long takenBy(AttributeValue value) throws LinkCodec.UnreadableCall {
        var write =
                new VersionedItem(
                        PlacementKey.FIRST,
                        new Version(1, "a", false),
                        Optional.of(Item.of(Map.of("v", value))),
                        0);
        var target = new RemoteCall.Target("1", "orders", "a", "b");
        byte[] bytes =
                LinkCodec.encode(new RemoteCall.ApplyWrites(target, 0, List.of(write), false));
        BufferBudget budget = new BufferBudget(BUDGET_BYTES);
        var _ =
                LinkProtocol.decode(
                        new RequestBody(bytes, 0, bytes.length),
                        new Reservation(budget.of(1)),
                        BUDGET_BYTES);
        return budget.usedBytes();
    }

    private static AttributeValue listOf(int count) {
        return new AttributeValue.L(Collections.nCopies(count, new AttributeValue.S("x")));
    }

    @Test
    void smallValuesCountForWhatTheyTakeOnceTheyAreDecoded() throws LinkCodec.UnreadableCall {
        assertThat(takenBy(new AttributeValue.S("x".repeat(30_000)))).isLessThan(130_000);
        assertThat(takenBy(listOf(10_000))).isGreaterThan(1_000_000);
    }

    @Test
    void aCallWithMoreValuesThanFitIsStillServed() throws LinkCodec.UnreadableCall {
        assertThat(takenBy(listOf(190_000))).isBetween(BUDGET_BYTES / 2, BUDGET_BYTES);
    }
}
