package dev.stator.simulator.recovery;

import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.api.shapes.WriteCondition;
import dev.stator.api.shapes.WriteReturns;
import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.history.WorkloadItems;
import dev.stator.router.operations.items.DeleteItemRequest;
import dev.stator.router.operations.items.PutItemRequest;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.recovery.Expectations.RecoverableTable;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** Puts and deletes items while all else happens, and notes each call in its table's log. */
final class BackgroundWriter {
    /** The usual number of writes between two steps of an incident. */
    static final int BURST = 30;

    private static final int KEYS = 40;
    private static final int VALUE_BYTES_MAX = 600;
    private static final int DELETE_ONE_IN = 4;
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final WriteReturns NOTHING =
            new WriteReturns(
                    ReturnValue.NONE,
                    ReturnConsumedCapacity.NONE,
                    ReturnItemCollectionMetrics.NONE);

    private final Simulation simulation;
    private final SplittableRandom random;
    private final BlockingApi api;
    private final List<RecoverableTable> tables;
    private long written;

    /** Rises with each start and stop, and so ends the writes that were planned before. */
    private long generation;

    /**
     * @param tables a live list
     */
    BackgroundWriter(Simulation simulation, BlockingApi api, List<RecoverableTable> tables) {
        this.simulation = simulation;
        this.random = simulation.split();
        this.api = api;
        this.tables = tables;
    }

    void start() {
        plan(++generation);
    }

    void stop() {
        generation++;
    }

    private void plan(long own) {
        simulation.after(
                random.nextLong(PAUSE_NANOS_MAX),
                () -> {
                    if (own == generation) {
                        if (!tables.isEmpty()) {
                            write(tables.get(random.nextInt(tables.size())));
                        }
                        plan(own);
                    }
                });
    }

    /** Writes this many times to each table, a hundred times a second. */
    void burst(int writes) {
        for (int i = 0; i < writes; i++) {
            tables.forEach(this::write);
            api.sleep(Duration.ofMillis(10));
        }
    }

    private void write(RecoverableTable table) {
        String key = "item" + random.nextInt(KEYS);
        AttributesBuilder attributes = new AttributesBuilder();
        attributes.put(WorkloadItems.PARTITION_KEY, new AttributeValue.S(key));
        boolean puts = random.nextInt(DELETE_ONE_IN) > 0;
        if (puts) {
            byte[] value = new byte[1 + random.nextInt(VALUE_BYTES_MAX)];
            random.nextBytes(value);
            attributes.put(WorkloadItems.WRITE, WorkloadItems.number(++written));
            attributes.put(
                    WorkloadItems.VALUE, new AttributeValue.S(HexFormat.of().formatHex(value)));
        }
        Item item = attributes.toItem();
        WriteLog.LoggedWrite write =
                table.writes().called(key, Optional.of(item).filter(_ -> puts), api.nowMillis());
        api.send(
                puts
                        ? new PutItemRequest(
                                table.name(),
                                item,
                                WriteCondition.NONE,
                                ExpressionAttributes.NONE,
                                NOTHING)
                        : new DeleteItemRequest(
                                table.name(),
                                item,
                                WriteCondition.NONE,
                                ExpressionAttributes.NONE,
                                NOTHING),
                answer -> {
                    if (answer.response().isPresent()) {
                        write.acknowledged(api.nowMillis());
                    } else if (!answer.isUnknown()) {
                        table.writes().refused(key, write);
                    }
                });
    }
}
