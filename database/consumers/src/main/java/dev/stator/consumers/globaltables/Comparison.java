package dev.stator.consumers.globaltables;

import dev.stator.consumers.globaltables.Findings.Difference;
import dev.stator.consumers.globaltables.SendMemory.Reservation;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.GlobalTable;
import dev.stator.protocol.globaltables.LinkState;
import dev.stator.protocol.globaltables.PeerCall.ListVersions;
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
 * Compares one page of this region's items and tombstones with the peer's, and sends what is higher
 * here. After a failure the page is read again, so its round is never newer than its items.
 *
 * <p>In a verification, a difference may be a write that is under way. It is a finding only if it
 * is still there after this region's cursors have passed a mark that was set after the page was
 * read. A write of another region also waits for such a mark of each third region. Findings are
 * saved before they are healed, so that none is lost with the process.
 */
final class Comparison {
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long RELIST_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long PATIENCE_MILLIS = TimeUnit.MINUTES.toMillis(5);

    /**
     * The peer may have purged an older tombstone already. It can be a round ahead, and can have
     * stamped the same expiry earlier.
     */
    private static final int MISSED_TOMBSTONE_ROUNDS = GlobalTable.TOMBSTONE_ROUNDS / 2;

    /** What the passes to one peer work with. */
    record Scope(LocalReplica replica, PeerWatch peer, Sender sender, Findings findings) {}

    interface Owner {
        boolean isClosed();

        boolean isNewFinding(PlacementKey key);

        void compared(Optional<PlacementKey> next);

        void failed(ApiError error);
    }

    private record Suspect(VersionedItem item, Optional<KeyVersion> theirs) {
        boolean hasEqualVersion() {
            return theirs.filter(it -> it.version().equals(item.version())).isPresent();
        }
    }

    private final Scope scope;
    private final LocalReplica replica;
    private final PeerWatch peer;
    private final LinkState.Kind kind;
    private final Optional<ReplicaProgress.Round> passRound;
    private final KeyRange range;
    private final Owner owner;

    /** From before the page is read. */
    private final long round;

    /** For each third region, its first poll after the read, and then its saves at that poll. */
    private final Map<String, Long> thirdPolls = new TreeMap<>();

    private final Map<String, Long> thirdSaves = new TreeMap<>();
    private @Nullable Reservation room;
    private Optional<PlacementKey> next = Optional.empty();
    private List<KeyVersion> purgeable = List.of();
    private long readNanos;

    Comparison(Scope scope, LinkState.Pass order, KeyRange range, Owner owner) {
        this.scope = scope;
        this.replica = scope.replica();
        this.peer = scope.peer();
        this.kind = order.kind();
        this.passRound = order.round();
        this.range = range;
        this.owner = owner;
        round = replica.global().round();
    }

    void start() {
        Consumer<Reservation> granted =
                reservation -> {
                    room = reservation;
                    proceed(this::read);
                };
        replica.context
                .passMemory
                .ofPasses(peer.region)
                .reserve(SendMemory.PAGE_BYTES_MAX, granted);
    }

    private void read() {
        replica.run(
                new ReadItemsRequest(replica.table().name(), replica.id, range),
                response -> proceed(() -> take((ItemsPage) response)),
                this::fail);
    }

    private void take(ItemsPage page) {
        next = page.next();
        readNanos = replica.context.port.nowNanos();
        replica.peers.forEach((id, third) -> thirdPolls.put(id, third.nextPoll()));
        thirdPolls.remove(peer.id());
        if (kind.verifies() && replica.table().settings().former().keptRemoval().isEmpty()) {
            purgeable =
                    page.items().stream()
                            .filter(this::isPurgeable)
                            .map(VersionedItem::keyVersion)
                            .toList();
        }
        keepRoomFor(page.items());
        list(page.items(), new ArrayList<>(), this::listed);
    }

    private void listed(List<Suspect> suspects) {
        if (!kind.verifies() || suspects.stream().noneMatch(this::isUnexpected)) {
            heal(suspects);
            return;
        }
        long mark = scope.sender().wantMark();
        await(() -> scope.sender().passed().number() >= mark, () -> judge(suspects));
    }

