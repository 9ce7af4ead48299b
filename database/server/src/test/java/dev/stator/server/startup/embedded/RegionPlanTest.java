package dev.stator.server.startup.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.bootstrap.join.IdentityFiles;
import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RegionPlanTest {
    private final Path root;

    RegionPlanTest(@TempDir Path root) {
        this.root = root;
    }

    private EmbeddedConfig config(String regions) {
        Settings flags = Settings.NONE.with(Setting.DATA_DIR, root.toString());
        return ConfigFile.empty()
                .embedded(regions.isEmpty() ? flags : flags.with(Setting.REGIONS, regions));
    }

    private static void formCluster(Path directory) throws IOException {
        Files.createFile(
                Files.createDirectories(directory.resolve("zone-b"))
                        .resolve(IdentityFiles.CLUSTER_FILE));
    }

    @Test
    void aDirectoryThatWasUsedWithoutRegionsIsRefusedWithThem() throws IOException {
        formCluster(root);

        assertThatThrownBy(() -> RegionPlan.of(config("us-east-1,eu-west-1")))
                .hasMessageContaining("was used without --regions");
    }

    @Test
    void aDirectoryOfRegionsNeedsTheFlagButNotTheSameList() throws Exception {
        formCluster(root.resolve("region-us-east-1"));
        formCluster(root.resolve("region-eu-west-1"));

        assertThatThrownBy(() -> RegionPlan.of(config("")))
                .hasMessageContaining("start it with --regions eu-west-1,us-east-1");
        EmbeddedConfig other = config("ap-south-1,us-east-1");
        assertThat(RegionPlan.of(other).getLast().directory())
                .contains(root.resolve("region-us-east-1"));
        assertThat(RegionPlan.warningsOf(other)).singleElement().asString().contains("eu-west-1");
    }
}
