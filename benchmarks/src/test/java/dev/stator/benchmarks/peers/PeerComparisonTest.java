package dev.stator.benchmarks.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.Operation;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.load.ValueText;
import dev.stator.tools.load.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The course of a comparison, with systems that answer at fixed rates and have an idle process. */
@Tag("slow")
class PeerComparisonTest {
    private static final Map<SystemKind, Integer> RATES =
            Map.of(SystemKind.STATOR, 600, SystemKind.ETCD, 200, SystemKind.MONGODB, 300);

    @TempDir private Path directory;

    private final List<SystemKind> loaded = new ArrayList<>();
    private final List<SystemKind> turns = new ArrayList<>();
    private final List<MemberProcesses> clusters = new ArrayList<>();
    private Duration loadLimit = Duration.ofMinutes(1);

    private List<Long> keys = List.of(100L);
    private List<Workload> workloads = List.of(Workload.WRITE);

    private record Outcome(String report, boolean isValid) {}

    private interface Load {
        void of(SystemKind kind) throws InterruptedException, BenchException;
    }

    private final class Fixed implements Database {
        private final SystemKind kind;
        private final MemberProcesses members;
        private final Load load;
        private long items;

        Fixed(SystemKind kind, MemberProcesses members, Load load) {
            this.kind = kind;
            this.members = members;
            this.load = load;
        }

        @Override
        public void start() throws IOException {
            clusters.add(members);
            members.start(List.of("cat"), Map.of());
        }

        @Override
        public String description() {
            return "fixed";
        }

        @Override
        public void load(long from, long to) throws InterruptedException, BenchException {
            load.of(kind);
            loaded.add(kind);
            assertThat(from).isEqualTo(items);
            items = to;
        }

        @Override
        public RequestStats run(Workload workload, long keys, long nanos) {
            assertThat(items).as("items, unless they are of an earlier run").isIn(0L, keys);
            if (nanos == Duration.ofSeconds(1).toNanos()) {
                turns.add(kind);
            }
            RequestStats stats = new RequestStats();
            for (int i = 0; i < RATES.getOrDefault(kind, 0); i++) {
                stats.success(Operation.PUT, 1_000_000);
            }
            stats.elapsed(nanos);
            return stats;
        }

        @Override
        public void close() {}
    }

    private Outcome run(Optional<Path> kept, Load load, SystemKind... kinds) throws Exception {
        PeersPlan plan =
                new PeersPlan(
                        List.of(kinds),
                        keys,
                        workloads,
                        new PeersPlan.Timing(
                                Duration.ZERO, Duration.ofSeconds(1), 2, loadLimit, Duration.ZERO));
        PeersPlan.Size size = new PeersPlan.Size(keys.getLast(), 900, ValueText.WORDS, 4, 256);
        StringJoiner report = new StringJoiner("\n");
        try (Workspace workspace = new Workspace(kept)) {
            boolean isValid =
                    new PeerComparison(plan, size, workspace, _ -> {}, report::add)
                            .run((kind, members, _) -> new Fixed(kind, members, load));
            return new Outcome(report.toString(), isValid);
        }
    }

    @Test
    void systemsTakeTurnsAndNothingStays() throws Exception {
        Outcome outcome =
                run(
                        Optional.empty(),
                        _ -> {},
                        SystemKind.STATOR,
                        SystemKind.ETCD,
                        SystemKind.MONGODB);
        assertThat(turns)
                .containsExactly(
                        SystemKind.STATOR,
                        SystemKind.ETCD,
                        SystemKind.MONGODB,
                        SystemKind.MONGODB,
                        SystemKind.ETCD,
                        SystemKind.STATOR);
        assertThat(outcome.report())
                .contains(
                        "| write | etcd | 200 |",
                        "| 3.00 (3.00 to 3.00) |",
                        "| 2.00 (2.00 to 2.00) |");
        assertThat(outcome.isValid()).isTrue();
        assertThat(clusters).hasSize(3).allMatch(members -> members.exitReport().isPresent());
        assertThat(clusters.getFirst().directory().getParent()).doesNotExist();
    }

    @Test
    void aPeerThatRefusesItemsIsNotedAndOnlyItIsLoadedAgain() throws Exception {
        Load refusing =
                kind -> {
                    if (kind == SystemKind.ETCD) {
                        throw new BenchException("database space exceeded");
                    }
                };
        Files.writeString(directory.resolve("notes.txt"), "of the user");
        Outcome outcome =
                run(
                        Optional.of(directory),
                        refusing,
                        SystemKind.STATOR,
                        SystemKind.ETCD,
                        SystemKind.MONGODB);
        assertThat(outcome.report())
                .contains("etcd is left out", "space exceeded", "| write | mongodb")
                .doesNotContain("| write | etcd");
        assertThat(outcome.isValid()).isTrue();

        loaded.clear();
        outcome =
                run(
                        Optional.of(directory),
                        _ -> {},
                        SystemKind.STATOR,
                        SystemKind.ETCD,
                        SystemKind.MONGODB);
        assertThat(loaded).containsExactly(SystemKind.ETCD);
        assertThat(outcome.report()).contains("stator: loaded in an earlier run", "| write | etcd");
        assertThat(clusters.get(3).clientPort(0)).isEqualTo(clusters.getFirst().clientPort(0));
        assertThat(directory.resolve("notes.txt")).exists();
    }

    @Test
    void theSmallTableIsMeasuredBeforeTheLargeOneIsLoadedInTurns() throws Exception {
        keys = List.of(100L, 60_100L);
        workloads = List.of(Workload.WRITE, Workload.QUERY);
        Outcome outcome = run(Optional.of(directory), _ -> {}, SystemKind.STATOR, SystemKind.ETCD);
        assertThat(clusters).hasSize(2);
        assertThat(loaded.subList(2, loaded.size()))
                .hasSize(12)
                .startsWith(SystemKind.STATOR, SystemKind.ETCD, SystemKind.ETCD, SystemKind.STATOR)
                .endsWith(SystemKind.ETCD, SystemKind.STATOR);
        assertThat(outcome.report())
                .containsSubsequence(
                        "## 100 items", "| write | etcd", "| 60,000 items | etcd", "| write | etcd")
                .doesNotContain("| query | etcd");

        outcome = run(Optional.of(directory), _ -> {}, SystemKind.STATOR, SystemKind.ETCD);
        assertThat(outcome.report()).containsOnlyOnce("| write | etcd");
    }

    @Test
    void aWorkloadThatNoSystemRunsIsNoted() throws Exception {
        workloads = List.of(Workload.QUERY);

        assertThat(run(Optional.empty(), _ -> {}, SystemKind.ETCD).report())
                .contains("| query | none of the systems");
    }

    @Test
    void aLoadOfStatorPastTheLimitFailsTheRun() throws Exception {
        loadLimit = Duration.ofMillis(50);
        Outcome outcome =
                run(Optional.empty(), _ -> new CountDownLatch(1).await(), SystemKind.STATOR);
        assertThat(outcome.report()).contains("stator is left out", "the limit of");
        assertThat(outcome.isValid()).isFalse();
    }

    @Test
    void aMemberThatEndsVoidsTheFigures() throws Exception {
        Outcome outcome =
                run(Optional.empty(), _ -> clusters.getLast().stop(Duration.ZERO), SystemKind.ETCD);
        assertThat(outcome.report()).contains("the figures of etcd do not hold");
        assertThat(outcome.isValid()).isFalse();
    }
}
