package dev.stator.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoriesTest {
    /** Debian's packages have links that lead into this machine's /etc, or nowhere. */
    @Test
    void nothingOfAnEarlierRunStaysAndNoLinkIsFollowed(@TempDir Path root) throws IOException {
        Path outside = Files.createDirectory(root.resolve("etc"));
        Path kept = Files.writeString(outside.resolve("file"), "kept");
        Path cache = root.resolve("cache");
        Path legal = Files.createDirectories(cache.resolve("runtime/legal"));
        assertThat(Files.createFile(legal.resolve("LICENSE")).toFile().setReadOnly()).isTrue();
        Files.createSymbolicLink(legal.resolve("outside"), outside);
        Files.createSymbolicLink(legal.resolve("dangling"), root.resolve("absent"));

        Directories.recreate(cache);

        assertThat(cache).isEmptyDirectory();
        assertThat(kept).hasContent("kept");
    }
}
