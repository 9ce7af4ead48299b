package dev.stator.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnpackedVersionsTest {
    @TempDir private Path directory;

    private void unpacked(String name, Duration age) throws IOException {
        Path library = Files.createDirectories(directory.resolve(name).resolve("lib"));
        Files.writeString(library.resolve("program"), name);
        Files.setLastModifiedTime(directory.resolve(name), FileTime.from(Instant.now().minus(age)));
    }

    private Set<String> versions() throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(Files::isDirectory)
                    .map(version -> version.getFileName().toString())
                    .collect(Collectors.toSet());
        }
    }

    @Test
    void theTwoThatWereUsedLastStay() throws IOException {
        unpacked("oldest", Duration.ofDays(9));
        unpacked("older", Duration.ofDays(8));
        unpacked("unfinished-by-a-killed-process", Duration.ofDays(7));
        unpacked("unfinished-yet", Duration.ZERO);
        unpacked("last", Duration.ofDays(6));
        unpacked("new", Duration.ofDays(10));
        UnpackedVersions all = new UnpackedVersions(directory);
        all.use("new");

        all.deleteOld();

        assertEquals(Set.of("new", "last", "unfinished-yet"), versions());
    }

    @Test
    void whatIsInUseStays() throws IOException {
        UnpackedVersions all = new UnpackedVersions(directory);
        unpacked("in-use", Duration.ofDays(9));
        all.use("in-use");
        Files.setLastModifiedTime(
                directory.resolve("in-use.lock"),
                FileTime.from(Instant.now().minusSeconds(900_000)));
        unpacked("a", Duration.ofDays(3));
        unpacked("b", Duration.ofDays(2));
        unpacked("c", Duration.ofDays(1));

        all.deleteOld();

        assertEquals(Set.of("in-use", "b", "c"), versions());
    }
}
