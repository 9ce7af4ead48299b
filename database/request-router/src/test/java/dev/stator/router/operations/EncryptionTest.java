package dev.stator.router.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.api.rules.TableChanges;
import dev.stator.api.shapes.SseDescription;
import dev.stator.api.shapes.SseDescription.Status;
import dev.stator.api.shapes.SseSpecification;
import dev.stator.api.shapes.SseType;
import dev.stator.api.shapes.TableDescription;
import dev.stator.api.shapes.TableOptions;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.api.shapes.UpdateTableResponse;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.tables.TableChange;
import dev.stator.router.operations.tables.DescribeTableRequest;
import dev.stator.router.operations.tables.UpdateTableRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how the key that a table names for its encryption is described. */
class EncryptionTest {
    private static final String KEYS = "arn:aws:kms:eu-stator-1:123456789012:key/";
    private static final String KEY = KEYS + "6a6f2f6e-0001-4c6b-9d7e-2f6f9d1f0001";
    private static final SseSpecification OFF =
            new SseSpecification(Optional.of(false), Optional.empty(), Optional.empty());
    private static final SseSpecification MANAGED =
            new SseSpecification(Optional.of(true), Optional.empty(), Optional.empty());

    private final FakeCluster cluster = Requests.clusterWithTables();

    private static SseSpecification with(String key) {
        return new SseSpecification(Optional.of(true), Optional.of(SseType.KMS), Optional.of(key));
    }

    private static UpdateTableRequest request(SseSpecification asked) {
        return new UpdateTableRequest(
                Requests.HASH,
                Optional.empty(),
                Optional.empty(),
                ThroughputSettings.NONE,
                Optional.empty(),
                new TableOptions(Optional.empty(), Optional.of(asked), Optional.empty(), Map.of()),
                List.of(),
                List.of(),
                Optional.empty());
    }

    /** What the answer tells, which is what there was before. */
    private Optional<SseDescription> update(SseSpecification asked) {
        return cluster.run(request(asked), UpdateTableResponse.class)
                .tableDescription()
                .sseDescription();
    }

    private Optional<SseDescription> described() {
        TableDescription table =
                cluster.run(
                                new DescribeTableRequest(Requests.HASH),
                                DescribeTableRequest.Response.class)
                        .table();
        return table.sseDescription();
    }

    private static Optional<SseDescription> description(Status status, String keyArn) {
        return Optional.of(
                new SseDescription(status, Optional.of(SseType.KMS), Optional.of(keyArn)));
    }

    @Test
    void aKeyTakesThePlaceOfAnother() {
        assertThat(described()).isEmpty();
        assertThat(update(MANAGED))
                .contains(new SseDescription(Status.UPDATING, Optional.empty(), Optional.empty()));
        String managed = described().orElseThrow().kmsMasterKeyArn().orElseThrow();
        assertThat(managed).startsWith(KEYS);
        assertThat(described()).isEqualTo(description(Status.ENABLED, managed));

        assertThat(update(with(KEY))).isEqualTo(description(Status.UPDATING, managed));
        assertThat(described()).isEqualTo(description(Status.ENABLED, KEY));

        assertThat(update(OFF)).isEqualTo(description(Status.UPDATING, KEY));
        assertThat(described()).isEmpty();
    }

    @Test
    void aKeyHasSeveralNames() {
        update(with("alias/mine"));
        Optional<SseDescription> mine = described();
        update(with("arn:aws:kms:eu-stator-1:123456789012:alias/mine"));
        assertThat(described()).isEqualTo(mine);
        update(with("alias/other"));
        assertThat(described()).isNotEqualTo(mine);
        update(with(KEY.substring(KEYS.length())));
        assertThat(described()).isEqualTo(description(Status.ENABLED, KEY));
    }

    @Test
    void theSameKeyIsRefusedWhereItIsNamedByItsArn() {
        update(with(KEY));
        assertThat(cluster.refuse(request(with(KEY))).message())
                .endsWith(
                        "Table is already encrypted with given KMSMasterKeyId. Use KMSMasterKeyId"
                                + " parameter if you want to change Master Key");
        assertThat(update(with(KEY.substring(KEYS.length())))).isPresent();
    }

    @Test
    void oneKeyIsChangedAtATime() {
        TableChange.EncryptionKey key = new TableChange.EncryptionKey(Optional.of(KEY), true);
        TableDescriptor changing =
                TableChanges.apply(cluster.descriptor(Requests.HASH), key, FakeCluster.NOW_MILLIS);

        assertThat(TableChanges.apply(changing, key, FakeCluster.NOW_MILLIS)).isEqualTo(changing);
        assertThatThrownBy(() ->
                        TableChanges.apply(
                                changing,
                                new TableChange.EncryptionKey(Optional.empty(), false),
                                FakeCluster.NOW_MILLIS))
                .isInstanceOf(ApiException.class)
                .hasMessageEndingWith("Server-Side Encryption is still being updated");
    }
}
