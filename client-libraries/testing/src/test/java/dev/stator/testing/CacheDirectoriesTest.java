package dev.stator.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CacheDirectoriesTest {
    @TempDir private Path temporary;

    @Test
    void onlyItsUserMayEnterTheTemporaryCache() throws IOException {
        Path cache = CacheDirectories.privateIn(temporary);
        assertThat(temporary.toFile().list()).containsExactly(cache.getFileName().toString());
        Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString("rwxrwxrwx"));

        assertThat(CacheDirectories.privateIn(temporary)).isEqualTo(cache);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(cache)))
                .isEqualTo("rwx------");
    }

    @Test
    void refusesALink() throws IOException {
        Path cache = CacheDirectories.privateIn(temporary);
        Files.createSymbolicLink(cache, Files.move(cache, temporary.resolve("elsewhere")));
        assertThatThrownBy(() -> CacheDirectories.privateIn(temporary))
                .hasMessageContaining("is a link");
    }

    @Test
    void refusesAnotherUsersDirectory() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root changes owners");
        Files.setAttribute(CacheDirectories.privateIn(temporary), "unix:uid", 12345);
        assertThatThrownBy(() -> CacheDirectories.privateIn(temporary))
                .hasMessageContaining("belongs to another user");
    }
}
