package dev.stator.storagenode.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.DistanceFunction;
import dev.stator.model.table.VectorSchema;
import dev.stator.model.table.Vectors;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse.Page;
import dev.stator.protocol.items.VectorSearch;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.LogEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A replica's searches, while writes are committed and applied between their steps. */
@Tag("slow")
class VectorSearchTest {
    private static final VectorSchema INDEX =
            new VectorSchema("v", 1, DistanceFunction.EUCLIDEAN, List.of());

    private final LeaderFixture leader = new LeaderFixture();
    private final ScriptedHost host = leader.host;
    private final Queue<StoreBatch> unapplied = new ArrayDeque<>();
    private final Map<String, Integer> points = new TreeMap<>();

    private IntFunction<Bytes> searched = VectorSearchTest::packed;

    private static Bytes packed(int point) {
        return Objects.requireNonNull(
                Vectors.encode(List.of(new AttributeValue.N(DecimalNumber.of(point)))));
    }

    private static StoredItem entry(int point, int sizeBytes) {
        return StoredItem.of(
                Item.of(Map.of("v", new AttributeValue.B(packed(point)))), 1, sizeBytes);
    }

    /** Eight entries fill a block. */
    private void put(String key, int point) {
        points.put(key, point);
        commit(new Command.Change.Put(Requests.key(key), entry(point, 32 << 10)));
    }

    private void delete(String key) {
        points.remove(key);
        commit(new Command.Change.Delete(Requests.key(key), 1));
    }

    private void commit(Command.Change change) {
        byte[] command = CommandCodec.encode(new Command.Changes(List.of(change)));
        unapplied.add(leader.partition.apply(leader.append(LogEntry.Kind.COMMAND, command)));
    }

    private void applyOne() {
        host.store(unapplied.remove());
        leader.partition.applied(host.storedLsn);
    }

    private void settle() {
        while (!unapplied.isEmpty()) {
            applyOne();
        }
        while (!host.searchSteps.isEmpty()) {
            host.searchSteps.removeFirst().run();
        }
    }

    private ScriptedHost.TestCaller send(PlacementKey from, int point, int topK, int pageItems) {
        return leader.send(
                new PartitionRequest.Range(
                        new KeyRange(from, null),
                        true,
                        false,
                        Optional.empty(),
                        Optional.empty(),
                        new PartitionRequest.PageBounds(pageItems, Integer.MAX_VALUE),
                        false,
                        List.of(),
                        Optional.empty(),
                        Optional.of(
                                new VectorSearch(
                                        INDEX,
                                        searched.apply(point),
                                        topK,
                                        Double.POSITIVE_INFINITY,
                                        false))));
    }

    private ScriptedHost.TestCaller send() {
        return send(PlacementKey.FIRST, 0, 3, 1_000);
    }

    private Page pageOf(ScriptedHost.TestCaller caller) {
        settle();
        return (Page) Objects.requireNonNull(leader.answer(caller));
    }

    private void assertExact(int point, int topK, int pageItems) {
        List<Double> found = new ArrayList<>();
        int examined = 0;
        for (var from = Optional.of(PlacementKey.FIRST); from.isPresent(); ) {
            Page page = pageOf(send(from.get(), point, topK, pageItems));
            page.ranking().orElseThrow().ranks().forEach(rank -> found.add(rank.distance()));
            examined += page.evaluatedCount();
            from = page.ranking().orElseThrow().next();
        }
        assertThat(examined).isEqualTo(points.size());
        assertThat(found.stream().sorted().limit(topK))
                .containsExactlyElementsOf(
                        points.values().stream()
                                .map(each -> Math.abs((double) each - point))
                                .sorted()
                                .limit(topK)
                                .toList());
    }

    @BeforeEach
    void fillAFollower() {
        leader.partition.stopLeading();
        for (int i = 1; i <= 100; i++) {
            put("k" + i, 100 * i);
        }
        settle();
    }

    static IntStream seeds() {
        return IntStream.range(0, 20);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aSearchAtRestIsExactWhateverCameBefore(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int step = 1; step <= 1_000; step++) {
            int action = random.nextInt(12);
            if (step % 25 == 0) {
                assertExact(random.nextInt(10_000), random.nextInt(1, 100), random.nextInt(5, 200));
                host.vectors.availableBytes = random.nextInt(20_000);
                host.vectors.keepsEntries = random.nextBoolean();
            } else if (action < 2) {
                put("k" + random.nextInt(150), random.nextInt(10_000));
            } else if (action < 3) {
                delete("k" + random.nextInt(150));
            } else if (action < 5) {
                send();
            } else if (action < 8 && !unapplied.isEmpty()) {
                applyOne();
            } else if (!host.searchSteps.isEmpty()) {
                host.searchSteps.remove(random.nextInt(host.searchSteps.size())).run();
            }
        }
    }

