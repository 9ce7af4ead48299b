package dev.stator.consumers.globaltables;

import dev.stator.consumers.globaltables.SendMemory.Reservation;
import dev.stator.consumers.globaltables.VerificationFindings.Difference;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.GlobalTable;
import dev.stator.protocol.globaltables.LinkState;
import dev.stator.protocol.globaltables.RemoteCall.ListVersions;
import dev.stator.protocol.globaltables.ReplicaProgress;
import dev.stator.protocol.items.KeyVersion;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.router.operations.globaltables.PurgeRequest;
import dev.stator.router.operations.globaltables.ReadItemsRequest;
import dev.stator.router.operations.globaltables.ReadItemsRequest.ItemsPage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares one page of this region's items and tombstones with a remote region's, and sends those
 * whose version is higher here. After a failure the page is read again, so its round is never newer
 * than its items.
 *
 * <p>In a verification, a difference may be a write in flight. It is a finding only if it remains
 * after this region's cursors have passed a watermark that was set after the page was read. If
 * another region made the write, the comparison also waits for such a watermark of each third
 * region. Findings are saved before they are repaired, so that a crash loses none.
 */
final class PageComparison {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long RELIST_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long TIMEOUT_MILLIS = TimeUnit.MINUTES.toMillis(5);

    /**
     * The remote region may have purged an older tombstone already. It can be a round ahead, and
     * can have stamped the same expiry earlier.
     */
    private static final int MISSED_TOMBSTONE_ROUNDS = GlobalTable.TOMBSTONE_ROUNDS / 2;

    /** The objects that all passes to one remote region share. */
    record Scope(
            LocalReplica replica,
            RemoteReplica remote,
            StreamSender sender,
            VerificationFindings findings) {}

    interface Owner {
        boolean isClosed();

        boolean isNewFinding(PlacementKey key);

        void compared(Optional<PlacementKey> next);

        void failed(ApiError error);
    }

    private record Mismatch(VersionedItem item, Optional<KeyVersion> theirs) {
        boolean hasEqualVersion() {
            return theirs.filter(it -> it.version().equals(item.version())).isPresent();
        }
    }

    private final Scope scope;
    private final LocalReplica replica;
    private final RemoteReplica remote;
    private final LinkState.Kind kind;
    private final Optional<ReplicaProgress.Round> passRound;
    private final KeyRange range;
    private final Owner owner;

    /** The round from before the page is read. */
    private final long round;

    /**
     * For each third region: the number of its first poll after the read, and its save count at
     * that poll.
     */
    private final Map<String, Long> thirdPolls = new TreeMap<>();

    private final Map<String, Long> thirdSaves = new TreeMap<>();
    private @Nullable Reservation heldMemory;
    private Optional<PlacementKey> next = Optional.empty();
    private List<KeyVersion> purgeable = List.of();
    private long readNanos;

    PageComparison(Scope scope, LinkState.Pass passState, KeyRange range, Owner owner) {
        this.scope = scope;
        this.replica = scope.replica();
        this.remote = scope.remote();
        this.kind = passState.kind();
        this.passRound = passState.round();
        this.range = range;
        this.owner = owner;
        round = replica.global().round();
    }

    void start() {
        Consumer<Reservation> granted =
                reservation -> {
                    heldMemory = reservation;
                    proceed(this::read);
                };
        replica.context
                .passMemory
                .ofPasses(remote.region)
                .reserve(SendMemory.PAGE_BYTES_MAX, granted);
    }

    private void read() {
        replica.run(
                new ReadItemsRequest(replica.table().name(), replica.id, range),
                response -> proceed(() -> onPage((ItemsPage) response)),
                this::fail);
    }

    private void onPage(ItemsPage page) {
        next = page.next();
        readNanos = replica.context.port.nowNanos();
        replica.remotes.forEach((id, third) -> thirdPolls.put(id, third.nextPoll()));
        thirdPolls.remove(remote.id());
        if (kind.verifies() && replica.table().settings().former().keptRemoval().isEmpty()) {
            purgeable =
                    page.items().stream()
                            .filter(this::isPurgeable)
                            .map(VersionedItem::keyVersion)
                            .toList();
        }
        keepMemoryFor(page.items());
        list(page.items(), new ArrayList<>(), this::listed);
    }

