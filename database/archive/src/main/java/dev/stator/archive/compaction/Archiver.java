package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.parts.PartQueue;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveAssignment.Claim;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.archive.ArchiveStatus.State;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Compacts a cluster's log objects into sorted runs and publishes manifests, one bounded step at a
 * time. Calls block, and one thread makes them.
 *
 * <p>An epoch is one history of the cluster in the object store. A copy of the cluster may use the
 * same store, so the archiver first checks that the epoch is its own. It has three states:
 *
 * <ul>
 *   <li>{@link State#OPENING}: it reads the epoch's latest manifest. Each new claim of auto-admin
 *       begins here.
 *   <li>{@link State#OPEN}: there is no manifest, or the latest has a fencing token of this
 *       cluster. An {@link OpenEpoch} continues from it.
 *   <li>{@link State#FOREIGN}: the token is unknown, or the manifest is damaged. The archiver
 *       writes nothing until the next claim.
 * </ul>
 *
 * <p>If another archiver publishes first, this one discards its draft and opens the epoch again.
 */
public final class Archiver {

    private final ObjectStore store;
    private final BlockSeal seal;
    private final String cluster;
    private final ArchiverOptions options;
    private final PartQueue parts;

    private Claim claim = new Claim(0, 0, List.of(), false, 0);
    private TaskRetry opening = new TaskRetry();
    private @Nullable OpenEpoch open;
    private Epoch epoch;
    private long stepMicros;
    private long stepNanos;

    /** Why the epoch is foreign; empty if it is not. */
    private String foreignReason = "";

    /**
     * @param cluster the first part of the names of all objects of the cluster, without a slash
     * @param parts leads to the workers
     */
    public Archiver(
            ObjectStore store,
            BlockSeal seal,
            String cluster,
            ArchiverOptions options,
            PartQueue parts) {
        this.parts = parts;
        parts.clear();
        this.store = store;
        this.seal = seal;
        this.cluster = cluster;
        this.options = options;
        epoch = new Epoch(store, seal, cluster, claim.epoch());
    }

    private Epoch openEpoch(long number) {
        Epoch plain = new Epoch(store, seal, cluster, number);
        return new Epoch(new UnreadableObjects(plain, () -> stepMicros), seal, cluster, number);
    }

    /**
     * Does the next piece of work. A failure of the store shows in the status.
     *
     * @param nowMicros the wall clock
     * @param nowNanos the monotonic clock
     * @return whether to call again at once; otherwise call with the next assignment, or within a
     *     second
     */
    public boolean step(ArchiveAssignment assignment, long nowMicros, long nowNanos) {
        long passedMicros = TimeUnit.NANOSECONDS.toMicros(Math.max(0, nowNanos - stepNanos));
        stepNanos = nowNanos;
        stepMicros = nowMicros;
        Claim latest = assignment.claim();
        if (latest.epoch() != claim.epoch() || latest.token() != claim.token()) {
            epoch = openEpoch(latest.epoch());
            opening = new TaskRetry();
            close();
            foreignReason = "";
        }
        claim = latest;
        if (open == null) {
            return foreignReason.isEmpty() && opening.run(() -> open(nowMicros), nowMicros);
        }
        boolean hasMore = open.step(assignment, nowMicros, passedMicros);
        if (open.isVoid()) {
            close();
        }
        return hasMore;
    }

    /** Discards the draft, and with it all results that workers may still have. */
    private void close() {
        open = null;
        parts.clear();
    }

    /** Returns whether log objects pile up, so that the archiver must not yield to clients. */
    public boolean isBehind() {
        return open != null && open.isBehind();
    }

    /** Returns what the archiver knows after its last step. */
    public ArchiveStatus status() {
        if (open != null) {
            return open.status(claim);
        }
        return foreignReason.isEmpty()
                ? ArchiveStatus.without(
                        claim.epoch(), claim.token(), State.OPENING, opening.error())
                : ArchiveStatus.without(claim.epoch(), claim.token(), State.FOREIGN, foreignReason);
    }

    /**
     * Continues from the latest intact manifest. What only a damaged manifest of version 1
     * contained shows up as missing objects and holes. If both copies of a later version are bad,
     * the epoch is left unchanged, so that an operator can restore them.
     */
    private boolean open(long nowMicros) throws IOException {
        Manifests manifests = new Manifests(epoch);
        List<Long> numbers = manifests.numbersAbove(0);
        List<String> damage = new ArrayList<>();
        Manifest latest = numbers.isEmpty() ? Manifest.NONE : null;
        for (int i = numbers.size() - 1; i >= 0 && latest == null; i--) {
            try {
                latest = manifests.read(numbers.get(i));
            } catch (DamagedObjectException e) {
                damage.add(String.valueOf(e.getMessage()));
            }
        }
        if (latest == null) {
            foreignReason = "none of its manifests is intact: " + damage.getFirst();
        } else if (!damage.isEmpty() && latest.head().version() >= 2) {
            foreignReason = "its latest manifest cannot be read: " + damage.getFirst();
        } else if (!numbers.isEmpty() && !claim.knownTokens().contains(latest.head().token())) {
            foreignReason =
                    "it has changes that this cluster does not know, so a copy of this cluster or its original has written it";
        } else {
            DraftManifest draft =
                    new DraftManifest(
                            latest,
                            numbers.isEmpty() ? 0 : numbers.getLast(),
                            claim.token(),
                            options);
            draft.inheritRetention(TimeUnit.MILLISECONDS.toMicros(claim.retentionMillis()));
            draft.tick(nowMicros, 0);
            damage.forEach(detail -> draft.addFinding(Kind.OBJECT_ALTERED, detail, false));
            open = new OpenEpoch(epoch, options, latest, draft, parts);
        }
        return open != null;
    }
}
