package dev.stator.server.config.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.stator.replication.Limits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryBudgetTest {
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;
    private static final long MACHINE = 64 * GIB;

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theSharesFitIntoEveryBudget(int nodes) {
        for (long mib = 512; mib < 64 * 1024; mib += mib / 4) {
            long heap = mib * MIB * MemoryBudget.HEAP_PERCENT / 100;
            MemoryBudget budget = MemoryBudget.of(mib + "m", heap, MACHINE, nodes);

            assertThat(budget.neededBytes()).isCloseTo(mib * MIB, withinPercentage(2));
            assertThat(budget.shortfall()).isEmpty();
            assertThat(sharesOfTheHeap(budget)).isLessThanOrEqualTo(heap / 4 * 3);
            MemoryBudget withFunctions = budget.withFunctions(true);
            assertThat(withFunctions.shortfall()).isEmpty();
            assertThat(sharesOfTheHeap(withFunctions) + withFunctions.triggerBytes())
                    .isLessThanOrEqualTo(heap / 4 * 3);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void regionsShareOneBudget(int regions) {
        long heap = GIB * MemoryBudget.HEAP_PERCENT / 100;
        MemoryBudget one = MemoryBudget.of("1g", heap, MACHINE, 3).withFunctions(true);
        MemoryBudget all =
                MemoryBudget.of("1g", heap, MACHINE, 3 * regions)
                        .withFunctions(true)
                        .withRemoteRegions(true);

        assertThat(all.shortfall()).isEmpty();
        assertThat(
                        all.requestBytes()
                                + regions * sharesOfACluster(all)
                                + regions * all.replicationBytes())
                .isLessThanOrEqualTo(one.requestBytes() + sharesOfACluster(one) + 1024);
    }

    private static long sharesOfACluster(MemoryBudget budget) {
        return budget.triggerBytes()
                + budget.archiverBytes()
                + budget.restoreBytes()
                + budget.archiveBytes()
                + 3 * (budget.itemCacheBytes() + budget.unflushedBytes() + budget.unwrittenBytes());
    }

    /** The nodes of one process send no messages, and share the entries that are not packed. */
    private static long sharesOfTheHeap(MemoryBudget budget) {
        Limits limits = budget.replicationLimits(1);
        long logs = 2 * budget.unflushedBytes() + limits.allLogsBytes();
        long entries = budget.unwrittenBytes() + limits.unsyncedBytes();
        long messages =
                budget.outgoingBytes() + budget.incomingBytes() + budget.controlIncomingBytes();
        return budget.requestBytes()
                + budget.nodes() * (budget.itemCacheBytes() + budget.readBytes() + logs)
                + (budget.nodes() == 1 ? entries + messages : 2 * entries);
    }

    @ParameterizedTest
    @CsvSource({"384,1,7", "384,3,3", "2048,1,79", "2048,3,28", "8192,1,120"})
    void memtablesGrowWhereTheBudgetHasSpace(long mib, int nodes, long memtableMib) {
        long heap = mib * MIB * MemoryBudget.HEAP_PERCENT / 100;
        MemoryBudget budget = MemoryBudget.of(mib + "m", heap, MACHINE, nodes);

        assertThat(budget.memtableBytes() / MIB).isEqualTo(memtableMib);
        assertThat(budget.shortfall()).isEmpty();
    }

    @Test
    void withoutASettingItFollowsFromTheHeapAndLeavesAQuarterOfTheMachine() {
        assertThat(MemoryBudget.of(null, 256 * MIB, MACHINE, 3).totalBytes())
                .isCloseTo(640 * MIB, withinPercentage(1));
        assertThat(MemoryBudget.of("", 4 * GIB, 8 * GIB, 1).totalBytes())
                .isCloseTo(6 * GIB, withinPercentage(1));
    }

    @Test
    void aHeapThatLeavesTooLittleIsNamed() {
        MemoryBudget budget = MemoryBudget.of("2g", 2 * GIB, MACHINE, 1);

        assertThat(budget.blockCacheBytes()).isEqualTo(8 * MIB);
        assertThat(budget.shortfall().orElseThrow()).contains("heap of 2048 MiB", "lower -Xmx");
    }

    @ParameterizedTest
    @CsvSource({"512m,512", "4G,4096", "2Gi,2048", "3gb,3072", "768MiB,768", "25%,16384"})
    void sizesAndPercentagesAreRead(String value, long mib) {
        assertThat(MemorySetting.bytes(value, MACHINE)).isCloseTo(mib * MIB, withinPercentage(0.1));
    }

    @ParameterizedTest
    @CsvSource({
        "2048,is no size",
        "1.5g,is no size",
        "0%,is no size",
        "101%,more than all",
        "100m,below the least",
        "65g,more than the 65536 MiB"
    })
    void whatIsNoBudgetIsRefused(String value, String reason) {
        assertThatThrownBy(() -> MemorySetting.bytes(value, MACHINE))
                .hasMessageContainingAll("STATOR_MEMORY=" + value, reason);
    }

    private static String heapFlags(Map<String, String> environment, String arguments)
            throws IOException {
        return launcherSets("$heap", environment, arguments);
    }

    private static String launcherSets(
            String variable, Map<String, String> environment, String arguments) throws IOException {
        ProcessBuilder shell =
                new ProcessBuilder(
                        "/bin/sh",
                        "-euc",
                        ". ../../bin/programs; flags_of server "
                                + arguments
                                + "; echo "
                                + variable);
        shell.environment().clear();
        shell.environment().putAll(environment);
        byte[] said = shell.redirectErrorStream(true).start().getInputStream().readAllBytes();
        return new String(said, StandardCharsets.UTF_8).strip();
    }

    @ParameterizedTest
    @CsvSource({
        "'',start,20.0,819",
        "'',node,20.0,30720",
        "10g,start,40.0,4096",
        "1000MiB,node,40.0,400",
        "75%,node,30.0,30720",
        "1000m,start --in-memory,60.0,600"
    })
    void theLauncherGivesTheHeapItsPart(String setting, String arguments, String percent, int mib)
            throws IOException {
        assertThat(heapFlags(Map.of("STATOR_MEMORY", setting), arguments))
                .isEqualTo("-XX:MaxRAMPercentage=%s -XX:ErgoHeapSizeLimit=%dm", percent, mib);
    }

    @ParameterizedTest
    @CsvSource({
        "start --stop-on-eof --in-memory,Serial",
        "start --in-memory --seed s --seed-each-account,Serial",
        "start --in-memory --seed s,G1",
        "start --allow-reset --stop-on-eof,G1"
    })
    void onlyAServerForTestsHasTheSerialCollector(String arguments, String collector)
            throws IOException {
        assertThat(launcherSets("$tuning", Map.of(), arguments))
                .startsWith("-XX:+Use" + collector + "GC ");
    }

    @Test
    void theLauncherWarnsOfAnUnknownValueOfStatorAot() throws IOException {
        assertThat(heapFlags(Map.of("STATOR_AOT", "nope"), "start"))
                .contains("STATOR_AOT is 'nope'");
        assertThat(heapFlags(Map.of("STATOR_AOT", "off"), "start")).doesNotContain("STATOR_AOT");
    }

    @Test
    void theLauncherLeavesTheHeapOfTheUserAndThatOfDataInMemory(@TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("stator.yaml"), "port: 0\ninMemory: true");

        assertThat(heapFlags(Map.of("STATOR_JAVA_OPTS", "-Xmx256m"), "start")).isEmpty();
        assertThat(heapFlags(Map.of("STATOR_MEMORY", "much"), "start")).isEmpty();
        assertThat(heapFlags(Map.of(), "start --port 0 --in-memory")).isEmpty();
        assertThat(heapFlags(Map.of(), "start --config " + file)).isEmpty();
        assertThat(heapFlags(Map.of(), "start --config " + file + " --data-dir d")).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({"384m,mmap_threshold", "768m,hugetlb", "'',hugetlb"})
    void onlyInASmallBudgetTheAllocatorReturnsLargeBlocksAtOnce(String setting, String tunable)
            throws IOException {
        assertThat(launcherSets("$GLIBC_TUNABLES", Map.of("STATOR_MEMORY", setting), "node"))
                .contains(tunable);
    }
}
