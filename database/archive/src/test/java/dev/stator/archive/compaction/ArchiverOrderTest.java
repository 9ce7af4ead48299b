package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveStatus;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The store refuses one kind of object, and nothing may go that only this object would replace. */
class ArchiverOrderTest {
    private final FaultyStore store = new FaultyStore(new Random(1));
    private final TestArchive archive =
            new TestArchive(store, BlockSeal.PLAIN, ArchiverOptions.of(1 << 20).withGraceMicros(0));
    private final OneGroup log = new OneGroup(archive, 1);

    private void stall(String kind) {
        String prefix =
                kind.equals("layer")
                        ? archive.epoch().sortedRunsPrefix()
                        : new Manifests(archive.epoch()).prefix();
        store.isUnwritable = name -> name.startsWith(prefix);
    }

    private void workFor(int seconds) {
        for (int second = 0; second < seconds; second++) {
            archive.drainAfter(TestArchive.SECOND);
        }
    }

    private void succeedWithAStoreThatWorks() {
        store.isUnwritable = _ -> false;
        archive.succeed();
        workFor(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"layer", "manifest"})
    void aLogObjectCountsAsCompactedAndGoesOnlyOnceAManifestNamesItsSortedRun(String stalled)
            throws IOException {
        archive.drain();
        stall(stalled);
        String name = archive.upload(0, log.put(1, "a"), log.watermark(7));
        long micros = archive.nowMicros;
        workFor(20);

        ArchiveStatus status = archive.archiver.status();
        assertThat(store.names(name)).containsExactly(name);
        assertThat(status.manifest().hasCompacted(TestArchive.node(0), archive.uploads.getFirst()))
                .isFalse();
        assertThat(status.spans().progressOf(log.table).uploadRequest()).isZero();
        assertThat(status.windowOf(log.table)).isEmpty();

        succeedWithAStoreThatWorks();
        assertThat(log.textsAt(micros)).containsExactly("a");
        assertThat(store.names(name)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"layer", "manifest"})
    void theInputsOfAMergeGoOnlyOnceAManifestNamesItsResult(String stalled) throws IOException {
        for (String text : List.of("a", "b")) {
            archive.upload(0, log.put(text.charAt(0), text), log.watermark());
            archive.drain();
        }
        long micros = archive.nowMicros;
        archive.drainAfter(TestArchive.DAY - 60 * TestArchive.SECOND);
        List<String> inputs = store.names(archive.epoch().sortedRunsPrefix());
        stall(stalled);
        workFor(90);

        assertThat(archive.archiver.status().lastError()).isNotEmpty();
        assertThat(store.names(archive.epoch().sortedRunsPrefix())).containsAll(inputs);
        archive.pins.add(new ArchiveAssignment.Pin(log.table, micros));
        succeedWithAStoreThatWorks();
        assertThat(log.textsAt(micros)).containsExactly("a", "b");
        assertThat(store.names(archive.epoch().sortedRunsPrefix()))
                .doesNotContainAnyElementsOf(inputs);
    }
}
