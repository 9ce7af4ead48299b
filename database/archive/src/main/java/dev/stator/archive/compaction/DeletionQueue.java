package dev.stator.archive.compaction;

import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.Invariants;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Deletes objects that no manifest needs, a few in each step. An added object waits until the draft
 * is published, so a deposed archiver deletes nothing that its successor needs. Objects that do not
 * fit into the queues are left to the {@link GarbageCollector}.
 *
 * <p>A log object also waits until all sections have its watermarks; see {@link PendingWatermarks}.
 */
final class DeletionQueue {
    private static final int QUEUED_MAX = 10_000;
    private static final int DELETES_PER_STEP_MAX = 32;

    private record Prefix(String prefix, long dueMicros) {}

    /** A log object, with the number of the manifest that has compacted it. */
    private record CompactedObject(String name, long manifest) {}

    private final Epoch epoch;
    private final DraftManifest draft;
    private final Deque<String> names = new ArrayDeque<>();
    private final PriorityQueue<Prefix> prefixes =
            new PriorityQueue<>(
                    Comparator.comparingLong(Prefix::dueMicros).thenComparing(Prefix::prefix));

    // These deletions wait for the next manifest. Their grace periods count from its publication.
    private final List<String> heldNames = new ArrayList<>();
    private final List<Prefix> heldPrefixes = new ArrayList<>();

    private final Deque<CompactedObject> awaitingSections = new ArrayDeque<>();

    private List<SortedRun> publishedSortedRuns = List.of();

    /** The name prefixes of the kept manifests' chunks. The set is never iterated. */
    private Set<String> keptChunks = Set.of();

    DeletionQueue(Epoch epoch, DraftManifest draft) {
        this.epoch = epoch;
        this.draft = draft;
    }

    /** Returns whether a page of a listing would fit into the queue. */
    boolean hasCapacity() {
        return nameCount() + ObjectStore.LIST_MAX <= QUEUED_MAX;
    }

    private int nameCount() {
        return names.size() + heldNames.size() + awaitingSections.size();
    }

    void keepChunks(Set<String> prefixes) {
        keptChunks = prefixes;
    }

    boolean isKeptChunk(String name) {
        return keptChunks.contains(name.substring(0, name.lastIndexOf('-') + 1));
    }

    void add(String name) {
        if (nameCount() < QUEUED_MAX) {
            heldNames.add(name);
        }
    }

    void add(SortedRun.Id sortedRun) {
        add(sortedRun, 0);
    }

    void add(SortedRun.Id sortedRun, long graceMicros) {
        addAll(epoch.prefixOf(sortedRun), graceMicros);
    }

    /** Deletes the objects with a prefix in the order of their names, after a grace period. */
    void addAll(String prefix, long graceMicros) {
        if (prefixes.size() + heldPrefixes.size() < QUEUED_MAX) {
            heldPrefixes.add(new Prefix(prefix, graceMicros));
        }
    }

    /** Allows the deletion of all that was added, because the draft is the latest manifest. */
    void release() {
        Invariants.check(
                draft.isPublished(),
                "objects are deleted by a published manifest",
                draft.number(),
                heldNames.size());
        publishedSortedRuns = List.copyOf(draft.sortedRuns());
        long storedUpTo = draft.sections().watermarksStoredUpTo();
        while (!awaitingSections.isEmpty() && awaitingSections.element().manifest() <= storedUpTo) {
            names.add(awaitingSections.remove().name());
        }
        for (String name : heldNames) {
            if (storedUpTo < draft.number() && LogObjectName.parse(name).isPresent()) {
                awaitingSections.add(new CompactedObject(name, draft.number()));
            } else {
                names.add(name);
            }
        }
        for (Prefix held : heldPrefixes) {
            prefixes.add(
                    held.dueMicros() == 0
                            ? held
                            : new Prefix(
                                    held.prefix(), draft.retentionMicros() + held.dueMicros()));
        }
        heldNames.clear();
        heldPrefixes.clear();
    }

    /** Returns whether there was something to delete. */
    boolean step() throws IOException {
        int deleted = 0;
        for (; deleted < DELETES_PER_STEP_MAX && !names.isEmpty(); deleted++) {
            String name = names.getFirst();
            delete(name);
            if (draft.level() >= FeatureLevel.MANIFESTS_2
                    && new Manifests(epoch).numberOf(name).isPresent()) {
                delete(name + Epoch.COPY);
            }
            names.removeFirst();
        }
        while (deleted < DELETES_PER_STEP_MAX
                && !prefixes.isEmpty()
                && prefixes.element().dueMicros() <= draft.retentionMicros()) {
            List<ObjectStore.Listed> page =
                    epoch.store().list(prefixes.element().prefix(), "", DELETES_PER_STEP_MAX);
            for (ObjectStore.Listed object : page) {
                delete(object.name());
            }
            if (page.size() < DELETES_PER_STEP_MAX) {
                prefixes.remove();
            }
            deleted += 1 + page.size();
        }
        return deleted > 0;
    }

    private void delete(String name) throws IOException {
        Invariants.check(
                new Manifests(epoch).ownerOf(name).orElse(0L) < draft.number()
                        && !isKeptChunk(name),
                "the latest manifest and its sections stay",
                name,
                draft.number());
        Invariants.check(
                Stream.concat(publishedSortedRuns.stream(), draft.sortedRuns().stream())
                        .noneMatch(sortedRun -> name.startsWith(epoch.prefixOf(sortedRun.id()))),
                "the manifest's sorted runs stay",
                name,
                draft.number());
        epoch.store().delete(name);
    }
}
