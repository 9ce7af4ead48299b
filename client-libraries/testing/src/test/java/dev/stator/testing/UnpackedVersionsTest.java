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

    private static String version(int number) {
        return "0.1.0-%016x-linux-x64".formatted(number);
    }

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
        unpacked("0.1.0-SNAPSHOT-0123456789abcdef", Duration.ofDays(9));
        unpacked(version(2), Duration.ofDays(8));
        unpacked(version(3), Duration.ofDays(6));
        unpacked(version(4), Duration.ofDays(10));
        UnpackedVersions all = new UnpackedVersions(directory);
        all.use(version(4));

        all.deleteOld();

        assertEquals(Set.of(version(4), version(3)), versions());
    }

    @Test
    void whatAKilledProcessLeftIsDeleted() throws IOException {
        unpacked("unfinished123", Duration.ofDays(7));
        unpacked("unfinished" + version(1), Duration.ofDays(7));
        unpacked("unfinished456", Duration.ZERO);

        new UnpackedVersions(directory).deleteAbandoned();

        assertEquals(Set.of("unfinished456"), versions());
    }

    @Test
    void otherDirectoriesStay() throws IOException {
        unpacked("photos", Duration.ofDays(9));
        unpacked("unfinished novel", Duration.ofDays(9));
        unpacked(version(1), Duration.ofDays(2));
        unpacked(version(2), Duration.ofDays(1));
        UnpackedVersions all = new UnpackedVersions(directory);

        all.deleteAbandoned();
        all.deleteOld();

        assertEquals(Set.of("photos", "unfinished novel", version(1), version(2)), versions());
    }

    @Test
    void whatIsInUseStays() throws IOException {
        UnpackedVersions all = new UnpackedVersions(directory);
        unpacked(version(1), Duration.ofDays(9));
        all.use(version(1));
        Files.setLastModifiedTime(
                directory.resolve(version(1) + ".lock"),
                FileTime.from(Instant.now().minusSeconds(900_000)));
        unpacked(version(2), Duration.ofDays(3));
        unpacked(version(3), Duration.ofDays(2));
        unpacked(version(4), Duration.ofDays(1));

        all.deleteOld();

        assertEquals(Set.of(version(1), version(3), version(4)), versions());
    }
}
