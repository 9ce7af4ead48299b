package dev.stator.server.endpoint.heap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.operations.ApiRequest;
import dev.stator.server.endpoint.json.ApiJson;
import dev.stator.storagenode.partition.MemoryState;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapGuardTest {
    private static final long COLLECTION_NANOS = 100;
    private static final ApiRequest PUT =
            request(Operation.PUT_ITEM, "{'TableName':'abc','Item':{'k':{'S':'a'}}}");

    private double live;
    private double garbage;
    private int collections;
    private long nowNanos;

    private final HeapGuard guard =
            new HeapGuard(
                    new Heap() {
                        @Override
                        public double usedAtMost() {
                            return used();
                        }

                        @Override
                        public double used() {
                            return live + garbage;
                        }

                        @Override
                        public void collect() {
                            garbage = 0;
                            collections++;
                            nowNanos += COLLECTION_NANOS;
                        }
                    },
                    () -> nowNanos);

    private static ApiRequest request(Operation operation, String json) {
        byte[] body = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        return new ApiJson().read(operation, body, 0, body.length);
    }

    @Test
    void garbageRefusesNothing() {
        live = HeapGuard.LIVE_MAX - 0.01;
        garbage = 0.2;
        assertThat(guard.refusalOf(PUT)).isEmpty();
        assertThat(guard.refusalOf(PUT)).isEmpty();
        assertThat(collections).isOne();
    }

    @Test
    void aFullHeapIsMeasuredAgainAfterAPauseOrADeletedTable() {
        live = HeapGuard.MEASURE_AT;
        assertThat(guard.refusalOf(PUT)).isPresent();
        assertThat(guard.refusalOf(PUT)).isPresent();
        assertThat(collections).isOne();

        nowNanos += HeapGuard.PAUSE_FACTOR * COLLECTION_NANOS;
        assertThat(guard.refusalOf(PUT)).isPresent();
        assertThat(collections).isEqualTo(2);

        assertThat(guard.refusalOf(request(Operation.DELETE_TABLE, "{'TableName':'abc'}")))
                .isEmpty();
        garbage = live;
        live = 0;
        assertThat(guard.refusalOf(PUT)).isEmpty();
    }

    @Test
    void aWaitingCopyCausesEverFewerCollections() {
        live = HeapGuard.MEASURE_AT;
        for (int tick = 0; tick < 1_000; tick++) {
            assertThat(guard.isFull()).isTrue();
            nowNanos += COLLECTION_NANOS;
        }
        assertThat(collections).isBetween(5, 12);
    }

    @Test
    void aFullHeapThatGrowsIsExhaustedUntilItShrinks() {
        assertThat(guard.state()).isEqualTo(MemoryState.FREE);
        live = HeapGuard.MEASURE_AT;
        assertThat(guard.state()).isEqualTo(MemoryState.FULL);
        garbage = 0.1;
        assertThat(guard.state()).isEqualTo(MemoryState.FULL);
        assertThat(collections).isEqualTo(2);

        live = HeapGuard.MEASURE_AGAIN_AT;
        assertThat(guard.state()).isEqualTo(MemoryState.EXHAUSTED);
        assertThat(guard.state()).isEqualTo(MemoryState.EXHAUSTED);
        assertThat(collections).isEqualTo(3);

        live = HeapGuard.LIVE_MAX;
        guard.onFreed();
        assertThat(guard.state()).isEqualTo(MemoryState.FULL);
    }

    @Test
    void deletedItemsShortenThePause() {
        live = HeapGuard.MEASURE_AT;
        assertThat(guard.refusalOf(PUT)).isPresent();
        live = 0;
        nowNanos += COLLECTION_NANOS;
        assertThat(guard.refusalOf(PUT)).isPresent();

        String delete = "{'TableName':'abc','Key':{'k':{'S':'a'}}}";
        assertThat(guard.refusalOf(request(Operation.DELETE_ITEM, delete))).isEmpty();
        assertThat(guard.refusalOf(PUT)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    true  | UPDATE_ITEM | {'TableName':'abc','Key':{'k':{'S':'a'}}}
                    false | DELETE_ITEM | {'TableName':'abc','Key':{'k':{'S':'a'}}}
                    false | SCAN | {'TableName':'abc'}
                    true  | BATCH_WRITE_ITEM | {'RequestItems':{'abc':[{'DeleteRequest':{'Key':{'k':{'S':'a'}}}},{'PutRequest':{'Item':{'k':{'S':'b'}}}}]}}
                    false | BATCH_WRITE_ITEM | {'RequestItems':{'abc':[{'DeleteRequest':{'Key':{'k':{'S':'a'}}}}]}}
                    true  | TRANSACT_WRITE_ITEMS | {'TransactItems':[{'Put':{'TableName':'abc','Item':{'k':{'S':'a'}}}}]}
                    false | TRANSACT_WRITE_ITEMS | {'TransactItems':[{'Delete':{'TableName':'abc','Key':{'k':{'S':'a'}}}}]}
                    true  | EXECUTE_STATEMENT | {'Statement':'INSERT INTO abc VALUE ?'}
                    false | EXECUTE_STATEMENT | {'Statement':' delete from abc where k = 1'}
                    true  | CREATE_BACKUP | {'TableName':'abc','BackupName':'def'}
                    true  | UPDATE_TABLE | {'TableName':'abc','ReplicaUpdates':[{'Create':{'RegionName':'eu-west-1'}}]}
                    false | UPDATE_TABLE | {'TableName':'abc','DeletionProtectionEnabled':false}
                    false | UPDATE_TABLE | {'TableName':'abc','GlobalSecondaryIndexUpdates':[{'Delete':{'IndexName':'def'}}]}
                    """)
    void onlyWhatAddsDataIsRefused(boolean isRefused, Operation operation, String json) {
        live = 0.9;
        assertThat(guard.refusalOf(request(operation, json)).isPresent()).isEqualTo(isRefused);
    }
}
