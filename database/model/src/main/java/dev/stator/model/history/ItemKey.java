package dev.stator.model.history;

/**
 * An item of a table.
 *
 * @param sort empty where the table has no sort key
 */
public record ItemKey(String table, String partition, String sort) implements Comparable<ItemKey> {
    @Override
    public int compareTo(ItemKey other) {
        int order = table.compareTo(other.table);
        order = order != 0 ? order : partition.compareTo(other.partition);
        return order != 0 ? order : sort.compareTo(other.sort);
    }

    @Override
    public String toString() {
        return table + "/" + partition + (sort.isEmpty() ? "" : "/" + sort);
    }
}
