package dev.stator.storageengine.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

class RocksLibraryTest {
    /** Loads the library, and ends as a killed process does: without shutdown hooks. */
    static final class Killed {
        private Killed() {}

        public static void main(String[] arguments) {
            RocksLibrary.load();
            RocksLibrary.load();
            Runtime.getRuntime().halt(RocksDB.rocksdbVersion().getMajor() > 0 ? 0 : 1);
        }
    }

    @Test
    void aProcessThatIsKilledLeavesNoCopyBehind(@TempDir Path temporary) throws Exception {
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--enable-native-access=ALL-UNNAMED",
                                "-Djava.io.tmpdir=" + temporary,
                                "-cp",
                                System.getProperty("java.class.path"),
                                Killed.class.getName())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        assertThat(temporary).isEmptyDirectory();
    }
}
