package dev.stator.controlplane.autoadmin.throttling;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.NODE_C;
import static dev.stator.protocol.tables.SampleTables.wanted;
import static dev.stator.protocol.tables.SampleTables.wantedIndex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.model.Bytes;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.Throughput;
import dev.stator.model.table.ThroughputLimits;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admission.ThrottlingTag;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.ThrottlingMessage;
import dev.stator.protocol.tables.TableCaching;
import dev.stator.protocol.tables.TableChange;
import dev.stator.protocol.throttling.Quotas;
import dev.stator.protocol.throttling.ThrottlingChange;
import dev.stator.protocol.throttling.ThrottlingChange.Parameter;
import dev.stator.protocol.throttling.ThrottlingChange.Value;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.protocol.throttling.ThrottlingSetting;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ThrottlingAdminTest {
    private final SmallWorld world = new SmallWorld(1);

    private void start() {
        world.lead(NODE_A);
        world.run(500);
    }

    private AdminResponse turnOn(Value... values) {
        return world.ask(
                new AdminRequest.ChangeThrottling(
                        new ThrottlingChange(
                                Optional.of(ThrottlingMode.PROVISIONED),
                                Optional.empty(),
                                false,
                                List.of(values))));
    }

    private static ThrottlingChange ofAccount(String account, boolean resets, Value... values) {
        return new ThrottlingChange(
                Optional.empty(), Optional.of(account), resets, List.of(values));
    }

    private AdminResponse create(TableDescriptor table) {
        AdminResponse answer = world.ask(new AdminRequest.CreateTable(table));
        world.run(1_000);
        return answer;
    }

    private static TableDescriptor onDemand(String name) {
        TableDescriptor plain =
                wanted(name).withSettings(TableSettings.of(TableSettings.Billing.onDemand(0)));
        return plain.withSchema(
                plain.schema()
                        .withGlobalIndexes(
                                List.of(wantedIndex("pk").withThroughput(Throughput.onDemand()))));
    }

    private AdminResponse update(String table, TableChange change) {
        return world.ask(new AdminRequest.UpdateTable(ACCOUNT, table, change));
    }

    private AdminResponse provision(String table, long readUnits) {
        return update(
                table,
                new TableChange.Capacity(
                        Optional.empty(),
                        Optional.of(new ProvisionedThroughput(readUnits, 5)),
                        Optional.empty(),
                        new LinkedHashMap<>()));
    }

    private static String limitExceeded(AdminResponse answer) {
        assertThat(answer).isInstanceOf(AdminResponse.Failed.class);
        ApiError error = ((AdminResponse.Failed) answer).error();
        assertThat(error).isInstanceOf(ApiError.LimitExceeded.class);
        return error.message();
    }

    private TableDescriptor described(String table) {
        return ((AdminResponse.Table) world.ask(new AdminRequest.DescribeTable(ACCOUNT, table)))
                .table();
    }

    private void peak(TableId id, long units) {
        world.transmit(
                new Envelope(
                        Address.memDs(NODE_C),
                        Address.admin(world.systemLeader().orElseThrow()),
                        new ThrottlingMessage.PeaksSeen(
                                List.of(new ThrottlingMessage.Peak(id, Access.WRITE, units)))));
        world.run(1_000);
    }

    private long warmWrites(String table) {
        return described(table).settings().billing().throughput().warm().writeUnits();
    }

    @Test
    void theSettingReachesANodeThatMissedItEvenFromTheNextLeader() {
        start();
        assertThat(world.transmitted)
                .noneMatch(sent -> sent.message() instanceof ThrottlingMessage);
        world.isLost =
                sent ->
                        sent.message() instanceof ThrottlingMessage
                                && sent.to().node().equals(NODE_C);
        turnOn(new Value(Parameter.BURST_SECONDS, 7));
        world.run(50);
        assertThat(world.host(NODE_B).throttling.burstSeconds()).isEqualTo(7);

        world.lead(NODE_B);
        world.run(1_000);
        assertThat(world.host(NODE_C).throttling).isEqualTo(ThrottlingSetting.DEFAULT);
        world.isLost = _ -> false;
        world.run(2_000);

        assertThat(world.host(NODE_C).throttling.mode()).contains(ThrottlingMode.PROVISIONED);
        assertThat(world.host(NODE_C).throttling.burstSeconds()).isEqualTo(7);
    }

    @Test
    void nothingIsStoredBelowTheFeatureLevel() {
        world.offeredLevel = 8;
        start();

        AdminResponse refused = new AdminResponse.Failed(FeatureLevel.NO_THROTTLING_YET);
        assertThat(turnOn()).isEqualTo(refused);
        assertThat(world.ask(new AdminRequest.DescribeThrottling())).isEqualTo(refused);
    }

    @Test
    void quotasApplyOnlyOnceThrottlingIsOnAndNeverToADecrease() {
        start();
        world.ask(
                new AdminRequest.ChangeThrottling(
                        ofAccount(
                                ACCOUNT,
                                false,
                                new Value(Parameter.TABLE_READ_UNITS, 8_000),
                                new Value(Parameter.ACCOUNT_READ_UNITS, 15_000))));
        assertThat(create(wanted("first"))).isInstanceOf(AdminResponse.Table.class);
        assertThat(create(wanted("second"))).isInstanceOf(AdminResponse.Table.class);

        turnOn();

        assertThat(limitExceeded(create(wanted("third"))))
                .startsWith("The requested ReadCapacityUnits, 9000, is above the per table maximum")
                .contains("Per table maximum: 8000.");
        assertThat(provision("first", 8_500)).isInstanceOf(AdminResponse.Table.class);
        assertThat(provision("second", 6_000)).isInstanceOf(AdminResponse.Table.class);
        world.run(3_000);
        assertThat(limitExceeded(provision("second", 6_501)))
                .contains(
                        "reserved by the account: 14500. Limit: 15000.",
                        "and indexes: 6000. Requested: 6501.");
        assertThat(provision("second", 6_500)).isInstanceOf(AdminResponse.Table.class);
    }

    @Test
    void indexesCountTowardsTheQuotas() {
        start();
        turnOn(
                new Value(Parameter.TABLE_READ_UNITS, 9_000),
                new Value(Parameter.ACCOUNT_READ_UNITS, 17_999));
        TableDescriptor plain = wanted("orders");

        assertThat(
                        limitExceeded(
                                create(
                                        plain.withSchema(
                                                plain.schema()
                                                        .withGlobalIndexes(
                                                                List.of(wantedIndex("pk")))))))
                .contains("reserved by the account: 0. Limit: 17999. Requested: 18000.");
        var large = wantedIndex("pk").withThroughput(Throughput.provisioned(9_001, 5));
        assertThat(
                        limitExceeded(
                                create(
                                        plain.withSchema(
                                                plain.schema().withGlobalIndexes(List.of(large))))))
                .contains("for index pk, 9001, is above the per index maximum");
    }

    @Test
    void aLowQuotaAdmitsANewOnDemandTableButNoHigherMaximumOrWarmth() {
        start();
        turnOn(new Value(Parameter.TABLE_WRITE_UNITS, 100));
        assertThat(create(onDemand("orders"))).isInstanceOf(AdminResponse.Table.class);

        TableChange maximum =
                new TableChange.Capacity(
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(new ThroughputLimits(null, 101L)),
                        new LinkedHashMap<>());
        assertThat(limitExceeded(update("orders", maximum)))
                .contains(
                        "MaxWriteRequestUnits for OnDemandThroughput for table exceeds TableMaxWriteCapacityUnits");
        TableChange warmth =
                new TableChange.WarmCapacity(
                        new ProvisionedThroughput(0, 4_001), new LinkedHashMap<>());
        assertThat(limitExceeded(update("orders", warmth)))
                .contains("WriteUnitsPerSecond for WarmThroughput for table");
    }

    @Test
    void peaksRaiseTheWarmThroughputInTheRecordUpToTheQuota() {
        start();
        create(onDemand("orders"));
        TableDescriptor table = described("orders");
        peak(table.id(), 3_000);
        assertThat(warmWrites("orders")).as("while throttling is off").isEqualTo(4_000);

        turnOn(
                new Value(Parameter.DOUBLING_SECONDS, 10),
                new Value(Parameter.TABLE_WRITE_UNITS, 11_000));
        peak(new TableId(987), 3_000);
        peak(table.id(), 3_000);
        assertThat(warmWrites("orders")).isEqualTo(6_000);
        peak(table.id(), 6_000);
        assertThat(warmWrites("orders")).isEqualTo(8_000);
        peak(table.schema().globalIndexes().getFirst().placement().id(), 2_500);
        world.run(10_000);

        world.lead(NODE_B);
        world.run(500);
        assertThat(warmWrites("orders")).isEqualTo(11_000);
        assertThat(described("orders").schema().globalIndexes().getFirst().throughput().warm())
                .isEqualTo(new ProvisionedThroughput(12_000, 5_000));
    }

    @Test
    void theTagIsAnsweredOnlyWhenNoRouterCanHaveTheOldTable() {
        start();
        create(wanted("orders"));
        long before = world.nowMillis;

        AdminResponse answer =
                update(
                        "orders",
                        new TableChange.Tags(
                                new LinkedHashMap<>(Map.of(ThrottlingTag.KEY, "always")),
                                List.of()));

        assertThat(answer).isInstanceOf(AdminResponse.Table.class);
        assertThat(world.nowMillis - before)
                .isBetween(TableCaching.CACHES_ELSEWHERE_NANOS / 1_000_000, 2_900L);
    }

    @Test
    void resetsReturnToTheDefaults() {
        ThrottlingChange common =
                new ThrottlingChange(
                        Optional.of(ThrottlingMode.REPORT),
                        Optional.empty(),
                        false,
                        List.of(new Value(Parameter.TABLE_READ_UNITS, 5)));
        ThrottlingSetting set =
                ThrottlingSettingRules.apply(
                        ThrottlingSettingRules.apply(ThrottlingSetting.DEFAULT, common),
                        ofAccount(ACCOUNT, false, new Value(Parameter.TABLE_WRITE_UNITS, 6)));
        assertThat(set.quotasOf(ACCOUNT).table()).isEqualTo(new ProvisionedThroughput(5, 6));

        ThrottlingSetting reset =
                ThrottlingSettingRules.apply(
                        set,
                        new ThrottlingChange(Optional.empty(), Optional.empty(), true, List.of()));
        assertThat(reset.mode()).isEmpty();
        assertThat(reset.quotasOf(ACCOUNT)).isEqualTo(set.quotasOf(ACCOUNT));
        assertThat(ThrottlingSettingRules.apply(reset, ofAccount(ACCOUNT, true)).quotasOf(ACCOUNT))
                .isEqualTo(Quotas.DEFAULT);
    }

    @Test
    void changesBeyondTheBoundsAreRefused() {
        Map<String, Quotas> accounts = new TreeMap<>();
        for (int i = 0; i < ThrottlingSettingRules.ACCOUNTS_MAX; i++) {
            accounts.put("account " + i, Quotas.DEFAULT);
        }
        ThrottlingSetting full =
                new ThrottlingSetting(
                        1,
                        Optional.empty(),
                        new ProvisionedThroughput(1, 1),
                        1,
                        1,
                        Quotas.DEFAULT,
                        new TreeMap<>(accounts));

        assertThatThrownBy(() ->
                        ThrottlingSettingRules.apply(
                                full,
                                ofAccount(
                                        ACCOUNT, false, new Value(Parameter.TABLE_READ_UNITS, 1))))
                .hasMessageContaining("At most 1000 accounts");
        assertThatThrownBy(() ->
                        ThrottlingSettingRules.apply(
                                full,
                                ofAccount(
                                        ACCOUNT, false, new Value(Parameter.TABLE_READ_UNITS, 0))))
                .hasMessageContaining("TableReadUnits must be between 1 and 1000000000, not 0");
        assertThatThrownBy(() ->
                        ThrottlingSettingRules.apply(
                                full,
                                ofAccount(ACCOUNT, false, new Value(Parameter.BURST_SECONDS, 1))))
                .hasMessageContaining("only quotas of its own");
    }

    @Test
    void theStoredFormStays() {
        Bytes stored =
                Bytes.wrap(HexFormat.of().parseHex("010301020304050607080a0b0101610c0d0e0f"));
        Quotas own =
                new Quotas(new ProvisionedThroughput(12, 13), new ProvisionedThroughput(14, 15));
        ThrottlingSetting setting =
                new ThrottlingSetting(
                        3,
                        Optional.of(ThrottlingMode.PROVISIONED),
                        new ProvisionedThroughput(3, 4),
                        5,
                        6,
                        new Quotas(
                                new ProvisionedThroughput(7, 8), new ProvisionedThroughput(10, 11)),
                        new TreeMap<>(Map.of("a", own)));

        assertThat(ThrottlingSetting.decode(stored)).isEqualTo(setting);
        assertThat(setting.encode()).isEqualTo(stored);
    }
}
