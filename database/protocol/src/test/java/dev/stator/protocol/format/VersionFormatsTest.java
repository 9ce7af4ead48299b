package dev.stator.protocol.format;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableSchema;
import dev.stator.protocol.items.Version;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The bytes of versions and tombstones, which every later release must read. */
class VersionFormatsTest {
    private static final Version DELETE = new Version(0x0102, "eu", true);
    private static final PlacementKey KEY = PlacementKey.atHash(7);

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    private static void assertBytes(Command command, String hex) {
        assertThat(hex(CommandCodec.encode(command))).isEqualTo(hex);
        assertThat(CommandCodec.decode(HexFormat.of().parseHex(hex))).isEqualTo(command);
    }

    @Test
    void anItemHasTheSecondFormatOnlyWhereItsVersionDiffers() {
        Item item = Item.of(Map.of("a", new AttributeValue.S("b")));
        StoredItem local = StoredItem.of(item, 9, 2);
        Version theirs = new Version(0x0102, "eu", false);
        StoredItem read = StoredItem.parse(local.with(theirs, "us").bytes());

        assertThat(local.with(new Version(9, "us", false), "us")).isSameAs(local);
        assertThat(hex(read.bytes()))
                .startsWith(
                        "02"
                                + "0000000000000009"
                                + "02"
                                + "000000000000010202657500"
                                + "010161010162");
        assertThat(read.version("us")).isEqualTo(theirs);
        assertThat(read.item()).isEqualTo(item);
        assertThat(read.timestampMicros()).isEqualTo(9);
    }

    @Test
    void aTombstoneHasItsKeyAndRow() {
        byte[] row = new Tombstone(DELETE, 3).toRow();

        assertThat(hex(StoreKey.of(StoreKey.tombstones(5), KEY)))
                .isEqualTo("4100000000000005" + "0000000000000007");
        assertThat(hex(SealedRow.open(row))).isEqualTo("000000000000010202657501" + "03");
        assertThat(Tombstone.parse(row)).isEqualTo(new Tombstone(DELETE, 3));
    }

    @Test
    void commandsHaveTheirBytes() {
        var stamped =
                new Command.TrackedChange(
                        EncodedCommand.of(new byte[] {1, 1, 0}),
                        Optional.empty(),
                        Command.ExpiryMove.NONE,
                        Optional.of(new Command.VersionStamp(DELETE, 3, true)));
        var schema = TableSchema.of(KeySchema.of(new KeyAttribute("pk", ScalarType.S)));
        var metadata =
                new TableMetadata(
                        4, TableDefinition.of(schema), new LinkedHashMap<>(), Optional.empty());
        String ofMetadata =
                hex(CommandCodec.encode(new Command.TableDefined(metadata))).substring(4);

        assertBytes(stamped, "0111" + "03010100" + "000000" + "000000000000010202657501" + "0301");
        assertBytes(
                new Command.TombstonePurged(KEY, 9),
                "0112" + "080000000000000007" + "0000000000000009");
        assertBytes(new Command.TableDefined(metadata, true), "0113" + "00" + ofMetadata);
    }
}
