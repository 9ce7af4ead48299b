package dev.stator.tools.poweroff;

/**
 * Counts what a run has exercised besides power cuts.
 *
 * @param splits of partitions of the table and its index
 * @param transfers transactions between accounts that have taken effect
 * @param expired items that the cluster has deleted
 * @param records of the stream that were checked
 */
public record Coverage(
        int joins, int drains, int wipes, int splits, long transfers, long expired, long records) {
    public String summary() {
        return "joins: %d; drains: %d; wipes: %d; splits: %d; transfers: %d; expired items: %d; stream records: %d"
                .formatted(joins, drains, wipes, splits, transfers, expired, records);
    }
}
