package dev.stator.benchmarks.peers;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class TestServerTest {
    private static final List<String> STATOR =
            List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-Xmx512m",
                    "-cp",
                    System.getProperty("java.class.path"),
                    "dev.stator.server.cli.Main",
                    "start",
                    "--in-memory");

    /** Stator also stands in for a peer, which gets its tables by the API. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTestFailsUnlessItsTablesAreNew(boolean isStator, @TempDir Path directory)
            throws Exception {
        MemberProcesses members = new MemberProcesses(directory);
        try (TestServer server = new TestServer(isStator, members)) {
            server.start(STATOR, /* isSeeded= */ true);
            server.create();
            server.runTest();
            assertThatThrownBy(server::runTest).hasMessageContaining("finds 21 items, not 20");
            server.drop();
            server.create();
            server.runTest();
        } finally {
            members.stop(Duration.ZERO);
        }
    }
}
