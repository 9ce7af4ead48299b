package dev.stator.consumers.streams;

import dev.stator.api.shapes.GetShardIteratorResponse;
import dev.stator.api.shapes.ShardIteratorType;
import dev.stator.model.error.ApiError;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.streams.GetShardIteratorRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Gets the iterators of one stream a few at a time, since auto-admin answers each request. */
final class IteratorRequests {
    private static final int RUNNING_MAX = 8;
    private static final ApiError CLOSED =
            new ApiError.ServiceUnavailable("The stream is no longer read");

    private final StreamSource source;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private int running;

    private record Waiting(Runnable start, Consumer<ApiError> failed) {}

    IteratorRequests(StreamSource source) {
        this.source = source;
    }

    /**
     * Gets an iterator. AT_TIMESTAMP asks for the earliest time; unlike TRIM_HORIZON, it reads no
     * record.
     */
    void get(
            String shardId,
            ShardIteratorType type,
            Consumer<String> then,
            Consumer<ApiError> failed) {
        OptionalLong millis =
                type == ShardIteratorType.AT_TIMESTAMP ? OptionalLong.of(1) : OptionalLong.empty();
        ApiRequest request =
                new GetShardIteratorRequest(
                        source.streamArn(), shardId, type, Optional.empty(), millis);
        Runnable start =
                () ->
                        source.run(
                                request,
                                response -> {
                                    ended();
                                    then.accept(
                                            ((GetShardIteratorResponse) response).shardIterator());
                                },
                                error -> {
                                    ended();
                                    failed.accept(error);
                                });
        waiting.add(new Waiting(start, failed));
        startNext();
    }

    /** Fails the requests that have not begun. */
    void close() {
        waiting.forEach(request -> source.after(0, () -> request.failed().accept(CLOSED)));
        waiting.clear();
    }

    private void ended() {
        running--;
        startNext();
    }

    private void startNext() {
        if (running < RUNNING_MAX && !waiting.isEmpty()) {
            running++;
            waiting.remove().start().run();
        }
    }
}
