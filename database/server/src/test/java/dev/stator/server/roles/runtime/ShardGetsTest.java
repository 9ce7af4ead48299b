package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreWrite;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShardGetsTest implements EventLoop.LoopOwner {
    private static final int KEYS = 100;
    private static final int VALUE_BYTES = 300 << 10;

    private final SlowDisk store = new SlowDisk();
    private final AtomicInteger storeUses = new AtomicInteger();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final EventLoop loop = new EventLoop(new LoopThread("shard"), failure::complete);
    private final StoreReaders readers = new StoreReaders("node", 1, 1 << 20);
    private final ShardGets gets =
            new ShardGets(this::usedStore, () -> readers, loop, failure::complete);

    /** The first byte of each value that was delivered on the loop, by its key. */
    private final Map<Integer, Integer> delivered = new ConcurrentHashMap<>();

    private SlowDisk usedStore() {
        storeUses.incrementAndGet();
        return store;
    }

    @Override
    public void afterBatch(long nowNanos) {
        gets.send();
    }

    @Override
    public void onTick(long nowNanos) {}

    @Override
    public long tickNanos() {
        return 1_000_000_000L;
    }

    @BeforeEach
    void start() throws IOException {
        for (int key = 0; key < KEYS; key++) {
            byte[] value = new byte[VALUE_BYTES];
            value[0] = (byte) key;
            List<StoreWrite> row = List.of(new StoreWrite.Put(new byte[] {(byte) key}, value));
            store.write(List.of(new StoreBatch(1, key + 1L, row, List.of())));
        }
        loop.start(this);
    }

    @AfterEach
    void stop() {
        loop.close();
        assertThat(readers.stop(60_000)).isTrue();
        assertThat(failure).isNotDone();
    }

    private void getAll() {
        for (int i = 0; i < KEYS; i++) {
            int key = i;
            gets.get(
                    new byte[] {(byte) key},
                    value ->
                            delivered.put(
                                    key, value != null && loop.inLoop() ? (int) value[0] : -1),
                    _ -> {});
        }
    }

    private void awaitAll() {
        await().until(() -> delivered.size() == KEYS);
        assertThat(delivered).allSatisfy((key, value) -> assertThat(value).isEqualTo(key));
    }

    @Test
    void whatIsInMemoryIsReadOnce() {
        loop.execute(this::getAll);

        awaitAll();
        assertThat(storeUses).hasValue(KEYS);
    }

    @Test
    void memoryIsSeldomAskedWhileItHasNothing() {
        store.isCold = true;

        loop.execute(this::getAll);

        awaitAll();
        assertThat(storeUses).hasValueBetween(KEYS + 1, KEYS + KEYS / 3);
    }

    @Test
    void readersWaitWhileTheShardTakesNothing() {
        store.isCold = true;
        CompletableFuture<Integer> looks = new CompletableFuture<>();
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        loop.execute(() -> {
            getAll();
            looks.complete(storeUses.get());
            gets.send();
            goOn.join();
        });

        // Three values fit into the bound, and each of four readers holds one more.
        try {
            await().until(() -> storeUses.get() - looks.join() == 3 + 4);
        } finally {
            goOn.complete(null);
        }

        awaitAll();
    }
}
