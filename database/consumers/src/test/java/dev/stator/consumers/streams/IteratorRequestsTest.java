package dev.stator.consumers.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.GetShardIteratorResponse;
import dev.stator.api.shapes.ShardIteratorType;
import dev.stator.model.error.ApiError;
import dev.stator.router.operations.ApiRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class IteratorRequestsTest implements StreamSource {
    private final Deque<Runnable> tasks = new ArrayDeque<>();

    @Override
    public String streamArn() {
        return "stream";
    }

    @Override
    public void run(ApiRequest request, Consumer<ApiResponse> answered, Consumer<ApiError> failed) {
        tasks.add(() -> answered.accept(new GetShardIteratorResponse("iterator")));
    }

    @Override
    public long wallMillis() {
        return 0;
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        tasks.add(task);
    }

    @Test
    void everyRequestGetsAnOutcomeAfterAClose() {
        IteratorRequests requests = new IteratorRequests(this);
        List<Object> outcomes = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            requests.get("shard", ShardIteratorType.LATEST, outcomes::add, outcomes::add);
        }

        requests.close();
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }

        assertThat(outcomes).hasSize(20);
    }
}
