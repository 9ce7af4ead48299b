package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Resets accounts on a data directory. */
class ResetDirectoryTest {
    @TempDir private Path directory;

    @Test
    void withoutTheFlagsNothingIsDeletedOrKept() throws Exception {
        try (Stator stator = Stator.start(directory);
                TestAccount account = new TestAccount(stator.endpoint())) {
            new KeyedTable("kept", "id").createAndWait(account.client);
            String body = "{'Name':'a','TableName':'kept','AdvanceSeconds':1,'IndexName':'any'}";
            for (String call :
                    List.of(
                            "ResetAccount",
                            "DropAccount",
                            "RestoreState",
                            "EmptyTable",
                            "PauseIndex",
                            "SetTime")) {
                assertThat(account.send(call, body).toString()).contains("--allow-reset");
            }
            assertThat(account.send("SetFaults", "{'Faults':'all'}").toString())
                    .contains("--allow-reset");
            assertThat(account.send("InjectFault", "{'Kind':'conflict'}").toString())
                    .contains("--allow-reset");
            assertThat(account.send("GetRequests", "").toString()).contains("--request-log");
            assertThat(account.client.listTables().tableNames()).containsExactly("kept");
        }
    }

    @Test
    void aGlobalTableIsGoneInAllRegionsAlsoAfterARestart() throws Exception {
        Settings allowing = Settings.NONE.with(Setting.ALLOW_RESET, "true");
        try (Regions regions = new Regions(directory, allowing, Regions.EAST, Regions.WEST)) {
            new KeyedTable("global", "id").createAndWait(regions.in(Regions.EAST));
            regions.addReplica("global", Regions.EAST, Regions.WEST);
            try (TestAccount account = new TestAccount(regions.stator().endpoint(), "any")) {
                account.put("global", "a");
                assertThat(account.send("SaveState", "{'Name':'a'}").toString())
                        .contains("cannot hold a global table");
                account.reset();
            }

            regions.restart();

            for (String region : List.of(Regions.EAST, Regions.WEST)) {
                assertThat(regions.in(region).listTables().tableNames()).isEmpty();
                assertThat(regions.admin(region, "health", "--wait", "60")).startsWith("healthy");
            }
        }
    }
}
