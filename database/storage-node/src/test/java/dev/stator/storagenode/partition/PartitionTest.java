package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.EXISTS;
import static dev.stator.storagenode.partition.Requests.NOT_EXISTS;
import static dev.stator.storagenode.partition.Requests.add;
import static dev.stator.storagenode.partition.Requests.delete;
import static dev.stator.storagenode.partition.Requests.deleteIf;
import static dev.stator.storagenode.partition.Requests.get;
import static dev.stator.storagenode.partition.Requests.item;
import static dev.stator.storagenode.partition.Requests.key;
import static dev.stator.storagenode.partition.Requests.keyItem;
import static dev.stator.storagenode.partition.Requests.put;
import static dev.stator.storagenode.partition.Requests.putIf;
import static dev.stator.storagenode.partition.Requests.remove;
import static dev.stator.storagenode.partition.Requests.update;
import static dev.stator.storagenode.partition.Requests.vIs;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.error.ApiError;
import dev.stator.model.expression.DocumentPath;
import dev.stator.model.expression.Projection;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.PartitionResponse.ConditionFailed;
import dev.stator.protocol.items.PartitionResponse.Got;
import dev.stator.protocol.items.PartitionResponse.Refused;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.storagenode.partition.ScriptedHost.TestCaller;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests what single writes and reads do at the leader of a partition. */
class PartitionTest extends PartitionFixture {
    @Test
    void aWriteWhoseClientGivesUpWhileItWaitsIsNotProposed() {
        int entries = leader.log.size();
        TestCaller caller = leader.send(update("a", add("v", 5)));
        host.callersHaveGivenUp = true;
        host.completeReads();

        assertThat(leader.answer(caller)).isEqualTo(Refusals.TOO_LATE);
        assertThat(leader.log).hasSize(entries);
    }

    @Test
    void putsUpdatesAndDeletesGiveImagesAndSizes() {
        assertThat(leader.call(put("a", 1)))
                .isEqualTo(written(Optional.empty(), Optional.of(item("a", 1))));
        assertThat(leader.call(update("a", add("v", 5))))
                .isEqualTo(written(Optional.of(item("a", 1)), Optional.of(item("a", 6))));
        assertThat(leader.call(get("a", true))).isEqualTo(new Got(Optional.of(item("a", 6)), SIZE));
        assertThat(leader.call(delete("a")))
                .isEqualTo(written(Optional.of(item("a", 6)), Optional.empty()));
        assertThat(leader.call(get("a", true))).isEqualTo(new Got(Optional.empty(), 0));
        assertThat(host.store).isEmpty();
    }

    @Test
    void imagesAreGivenOnlyWhereTheyAreAskedFor() {
        Write withoutImages =
                new Write(
                        key("a"),
                        new PartitionRequest.Change.Put(item("a", 2)),
                        Optional.empty(),
                        false,
                        false,
                        false);
        leader.call(put("a", 1));
        assertThat(leader.call(withoutImages))
                .isEqualTo(new Written(Optional.empty(), Optional.empty(), SIZE, SIZE));
        Write conditional =
                new Write(
                        key("a"),
                        withoutImages.change(),
                        Optional.of(NOT_EXISTS),
                        true,
                        true,
                        false);
        assertThat(leader.call(conditional)).isEqualTo(new ConditionFailed(Optional.empty(), SIZE));
    }

    @Test
    void anUpdateOfNothingMakesAnItemUnlessItOnlyTakesAway() {
        assertThat(leader.call(update("a", UpdateExpression.EMPTY)))
                .isEqualTo(written(Optional.empty(), Optional.of(keyItem("a"))));
        int entries = leader.log.size();
        assertThat(leader.call(update("b", remove("v"))))
                .isEqualTo(written(Optional.empty(), Optional.empty()));
        assertThat(leader.log).hasSize(entries);
    }

