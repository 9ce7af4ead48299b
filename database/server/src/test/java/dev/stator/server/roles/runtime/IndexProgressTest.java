package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.table.TableId;
import dev.stator.protocol.items.Tenant;
import dev.stator.replication.GroupId;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class IndexProgressTest {
    private static final TableId INDEX = new TableId(7);
    private static final GroupId FIRST = new GroupId(1);
    private static final GroupId SECOND = new GroupId(2);

    private final IndexProgress progress = new IndexProgress();
    private Tenant reader = Tenant.NONE;

    private CountDownLatch await() {
        CountDownLatch over = new CountDownLatch(1);
        assertThat(progress.await(INDEX, reader, over::countDown)).isTrue();
        return over;
    }

    private void assertNothingToWaitFor() {
        assertThat(progress.await(INDEX, reader, () -> {})).isFalse();
    }

    @Test
    void nobodyWaitsForAnIndexThatLacksNothing() {
        assertNothingToWaitFor();
        progress.progressed(INDEX, FIRST, 10, 10);
        assertNothingToWaitFor();
        progress.progressed(INDEX, FIRST, 20, 10);
        progress.progressed(INDEX, FIRST, 20, 20);
        assertNothingToWaitFor();
        assertThat(progress.await(new TableId(8), reader, () -> {})).isFalse();
    }

    @Test
    void aReadWaitsForWhatWasRecordedWhenItCameInEveryPartition() {
        progress.progressed(INDEX, FIRST, 20, 10);
        progress.progressed(INDEX, SECOND, 5, 0);
        CountDownLatch over = await();
        progress.progressed(INDEX, FIRST, 30, 19);
        progress.progressed(INDEX, SECOND, 5, 5);
        progress.progressed(INDEX, FIRST, 40, 20);
        assertThat(over.getCount()).as("later records do not hold it up").isZero();
        await();
    }

    @Test
    void aPartitionThatIsLedElsewhereHoldsNobodyUp() {
        progress.progressed(INDEX, FIRST, 20, 10);
        CountDownLatch over = await();
        progress.progressed(INDEX, FIRST, 0, 0);
        assertThat(over.getCount()).isZero();
        assertNothingToWaitFor();
    }

    @Test
    void aReadDoesNotWaitBeyondItsDeadline() throws InterruptedException {
        reader = new Tenant(1, 1_020);
        progress.progressed(INDEX, FIRST, 20, 10);
        assertThat(await().await(IndexProgress.WAIT_MILLIS_MAX - 1, TimeUnit.MILLISECONDS))
                .isTrue();
    }
}
