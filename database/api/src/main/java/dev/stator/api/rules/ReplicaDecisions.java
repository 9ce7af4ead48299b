package dev.stator.api.rules;

import static dev.stator.api.rules.SharedTables.globalOf;

import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.GlobalTable.Replica;
import dev.stator.model.table.ReplicaOverrides;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.globaltables.ReplicaChange;
import dev.stator.protocol.tables.TableChange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * Applies a client's change at the first replica of a global table. That replica's descriptor holds
 * the shared settings, and each decision raises the generation.
 */
public final class ReplicaDecisions {
    private ReplicaDecisions() {}

    static TableDescriptor decided(
            TableDescriptor table, ReplicaChange.Decide decide, long nowMillis) {
        GlobalTable global = table.settings().global();
        if (global == null
                ? !(decide.decision() instanceof ReplicaChange.Create)
                : !global.decides()
                        || global.own().status().isLeaving()
                        || global.generation() != decide.generation()) {
            throw ReplicaRules.changing(table);
        }
        TableDescriptor decided = applied(table, decide.fromRegion(), decide.decision(), nowMillis);
        if (decided.equals(table)) {
            return table;
        }
        SharedTables.checked(decided); // The other replicas would refuse an invalid table.
        boolean isOfCapacity =
                switch (decide.decision()) {
                    case ReplicaChange.Create _ -> false;
                    case ReplicaChange.Update update ->
                            update.byRegion().values().stream()
                                    .anyMatch(it -> !it.reads().isEmpty());
                    case ReplicaChange.Setting(TableChange change) ->
                            SharedSettings.isOfCapacity(
                                    change instanceof TableChange.IndexAndMore both
                                            ? both.more()
                                            : change);
                };
        GlobalTable next = globalOf(decided).withGeneration(globalOf(decided).generation() + 1);
        return ReplicaChanges.with(
                decided, isOfCapacity ? withCapacityTime(next, nowMillis) : next);
    }

    /** Returns whether the decision changes nothing but capacity. */
    public static boolean changesOnlyCapacity(ReplicaChange.Decision decision) {
        return switch (decision) {
            case ReplicaChange.Create _ -> false;
            case ReplicaChange.Update update ->
                    update.byRegion().values().stream()
                            .allMatch(
                                    it -> it.withoutReads(_ -> true).equals(ReplicaOverrides.NONE));
            case ReplicaChange.Setting(TableChange change) -> SharedSettings.isOfCapacity(change);
        };
    }

    /**
     * Changes the capacity at any replica, without raising the generation. A remote replica that is
     * joining or leaving does not block this, since it may be the one that is down.
     */
    static TableDescriptor changedAlone(
            TableDescriptor table, ReplicaChange.Decision decision, long nowMillis) {
        GlobalTable global = globalOf(table);
        if (!changesOnlyCapacity(decision)) {
            throw Refusal.invalid("One replica alone changes only the capacity");
        }
        TableDescriptor asIfActive =
                ReplicaChanges.with(
                        table,
                        global.withEach(it ->
                                it.equals(global.own())
                                        ? it
                                        : it.withStatus(GlobalTable.Status.ACTIVE)));
        TableDescriptor changed = applied(asIfActive, global.region(), decision, nowMillis);
        if (changed.equals(asIfActive)) {
            return table;
        }
        SharedTables.checked(changed);
        return ReplicaChanges.with(
                changed,
                withCapacityTime(globalOf(changed), nowMillis)
                        .withEach(it ->
                                it.withStatus(global.replicaWith(it.id()).orElseThrow().status())));
    }

    private static TableDescriptor applied(
            TableDescriptor table,
            String fromRegion,
            ReplicaChange.Decision decision,
            long nowMillis) {
        return switch (decision) {
            case ReplicaChange.Create create -> added(table, fromRegion, create, nowMillis);
            case ReplicaChange.Update update -> overridden(table, update.byRegion(), nowMillis);
            case ReplicaChange.Setting(TableChange change) ->
                    changed(table, fromRegion, change, nowMillis);
        };
    }

    private static GlobalTable withCapacityTime(GlobalTable global, long nowMillis) {
        return global.withCapacityMillis(Math.max(nowMillis, global.capacityMillis() + 1));
    }

    /**
     * @param ownRegion is used if the table is regional
     */
    public static TableDescriptor added(
            TableDescriptor table, String ownRegion, ReplicaChange.Create create, long nowMillis) {
        TableSettings settings = table.settings();
        GlobalTable global = settings.global();
        if (global == null) {
            Replica first =
                    new Replica(
                            ownRegion,
                            newId(table, ownRegion, nowMillis),
                            GlobalTable.Status.ACTIVE);
            global = new GlobalTable(ownRegion, 0, settings.former().round(), List.of(first));
        }
        checkNotUpdating(table);
        if (global.replicaIn(create.region()).isPresent()) {
            throw ReplicaRules.nameTaken(table.name());
        }
        if (global.replicas().size() >= GlobalTable.REPLICAS_MAX) {
            throw Refusal.invalid(
                    "A global table can have at most " + GlobalTable.REPLICAS_MAX + " replicas");
        }
        ReplicaRules.checkOverrides(table, create.overrides());
        List<Replica> replicas = new ArrayList<>(global.replicas());
        replicas.add(
                new Replica(
                        create.region(),
                        newId(table, create.region(), nowMillis),
                        GlobalTable.Status.CREATING,
                        create.overrides()));
        if (settings.stream() == null || !settings.stream().enabled()) {
            settings =
                    settings.withStream(
                            StreamRules.changed(
                                    table,
                                    Optional.of(StreamViewType.NEW_AND_OLD_IMAGES),
                                    nowMillis));
        }
        return table.withSettings(
                        settings.withGlobal(global.withReplicas(replicas))
                                .withFormer(settings.former().withEndedBy("")))
                .withStatus(TableStatus.UPDATING);
    }

