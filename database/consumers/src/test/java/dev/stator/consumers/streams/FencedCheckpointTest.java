package dev.stator.consumers.streams;

import static dev.stator.router.consumertable.ConsumerTable.number;
import static dev.stator.router.consumertable.ConsumerTable.text;
import static dev.stator.router.consumertable.ConsumerTable.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.consumers.streams.FencedCheckpoint.Layout;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.replication.Invariants;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.ConsumerTable.ItemKey;
import dev.stator.router.consumertable.ConsumerTable.RowWrite;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.FakeCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Claimants of one item, whose writes can be delayed, and processes of the released build. */
class FencedCheckpointTest {
    private static final ItemKey KEY = new ItemKey("items", "one");
    private static final Layout MAPPING = new Layout("serial", "mapping");
    private static final Layout REPLICA = new Layout("saves", "holder");

    private final FakeCluster cluster = new FakeCluster();
    private final List<ApiRequest> delayed = new ArrayList<>();

    /** Whether requests time out, and wait in {@link #delayed}. */
    private boolean isSlow;

    private final ConsumerTable table =
            new ConsumerTable((_, request, answered, failed) -> {
                if (isSlow) {
                    delayed.add(request);
                    failed.accept(new ApiError.ServiceUnavailable("no answer"));
                    return;
                }
                switch (cluster.end(request)) {
                    case FakeCluster.Ending.Answer(var response) -> answered.accept(response);
                    case FakeCluster.Ending.Failure(var error) -> failed.accept(error);
                }
            });

    @BeforeEach
    void createTable() {
        assertThat(succeeds(table::create)).isTrue();
    }

    private static boolean succeeds(BiConsumer<Runnable, Consumer<ApiError>> call) {
        List<Boolean> outcomes = new ArrayList<>();
        call.accept(() -> outcomes.add(true), _ -> outcomes.add(false));
        assertThat(outcomes).hasSize(1);
        return outcomes.getFirst();
    }

    private boolean write(RowWrite write) {
        return succeeds((done, failed) -> table.write(write, done, failed));
    }

    private Optional<Item> read() {
        List<Optional<Item>> found = new ArrayList<>();
        table.get(KEY, found::add, _ -> {});
        return found.getFirst();
    }

    private Item item() {
        return read().orElseThrow();
    }

    private static Map<String, AttributeValue> state(String text) {
        return Map.of("state", value(text));
    }

    private static boolean claim(FencedCheckpoint claimant, Optional<Item> seen) {
        return succeeds((done, failed) -> claimant.claim(seen, Map.of(), done, failed));
    }

    private FencedCheckpoint claimed(Layout layout, String holder) {
        FencedCheckpoint claimant = new FencedCheckpoint(table, KEY, layout, holder);
        assertThat(claim(claimant, read())).isTrue();
        return claimant;
    }

    private static boolean save(FencedCheckpoint holder, String text) {
        return succeeds((done, failed) -> holder.save(state(text), done, failed));
    }

    private void delay(Runnable writes) {
        isSlow = true;
        writes.run();
        isSlow = false;
    }

    private boolean arrives(int index) {
        return cluster.end(delayed.get(index)) instanceof FakeCluster.Ending.Answer;
    }

    private void createMapping() {
        String update = "SET #mapping = :any, #checkpoint = :any, #progress = :any";
        write(new RowWrite(KEY, update, "", Map.of(":any", value("any"))));
    }

    @Test
    void aDeposedHolderChangesNothing() {
        FencedCheckpoint first = claimed(REPLICA, "a");
        delay(() -> save(first, "late"));
        assertThat(save(claimed(REPLICA, "b"), "of b")).isTrue();

        assertThat(arrives(0)).isFalse();
        assertThat(save(first, "of a")).isFalse();
        assertThat(first.isLost()).isTrue();
        assertThat(text(item(), "state")).isEqualTo("of b");
    }

    @Test
    void aSaveFollowsOneThatWasStoredWithoutAnAnswerUnderItsOwnNumber() {
        FencedCheckpoint holder = claimed(REPLICA, "a");
        delay(() -> List.of("2", "3", "4").forEach(text -> save(holder, text)));
        assertThat(holder.isInDoubt()).isTrue();
        assertThat(arrives(1)).isTrue();
        assertThat(number(item(), "saves")).isEqualTo(3);
        assertThat(holder.lastNumber()).isEqualTo(4);

        assertThat(save(holder, "5")).isTrue();

        assertThat(holder.isInDoubt()).isFalse();
        assertThat(List.of(arrives(0), arrives(1), arrives(2))).containsOnly(false);
        assertThat(number(item(), "saves")).isEqualTo(5);
        assertThat(text(item(), "state")).isEqualTo("5");
    }

