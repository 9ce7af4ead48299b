package dev.stator.storage.archive.fold;

import dev.stator.core.wire.FeatureLevel;
import dev.stator.replication.Invariants;
import dev.stator.storage.archive.layer.Epoch;
import dev.stator.storage.archive.layer.Layer;
import dev.stator.storage.archive.manifest.Manifests;
import dev.stator.storage.archive.objects.ObjectStore;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Deletes objects that no manifest needs, a few in each step. Its steps run only while the draft is
 * published, so a deposed archivist deletes nothing that its successor needs. What does not fit
 * into its queues is left to the {@link Sweep}.
 */
final class Trash {
    private static final int QUEUED_MAX = 10_000;
    private static final int DELETES_PER_STEP_MAX = 32;

    private record Prefix(String prefix, long dueMicros) {}

    private final Epoch epoch;
    private final Draft draft;
    private final Deque<String> names = new ArrayDeque<>();
    private final PriorityQueue<Prefix> prefixes =
            new PriorityQueue<>(
                    Comparator.comparingLong(Prefix::dueMicros).thenComparing(Prefix::prefix));

    Trash(Epoch epoch, Draft draft) {
        this.epoch = epoch;
        this.draft = draft;
    }

    /** Returns whether a page of a list would fit. */
    boolean hasRoom() {
        return names.size() + ObjectStore.LIST_MAX <= QUEUED_MAX;
    }

    void add(String name) {
        if (names.size() < QUEUED_MAX) {
            names.add(name);
        }
    }

    void add(Layer.Id layer) {
        add(layer, 0);
    }

    void add(Layer.Id layer, long graceMicros) {
        addAll(epoch.prefixOf(layer), graceMicros == 0 ? 0 : draft.retentionMicros() + graceMicros);
    }

    /** Deletes the objects with a prefix in the order of their names, from a time on. */
    void addAll(String prefix, long dueMicros) {
        if (prefixes.size() < QUEUED_MAX) {
            prefixes.add(new Prefix(prefix, dueMicros));
        }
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
                !draft.isChanged(),
                "objects are deleted by a published manifest",
                name,
                draft.number());
        Invariants.check(
                new Manifests(epoch).numberOf(name).orElse(0L) < draft.number(),
                "the latest manifest stays",
                name,
                draft.number());
        Invariants.check(
                draft.layers().stream()
                        .noneMatch(layer -> name.startsWith(epoch.prefixOf(layer.id()))),
                "the manifest's layers stay",
                name,
                draft.number());
        epoch.store().delete(name);
    }
}