    private void listed(List<Mismatch> mismatches) {
        if (!kind.verifies() || mismatches.stream().noneMatch(this::isUnexpected)) {
            repair(mismatches);
            return;
        }
        long watermark = scope.sender().requestWatermark();
        await(() -> scope.sender().passed().number() >= watermark, () -> recheck(mismatches));
    }

    /** Lists the remote versions of the items, which are in key order, and adds the mismatches. */
    private void list(
            List<VersionedItem> items, List<Mismatch> found, Consumer<List<Mismatch>> then) {
        if (items.isEmpty()) {
            then.accept(found);
            return;
        }
        KeyRange keys = new KeyRange(items.getFirst().key(), items.getLast().key().next());
        remote.call(
                new ListVersions(remote.target, keys),
                page -> {
                    Map<PlacementKey, KeyVersion> theirs = new HashMap<>();
                    page.versions().forEach(version -> theirs.put(version.key(), version));
                    PlacementKey end = page.next().orElse(items.getLast().key().next());
                    int done = 0;
                    while (done < items.size() && items.get(done).key().compareTo(end) < 0) {
                        VersionedItem item = items.get(done++);
                        Mismatch mismatch =
                                new Mismatch(item, Optional.ofNullable(theirs.get(item.key())));
                        if (mustSend(mismatch)) {
                            found.add(mismatch);
                        }
                    }
                    List<VersionedItem> rest = items.subList(done, items.size());
                    if (done == 0) {
                        fail(new ApiError.ServiceUnavailable("The peer's page has no keys"));
                    } else {
                        proceed(() -> list(rest, found, then));
                    }
                },
                this::fail);
    }

    private boolean mustSend(Mismatch mismatch) {
        VersionedItem item = mismatch.item();
        if (mismatch.theirs().isEmpty()) {
            return kind == LinkState.Kind.SEEDING || !isPurgeable(item);
        }
        KeyVersion theirs = mismatch.theirs().get();
        return mismatch.hasEqualVersion()
                ? theirs.checksum() != item.keyVersion().checksum() && winsTie(item.version())
                : item.version().isAbove(theirs.version());
    }

    private boolean isPurgeable(VersionedItem item) {
        return item.version().isDelete() && item.round() + GlobalTable.TOMBSTONE_ROUNDS <= round;
    }

    /** Returns whether this region's copy replaces one of the same version. */
    private boolean winsTie(Version version) {
        GlobalTable global = replica.global();
        return global.replicaIn(version.region())
                .orElse(global.replicas().getFirst())
                .region()
                .equals(global.region());
    }

    /**
     * Returns false for differences that arise because each region expires and purges items at its
     * own time.
     */
    private boolean isUnexpected(Mismatch mismatch) {
        Version own = mismatch.item().version();
        if (!own.isDelete()) {
            return true;
        }
        return mismatch.theirs()
                .map(theirs -> !theirs.version().expired().equals(own))
                .orElse(mismatch.item().round() + MISSED_TOMBSTONE_ROUNDS > round);
    }

    private void recheck(List<Mismatch> mismatches) {
        boolean areAllSent = haveThirdRegionsSent() && areReplicasUnchanged();
        list(
                mismatches.stream().map(Mismatch::item).toList(),
                new ArrayList<>(),
                left -> {
                    List<Mismatch> unexpected = left.stream().filter(this::isUnexpected).toList();
                    List<Mismatch> certain =
                            unexpected.stream().filter(it -> areAllSent || isCertain(it)).toList();
                    if (certain.size() < unexpected.size() && mayThirdRegionsSend()) {
                        replica.context.port.after(
                                RELIST_NANOS, () -> proceed(() -> recheck(left)));
                    } else {
                        report(certain, () -> repair(left));
                    }
                });
    }

    /**
     * Returns whether no third region can be sending the write. Any region may have kept an item
     * from expiring.
     */
    private boolean isCertain(Mismatch mismatch) {
        Version own = mismatch.item().version();
        return mismatch.hasEqualVersion()
                || (own.timesKept() == 0 && own.region().equals(replica.global().region()));
    }

