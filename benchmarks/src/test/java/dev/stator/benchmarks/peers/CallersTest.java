package dev.stator.benchmarks.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.tools.load.Operation;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.load.Workload;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CallersTest {
    private final Queue<Callers.Request> answered = new ConcurrentLinkedQueue<>();
    private final AtomicInteger sent = new AtomicInteger();

    private Callers callers(Function<Integer, @Nullable String> errorOfNumber) {
        return new Callers(
                (_, request, outcome) ->
                        CompletableFuture.runAsync(() -> {
                            String error = errorOfNumber.apply(sent.getAndIncrement());
                            if (error == null) {
                                answered.add(request);
                            }
                            outcome.complete(error);
                        }),
                4);
    }

    @Test
    void aLoadWritesEachItemOnceThoughBatchesFail() throws Exception {
        callers(number -> number % 3 == 0 ? "Busy" : null).load(10, 113, 10, Duration.ofMinutes(1));
        assertThat(
                        answered.stream()
                                .flatMapToLong(batch ->
                                        LongStream.range(batch.key(), batch.key() + batch.items())))
                .containsExactlyInAnyOrderElementsOf(LongStream.range(10, 113).boxed().toList());
    }

    @Test
    void aLoadThatIsRefusedEndsWithTheReason() {
        Callers callers = callers(number -> number < 5 ? null : "database space exceeded");
        assertThatThrownBy(() -> callers.load(0, 1_000, 10, Duration.ofMillis(50)))
                .hasMessageContaining("database space exceeded");
    }

    @Test
    void everyAnswerIsCountedAsRightOrByItsError() throws Exception {
        RequestStats stats =
                callers(number -> number == 0 ? "ItemMissing" : null)
                        .run(Workload.A, 50, Duration.ofMillis(300).toNanos());
        assertThat(stats.errors()).containsOnlyKeys("ItemMissing");
        assertThat(stats.successes()).isEqualTo(sent.get() - 1).isEqualTo(answered.size());
        assertThat(answered).allMatch(request -> request.key() >= 0 && request.key() < 50);
        assertThat(stats.latencyMicrosByOperation().keySet())
                .isSubsetOf(Operation.GET_STRONG, Operation.UPDATE);
    }
}
