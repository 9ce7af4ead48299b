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

/** The copies that a shard holds for the leaders of its groups, at most one of each group. */
final class Copies {
    /**
     * Each other node compares one range at a time, so this bound is reached only after a start.
     */
    static final int COPIES_MAX = 64;

    /** A view holds back compactions, so a copy that nobody asks for goes after this time. */
    static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ShardContext shard;
    private final ScrubPort port;
    private final Repairs repairs;
    private final SequencedMap<GroupId, Copy> copies = new LinkedHashMap<>();

    /** The questions that have overtaken their entries. */
    private final SequencedMap<GroupId, Question> early = new LinkedHashMap<>();

    private record Question(Address leader, DigestWanted wanted) {}

    Copies(ShardContext shard, ScrubPort port, Repairs repairs) {
        this.shard = shard;
        this.port = port;
        this.repairs = repairs;
    }

    /** Called right after the store was given the batch of an entry of the scrub. */
    void onScrubEntry(HostedReplica replica) {
        Optional.ofNullable(copies.remove(replica.id())).ifPresent(Copy::close);
        if (!replica.partition().committed().scrub().comparesReplicas()) {
            return;
        }
        if (copies.size() == COPIES_MAX) {
            copies.pollFirstEntry().getValue().close();
        }
        Copy copy = new Copy(shard, port, repairs, replica);
        copies.put(replica.id(), copy);
        copy.open();
        Question question = early.remove(replica.id());
        if (question != null) {
            onDigestWanted(replica, question.leader(), question.wanted());
        }
    }

    private Optional<Copy> copyFor(ScrubMessage message) {
        return Optional.ofNullable(copies.get(message.group()))
                .filter(copy -> copy.lsn() == message.lsn());
    }

    void onDigestWanted(@Nullable HostedReplica replica, Address leader, DigestWanted wanted) {
        Optional<Copy> copy = copyFor(wanted);
        if (copy.isPresent()) {
            copy.get().onDigestWanted(leader, wanted);
        } else if (replica != null
                && replica.isUsable()
                && replica.partition().committedLsn() < wanted.lsn()) {
            early.putLast(wanted.group(), new Question(leader, wanted));
            if (early.size() > COPIES_MAX) {
                early.pollFirstEntry();
            }
        } else {
            shard.send(
                    leader, new Message.Scrub(new NoDigest(wanted.group(), wanted.lsn(), false)));
        }
    }

    void onHealWanted(Address leader, RepairWanted wanted) {
        copyFor(wanted)
                .ifPresentOrElse(
                        copy -> copy.onHealWanted(leader, wanted),
                        () ->
                                shard.send(
                                        leader,
                                        new Message.Scrub(
                                                new RepairEnded(
                                                        wanted.group(), wanted.lsn(), false))));
    }

    void onTick() {
        for (Iterator<Copy> all = copies.values().iterator(); all.hasNext(); ) {
            Copy copy = all.next();
            if (copy.unusedNanos() >= KEPT_NANOS) {
                copy.close();
                all.remove();
            }
        }
    }
}
