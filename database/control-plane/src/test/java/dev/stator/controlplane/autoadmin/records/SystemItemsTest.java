package dev.stator.controlplane.autoadmin.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.protocol.streams.StreamShardName;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.replication.GroupId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SystemItemsTest {
    private static final TableRecord RECORD =
            TableRecord.created(
                    SampleTables.active("orders", 7, 2), new ResourcePolicy("{}", 5, false));

    @Test
    void aRecordIsReadAsItWasWritten() {
        assertThat(SystemItems.decodeTable(SystemItems.encode(RECORD, "1.1"))).isEqualTo(RECORD);
        TableRecord deleted = RECORD.withPolicy(new ResourcePolicy(null, 6, true));
        assertThat(SystemItems.decodeTable(SystemItems.encode(deleted, "1.1"))).isEqualTo(deleted);
    }

    /** The release a3c292c0 has stored a policy as these two attributes. */
    @Test
    void aReleasedPolicyIsNotEvaluatedAndIsWrittenAsItWas() {
        AttributesBuilder released = new AttributesBuilder();
        released.put("PolicyRevision", SystemItems.number(5));
        released.put("Policy", new AttributeValue.S("{}"));
        Item item = released.toItem();
        AttributesBuilder written = new AttributesBuilder();

        ResourcePolicy policy = SystemItems.policy(item);
        SystemItems.putPolicy(policy, written);

        assertThat(ResourcePolicy.isIgnored(policy)).isTrue();
        assertThat(written.toItem()).isEqualTo(item);
    }

    @Test
    void streamsAreReadAsTheyWereWritten() {
        TableSettings.Stream wanted = new TableSettings.Stream(true, StreamViewType.NEW_IMAGE, "1");
        TableDescriptor table = RECORD.table();
        TableRecord begun =
                RECORD.changed(table.withSettings(table.settings().withStream(wanted)))
                        .redefined(1_000);
        TableRecord open =
                begun.defined(
                        List.of(
                                new StreamBounds("1", 3, StreamBounds.OPEN),
                                new StreamBounds("1", 4, StreamBounds.OPEN)),
                        2_000);
        TableRecord ended =
                open.withStreamEnded()
                        .defined(
                                List.of(new StreamBounds("1", 3, 9), new StreamBounds("1", 4, 4)),
                                3_000);
        GroupId group = new GroupId(table.partitions().getFirst().groupId());
        TableRecord rolledOver =
                open.withShards(Map.of(group, new StreamBounds("1", 7, StreamBounds.OPEN)), 2_500)
                        .orElseThrow();
        StreamRecord later = rolledOver.streams().getFirst().since(2_500, table).orElseThrow();
        assertThat(later.bounds().getFirst().origin())
                .contains(new StreamShardName(1_000, group.value()));
        for (TableRecord record :
                List.of(
                        begun,
                        open,
                        open.withStreamEnded(),
                        open.withStreamsOfDeleted(FeatureLevel.STREAM_ENDS),
                        ended,
                        rolledOver,
                        rolledOver.withStreams(List.of(later)))) {
            assertThat(SystemItems.decodeTable(SystemItems.encode(record, "1.1")))
                    .isEqualTo(record);
            assertThat(
                            SystemItems.decodeTable(
                                    SystemItems.encodeDropped(record, TableParts.NONE, "1.1")))
                    .isEqualTo(record);
        }
    }

    @Test
    void whatANewerVersionWroteIsKeptThroughChangesOfThisOne() {
        AttributesBuilder newer = new AttributesBuilder();
        SystemItems.encode(RECORD, "1.1").attributes().forEach(newer::put);
        AttributeValue added = new AttributeValue.S("a rule of a later version");
        newer.put("FromTheFuture", added);

        TableRecord read = SystemItems.decodeTable(newer.toItem());
        TableRecord changed = read.changed(read.table().withStatus(TableStatus.UPDATING));
        Item written = SystemItems.encode(changed, "1.2");

        assertThat(written.get("FromTheFuture")).isEqualTo(added);
        assertThat(SystemItems.decodeTable(written)).isEqualTo(changed);
        assertThat(SystemItems.writeId(written)).isEqualTo("1.2");
    }
}
