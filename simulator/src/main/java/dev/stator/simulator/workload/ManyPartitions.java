package dev.stator.simulator.workload;

import dev.stator.api.shapes.ReturnValue;
import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.InitialPartitions;
import dev.stator.model.table.PartitionDescriptor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;

/**
 * The tables that give a large cluster its partitions. Each partition gets an item that is written
 * once, so that the final scans miss it if any group loses what it had.
 */
public final class ManyPartitions {
    private static final String PREFIX = "many";

    /** The limits on concurrent table creations and on concurrent writes. */
    private static final int CREATIONS_MAX = 16;

    private static final int WRITES_MAX = 256;

    private final Workload workload;
    private final Deque<ItemKey> unwritten = new ArrayDeque<>();
    private int partitionsLeft;
    private int tablesLeft;
    private int itemsLeft;

    /** Asks for the tables; {@link Workload#tablesReady} says when they are there. */
    public ManyPartitions(Workload workload, int partitions) {
        this.workload = workload;
        this.partitionsLeft = partitions;
        this.tablesLeft = Math.ceilDiv(partitions, InitialPartitions.MAX_COUNT);
        for (int i = 0; i < CREATIONS_MAX; i++) {
            createNext();
        }
    }

    static boolean includes(SimulatedTable table) {
        return table.name().startsWith(PREFIX);
    }

    private void createNext() {
        if (tablesLeft > 0) {
            String name = PREFIX + tablesLeft;
            int partitions = partitionsLeft / tablesLeft--;
            partitionsLeft -= partitions;
            workload.create(name, TableCreation.spread(name, partitions), this::createNext);
        }
    }

    /** Writes an item to each partition, now that the tables are there. */
    public void fill() {
        workload.allTables().stream().filter(ManyPartitions::includes).forEach(this::chooseKeys);
        itemsLeft = unwritten.size();
        for (int i = 0; i < WRITES_MAX; i++) {
            writeNext(new Connection(workload, workload.cluster().simulation().split(), i));
        }
    }

    /** Whether all these writes were acknowledged. */
    public boolean isFilled() {
        return itemsLeft == 0;
    }

    private void chooseKeys(SimulatedTable table) {
        List<PartitionDescriptor> empty = new ArrayList<>(table.descriptor().partitions());
        while (!empty.isEmpty()) {
            ItemKey key = workload.keys().fresh(table);
            PlacementKey placement = table.placementKey(key);
            if (empty.removeIf(partition -> partition.range().contains(placement))) {
                unwritten.add(key);
            }
        }
    }

    private void writeNext(Connection connection) {
        ItemKey key = unwritten.poll();
        if (key != null) {
            ItemImage image =
                    ItemImage.of(OptionalLong.of(workload.newToken()), OptionalLong.empty());
            workload.checkers().acknowledged().inserting(key, image, nowNanos());
            write(connection, key, image);
        }
    }

    private void write(Connection connection, ItemKey key, ItemImage image) {
        ApiCalls.Write write = workload.newWrite(key, new ItemCall.Put(image, Guard.NONE));
        connection.send(
                "fill",
                ApiCalls.write(write, ReturnValue.NONE, 0),
                result -> {
                    if (result instanceof Connection.Result.Served) {
                        workload.written(write);
                        workload.checkers().acknowledged().inserted(key, nowNanos());
                        itemsLeft--;
                        writeNext(connection);
                    } else {
                        write(connection, key, image);
                    }
                });
    }

    private long nowNanos() {
        return workload.cluster().simulation().nowNanos();
    }
}
