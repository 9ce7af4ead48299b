package dev.stator.simulator.plant;

import dev.stator.model.Bytes;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.StreamRepairMessage.RecordsFound;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Planted bugs without state. Each rewrites one kind of message or record. */
final class StatelessBugs {
    private StatelessBugs() {}

    /** Promises name no accepted entries. */
    static final class ForgetsAccepted implements ShardInterceptor {
        @Override
        public Envelope leaving(Envelope envelope) {
            if (envelope.message()
                    instanceof Message.Replication(GroupId group, GroupMessage.Promise promise)) {
                GroupMessage empty =
                        new GroupMessage.Promise(
                                promise.ballot(),
                                promise.truncatedLsn(),
                                Ballot.NONE,
                                promise.truncatedLsn());
                return new Envelope(
                        envelope.from(), envelope.to(), new Message.Replication(group, empty));
            }
            return envelope;
        }
    }

    /** Answers to heartbeats renew every lease, and name none that was withdrawn. */
    static final class RenewsAllLeases implements ShardInterceptor {
        @Override
        public Envelope leaving(Envelope envelope) {
            if (envelope.message()
                    instanceof Message.BetweenNodes(NodeMessage.HeartbeatAnswer answer)) {
                NodeMessage all =
                        new NodeMessage.HeartbeatAnswer(
                                answer.incarnation(),
                                answer.leaderIncarnation(),
                                answer.sequence(),
                                answer.number(),
                                true,
                                List.of());
                return new Envelope(envelope.from(), envelope.to(), new Message.BetweenNodes(all));
            }
            return envelope;
        }
    }

    /** A promise is not written; an empty list of entries keeps the count of records right. */
    static final class ForgetsPromises implements ShardInterceptor {
        @Override
        public byte[] written(GroupId group, byte[] record) {
            boolean promise =
                    ReplicaRecordCodec.decode(record)
                            instanceof ReplicaRecord.Progress(GroupRecord.Promised _);
            return promise
                    ? ReplicaRecordCodec.encode(
                            new ReplicaRecord.Progress(new GroupRecord.Appended(List.of())))
                    : record;
        }
    }

    /** A consistent read is served without checking the lease. */
    static final class ReadsWithoutLease implements ShardInterceptor {
        @Override
        public Optional<Envelope> arriving(Envelope envelope) {
            if (envelope.message()
                            instanceof
                            Message.PartitionCall(
                                    long callId,
                                    GroupId group,
                                    PartitionRequest.Get(var key, var consistent, var projection),
                                    var _)
                    && consistent) {
                PartitionRequest.Get get = new PartitionRequest.Get(key, false, projection);
                return Optional.of(
                        new Envelope(
                                envelope.from(),
                                envelope.to(),
                                new Message.PartitionCall(callId, group, get)));
            }
            return Optional.of(envelope);
        }
    }

    /** The last entry of each truncation goes into the backlog as a no-op. */
    static final class EmptiesKeptEntries implements ShardInterceptor {
        @Override
        public List<LogEntry> kept(List<LogEntry> entries) {
            List<LogEntry> kept = new ArrayList<>(entries);
            LogEntry last = kept.removeLast();
            kept.add(
                    new LogEntry(
                            last.lsn(), last.ballot(), LogEntry.Kind.BALLOT_START, new byte[0]));
            return kept;
        }
    }

    /** Each page of stream records for another node lacks its first entry. */
    static final class SkipsRepairedRecords implements ShardInterceptor {
        @Override
        public Envelope leaving(Envelope envelope) {
            if (!(envelope.message() instanceof RecordsFound found) || found.entries().size() < 2) {
                return envelope;
            }
            return new Envelope(
                    envelope.from(),
                    envelope.to(),
                    new RecordsFound(
                            found.callId(),
                            found.group(),
                            found.afterLsn(),
                            found.entries().subList(1, found.entries().size()),
                            found.readToLsn()));
        }
    }

    /** Each chunk for an index lacks its last change. */
    static final class SkipsIndexChanges implements ShardInterceptor {
        @Override
        public Envelope leaving(Envelope envelope) {
            if (envelope.message() instanceof IndexMessage.ApplyChanges chunk
                    && chunk.command().size() > 0
                    && CommandCodec.decode(chunk.command().unsafeArray())
                            instanceof Command.IndexChanges(var source, var position, var changes)
                    && !changes.isEmpty()) {
                Command fewer =
                        new Command.IndexChanges(
                                source, position, changes.subList(0, changes.size() - 1));
                Message altered =
                        new IndexMessage.ApplyChanges(
                                chunk.callId(),
                                chunk.group(),
                                source,
                                chunk.from(),
                                Bytes.wrap(CommandCodec.encode(fewer)));
                return new Envelope(envelope.from(), envelope.to(), altered);
            }
            return envelope;
        }
    }

    /** A partition of an index reports that it has no entries. */
    static final class ListsNoEntries implements ShardInterceptor {
        @Override
        public Envelope leaving(Envelope envelope) {
            if (envelope.message() instanceof IndexMessage.EntriesListed page) {
                Message none =
                        new IndexMessage.EntriesListed(
                                page.callId(), page.group(), page.source(), List.of(), false);
                return new Envelope(envelope.from(), envelope.to(), none);
            }
            return envelope;
        }
    }
}
