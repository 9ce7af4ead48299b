package dev.stator.benchmarks.peers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.Operation;
import dev.stator.tools.load.Tally;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The course of a comparison, with systems that answer at fixed rates and have an idle process. */
class ContestTest {
    private static final Map<Kind, Integer> RATES =
            Map.of(Kind.STATOR, 600, Kind.ETCD, 200, Kind.MONGODB, 300);

    @TempDir private Path directory;

    private final List<Kind> loaded = new ArrayList<>();
    private final List<Kind> turns = new ArrayList<>();
    private final List<Members> clusters = new ArrayList<>();
    private Duration loadLimit = Duration.ofMinutes(1);

    private List<Long> keys = List.of(100L);
    private List<Workload> workloads = List.of(Workload.WRITE);

    private record Outcome(String report, boolean isSound) {}

    private interface Load {
        void of(Kind kind) throws InterruptedException, BenchException;
    }

    private final class Fixed implements Database {
        private final Kind kind;
        private final Members members;
        private final Load load;
        private long items;

        Fixed(Kind kind, Members members, Load load) {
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
        public Tally run(Workload workload, long keys, long nanos) {
            assertThat(items).as("items, unless they are of an earlier run").isIn(0L, keys);
            if (nanos == Duration.ofSeconds(1).toNanos()) {
                turns.add(kind);
            }
            Tally tally = new Tally();
            for (int i = 0; i < RATES.getOrDefault(kind, 0); i++) {
                tally.success(Operation.PUT, 1_000_000);
            }
            tally.elapsed(nanos);
            return tally;
        }

        @Override
        public void close() {}
    }

    private Outcome run(Optional<Path> kept, Load load, Kind... kinds) throws Exception {
        Plan plan =
                new Plan(
                        List.of(kinds),
                        keys,
                        workloads,
                        new Plan.Timing(
                                Duration.ZERO, Duration.ofSeconds(1), 2, loadLimit, Duration.ZERO));
        Plan.Size size = new Plan.Size(keys.getLast(), 900, ValueText.WORDS, 4, 256);
        StringJoiner report = new StringJoiner("\n");
        try (Workspace workspace = new Workspace(kept)) {
            boolean isSound =
                    new Contest(plan, size, workspace, _ -> {}, report::add)
                            .run((kind, members, _) -> new Fixed(kind, members, load));
            return new Outcome(report.toString(), isSound);
        }
    }

    @Test
    void systemsTakeTurnsAndNothingStays() throws Exception {
        Outcome outcome = run(Optional.empty(), _ -> {}, Kind.STATOR, Kind.ETCD, Kind.MONGODB);
        assertThat(turns)
                .containsExactly(
                        Kind.STATOR, Kind.ETCD, Kind.MONGODB, Kind.MONGODB, Kind.ETCD, Kind.STATOR);
        assertThat(outcome.report())
                .contains(
                        "| write | etcd | 200 |",
                        "| 3.00 (3.00 to 3.00) |",
                        "| 2.00 (2.00 to 2.00) |");
        assertThat(outcome.isSound()).isTrue();
        assertThat(clusters).hasSize(3).allMatch(members -> members.death().isPresent());
        assertThat(clusters.getFirst().directory().getParent()).doesNotExist();
    }

    @Test
    void aPeerThatRefusesItemsIsNotedAndOnlyItIsLoadedAgain() throws Exception {
        Load refusing =
                kind -> {
                    if (kind == Kind.ETCD) {
                        throw new BenchException("database space exceeded");
                    }
                };
        Files.writeString(directory.resolve("notes.txt"), "of the user");
        Outcome outcome =
                run(Optional.of(directory), refusing, Kind.STATOR, Kind.ETCD, Kind.MONGODB);
        assertThat(outcome.report())
                .contains("etcd is left out", "space exceeded", "| write | mongodb")
                .doesNotContain("| write | etcd");
        assertThat(outcome.isSound()).isTrue();

        loaded.clear();
        outcome = run(Optional.of(directory), _ -> {}, Kind.STATOR, Kind.ETCD, Kind.MONGODB);
        assertThat(loaded).containsExactly(Kind.ETCD);
        assertThat(outcome.report()).contains("stator: loaded in an earlier run", "| write | etcd");
        assertThat(clusters.get(3).clientPort(0)).isEqualTo(clusters.getFirst().clientPort(0));
        assertThat(directory.resolve("notes.txt")).exists();
    }

    @Test
    void theSmallTableIsMeasuredBeforeTheLargeOneIsLoadedInTurns() throws Exception {
        keys = List.of(100L, 60_100L);
        workloads = List.of(Workload.WRITE, Workload.QUERY);
        Outcome outcome = run(Optional.of(directory), _ -> {}, Kind.STATOR, Kind.ETCD);
        assertThat(clusters).hasSize(2);
        assertThat(loaded.subList(2, loaded.size()))
                .hasSize(12)
                .startsWith(Kind.STATOR, Kind.ETCD, Kind.ETCD, Kind.STATOR)
                .endsWith(Kind.ETCD, Kind.STATOR);
        assertThat(outcome.report())
                .containsSubsequence(
                        "## 100 items", "| write | etcd", "| 60,000 items | etcd", "| write | etcd")
                .doesNotContain("| query | etcd");

        outcome = run(Optional.of(directory), _ -> {}, Kind.STATOR, Kind.ETCD);
        assertThat(outcome.report()).containsOnlyOnce("| write | etcd");
    }

    @Test
    void aLoadOfStatorPastTheLimitFailsTheRun() throws Exception {
        loadLimit = Duration.ofMillis(50);
        Outcome outcome = run(Optional.empty(), _ -> new CountDownLatch(1).await(), Kind.STATOR);
        assertThat(outcome.report()).contains("stator is left out", "the limit of");
        assertThat(outcome.isSound()).isFalse();
    }

    @Test
    void aMemberThatEndsVoidsTheFigures() throws Exception {
        Outcome outcome =
                run(Optional.empty(), _ -> clusters.getLast().stop(Duration.ZERO), Kind.ETCD);
        assertThat(outcome.report()).contains("the figures of etcd do not hold");
        assertThat(outcome.isSound()).isFalse();
    }
}