    /** A replica that has left may have sent its last writes to only some regions. */
    private boolean areReplicasUnchanged() {
        return passRound
                .filter(it ->
                        it.epoch() == replica.epoch
                                && it.replicaIds().size() == replica.global().replicas().size())
                .isPresent();
    }

    /**
     * Returns whether each third region has delivered its writes from before the read. A watermark
     * with a higher save count than the first one polled was set after the read.
     */
    private boolean haveThirdRegionsSent() {
        boolean all = true;
        for (Map.Entry<String, Long> poll : thirdPolls.entrySet()) {
            RemoteReplica third = replica.remotes.get(poll.getKey());
            if (third == null || !third.hasAnswered(poll.getValue())) {
                all = false;
                continue;
            }
            long saves = thirdSaves.computeIfAbsent(third.id(), _ -> third.progress().saves());
            long sent = sentBy(third).arrivedUpToSaves();
            all &= sent > saves;
            if (sent <= saves && replica.context.millisSince(readNanos) >= TIMEOUT_MILLIS) {
                remote.stalledSaves.put(third.id(), sent);
            }
        }
        return all;
    }

    private boolean mayThirdRegionsSend() {
        return replica.context.millisSince(readNanos) < TIMEOUT_MILLIS
                && thirdPolls.keySet().stream()
                        .map(id -> replica.remotes.get(id))
                        .allMatch(it -> it != null && maySend(it));
    }

    /** Only one page waits for a third region that cannot reach the remote region. */
    private boolean maySend(RemoteReplica third) {
        return third.isReady()
                && sentBy(third).isSeeded()
                && sentBy(third).arrivedUpToSaves()
                        != remote.stalledSaves.getOrDefault(third.id(), -1L);
    }

    private ReplicaProgress.ToRemote sentBy(RemoteReplica third) {
        return third.progress()
                .toRemote(remote.id())
                .orElse(ReplicaProgress.ToRemote.of(remote.id()));
    }

    private void report(List<Mismatch> certain, Runnable saved) {
        VerificationFindings findings = scope.findings();
        findings.add(
                certain.stream()
                        .filter(it -> owner.isNewFinding(it.item().key()))
                        .map(it -> new Difference(it.item().keyVersion(), it.theirs()))
                        .toList());
        long count = findings.count();
        await(() -> findings.isSaved(count), saved);
    }

    private void repair(List<Mismatch> mismatches) {
        send(mismatches, false, () -> send(mismatches, true, this::purge));
    }

    private void send(List<Mismatch> mismatches, boolean replacesEqual, Runnable then) {
        List<VersionedItem> items =
                mismatches.stream()
                        .filter(mismatch -> mismatch.hasEqualVersion() == replacesEqual)
                        .map(Mismatch::item)
                        .toList();
        if (items.isEmpty()) {
            then.run();
        } else {
            remote.send(round, items, replacesEqual, _ -> proceed(then), this::fail);
        }
    }

    private void purge() {
        Runnable done = () -> end(() -> owner.compared(next));
        if (purgeable.isEmpty()) {
            done.run();
        } else {
            replica.run(
                    new PurgeRequest(replica.table().name(), replica.id, purgeable),
                    _ -> done.run(),
                    this::fail);
        }
    }

    private void await(BooleanSupplier condition, Runnable then) {
        if (condition.getAsBoolean()) {
            then.run();
        } else if (!remote.isReady()
                || replica.context.millisSince(readNanos) > 2 * TIMEOUT_MILLIS) {
            fail(new ApiError.ServiceUnavailable("The peer has not caught up with the stream"));
        } else {
            replica.context.port.after(POLL_NANOS, () -> proceed(() -> await(condition, then)));
        }
    }

    private void keepMemoryFor(List<VersionedItem> items) {

        if (heldMemory != null) {
            heldMemory.shrinkTo(items);
        }
    }

    private void proceed(Runnable step) {
        if (owner.isClosed()) {
            end(() -> {});
        } else {
            step.run();
        }
    }

    private void fail(ApiError error) {
        end(() -> owner.failed(error));
    }

    private void end(Runnable outcome) {
        keepMemoryFor(List.of());
        outcome.run();
    }
}
