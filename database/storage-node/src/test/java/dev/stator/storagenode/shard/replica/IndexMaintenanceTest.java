package dev.stator.storagenode.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.messages.IndexMessage.TableDefined;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.indexes.FeedHost;
import dev.stator.storagenode.shard.ServingFixture;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the leader of a partition answers to those that feed its indexes or read its stream. */
class IndexMaintenanceTest extends ServingFixture {
    private <T> List<T> sent(Class<T> kind) {
        return effects.sent.stream()
                .map(Envelope::message)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    private void propose(String pk, int chars) {
        var name = new AttributeValue.S(pk);
        Item item = Item.of(Map.of("pk", name, "note", new AttributeValue.S("x".repeat(chars))));
        var write =
                new PartitionRequest.Write(
                        PlacementKey.of(name),
                        new PartitionRequest.Change.Put(item),
                        Optional.empty(),
                        false,
                        false,
                        false);
        deliver(B, new Message.PartitionCall(1, GROUP, write));
        effects.reads.getLast().accept(null);
        shard.flush(0);
    }

    private List<LogEntry> askForLog(long afterLsn) {
        deliver(B, new IndexMessage.AskLog(1, GROUP, new TableId(2), afterLsn, 100));
        return sent(IndexMessage.LogEntries.class).getLast().entries();
    }

    @Test
    void anotherMemberIsSentOnlyCommittedEntriesAndAPageAtATime() {
        long before = lastLsn();
        for (String pk : List.of("a", "b", "c")) {
            propose(pk, FeedHost.PAGE_BYTES / 2);
        }
        holdAll(B);
        propose("d", 1);

        assertThat(askForLog(before)).hasSize(2);
        assertThat(askForLog(before + 2)).extracting(LogEntry::lsn).containsExactly(before + 3);
    }

    @Test
    void aShardEndsBehindTheWritesThatAreInFlight() {
        var stream = new TableSettings.Stream(true, StreamViewType.KEYS_ONLY, "label");
        var definition = new TableDefinition(SampleTables.wanted("t").schema(), stream, null);
        deliver(B, new IndexMessage.DefineTable(1, GROUP, 1, definition));
        holdAll(B, C);
        StreamBounds first = sent(TableDefined.class).getLast().stream().orElseThrow();
        put();

        deliver(B, new IndexMessage.EndStreamShard(2, GROUP, "label", first.sinceLsn()));
        holdAll(B, C);

        assertThat(sent(TableDefined.class).getLast().stream())
                .contains(new StreamBounds("label", lastLsn(), StreamBounds.OPEN));
    }
}
