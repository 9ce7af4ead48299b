package dev.stator.benchmarks.peers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class PeersCommandTest {
    @TempDir private Path directory;

    private static String refusal(int code, Map<String, String> environment, String... arguments) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(text, true, UTF_8);
        assertThat(new PeersCommand(stream, stream, environment).execute(List.of(arguments)))
                .isEqualTo(code);
        return text.toString(UTF_8);
    }

    @Test
    void wrongFlagsAreExplained() {
        assertThat(refusal(2, Map.of(), "--systems=redis")).contains("not 'redis'");
        assertThat(refusal(2, Map.of(), "--keys=3000,0")).contains("--keys takes a number from 1");
        assertThat(refusal(2, Map.of(), "--workload=scan")).contains("no workload 'scan'");
        assertThat(refusal(2, Map.of(), "--systems=baseline")).contains("need each other");
        assertThat(refusal(2, Map.of(), "--values=zeros")).contains("words or random");
        assertThat(refusal(2, Map.of(), "--warm-up=soon")).contains("not 'soon'");
    }

    @Test
    void aMissingProgramIsNamedWithTheWaysToGetIt() {
        String empty = directory.toString();
        assertThat(refusal(1, Map.of("BENCH_ROOT", empty, "PATH", empty), "--systems=mongodb"))
                .contains("nor is micromamba", "set MONGOD");
        assertThat(refusal(1, Map.of("BENCH_ROOT", empty, "ETCD", empty), "--systems=etcd"))
                .contains("ETCD names " + empty);
    }

    @Test
    void statorIsComparedWithTheOthersAndTheSmallTableComesFirst() {
        PeersOptions options = new PeersOptions();
        new CommandLine(options.spec()).parseArgs("--systems=mongodb,stator", "--keys=500,20");
        assertThat(options.plan().kinds()).containsExactly(SystemKind.STATOR, SystemKind.MONGODB);
        assertThat(options.plan().keys()).containsExactly(20L, 500L);
    }
}
