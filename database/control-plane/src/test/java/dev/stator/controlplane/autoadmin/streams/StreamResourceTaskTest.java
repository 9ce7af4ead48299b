package dev.stator.controlplane.autoadmin.streams;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.StreamViewType;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.streams.StreamName;
import dev.stator.protocol.streams.StreamShardChoice;
import dev.stator.protocol.tables.TableChange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import org.junit.jupiter.api.Test;

/** What feature level 9 adds to streams in the control plane. */
class StreamResourceTaskTest {
    private static final String TABLE = "orders";
    private static final int LONG_ENOUGH_MILLIS = 5_000;
    private static final AdminResponse NO_TAGS = tags(Map.of());

    private final SmallWorld world = new SmallWorld(1);

    private StreamName begin(int level) {
        world.offeredLevel = level;
        world.lead(NODE_A);
        world.run(500);
        done(new AdminRequest.CreateTable(wanted(TABLE)));
        return set(Optional.of(StreamViewType.KEYS_ONLY));
    }

    private void done(AdminRequest request) {
        assertThat(world.ask(request)).isInstanceOf(AdminResponse.Table.class);
        world.run(LONG_ENOUGH_MILLIS);
    }

    private StreamName set(Optional<StreamViewType> viewType) {
        done(new AdminRequest.UpdateTable(ACCOUNT, TABLE, new TableChange.StreamSetting(viewType)));
        TableRecord record = world.store.table(ACCOUNT, TABLE).orElseThrow();
        return Objects.requireNonNull(record.latestStream()).name(record.table());
    }

    private StreamName renew() {
        set(Optional.empty());
        return set(Optional.of(StreamViewType.KEYS_ONLY));
    }

    private static AdminResponse tags(Map<String, String> tags) {
        return new AdminResponse.Tags(new LinkedHashMap<>(tags));
    }

    private AdminResponse tag(StreamName stream, Map<String, String> set, String... removed) {
        return world.ask(
                new AdminRequest.ChangeStreamTags(
                        ACCOUNT,
                        stream,
                        new TableChange.Tags(new LinkedHashMap<>(set), List.of(removed))));
    }

    private AdminResponse tagsOf(StreamName stream) {
        return world.ask(new AdminRequest.ListStreamTags(ACCOUNT, stream));
    }

    private AdminResponse put(
            StreamName stream, Optional<String> policy, Optional<String> expected) {
        return world.ask(new AdminRequest.ChangeStreamPolicy(ACCOUNT, stream, policy, expected));
    }

    private AdminResponse.Policy policyOf(StreamName stream) {
        return (AdminResponse.Policy)
                world.ask(new AdminRequest.DescribeStreamPolicy(ACCOUNT, stream));
    }

    private AdminResponse shardsOf(StreamName stream) {
        return world.ask(
                new AdminRequest.DescribeStreamShards(ACCOUNT, stream, StreamShardChoice.NONE));
    }

    private void changeLeader() {
        world.lead(NODE_B);
        world.run(500);
    }

    @Test
    void eachStreamHasItsOwnTagsAndPolicyWhichOutlastTheLeaderAndTheTable() {
        StreamName first = begin(FeatureLevel.HIGHEST);
        tag(first, Map.of("a", "1", "b", ""));
        tag(first, Map.of("c", "3"), "a");
        AdminResponse policy = put(first, Optional.of("{1}"), Optional.of("NO_POLICY"));
        StreamName second = renew();
        changeLeader();

        assertThat(tagsOf(second)).isEqualTo(NO_TAGS);
        assertThat(policyOf(second).document()).isEmpty();
        assertThat(world.ask(new AdminRequest.DescribePolicy(ACCOUNT, TABLE)))
                .isEqualTo(policyOf(second));
        done(new AdminRequest.DeleteTable(ACCOUNT, TABLE));
        done(new AdminRequest.CreateTable(wanted(TABLE)));
        assertThat(tagsOf(first)).isEqualTo(tags(Map.of("b", "", "c", "3")));
        assertThat(policyOf(first)).isEqualTo(policy);
        assertThat(tag(first, Map.of("d", "4")))
                .isEqualTo(new AdminResponse.Failed(AdminErrors.STREAM_OF_DELETED_TABLE));
    }

    @Test
    void aPolicyIsChangedOnlyAtTheExpectedRevision() {
        StreamName stream = begin(FeatureLevel.HIGHEST);
        AdminResponse first = put(stream, Optional.of("{1}"), Optional.empty());

        assertThat(put(stream, Optional.of("{1}"), Optional.empty())).isEqualTo(first);
        assertThat(put(stream, Optional.empty(), Optional.of("1")).toString())
                .contains("PolicyNotFound", "target stream " + stream.label());
        put(stream, Optional.empty(), policyOf(stream).revisionId());
        assertThat(policyOf(stream).document()).isEmpty();
    }

    @Test
    void tagsAreBoundedForAStreamAndForAllStreamsOfATable() {
        SequencedMap<String, String> large = new LinkedHashMap<>();
        for (int i = 0; i < 50; i++) {
            large.put("漢".repeat(126) + i, "漢".repeat(256));
        }
        StreamName first = begin(FeatureLevel.HIGHEST);
        tag(first, large);
        assertThat(tag(first, Map.of("one", "more")).toString()).contains("Number of Tags exceed");
        tag(renew(), large);
        StreamName third = renew();

        assertThat(tag(third, large))
                .isEqualTo(new AdminResponse.Failed(AdminErrors.STREAM_RESOURCES_TOO_LARGE));
        tag(first, Map.of(), large.keySet().toArray(String[]::new));
        assertThat(tag(third, large)).isEqualTo(tags(large));
    }

    @Test
    void aStreamThatNeverWasHasNoTags() {
        begin(FeatureLevel.HIGHEST);
        StreamName never = new StreamName(TABLE, "never");

        assertThat(tagsOf(never)).isEqualTo(new AdminResponse.Failed(AdminErrors.noStream(never)));
    }

    @Test
    void nothingOfLevelNineIsDoneBeforeItIsInForce() {
        StreamName stream = begin(FeatureLevel.RECORDS_IN_LOG);
        AdminResponse tooEarly = new AdminResponse.Failed(FeatureLevel.NO_STREAM_RESOURCES_YET);
        assertThat(tag(stream, Map.of("a", "1"))).isEqualTo(tooEarly);
        assertThat(put(stream, Optional.of("{1}"), Optional.empty())).isEqualTo(tooEarly);
        assertThat(shardsOf(stream)).isInstanceOf(AdminResponse.Stream.class);

        long before = world.wallMillis();
        world.offeredLevel = FeatureLevel.HIGHEST;
        world.run(500);
        AdminResponse.NamedStream named = (AdminResponse.NamedStream) shardsOf(stream);
        assertThat(named.sinceMillis()).isBetween(before, world.wallMillis());
        changeLeader();

        assertThat(shardsOf(stream)).isEqualTo(named);
        assertThat(tagsOf(stream)).isEqualTo(NO_TAGS);
    }
}