    /** Lists the peer's versions of the items, which are in key order, and adds what differs. */
    private void list(
            List<VersionedItem> items, List<Suspect> found, Consumer<List<Suspect>> then) {
        if (items.isEmpty()) {
            then.accept(found);
            return;
        }
        KeyRange keys = new KeyRange(items.getFirst().key(), items.getLast().key().next());
        peer.call(
                new ListVersions(peer.target, keys),
                page -> {
                    Map<PlacementKey, KeyVersion> theirs = new HashMap<>();
                    page.versions().forEach(version -> theirs.put(version.key(), version));
                    PlacementKey end = page.next().orElse(items.getLast().key().next());
                    int done = 0;
                    while (done < items.size() && items.get(done).key().compareTo(end) < 0) {
                        VersionedItem item = items.get(done++);
                        Suspect suspect =
                                new Suspect(item, Optional.ofNullable(theirs.get(item.key())));
                        if (mustSend(suspect)) {
                            found.add(suspect);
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

    private boolean mustSend(Suspect suspect) {
        VersionedItem item = suspect.item();
        if (suspect.theirs().isEmpty()) {
            return kind == LinkState.Kind.SEEDING || !isPurgeable(item);
        }
        KeyVersion theirs = suspect.theirs().get();
        return suspect.hasEqualVersion()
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

    /** Returns false for the differences that expiry and purges cause, each at its own time. */
    private boolean isUnexpected(Suspect suspect) {
        Version own = suspect.item().version();
        if (!own.isDelete()) {
            return true;
        }
        return suspect.theirs()
                .map(theirs -> !theirs.version().expired().equals(own))
                .orElse(suspect.item().round() + MISSED_TOMBSTONE_ROUNDS > round);
    }

    private void judge(List<Suspect> suspects) {
        boolean areAllSent = haveThirdsSent() && areThirdsThoseOfThePass();
        list(
                suspects.stream().map(Suspect::item).toList(),
                new ArrayList<>(),
                left -> {
                    List<Suspect> unexpected = left.stream().filter(this::isUnexpected).toList();
                    List<Suspect> certain =
                            unexpected.stream().filter(it -> areAllSent || isCertain(it)).toList();
                    if (certain.size() < unexpected.size() && mayThirdsSend()) {
                        replica.context.port.after(RELIST_NANOS, () -> proceed(() -> judge(left)));
                    } else {
                        report(certain, () -> heal(left));
                    }
                });
    }

    /** Returns whether no third region can be sending the write. Any may have kept an item. */
    private boolean isCertain(Suspect suspect) {
        Version own = suspect.item().version();
        return suspect.hasEqualVersion()
                || (own.timesKept() == 0 && own.region().equals(replica.global().region()));
    }

    /** A replica that has left may have sent its last writes to only some regions. */
    private boolean areThirdsThoseOfThePass() {
        return passRound
                .filter(it ->
                        it.epoch() == replica.epoch
                                && it.replicaIds().size() == replica.global().replicas().size())
                .isPresent();
    }

    /** A mark that follows a later save than the one first seen was set after the read. */
    private boolean haveThirdsSent() {
        boolean all = true;
        for (Map.Entry<String, Long> poll : thirdPolls.entrySet()) {
            PeerWatch third = replica.peers.get(poll.getKey());
            if (third == null || !third.hasAnswered(poll.getValue())) {
                all = false;
                continue;
            }
            long saves = thirdSaves.computeIfAbsent(third.id(), _ -> third.heard().saves());
            long sent = sentBy(third).arrivedUpToSaves();
            all &= sent > saves;
            if (sent <= saves && replica.context.millisSince(readNanos) >= PATIENCE_MILLIS) {
                peer.stalledSaves.put(third.id(), sent);
            }
        }
        return all;
    }

    private boolean mayThirdsSend() {
        return replica.context.millisSince(readNanos) < PATIENCE_MILLIS
                && thirdPolls.keySet().stream()
                        .map(id -> replica.peers.get(id))
                        .allMatch(it -> it != null && maySend(it));
    }

    /** Only one page waits for a third region that cannot reach the peer. */
    private boolean maySend(PeerWatch third) {
        return third.isReady()
                && sentBy(third).isSeeded()
                && sentBy(third).arrivedUpToSaves()
                        != peer.stalledSaves.getOrDefault(third.id(), -1L);
    }

    private ReplicaProgress.ToPeer sentBy(PeerWatch third) {
        return third.heard().toPeer(peer.id()).orElse(ReplicaProgress.ToPeer.of(peer.id()));
    }

    private void report(List<Suspect> certain, Runnable saved) {
        Findings findings = scope.findings();
        findings.add(
                certain.stream()
                        .filter(it -> owner.isNewFinding(it.item().key()))
                        .map(it -> new Difference(it.item().keyVersion(), it.theirs()))
                        .toList());
        long count = findings.count();
        await(() -> findings.isSaved(count), saved);
    }

    private void heal(List<Suspect> suspects) {
        send(suspects, false, () -> send(suspects, true, this::purge));
    }

    private void send(List<Suspect> suspects, boolean replacesEqual, Runnable then) {
        List<VersionedItem> items =
                suspects.stream()
                        .filter(suspect -> suspect.hasEqualVersion() == replacesEqual)
                        .map(Suspect::item)
                        .toList();
        if (items.isEmpty()) {
            then.run();
        } else {
            peer.send(round, items, replacesEqual, _ -> proceed(then), this::fail);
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
        } else if (!peer.isReady()
                || replica.context.millisSince(readNanos) > 2 * PATIENCE_MILLIS) {
            fail(new ApiError.ServiceUnavailable("The peer has not caught up with the stream"));
        } else {
            replica.context.port.after(LOOK_NANOS, () -> proceed(() -> await(condition, then)));
        }
    }

    private void keepRoomFor(List<VersionedItem> items) {

        if (room != null) {
            room.shrinkTo(items);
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
        keepRoomFor(List.of());
        outcome.run();
    }
}
