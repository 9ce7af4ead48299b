package dev.stator.archive.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.jobs.LoadPort;
import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Of ten batches, the first two are loaded at once, and the test answers the others. */
class LoaderTest {
    private static final int BATCH_ITEMS = 128;
    private static final int ITEMS = 10 * BATCH_ITEMS;
    private static final LoadPort.Outcome LOADED = new LoadPort.Loaded();

    /** The answers that are awaited, by the number of the batch. */
    private final NavigableMap<Long, Consumer<LoadPort.Outcome>> open = new TreeMap<>();

    private final Loader loader;
    private long read;
    private long failsAt = -1;
    private int sentRows;
    private long nowNanos;

    LoaderTest() {
        LoadPort port =
                (_, rows, then) -> {
                    sentRows += rows.size();
                    open.put(rows.getFirst().key().hash() / BATCH_ITEMS, then);
                };
        StoredItem item = StoredItem.of(Item.of(Map.of("pk", new AttributeValue.S("a"))), 1, 3);
        ItemSource.Cursor cursor =
                () -> {
                    if (read == failsAt) {
                        failsAt = -1;
                        throw new IOException("the store is away");
                    }
                    return read == ITEMS
                            ? null
                            : new ItemSource.Entry(PlacementKey.atHash(read++), item);
                };
        loader =
                new Loader(
                        new JobRun.Context(port, () -> nowNanos, () -> {}),
                        new TableId(1),
                        new CursorFeed(cursor, JobProgress.NONE));
    }

    private void work() throws IOException {
        for (int step = 0; step < 20; step++) {
            nowNanos += 1_000_000;
            var _ = loader.step(true);
        }
    }

    private void answer(long batch, LoadPort.Outcome outcome) throws IOException {
        Objects.requireNonNull(open.remove(batch), "the batch is not in flight").accept(outcome);
        work();
    }

    @BeforeEach
    void loadTwoBatches() throws IOException {
        work();
        answer(0, LOADED);
        answer(1, LOADED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theCheckpointStaysBeforeABatchThatIsDeferredOrUnanswered(boolean isDeferred)
            throws IOException {
        answer(3, LOADED);
        answer(4, LOADED);
        if (isDeferred) {
            answer(2, new LoadPort.Deferred("busy"));
        }
        while (open.higherKey(2L) != null) {
            answer(open.lastKey(), LOADED);
        }
        assertThat(loader.progress().after()).contains(PlacementKey.atHash(255));
        assertThat(loader.progress().items()).isEqualTo(256);

        open.clear();
        for (int round = 0; round < 10 && loader.state() != JobWorker.State.DONE; round++) {
            nowNanos += 31_000_000_000L;
            work();
            while (!open.isEmpty()) {
                answer(open.firstKey(), LOADED);
            }
        }
        assertThat(loader.progress().items()).isEqualTo(ITEMS);
    }

    @Test
    void aJobIsDoneOnlyWhenItsLastBatchIsLoaded() throws IOException {
        for (long batch = 2; batch < 9; batch++) {
            answer(batch, LOADED);
        }
        assertThat(loader.state()).isEqualTo(JobWorker.State.RUNNING);

        answer(9, LOADED);
        assertThat(loader.state()).isEqualTo(JobWorker.State.DONE);
    }

    @Test
    void aLaterSuccessDoesNotHideARejection() throws IOException {
        answer(2, new LoadPort.Rejected("the table is gone"));
        answer(3, LOADED);

        assertThat(loader.state()).isEqualTo(JobWorker.State.FAILED);
        assertThat(loader.progress().items()).isEqualTo(256);
    }

    @Test
    void theRowsBeforeAFailedReadAreLoadedAndAPausedJobIsNotDone() throws IOException {
        failsAt = 5 * BATCH_ITEMS + 7;
        open.values().forEach(then -> then.accept(LOADED));
        assertThatThrownBy(this::work).hasMessage("the store is away");
        for (int step = 0; step < 2; step++) {
            open.values().forEach(then -> then.accept(LOADED));
            var _ = loader.step(false);
        }

        assertThat(sentRows).isEqualTo(647);
        assertThat(loader.progress().items()).isEqualTo(647);
        assertThat(loader.state()).isEqualTo(JobWorker.State.RUNNING);
    }
}
