package dev.stator.protocol.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.Command.Change;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.partitions.FeedPosition;
import dev.stator.protocol.store.StoreValue;
import dev.stator.replication.GroupId;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CommandCodecTest {
    private static final PlacementKey KEY =
            new PlacementKey(Bytes.wrap(new byte[] {(byte) 0xCA, (byte) 0xFE}));
    private static final PlacementKey OTHER_KEY =
            new PlacementKey(Bytes.wrap(new byte[] {(byte) 0xCA, (byte) 0xFF}));

    /** What version 1 wrote. If this test fails, logs can no longer be read. */
    private static final String GOLDEN =
            "01"
                    + "01"
                    + "02"
                    + ("01" + "02cafe" + "0000001d" + StoredItemTest.GOLDEN)
                    + ("02" + "02caff" + "0000000000000007");

    private static Command.Changes command() {
        return new Command.Changes(
                List.of(
                        new Change.Put(KEY, StoredItemTest.stored()),
                        new Change.Delete(OTHER_KEY, 7)));
    }

    @Test
    void hasTheFormThatItHadInVersion1() {
        assertThat(HexFormat.of().formatHex(CommandCodec.encode(command()))).isEqualTo(GOLDEN);
        Command.Changes read =
                (Command.Changes) CommandCodec.decode(HexFormat.of().parseHex(GOLDEN));
        assertThat(read.changes()).hasSize(2);
        Change.Put put = (Change.Put) read.changes().getFirst();
        assertThat(put.key()).isEqualTo(KEY);
        assertThat(put.item().item()).isEqualTo(StoredItemTest.ITEM);
        assertThat(put.item().bytes()).isEqualTo(StoredItemTest.stored().bytes());
        assertThat(read.changes().getLast()).isEqualTo(new Change.Delete(OTHER_KEY, 7));
    }

    @Test
    void changesOfCollectionsHaveTheFormThatTheyHadFromTheStart() {
        Command.RecordedChanges changes =
                new Command.RecordedChanges(
                        command().changes(), List.of(Optional.empty(), Optional.of(Item.EMPTY)));
        Command.CollectionChanges command =
                new Command.CollectionChanges(
                        changes,
                        true,
                        List.of(
                                new Command.CollectionEffect(300, 0b101),
                                new Command.CollectionEffect(0, 0)));
        String golden =
                ("01" + "06" + "01" + "02")
                        + ("00" + "01" + "02cafe" + "0000001d" + StoredItemTest.GOLDEN)
                        + ("ac02" + "05")
                        + ("01" + "00" + "02" + "02caff" + "0000000000000007")
                        + ("00" + "00");
        assertThat(HexFormat.of().formatHex(CommandCodec.encode(command))).isEqualTo(golden);
        Command.CollectionChanges read =
                (Command.CollectionChanges) CommandCodec.decode(HexFormat.of().parseHex(golden));
        assertThat(read.effects()).isEqualTo(command.effects());
        assertThat(read.recorded()).isTrue();
        assertThat(read.changes().before()).isEqualTo(changes.before());
        assertThat(read.changes().changes()).hasSize(2);
        for (int length = 0; length < golden.length() / 2; length++) {
            byte[] cut = Arrays.copyOf(CommandCodec.encode(command), length);
            assertThatThrownBy(() -> CommandCodec.decode(cut))
                    .as("%s bytes", length)
                    .isInstanceOf(MalformedEncodingException.class);
        }
    }

    @Test
    void whatTransactionsDoHasTheFormThatItHadFromTheStart() {
        TransactionId id = new TransactionId(1, 2);
        String ids = "0000000000000001" + "0000000000000002";
        assertForm(
                new Command.Prepared(
                        OTHER_KEY,
                        new TransactionIntent(id, "id/1", 7),
                        Optional.of(new Change.Delete(OTHER_KEY, 7))),
                ("01" + "07" + "02caff" + ids + "04" + "69642f31" + "0000000000000007")
                        + ("01" + "02" + "02caff" + "0000000000000007"));
        assertForm(
                new Command.Prepared(KEY, new TransactionIntent(id, "", 7), Optional.empty()),
                "01" + "07" + "02cafe" + ids + "00" + "0000000000000007" + "00");
        assertForm(
                new Command.TransactionFinished(
                        KEY, id, Optional.of(EncodedCommand.of(new byte[] {1, 1, 0})), 0),
                "01" + "08" + "02cafe" + ids + "01" + "03" + "010100" + "00");
        assertForm(
                new Command.TransactionFinished(KEY, id, Optional.empty(), 7),
                "01" + "08" + "02cafe" + ids + "00" + "07");
    }

    @Test
    void timesAtWhichItemsExpireWaitForSpaceOnTheDisk() {
        Command.Expiry expiry = new Command.Expiry(7, KEY);
        Command search = new Command.ExpiriesChanged(List.of(expiry), List.of(), Optional.empty());
        assertThat(CommandCodec.needsFreeSpace(CommandCodec.encode(search))).isTrue();
        assertThat(CommandCodec.needsFreeSpace(CommandCodec.encode(command()))).isTrue();
        Command truncation = new Command.RecordsTruncated(1, 1);
        assertThat(CommandCodec.needsFreeSpace(CommandCodec.encode(truncation))).isFalse();
    }

    @Test
    void theEndOfRowsAndARepairKeepTheirForms() {
        assertForm(new Command.RecordsInLog(), "010e");
        FeedPosition repair = FeedPosition.ofRepair(7, KeyRange.ALL);
        assertForm(
                new Command.IndexChanges(new GroupId(3), repair, List.of()), "010503070002000000");
    }

    private static void assertForm(Command command, String golden) {
        assertThat(HexFormat.of().formatHex(CommandCodec.encode(command))).isEqualTo(golden);
        assertThat(CommandCodec.decode(HexFormat.of().parseHex(golden))).isEqualTo(command);
        for (int length = 0; length < golden.length() / 2; length++) {
            byte[] cut = Arrays.copyOf(CommandCodec.encode(command), length);
            assertThatThrownBy(() -> CommandCodec.decode(cut))
                    .as("%s bytes", length)
                    .isInstanceOf(MalformedEncodingException.class);
        }
    }

    @Test
    void aCommandOfOneChangeAndOneOfNoneAreRead() {
        Command delete = new Command.Changes(List.of(new Change.Delete(KEY, -1)));
        assertThat(CommandCodec.decode(CommandCodec.encode(delete))).isEqualTo(delete);
        Command nothing = new Command.Changes(List.of());
        assertThat(CommandCodec.decode(CommandCodec.encode(nothing))).isEqualTo(nothing);
    }

    @Test
    void whatIsCutOffOrTooLongIsRefused() {
        byte[] bytes = CommandCodec.encode(command());
        for (int length = 0; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            assertThatThrownBy(() -> CommandCodec.decode(cut))
                    .as("%s bytes", length)
                    .isInstanceOf(MalformedEncodingException.class);
        }
        assertThatThrownBy(() -> CommandCodec.decode(Arrays.copyOf(bytes, bytes.length + 1)))
                .isInstanceOf(MalformedEncodingException.class);
    }

    @Test
    void unknownVersionsKindsAndTypesAreNamed() {
        assertRefused(0, 2, "unknown version of a command: 2");
        assertRefused(1, 99, "unknown kind of command: 99");
        assertRefused(3, 3, "unknown type of change: 3");
    }

    private static void assertRefused(int index, int value, String message) {
        byte[] bytes = CommandCodec.encode(command());
        bytes[index] = (byte) value;
        assertThatThrownBy(() -> CommandCodec.decode(bytes))
                .isInstanceOf(MalformedEncodingException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aDamagedItemInACommandIsRefused() {
        byte[] bytes = CommandCodec.encode(command());
        bytes[20] ^= 1;
        assertThatThrownBy(() -> CommandCodec.decode(bytes))
                .isInstanceOf(MalformedEncodingException.class)
                .hasMessageContaining("checksum");
    }

    @Test
    void hostileLengthsAllocateNothing() {
        byte[] manyChanges = HexFormat.of().parseHex("0101ffffffff07");
        byte[] longKey = HexFormat.of().parseHex("01010102ffffffff07" + "00".repeat(10));
        byte[] longItem = HexFormat.of().parseHex("0101010100" + "7fffffff" + "00".repeat(10));
        byte[] negativeItem = HexFormat.of().parseHex("0101010100" + "ffffffff" + "00".repeat(10));
        for (byte[] hostile : List.of(manyChanges, longKey, longItem, negativeItem)) {
            assertThatThrownBy(() -> CommandCodec.decode(hostile))
                    .isInstanceOf(MalformedEncodingException.class);
        }
    }

    @Test
    void theItemThatEncodesWorstFitsACommand() {
        AttributeValue emptyMember = new AttributeValue.StringSet(new LinkedHashSet<>(List.of("")));
        int elements = ItemSize.MAX_ITEM_BYTES - 4;
        AttributeValue list = new AttributeValue.L(Collections.nCopies(elements, emptyMember));
        Item item = Item.of(Map.of("l", list));
        assertThat(ItemSize.of(item)).isEqualTo(ItemSize.MAX_ITEM_BYTES);
        StoredItem stored = StoredItem.of(item, 1, ItemSize.of(item));
        byte[] command =
                CommandCodec.encode(new Command.Changes(List.of(new Change.Put(KEY, stored))));
        assertThat(command.length)
                .isBetween(2 * ItemSize.MAX_ITEM_BYTES, CommandCodec.COMMAND_BYTES_MAX);
    }

    @Test
    void theImageOfALoneChangeStaysInTheCommand() {
        byte[] command = CommandCodec.encode(new Command.Changes(List.of(put("x".repeat(500)))));
        StoreValue image = imagesIn(command).getFirst();
        assertThat(image.array()).isSameAs(command);
        assertThat(StoredItem.parse(image.toArray()).item())
                .isEqualTo(StoredItem.parse(image).item());
    }

    /** What a transaction writes, and an item that expires, are in a command within a command. */
    @Test
    void theImageInACommandWithinAnotherStaysInTheWhole() {
        EncodedCommand change =
                EncodedCommand.of(
                        CommandCodec.encode(new Command.Changes(List.of(put("x".repeat(500))))));
        Command tracked =
                new Command.TrackedChange(change, Optional.empty(), new Command.ExpiryMove(0, 7));
        byte[] entry = CommandCodec.encode(tracked);
        EncodedCommand within = ((Command.TrackedChange) CommandCodec.decode(entry)).change();
        assertThat(within).isEqualTo(change);
        Command.Changes changes = (Command.Changes) CommandCodec.decode(within);
        Change.Put made = (Change.Put) changes.changes().getFirst();
        assertThat(made.item().value().array()).isSameAs(entry);
    }

    @Test
    void imagesAmongOthersDoNotKeepTheCommand() {
        Change change = put("x".repeat(500));
        byte[] command = CommandCodec.encode(new Command.Changes(List.of(change, change)));
        for (StoreValue image : imagesIn(command)) {
            assertThat(image.array()).hasSize(image.length());
        }
    }

    private static Change put(String text) {
        Item item = Item.of(Map.of("text", new AttributeValue.S(text)));
        return new Change.Put(KEY, StoredItem.of(item, 1, ItemSize.of(item)));
    }

    private static List<StoreValue> imagesIn(byte[] command) {
        Command.Changes changes = (Command.Changes) CommandCodec.decode(command);
        return changes.changes().stream()
                .map(change -> ((Change.Put) change).item().value())
                .toList();
    }
}