    @Test
    void aDeleteOfNothingNeedsNoEntry() {
        int entries = leader.log.size();
        assertThat(leader.call(delete("a"))).isEqualTo(written(Optional.empty(), Optional.empty()));
        assertThat(leader.log).hasSize(entries);
        assertThat(leader.call(deleteIf("a", EXISTS)))
                .isEqualTo(new ConditionFailed(Optional.empty(), 0));
    }

    @Test
    void aFailedConditionChangesNothing() {
        leader.call(put("a", 1));
        int entries = leader.log.size();
        assertThat(leader.call(putIf("a", 2, vIs(7))))
                .isEqualTo(new ConditionFailed(Optional.of(item("a", 1)), SIZE));
        assertThat(leader.log).hasSize(entries);
    }

    @Test
    void anUpdateThatDoesNotFitTheItemIsRefused() {
        leader.call(update("a", Requests.set("v", new AttributeValue.S("text"))));
        int entries = leader.log.size();
        assertThat(leader.call(update("a", add("v", 1))))
                .isInstanceOfSatisfying(
                        Refused.class,
                        refused -> {
                            assertThat(refused.error()).isInstanceOf(ApiError.Validation.class);
                            assertThat(refused.sizeBytes()).isEqualTo(2 + 1 + 1 + 4);
                        });
        assertThat(leader.log).hasSize(entries);
    }

    @Test
    void anUpdateMayFillAnItemAsAPutMay() {
        int freeBytes = ItemSize.MAX_ITEM_BYTES - ItemSize.of(keyItem("a")) - 1;
        AttributeValue fits = new AttributeValue.S("x".repeat(freeBytes));
        AttributeValue tooLarge = new AttributeValue.S("x".repeat(freeBytes + 1));
        assertThat(leader.call(update("a", Requests.set("s", fits)))).isInstanceOf(Written.class);
        assertThat(leader.call(update("a", Requests.set("s", tooLarge))))
                .isEqualTo(
                        new Refused(
                                new ApiError.Validation(
                                        "Item size to update has exceeded the maximum allowed size"),
                                ItemSize.of(keyItem("a")) + 1 + freeBytes));
    }

    @Test
    void anItemMayBeAsLargeAsTheLimitAndNotLarger() {
        int freeBytes = ItemSize.MAX_ITEM_BYTES - ItemSize.of(keyItem("b")) - 1;
        Write fits =
                Requests.write(
                        "b",
                        new PartitionRequest.Change.Put(Requests.itemWithText("b", freeBytes)),
                        Optional.empty());
        assertThat(leader.call(fits)).isInstanceOf(Written.class);
        int entries = leader.log.size();
        Item large = Requests.itemWithText("b", freeBytes + 1);
        Write put = Requests.write("b", new PartitionRequest.Change.Put(large), Optional.empty());
        assertThat(leader.call(put))
                .isEqualTo(
                        new Refused(
                                new ApiError.Validation(
                                        "Item size has exceeded the maximum allowed size"),
                                ItemSize.MAX_ITEM_BYTES));
        assertThat(leader.log).hasSize(entries);
    }

    @Test
    void whatIsTooLongForAnEntryIsNotProposed() {
        AttributeValue pk = new AttributeValue.S("k".repeat(CommandCodec.COMMAND_BYTES_MAX));
        Write put =
                new Write(
                        PlacementKey.of(pk),
                        new PartitionRequest.Change.Put(item("a", 1)),
                        Optional.empty(),
                        false,
                        false,
                        false);
        int entries = leader.log.size();
        assertThat(leader.call(put)).isInstanceOf(Refused.class);
        assertThat(leader.log).hasSize(entries);
    }

    @Test
    void aReadIsProjected() {
        leader.call(put("a", 1));
        Projection onlyV = new Projection(List.of(DocumentPath.of("v")));
        PartitionRequest.Get get = new PartitionRequest.Get(key("a"), true, Optional.of(onlyV));
        assertThat(leader.call(get))
                .isInstanceOfSatisfying(
                        Got.class,
                        got -> {
                            assertThat(got.item().orElseThrow().attributes()).containsOnlyKeys("v");
                            assertThat(got.sizeBytes()).isEqualTo(SIZE);
                        });
    }
}