    @Test
    void aClaimFailsIfTheItemHasChangedAndALateOneDeposesNobody() {
        FencedCheckpoint first = claimed(REPLICA, "a");
        FencedCheckpoint second = new FencedCheckpoint(table, KEY, REPLICA, "b");
        Optional<Item> seen = read();
        delay(() -> claim(second, seen));
        save(first, "newer");

        assertThat(List.of(arrives(0), claim(second, seen), claim(second, Optional.empty())))
                .containsOnly(false);
        assertThat(save(first, "still held")).isTrue();
        assertThat(claim(second, read())).isTrue();
    }

    @Test
    void aLaterClaimantOfTheSameNameFencesTheEarlierOne() {
        FencedCheckpoint first = claimed(REPLICA, "a");
        save(claimed(REPLICA, "a"), "later");

        assertThat(save(first, "earlier")).isFalse();
        assertThat(first.isLost()).isTrue();
    }

    @Test
    void aDeletedItemIsNotCreatedAgain() {
        createMapping();
        Optional<Item> neverClaimed = read();
        FencedCheckpoint holder = claimed(MAPPING, "a");
        Optional<Item> held = read();
        write(RowWrite.delete(KEY, "", Map.of()));

        assertThat(save(holder, "late")).isFalse();
        assertThat(holder.isLost()).isTrue();
        assertThat(List.of(neverClaimed, held))
                .noneMatch(seen -> claim(new FencedCheckpoint(table, KEY, MAPPING, "b"), seen));
        assertThat(read()).isEmpty();
    }

    @Test
    void aReleaseWithoutAnAnswerEndsTheHold() {
        createMapping();
        FencedCheckpoint holder = claimed(MAPPING, "a");
        delay(() -> holder.release(state("last"), () -> {}, _ -> {}));
        assertThat(arrives(0)).isTrue();

        assertThat(succeeds((done, failed) -> holder.release(state("again"), done, failed)))
                .isFalse();
        assertThat(holder.isLost()).isTrue();
        assertThat(FencedCheckpoint.holderOf(item())).isEmpty();
        assertThat(save(claimed(MAPPING, "b"), "next")).isTrue();
    }

    @Test
    void aWriteOutOfTurnIsABug() {
        FencedCheckpoint unclaimed = new FencedCheckpoint(table, KEY, REPLICA, "b");
        FencedCheckpoint holder = claimed(REPLICA, "a");

        assertThatThrownBy(() -> save(unclaimed, "")).isInstanceOf(Invariants.Violation.class);
        assertThatThrownBy(() -> claim(holder, read())).isInstanceOf(Invariants.Violation.class);
        assertThatThrownBy(() -> holder.save(Map.of("saves", value(0)), () -> {}, _ -> {}))
                .isInstanceOf(Invariants.Violation.class);
    }

    @Test
    void thisBuildAndTheReleasedOneFenceEachOtherAtAMapping() {
        createMapping();
        assertThat(write(ReleasedWrites.ofMapping(item(), "old"))).isTrue();
        Item ofOld = item();

        FencedCheckpoint holder = claimed(MAPPING, "new");
        assertThat(write(ReleasedWrites.ofMapping(ofOld, "old"))).isFalse();
        assertThat(save(holder, "held")).isTrue();
        delay(() -> save(holder, "late"));

        assertThat(write(ReleasedWrites.ofMapping(item(), "old"))).isTrue();
        assertThat(List.of(arrives(0), save(holder, "deposed"))).containsOnly(false);
        assertThat(holder.isLost()).isTrue();
        assertThat(write(ReleasedWrites.ofMapping(item(), "old"))).isTrue();
    }

    @Test
    void thisBuildAndTheReleasedOneFenceEachOtherAtAReplica() {
        FencedCheckpoint first = claimed(REPLICA, "new/1");
        save(first, "held");
        delay(() -> save(first, "late"));

        write(ReleasedWrites.claimOfReplica(KEY, "old/1"));
        Item ofOld = item();
        assertThat(List.of(arrives(0), save(first, "deposed"))).containsOnly(false);
        assertThat(first.isLost()).isTrue();
        assertThat(write(ReleasedWrites.saveOfReplica(ofOld, 4))).isTrue();

        FencedCheckpoint second = claimed(REPLICA, "new/2");
        assertThat(second.lastNumber()).isEqualTo(5);
        assertThat(write(ReleasedWrites.saveOfReplica(ofOld, 9))).isFalse();
        assertThat(save(second, "held again")).isTrue();

        // A delayed claim of the released build must not revive its earlier hold.
        write(ReleasedWrites.claimOfReplica(KEY, "old/1"));
        assertThat(write(ReleasedWrites.saveOfReplica(ofOld, 9))).isFalse();
        assertThat(save(second, "deposed")).isFalse();
        assertThat(text(item(), "state")).isEqualTo("held again");
    }
}
