package dev.stator.storageengine.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PendingBatchesTest {
    private static final int HISTORIES = 400;
    private static final int GROUPS = 3;
    private static final int KEYS_OF_A_GROUP = 6;
    private static final StoreRange ALL = new StoreRange(new byte[0], new byte[] {(byte) 0xFF});

    private final PendingBatches pending = new PendingBatches();

    /** Batches of groups that have keys of their own, with removals and splits in between. */
    private static List<StoreBatch> history(SplittableRandom random) {
        long[] lsns = new long[GROUPS];
        List<StoreBatch> history = new ArrayList<>();
        for (int left = random.nextInt(40); left > 0; left--) {
            int group = random.nextInt(GROUPS);
            byte[] from = {(byte) group};
            List<RangeDelete> deletes =
                    random.nextInt(8) == 0
                            ? List.of(new RangeDelete(from, key(group, random.nextInt(9))))
                            : List.of();
            if (random.nextInt(12) == 0) {
                history.add(StoreBatch.removing(group, deletes));
                lsns[group] = 0;
                continue;
            }
            List<StoreWrite> writes = new ArrayList<>();
            for (int i = random.nextInt(4); i > 0; i--) {
                byte[] key = key(group, random.nextInt(KEYS_OF_A_GROUP));
                writes.add(
                        random.nextInt(4) == 0
                                ? new StoreWrite.Delete(key)
                                : new StoreWrite.Put(key, new byte[] {(byte) random.nextInt()}));
            }
            byte[] state = {(byte) random.nextInt()};
            StoreBatch batch = new StoreBatch(group, ++lsns[group], state, writes, deletes);
            history.add(random.nextInt(8) == 0 ? splitting(batch, GROUPS + left) : batch);
        }
        return history;
    }

    private static StoreBatch splitting(StoreBatch parent, int child) {
        List<StoreWrite> rows = List.of(new StoreWrite.Put(key(child, 0), parent.state()));
        return parent.splitting(
                new StoreBatch(child, parent.appliedLsn(), parent.state(), rows, List.of()));
    }

    private static byte[] key(int group, int number) {
        return new byte[] {(byte) group, (byte) number};
    }

    private static List<String> content(MemoryPartitionStore store) throws IOException {
        List<String> found = new ArrayList<>();
        store.scan(
                ALL,
                (key, value) -> {
                    found.add(key[0] + "." + key[1] + " = " + value[0]);
                    return true;
                });
        store.appliedPositions()
                .forEach((group, position) ->
                        found.add(
                                group
                                        + " at "
                                        + position.appliedLsn()
                                        + ", "
                                        + position.state()[0]));
        return found;
    }

    /** Whenever they are taken. */
    @ParameterizedTest
    @ValueSource(ints = {1, 5, 100})
    void theStoreHoldsTheSameAsIfEachWereWrittenByItself(int together) throws IOException {
        for (int seed = 0; seed < HISTORIES; seed++) {
            MemoryPartitionStore one = new MemoryPartitionStore();
            MemoryPartitionStore many = new MemoryPartitionStore();
            int added = 0;
            for (StoreBatch batch : history(new SplittableRandom(seed))) {
                one.write(List.of(batch));
                one.write(batch.child().stream().toList());
                pending.add(batch);
                added++;
                if (added % together == 0) {
                    many.write(pending.take());
                    assertThat(content(many)).as("seed %s", seed).isEqualTo(content(one));
                }
            }
            many.write(pending.take());
            assertThat(content(many)).as("seed %s", seed).isEqualTo(content(one));
        }
    }

    @Test
    void sizeIsThatOfWhatWillBeWritten() {
        StoreWrite longer = new StoreWrite.Put(key(0, 1), new byte[100]);
        StoreWrite shorter = new StoreWrite.Put(key(0, 1), new byte[10]);
        pending.add(new StoreBatch(0, 1, List.of(longer), List.of()));
        assertThat(pending.sizeBytes()).isEqualTo(102);
        pending.add(new StoreBatch(0, 2, List.of(shorter), List.of()));
        assertThat(pending.sizeBytes()).isEqualTo(12);
        pending.add(new StoreBatch(0, 3, List.of(longer), List.of(new RangeDelete(ALL))));
        assertThat(pending.sizeBytes()).isEqualTo(114);
        assertThat(pending.take()).hasSize(2);
        assertThat(pending.sizeBytes()).isZero();
        assertThat(pending.isEmpty()).isTrue();
    }
}
