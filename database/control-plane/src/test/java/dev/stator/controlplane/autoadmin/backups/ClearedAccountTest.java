package dev.stator.controlplane.autoadmin.backups;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.archive.Backup;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Clears an account whose table and backups resist an ordinary deletion. */
class ClearedAccountTest extends BackupFixture {
    /** Returns whether the account is empty. */
    private boolean step(String account) {
        AdminResponse answer = world.ask(new AdminRequest.ClearAccount(account));
        world.run(50);
        return answer.equals(new AdminResponse.AccountCleared(Optional.empty(), false));
    }

    private void clear() {
        int steps = 0;
        while (!step(ACCOUNT)) {
            assertThat(++steps).isLessThan(400);
        }
        assertThat(world.store.table(ACCOUNT, SOURCE)).isEmpty();
        assertThat(systemBackups()).isEmpty();
        world.run(15_000);
        assertThat(pins()).isEmpty();
        world.checkSettled();
    }

    @Test
    void aTableWithRecoveryLeavesNoBackup() {
        world.ask(new AdminRequest.ChangeRecovery(ACCOUNT, SOURCE, 1));
        Backup backup = complete(create());

        clear();

        assertThat(ask(new AdminRequest.DescribeBackup(backup.key()))).isEmpty();
    }

    @Test
    void aBackupThatIsBeingCreatedDoesNotHoldTheTable() {
        create();
        clear();
    }

    @Test
    void theNextLeaderGoesOn() {
        complete(create());
        assertThat(step(ACCOUNT)).isFalse();
        changeLeader();
        clear();
    }

    @Test
    void anAccountWhoseNumberIsAPrefixClearsNothing() {
        Backup backup = complete(create());

        assertThat(step(ACCOUNT.substring(0, 6))).isTrue();

        assertThat(world.store.table(ACCOUNT, SOURCE)).isPresent();
        assertThat(now(backup).isAvailable()).isTrue();
    }
}
