package dev.stator.storagenode.shard.scrub;

import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.scrub.ScrubMessage;
import dev.stator.protocol.scrub.ScrubMessage.DigestWanted;
import dev.stator.protocol.scrub.ScrubMessage.NoDigest;
import dev.stator.protocol.scrub.ScrubMessage.RepairEnded;
import dev.stator.protocol.scrub.ScrubMessage.RepairWanted;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.context.ShardContext;
import dev.stator.storagenode.shard.port.ScrubPort;
import dev.stator.storagenode.shard.replica.HostedReplica;
import dev.stator.storagenode.shard.snapshot.Repairs;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The views that a shard holds open for the scrubs of its groups, at most one for each group. */
final class ScrubViews {
    /**
     * Each other node compares one range at a time, so this bound is reached only after a start.
     */
    static final int VIEWS_MAX = 64;

    /** A view holds back compactions, so an unused one is closed after this time. */
    static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ShardContext shard;
    private final ScrubPort port;
    private final Repairs repairs;
    private final SequencedMap<GroupId, ScrubView> views = new LinkedHashMap<>();

    /** The requests that have arrived before their scrub entries were committed here. */
    private final SequencedMap<GroupId, DigestRequest> early = new LinkedHashMap<>();

    private record DigestRequest(Address leader, DigestWanted wanted) {}

    ScrubViews(ShardContext shard, ScrubPort port, Repairs repairs) {
        this.shard = shard;
        this.port = port;
        this.repairs = repairs;
    }

    /** Called right after the store was given the batch of an entry of the scrub. */
    void onScrubEntry(HostedReplica replica) {
        Optional.ofNullable(views.remove(replica.id())).ifPresent(ScrubView::close);
        if (!replica.partition().committed().scrub().comparesReplicas()) {
            return;
        }
        if (views.size() == VIEWS_MAX) {
            views.pollFirstEntry().getValue().close();
        }
        ScrubView view = new ScrubView(shard, port, repairs, replica);
        views.put(replica.id(), view);
        view.open();
        DigestRequest request = early.remove(replica.id());
        if (request != null) {
            onDigestWanted(replica, request.leader(), request.wanted());
        }
    }

    private Optional<ScrubView> viewFor(ScrubMessage message) {
        return Optional.ofNullable(views.get(message.group()))
                .filter(view -> view.lsn() == message.lsn());
    }

    void onDigestWanted(@Nullable HostedReplica replica, Address leader, DigestWanted wanted) {
        Optional<ScrubView> view = viewFor(wanted);
        if (view.isPresent()) {
            view.get().onDigestWanted(leader, wanted);
        } else if (replica != null
                && replica.isUsable()
                && replica.partition().committedLsn() < wanted.lsn()) {
            early.putLast(wanted.group(), new DigestRequest(leader, wanted));
            if (early.size() > VIEWS_MAX) {
                early.pollFirstEntry();
            }
        } else {
            shard.send(
                    leader, new Message.Scrub(new NoDigest(wanted.group(), wanted.lsn(), false)));
        }
    }

    void onRepairWanted(Address leader, RepairWanted wanted) {
        viewFor(wanted)
                .ifPresentOrElse(
                        view -> view.onRepairWanted(leader, wanted),
                        () ->
                                shard.send(
                                        leader,
                                        new Message.Scrub(
                                                new RepairEnded(
                                                        wanted.group(), wanted.lsn(), false))));
    }

    void onTick() {
        for (Iterator<ScrubView> all = views.values().iterator(); all.hasNext(); ) {
            ScrubView view = all.next();
            if (view.unusedNanos() >= KEPT_NANOS) {
                view.close();
                all.remove();
            }
        }
    }
}