    /**
     * Derives the id of a new replica. Hashing in the former ids keeps it unique even if the clock
     * stands still.
     */
    private static String newId(TableDescriptor table, String region, long nowMillis) {
        String unique =
                String.join(
                        "/",
                        region,
                        table.id().toUuid(),
                        Long.toString(table.identity().createdAtMillis()),
                        Long.toString(nowMillis),
                        table.settings().former().ids().toString());
        UUID hash = UUID.nameUUIDFromBytes(unique.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits(hash.getLeastSignificantBits());
    }

    /**
     * Refuses a change if the table would refuse a change of its stream, or while a replica joins
     * or leaves.
     */
    public static void checkNotUpdating(TableDescriptor table) {
        ChangeAdmission.check(
                table.withStatus(table.effectiveStatus()),
                new TableChange.StreamSetting(Optional.empty()));
    }

    private static TableDescriptor overridden(
            TableDescriptor table, Map<String, ReplicaOverrides> byRegion, long nowMillis) {
        checkNotUpdating(table);
        GlobalTable global = globalOf(table);
        ReplicaRules.checkMembers(List.copyOf(byRegion.keySet()), global);
        byRegion.values().forEach(overrides -> ReplicaRules.checkOverrides(table, overrides));
        TableDescriptor changed =
                ReplicaChanges.with(
                        table,
                        global.withEach(replica ->
                                replica.withOverrides(
                                        replica.overrides()
                                                .plus(
                                                        byRegion.getOrDefault(
                                                                replica.region(),
                                                                ReplicaOverrides.NONE)))));
        return SharedSettings.next(changed, new SharedSettings.Source(changed, changed), nowMillis);
    }

    private static TableDescriptor changed(
            TableDescriptor table, String fromRegion, TableChange change, long nowMillis) {
        if (!SharedSettings.isShared(change)) {
            throw Refusal.invalid("The setting is not shared between replicas");
        }
        if (change instanceof TableChange.EncryptionKey key) {
            return encrypted(table, fromRegion, key, nowMillis);
        }
        TableDescriptor changed = TableChanges.apply(table, change, nowMillis);
        boolean isSameMode =
                changed.settings().billing().mode() == table.settings().billing().mode();
        return withOverrides(
                changed,
                overrides -> {
                    ReplicaOverrides kept =
                            overrides.withoutReads(name -> !isSameMode || setsReads(change, name));
                    return change instanceof TableChange.StorageClass
                            ? kept.withTableClass(null)
                            : kept;
                });
    }

    /** Returns whether a change overwrites the override of the table's or an index's reads. */
    private static boolean setsReads(TableChange change, String name) {
        return switch (change) {
            case TableChange.Capacity capacity when name.equals(ReplicaOverrides.OF_TABLE) ->
                    capacity.throughput().isPresent()
                            || capacity.limits()
                                    .filter(limits -> limits.readUnits() != null)
                                    .isPresent();
            case TableChange.Capacity capacity -> capacity.indexes().containsKey(name);
            case TableChange.IndexLimits(var limits) ->
                    limits.containsKey(name) && limits.get(name).readUnits() != null;
            case TableChange.DropIndex(String indexName) -> indexName.equals(name);
            case TableChange.IndexAndMore(var index, var more) ->
                    setsReads(index, name) || setsReads(more, name);
            default -> false;
        };
    }

    /** Only the kind of encryption is shared. A key becomes an override of the client's region. */
    private static TableDescriptor encrypted(
            TableDescriptor table,
            String fromRegion,
            TableChange.EncryptionKey key,
            long nowMillis) {
        GlobalTable global = globalOf(table);
        if (key.keyArn().isEmpty()) {
            return withOverrides(
                    TableChanges.apply(table, key, nowMillis),
                    overrides -> overrides.withKmsKeyId(null));
        }
        boolean isLocal = fromRegion.equals(global.region());
        TableDescriptor changed = table;
        if (isLocal || !SharedSettings.hasKmsKey(table)) {
            String managed =
                    EncryptionRules.keyArn(
                            EncryptionRules.MANAGED_KEY, global.region(), table.accountId());
            changed =
                    TableChanges.apply(
                            table,
                            isLocal
                                    ? key
                                    : new TableChange.EncryptionKey(Optional.of(managed), false),
                            nowMillis);
        }
        return ReplicaChanges.with(
                changed,
                global.withEach(replica ->
                        replica.region().equals(fromRegion)
                                ? replica.withOverrides(
                                        replica.overrides().withKmsKeyId(key.keyArn().get()))
                                : replica));
    }

    private static TableDescriptor withOverrides(
            TableDescriptor table, UnaryOperator<ReplicaOverrides> change) {
        return ReplicaChanges.with(
                table,
                globalOf(table)
                        .withEach(replica ->
                                replica.withOverrides(change.apply(replica.overrides()))));
    }
}