    @Test
    void blocksThatHaveTheirEntriesSpareAllReads() {
        host.vectors.keepsEntries = true;
        assertExact(0, 3, 1_000);
        host.rowsSearched = 0;
        assertExact(5_000, 3, 1_000);
        assertThat(host.rowsSearched).isZero();
        put("k50", 1);
        assertExact(5_000, 3, 1_000);
    }

    @Test
    void aLaterSearchReadsOnlyItsResultsAndTheBlocksThatWereWritten() {
        assertExact(0, 3, 1_000);
        host.rowsSearched = 0;
        assertExact(0, 3, 1_000);
        assertThat(host.rowsSearched).isEqualTo(3);

        put("k50", 1);
        assertExact(0, 3, 1_000);
        assertThat(host.rowsSearched).isLessThan(25);
    }

    @Test
    void searchesAtOnceScanTheStoreOnceAndThenWaitForNoOther() {
        List<ScriptedHost.TestCaller> callers = List.of(send(), send(), send());

        assertThat(callers).allMatch(caller -> pageOf(caller).evaluatedCount() == 100);
        assertThat(host.rowsSearched).isEqualTo(100 + 3 + 3);
        send();
        send();
        assertThat(host.searchSteps).hasSize(2);
    }

    @Test
    void aPageThatHasWaitedEndsWithTheBlocksThatWereBuilt() {
        send(PlacementKey.FIRST, 0, 3, 20);

        assertThat(pageOf(send()).evaluatedCount()).isEqualTo(20);
        assertThat(host.rowsSearched).isEqualTo(20 + 3);
    }

    @Test
    void anEntryThatIsDeletedDuringASearchMakesSpaceForTheNext() {
        pageOf(send());
        var caller = send();
        delete("k1");

        assertThat(pageOf(caller).ranking().orElseThrow().ranks())
                .extracting(VectorSearch.Rank::distance)
                .containsExactly(200.0, 300.0, 400.0);
    }

    @Test
    void noBlockIsKeptThatLacksMoreWritesThanAreRemembered() {
        send();
        host.searchSteps.removeFirst().run();
        put("k50", 1);
        for (int i = 0; i < 300; i++) {
            delete("x".repeat(1_000));
        }
        settle();

        assertExact(0, 3, 1_000);
    }

    @Test
    void aRepairedRowIsSearched() {
        pageOf(send());
        leader.partition.invalidateCache();
        pageOf(send());
        host.store.put(
                StoreKey.of(LeaderFixture.TABLE_ID, Requests.key("k50")), entry(1, 1).bytes());
        points.put("k50", 1);

        assertExact(0, 3, 1_000);
    }

    @Test
    void aPageOfLargeEntriesEndsBeforeItsResultsAreLarge() {
        assertThat(pageOf(send(PlacementKey.FIRST, 0, 100, 1_000)).items()).hasSize(64);
    }

    @Test
    void aClosedReplicaAnswersNothingAndLeavesNoBlock() {
        pageOf(send(PlacementKey.FIRST, 0, 3, 20));
        var caller = send();
        leader.partition.close();
        settle();

        assertThat(leader.answer(caller)).isEqualTo(Refusals.CLOSED);
        assertThat(host.vectors.blocks).isEmpty();
    }

    @Test
    void anEntryWithoutItsVectorFailsEverySearch() {
        commit(new Command.Change.Put(Requests.key("k50"), StoredItem.of(Item.EMPTY, 1, 1)));
        for (int i = 0; i < 2; i++) {
            var caller = send();
            settle();
            assertThat(leader.answer(caller)).isEqualTo(Refusals.UNDECODABLE);
        }
    }

    @Test
    void aMistakeInTheArithmeticFailsOnlyItsSearch() {
        pageOf(send());
        searched = _ -> Bytes.wrap(new byte[400]);
        var caller = send();
        settle();

        assertThat(leader.answer(caller)).isEqualTo(Refusals.EVALUATION_FAILED);
    }

    @Test
    void aPageThatWasNotReadForLackOfTimeIsNoEmptyPage() {
        host.callersHaveGivenUp = true;
        var caller = send();
        settle();

        assertThat(leader.answer(caller)).isEqualTo(Refusals.TOO_LATE);
    }
}
