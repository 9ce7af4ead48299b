package dev.stator.controlplane.autoadmin.tables;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.NODE_C;
import static dev.stator.protocol.tables.SampleTables.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.model.table.Encryption;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest.CreateTable;
import dev.stator.protocol.admin.AdminRequest.DeleteTable;
import dev.stator.protocol.admin.AdminRequest.UpdateTable;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.tables.TableChange;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Another key takes the place of the present one while the table is ACTIVE. */
class EncryptionChangeTest {
    private static final String TABLE = "orders";
    private static final int LONG_ENOUGH_MILLIS = 5_000;

    private final SmallWorld world = new SmallWorld(1);

    private Encryption encryption() {
        TableDescriptor table = world.store.table(ACCOUNT, TABLE).orElseThrow().table();
        assertThat(table.status()).isEqualTo(TableStatus.ACTIVE);
        return table.settings().storage().encryption();
    }

    @Test
    void aNewLeaderCompletesTheChangeAndTheOperatorIsNotifiedOnce() {
        world.lead(NODE_A);
        world.run(500);
        world.ask(new CreateTable(wanted(TABLE)));
        world.run(LONG_ENOUGH_MILLIS);
        assertThat(world.namedKeys).isEmpty();

        world.crash(NODE_C); // So the change takes a while.
        world.begin(
                new UpdateTable(
                        ACCOUNT, TABLE, new TableChange.EncryptionKey(Optional.of("key"), true)));
        assertThat(encryption()).isEqualTo(Encryption.NONE.changingTo("key"));
        assertThat(world.ask(new DeleteTable(ACCOUNT, TABLE)))
                .isInstanceOf(AdminResponse.Failed.class);
        assertThat(world.namedKeys).hasSize(1);

        world.restart(NODE_C);
        world.lead(NODE_B);
        world.run(LONG_ENOUGH_MILLIS);
        assertThat(encryption()).isEqualTo(Encryption.with("key"));
        assertThat(world.namedKeys).as("once by each that led").hasSize(2);
        world.checkSettled();
    }
}
