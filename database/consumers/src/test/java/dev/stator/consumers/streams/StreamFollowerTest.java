package dev.stator.consumers.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.DescribeStreamResponse;
import dev.stator.api.shapes.ListStreamsResponse;
import dev.stator.api.shapes.StreamDescription;
import dev.stator.api.shapes.StreamDescription.Shard;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.StreamViewType;
import dev.stator.protocol.streams.StreamShardName;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.streams.StreamPositions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Partition 2 was split off partition 1, and the first shards of both have left the stream. */
class StreamFollowerTest implements StreamSource, StreamFollower.Sink {
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final List<String> opened = new ArrayList<>();

    /** The next answers, after which the list is the same each time. */
    private final Deque<StreamDescription> pages = new ArrayDeque<>();

    private boolean hasEnded;
    private final List<Long> losses = new ArrayList<>();
    private List<Shard> listed = List.of(shard(1, 301), shard(2, 501));

    private static String id(long openedAt, long group) {
        return StreamPositions.shardId(new StreamShardName(openedAt, group));
    }

    private static Shard shard(long group, long firstLsn) {
        return new Shard(
                id(3, group),
                Optional.of(id(2, group)),
                "1%020d".formatted(firstLsn),
                Optional.empty());
    }

    @Test
    void theExpiredShardsOfASplitAreLostAndItsRestWaitsForItsAncestor() {
        StreamFollower follower =
                new StreamFollower(this, this, List.of(Cursor.at(id(1, 1), 100)), false);
        follower.start();
        runTasks();
        assertThat(opened).containsExactly(id(1, 1));

        for (String shardId : List.of(id(1, 1), id(2, 1))) {
            follower.advance(Cursor.at(shardId, Cursor.END));
            runTasks();
        }

        assertThat(opened).containsExactly(id(1, 1), id(2, 1), id(3, 1), id(3, 2));
        assertThat(losses).containsExactly(400L);
    }

    @Test
    void theRestOfAShardThatIsListedAgainAfterItsChildIsCounted() {
        listed =
                List.of(
                        new Shard(
                                id(1, 1),
                                Optional.empty(),
                                "1%020d".formatted(1),
                                Optional.empty()),
                        new Shard(
                                id(2, 1),
                                Optional.of(id(1, 1)),
                                "1%020d".formatted(301),
                                Optional.empty()),
                        new Shard(
                                id(2, 2),
                                Optional.of(id(1, 1)),
                                "1%020d".formatted(301),
                                Optional.empty()));
        List<Cursor> saved = List.of(Cursor.at(id(1, 1), 100), Cursor.at(id(2, 2), 400));
        new StreamFollower(this, this, saved, false).start();
        runTasks();

        assertThat(losses).containsExactly(200L);
        assertThat(opened).containsExactly(id(2, 1), id(2, 2));
    }

    private static StreamDescription page(
            StreamDescription.Status status, List<Shard> shards, boolean isLast) {
        return new StreamDescription(
                new ListStreamsResponse.Stream("", "", ""),
                new StreamDescription.Settings(status, StreamViewType.KEYS_ONLY, 0),
                List.of(),
                shards,
                isLast ? Optional.empty() : Optional.of(shards.getLast().shardId()));
    }

    /** The pages that were read while it was enabled may lack a shard. */
    @Test
    void aStreamEndsOnlyByAListThatBeganAfterItWasDisabled() {
        pages.add(page(StreamDescription.Status.ENABLED, List.of(shard(1, 301)), false));
        pages.add(page(StreamDescription.Status.DISABLED, List.of(shard(2, 501)), true));
        listed =
                List.of(
                        shard(1, 301),
                        shard(2, 501),
                        new Shard(
                                id(4, 1),
                                Optional.of(id(3, 1)),
                                "1%020d".formatted(401),
                                Optional.empty()),
                        new Shard(
                                id(4, 2),
                                Optional.of(id(3, 2)),
                                "1%020d".formatted(601),
                                Optional.empty()));
        new StreamFollower(
                        this,
                        this,
                        List.of(Cursor.at(id(3, 1), Cursor.END), Cursor.at(id(3, 2), Cursor.END)),
                        false)
                .start();
        runTasks();

        assertThat(hasEnded).isFalse();
        assertThat(opened).containsExactly(id(4, 1), id(4, 2));
        assertThat(losses).isEmpty();
    }

    private void runTasks() {
        for (int i = 0; i < 100 && !tasks.isEmpty(); i++) {
            tasks.remove().run();
        }
        assertThat(tasks).isEmpty();
    }

    @Override
    public void run(ApiRequest request, Consumer<ApiResponse> answered, Consumer<ApiError> failed) {
        StreamDescription stream =
                pages.isEmpty()
                        ? page(StreamDescription.Status.ENABLED, listed, true)
                        : pages.remove();
        tasks.add(() -> answered.accept(new DescribeStreamResponse(stream)));
    }

    @Override
    public String streamArn() {
        return "stream";
    }

    @Override
    public long wallMillis() {
        return 0;
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        tasks.add(task);
    }

    @Override
    public void open(Cursor cursor, ShardReader reader) {
        opened.add(cursor.shardId());
    }

    @Override
    public void lost(String shardId, long records) {
        losses.add(records);
    }

    @Override
    public void listed() {}

    @Override
    public void ended() {
        hasEnded = true;
    }

    @Override
    public void failed(ApiError error) {}
}
