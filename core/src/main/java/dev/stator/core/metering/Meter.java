package dev.stator.core.metering;

import dev.stator.core.wire.IndexUnits;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.error.ThrottlingReason.Limit;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the units of one router's calls until they are collected. The router's thread owns it.
 *
 * <p>An {@code owner} is the identity of the table, or of one of its global indexes.
 */
public final class Meter {
    /** Between two collections, further resources count as {@link Resource#OTHERS}. */
    static final int RESOURCES_MAX = 1_024;

    private final Map<TableId, Reading> readings = new LinkedHashMap<>();

    /** What was counted of one resource. */
    public record Reading(Resource resource, UnitCounts units) {}

    /**
     * Counts a call that was served, for the global indexes that it changes too.
     *
     * @param key of the item, or where the range begins
     */
    public void consumed(TableDescriptor table, TableId owner, PlacementKey key, Charge charge) {
        if (charge.isFree()) {
            return;
        }
        reading(table, owner).units().consume(charge.access(), charge.units());
        List<IndexUnits> indexes = charge.indexes();
        for (int i = 0; i < indexes.size(); i++) {
            IndexUnits index = indexes.get(i);
            if (!index.isLocal()) {
                reading(table, index.global()).units().consume(Access.WRITE, index.units());
            }
        }
    }

    /**
     * Counts a call that a limit of the owner has refused.
     *
     * @param least see {@link Charge#least}
     */
    public void throttled(
            TableDescriptor table, TableId owner, PlacementKey key, Charge least, Limit limit) {
        reading(table, owner).units().throttle(least.access(), limit, least.units());
    }

    /** Notes the units that the owner has left for bursts, over all routers. */
    public void burstLeft(TableDescriptor table, TableId owner, Access access, double units) {
        reading(table, owner).units().noteBurst(access, units);
    }

    /** Returns what was counted since the last call. */
    public List<Reading> collect() {
        List<Reading> collected = new ArrayList<>(readings.values());
        readings.clear();
        return collected;
    }

    private Reading reading(TableDescriptor table, TableId owner) {
        Reading known = readings.get(owner);
        if (known != null) {
            return known;
        }
        boolean isFull = readings.size() >= RESOURCES_MAX;
        return readings.computeIfAbsent(
                isFull ? TableId.NONE : owner,
                _ ->
                        new Reading(
                                isFull ? Resource.OTHERS : Resource.of(table, owner),
                                new UnitCounts()));
    }
}
