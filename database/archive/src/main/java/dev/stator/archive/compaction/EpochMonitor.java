package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Folders;
import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.manifest.Sharing;
import dev.stator.archive.manifest.Sharing.Need;
import dev.stator.archive.manifest.Sharing.Order;
import dev.stator.archive.manifest.Sharing.OtherEpoch;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.WrongKeyException;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.encoding.FeatureLevel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Monitors the other epochs in the cluster's folder. An epoch that gets new manifests belongs to a
 * running copy of the cluster, and is reported. The monitor renews the {@link Holds} that other
 * epochs' manifests name, and releases the rest.
 */
final class EpochMonitor {
    private static final long PERIOD_MICROS = TimeUnit.SECONDS.toMicros(10);
    private static final long REPORT_PERIOD_MICROS = TimeUnit.DAYS.toMicros(1);

    /** What one manifest of another epoch needs of this epoch. */
    private record EpochNeeds(long number, boolean knowsThis, List<Need> needs) {}

    private final Epoch epoch;
    private final DraftManifest draft;
    private final Holds holds;
    private final Map<Long, EpochNeeds> needsByEpoch = new HashMap<>();
    private final Map<Long, Long> reportedMicros = new HashMap<>();
    private long surveyedMicros;

    EpochMonitor(Epoch epoch, DraftManifest draft) {
        this.epoch = epoch;
        this.draft = draft;
        holds = draft.holds();
    }

    boolean isSurveyed() {
        return surveyedMicros != 0;
    }

    /** Returns whether the cluster of another epoch may still compact log objects. */
    boolean mayCompact() {
        return !isSurveyed()
                || holds.others().stream()
                        .anyMatch(other -> idleMicros(other) <= Holds.HELD_MICROS);
    }

    /** Returns for how long an epoch has been seen without a new manifest. */
    long idleMicros(OtherEpoch other) {
        return holds.runMicros() - other.sinceMicros();
    }

    Epoch own() {
        return epoch;
    }

    Epoch epoch(long number) {
        return new Epoch(epoch.store(), epoch.seal(), epoch.cluster(), number);
    }

    /**
     * Polls all other epochs if that is due, and returns whether the holds have changed.
     *
     * @param isNew whether this epoch has no manifest yet
     */
    boolean survey(boolean isNew) throws IOException {
        if (isSurveyed() && Math.abs(draft.nowMicros() - surveyedMicros) < PERIOD_MICROS) {
            return false;
        }
        List<Long> numbers = Folders.epochsOf(epoch.store(), epoch.cluster());
        Sharing before = holds.toSharing();
        List<OtherEpoch> others = new ArrayList<>();
        List<Need> named = new ArrayList<>();
        boolean areAllRead = true;
        for (long number : numbers) {
            if (number == epoch.number()) {
                continue;
            }
            OtherEpoch other =
                    poll(
                            before.seen(number)
                                    .orElse(
                                            new OtherEpoch(
                                                    number, 0, holds.runMicros(), Order.UNKNOWN)),
                            isNew && !isSurveyed());
            // An epoch that has ended before this one began needs nothing of it.
            if (other.order() != Order.EARLIER) {
                try {
                    other = read(other, named);
                } catch (IOException e) {
                    areAllRead = false;
                    reportUnreadable(number, e);
                }
            }
            if (before.seen(number).map(OtherEpoch::order).orElse(null) != other.order()) {
                draft.changed();
            }
            others.add(other);
        }
        holds.setOthers(others);
        needsByEpoch.keySet().retainAll(numbers);
        reportedMicros.keySet().retainAll(numbers);
        surveyedMicros = draft.nowMicros();
        boolean haveChanged = holds.renew(named);
        haveChanged |= areAllRead && holds.release();
        return haveChanged;
    }

    private OtherEpoch poll(OtherEpoch known, boolean isFirst) throws IOException {
        List<Long> newer = new Manifests(epoch(known.epoch())).numbersAbove(known.number());

        if (newer.isEmpty() && !isFirst) {
            return known;
        }
        long number = newer.isEmpty() ? known.number() : newer.getLast();
        if (known.number() > 0 && !newer.isEmpty() && !hasRestoredManifests(known)) {
            return concurrent(known.epoch(), number);
        }
        Order order = known.number() > 0 ? known.order() : Order.UNKNOWN;
        return new OtherEpoch(
                known.epoch(), number, holds.runMicros(), isFirst ? Order.EARLIER : order);
    }

    /** Returns whether an epoch's new manifests are old ones that an operator has restored. */
    private boolean hasRestoredManifests(OtherEpoch other) throws IOException {
        long beganMicros =
                draft.tables().stream().mapToLong(DraftTable::beganMicros).min().orElse(0);
        try {
            return other.order() != Order.CONCURRENT
                    && new Manifests(epoch(other.epoch()))
                            .latestAbove(other.number())
                            .filter(last -> last.precedes(epoch.number(), beganMicros))
                            .isPresent();
        } catch (DamagedObjectException | WrongKeyException _) {
            return false;
        }
    }

    /**
     * Adds what another epoch needs of this one. Its recovery windows expire even while its cluster
     * is down.
     */
    private OtherEpoch read(OtherEpoch other, List<Need> named) throws IOException {
        EpochNeeds last = needsByEpoch.get(other.epoch());
        if (last == null || last.number() < other.number()) {
            Manifest manifest =
                    new Manifests(epoch(other.epoch()))
                            .latestAbove(Math.max(0, other.number() - 1))
                            .orElseThrow(() -> new IOException("its latest manifest is missing"));
            last =
                    new EpochNeeds(
                            manifest.head().number(),
                            manifest.sharing().seen(epoch.number()).isPresent(),
                            needsOf(manifest));
            needsByEpoch.put(other.epoch(), last);
        }
        last.needs().stream()
                .filter(need -> need.isPin() || idleMicros(other) <= need.micros())
                .forEach(named::add);
        return last.knowsThis() && other.order() == Order.UNKNOWN
                ? concurrent(other.epoch(), other.number())
                : other;
    }

    private List<Need> needsOf(Manifest manifest) {
        List<Need> needs =
                manifest.sharing()
                        .named()
                        .filter(need -> need.epoch() == epoch.number())
                        .map(need -> new Need(Need.HERE, need.table(), need.isPin(), need.micros()))
                        .toList();
        return needs.stream().allMatch(Need::isPin)
                ? needs
                : Stream.concat(needs.stream(), manifest.tables().stream().map(Holds::windowOf))
                        .toList();
    }

    private OtherEpoch concurrent(long other, long number) {
        report(
                other,
                "a copy of this cluster, or its original, writes into the same archive: it has epoch %016x, and this cluster has %016x"
                        .formatted(other, epoch.number()));
        return new OtherEpoch(other, number, holds.runMicros(), Order.CONCURRENT);
    }

    private void reportUnreadable(long other, IOException cause) {
        if (holds.keepsOverduePin(REPORT_PERIOD_MICROS)) {
            report(
                    other,
                    "deleted backups keep their space, since epoch %016x may need them and cannot be read: %s"
                            .formatted(other, cause.getMessage()));
        }
    }

    private void report(long other, String detail) {
        if (draft.level() >= FeatureLevel.MANIFESTS_2
                && Math.abs(draft.nowMicros() - reportedMicros.getOrDefault(other, 0L))
                        >= REPORT_PERIOD_MICROS) {
            reportedMicros.put(other, draft.nowMicros());
            draft.addFinding(Kind.COPY, detail, false);
        }
    }
}
