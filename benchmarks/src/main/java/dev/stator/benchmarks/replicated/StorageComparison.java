package dev.stator.benchmarks.replicated;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Measures the contenders in turns, so that a drift in the speed of the disk or machine has little
 * effect on a round's ratios. Each turn uses a new directory, which is removed afterwards.
 *
 * @param directory a directory on the disk to measure
 */
record StorageComparison(
        List<ContenderKind> kinds, WriteLoad load, Path directory, long warmUpMillis, long millis) {
    StorageComparison {
        kinds = List.copyOf(kinds);
    }

    /** Returns the results of all rounds, by contender. */
    SequencedMap<ContenderKind, List<RoundResult>> run(
            int rounds, BiConsumer<ContenderKind, RoundResult> progress)
            throws IOException, InterruptedException {
        SequencedMap<ContenderKind, List<RoundResult>> results = new LinkedHashMap<>();
        for (int round = 0; round < rounds; round++) {
            for (ContenderKind kind : kinds) {
                RoundResult result = runRound(kind);
                results.computeIfAbsent(kind, absent -> new ArrayList<>()).add(result);
                progress.accept(kind, result);
            }
        }
        return results;
    }

    private RoundResult runRound(ContenderKind kind) throws IOException, InterruptedException {
        Path own = Files.createTempDirectory(directory, "bench-storage-");
        try {
            ClosedLoop loop = new ClosedLoop(load);
            try (Contender contender = open(kind, own, loop)) {
                return loop.run(contender, warmUpMillis, millis);
            }
        } finally {
            delete(own);
        }
    }

    private Contender open(ContenderKind kind, Path own, Contender.Outcomes outcomes)
            throws IOException, InterruptedException {
        return switch (kind.type()) {
            case BARE -> new BareWrites(own, load, outcomes);
            case STATOR -> new StorageNodes(own, kind.groups(), load, outcomes);
            case RATIS -> new RatisServers(own, kind.groups(), load, outcomes);
        };
    }

    static void delete(Path directory) throws IOException {
        List<Path> all;
        try (Stream<Path> paths = Files.walk(directory)) {
            all = paths.sorted((left, right) -> right.compareTo(left)).toList();
        }
        for (Path path : all) {
            Files.delete(path);
        }
    }
}
