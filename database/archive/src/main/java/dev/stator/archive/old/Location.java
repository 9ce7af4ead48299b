package dev.stator.archive.old;

import dev.stator.archive.manifest.Folders;
import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.MissingObjectException;
import dev.stator.archive.objects.ObjectNames;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.objects.WrongKeyException;
import dev.stator.archive.old.EpochOrder.History;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.model.table.OldEpoch;
import dev.stator.model.table.TableId;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A directory or a bucket's prefix in which clusters have kept their archives.
 *
 * @param name as operators write it
 */
public record Location(String name, ObjectStore store, BlockSeal seal) {

    /** How many clusters an error names. */
    private static final int NAMED_MAX = 20;

    /** Opens locations by their names. */
    public interface Opener {
        /**
         * Opens a location, without sending a request.
         *
         * @throws IOException if the name is not that of a location
         */
        Location open(String name) throws IOException;
    }

    /**
     * An epoch with its latest manifest that is intact.
     *
     * @param manifest empty if it has none
     * @param damage what is wrong with the later manifests
     */
    record LatestState(Epoch epoch, Optional<Manifest> manifest, List<String> damage) {
        long publishedMicros() {
            return manifest.map(found -> found.head().publishedMicros()).orElse(0L);
        }
    }

    /**
     * Finds the epoch that an operator has chosen.
     *
     * @param cluster empty for the only one besides {@code own}
     * @param epoch empty for the one that was written last
     * @throws IOException if there is none, or the choice is ambiguous
     */
    public OldEpoch find(Optional<String> cluster, Optional<Long> epoch, String own)
            throws IOException {
        String chosen = cluster.isPresent() ? cluster.get() : onlyCluster(own);
        List<LatestState> epochs = ObjectNames.isValid(chosen) ? epochsOf(chosen) : List.of();
        if (epochs.isEmpty()) {
            throw new IOException(
                    name + " has no archive of a cluster " + chosen + others(clusters(own)));
        }
        List<History> histories =
                epochs.stream()
                        .flatMap(each ->
                                each.manifest().stream()
                                        .map(manifest ->
                                                new History(each.epoch().number(), manifest)))
                        .toList();
        if (epoch.isEmpty() && histories.isEmpty()) {
            throw withoutManifest(epochs.getFirst());
        }
        long number = epoch.isPresent() ? epoch.get() : EpochOrder.last(chosen, histories);
        List<Long> numbers = epochs.stream().map(each -> each.epoch().number()).toList();
        if (!numbers.contains(number)) {
            throw new IOException(
                    "the cluster %s has no such epoch, but only %s"
                            .formatted(
                                    chosen,
                                    numbers.stream()
                                            .map(Epoch::digits)
                                            .collect(Collectors.joining(", "))));
        }
        LatestState found = epochs.get(numbers.indexOf(number));
        if (found.manifest().isEmpty()) {
            throw withoutManifest(found);
        }
        return new OldEpoch(name, chosen, found.epoch().number());
    }

    static IOException withoutManifest(LatestState latest) {
        return new IOException(
                "nothing can be restored from %s, which has no intact manifest%s"
                        .formatted(
                                latest.epoch().prefix(),
                                latest.damage().isEmpty()
                                        ? ""
                                        : ": " + String.join("; ", latest.damage())));
    }

    private String onlyCluster(String own) throws IOException {
        List<String> clusters = clusters(own);
        if (clusters.isEmpty()) {
            throw new IOException(
                    "%s has no archive of %s cluster. Give the place as the setting 'archive' had it: it has a folder for each cluster"
                            .formatted(name, own.isEmpty() ? "a" : "another"));
        }
        if (clusters.size() > 1) {
            throw new IOException(
                    name
                            + " has the archives of several clusters: choose one with --cluster"
                            + others(clusters));
        }
        return clusters.getFirst();
    }

    private List<String> clusters(String own) throws IOException {
        List<String> clusters = new ArrayList<>();
        for (String folder : Folders.below(store, "")) {
            if (!folder.equals(own) && hasEpoch(folder)) {
                clusters.add(folder);
            }
        }
        return clusters;
    }

    /**
     * Returns whether a folder has an epoch. One name suffices, since epochs sort before the log
     * objects.
     */
    private boolean hasEpoch(String folder) throws IOException {
        return store.list(folder + "/", "", 1).stream()
                .map(first -> first.name().split("/", -1))
                .anyMatch(segments -> segments.length > 2 && Folders.isEpoch(segments[1]));
    }

    private String others(List<String> clusters) throws IOException {
        List<String> described = new ArrayList<>();
        for (String cluster : clusters.subList(0, Math.min(NAMED_MAX, clusters.size()))) {
            described.add("%s (%s)".formatted(cluster, describe(cluster)));
        }
        return described.isEmpty()
                ? ""
                : ". It has "
                        + String.join(", ", described)
                        + (clusters.size() > NAMED_MAX ? ", and more" : "");
    }

    private String describe(String cluster) throws IOException {
        try {
            return epochsOf(cluster).stream()
                    .max(Comparator.comparingLong(LatestState::publishedMicros))
                    .flatMap(LatestState::manifest)
                    .map(manifest ->
                            "last written %s, tables: %d"
                                    .formatted(
                                            timeOf(manifest),
                                            manifest.tables().stream()
                                                    .filter(Location::isLiveTable)
                                                    .count()))
                    .orElse("no intact manifest");
        } catch (WrongKeyException _) {
            return "encrypted with another key";
        }
    }

    static boolean isLiveTable(TableHistory table) {
        return !table.id().equals(TableId.NONE) && table.retention().endedMicros() == 0;
    }

    static Instant timeOf(Manifest manifest) {
        return Instant.ofEpochMilli(
                TimeUnit.MICROSECONDS.toMillis(manifest.head().publishedMicros()));
    }

    Epoch epoch(String cluster, long number) {
        return new Epoch(store, seal, cluster, number);
    }

    List<LatestState> epochsOf(String cluster) throws IOException {
        List<LatestState> epochs = new ArrayList<>();
        for (long number : Folders.epochsOf(store, cluster)) {
            epochs.add(latestOf(epoch(cluster, number)));
        }
        return epochs;
    }

    private static LatestState latestOf(Epoch epoch) throws IOException {
        Manifests manifests = new Manifests(epoch);
        try {
            return new LatestState(epoch, manifests.latestAbove(0), List.of());
        } catch (DamagedObjectException _) {
            List<String> damage = new ArrayList<>();
            for (long number : manifests.numbersAbove(0).reversed()) {
                try {
                    return new LatestState(epoch, Optional.of(manifests.read(number)), damage);
                } catch (DamagedObjectException | MissingObjectException e) {
                    damage.add(String.valueOf(e.getMessage()));
                }
            }
            return new LatestState(epoch, Optional.empty(), damage);
        }
    }
}
