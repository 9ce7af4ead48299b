package dev.stator.controlplane.autoadmin.reports;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.Throughput;
import dev.stator.protocol.partitions.SplitFinding;

/**
 * A partition's part of the provisioned capacity of its table or index, by the width of its range
 * of hashes. Every replica does its writes, and its preferred leader may get all its reads.
 * On-demand tables have provisioned nothing.
 */
public record ProvisionedShare(int readUnits, int writeUnits) {
    public static final ProvisionedShare NONE = new ProvisionedShare(0, 0);

    public static ProvisionedShare of(Throughput throughput, KeyRange range) {
        ProvisionedThroughput all = throughput.provisioned();
        if (all.equals(ProvisionedThroughput.NONE)) {
            return NONE;
        }
        PlacementKey to = range.to();
        long halfWidth = ((to == null ? -1 : to.hash()) - range.from().hash()) >>> 1;
        double part = (double) halfWidth / Long.MAX_VALUE;
        return new ProvisionedShare(
                rounded(all.readUnits() * part), rounded(all.writeUnits() * part));
    }

    private static int rounded(double units) {
        return Math.clamp(Math.round(units), 0, Integer.MAX_VALUE);
    }

    /** Returns the read units that one replica stands for. */
    public long units(boolean isPreferredLeader) {
        return (isPreferredLeader ? readUnits : 0) + (long) SplitFinding.WRITE_WEIGHT * writeUnits;
    }
}
