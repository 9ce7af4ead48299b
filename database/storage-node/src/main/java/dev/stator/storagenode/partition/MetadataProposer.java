package dev.stator.storagenode.partition;

import dev.stator.model.table.TableDefinition;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.TableMetadata;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.replication.Invariants;
import java.util.Optional;

/**
 * Proposes changes of a partition's metadata: its copy of the table record, its stream shards, the
 * change records that it keeps, and the state of its scrub. Nothing is queued here. A change that
 * this replica cannot propose at once is dropped, and its caller retries.
 */
public final class MetadataProposer {
    private final ServingState serving;
    private final InternalCommands commands;
    private final TableRules rules;
    private final Writes writes;

    private boolean changesRecords;

    MetadataProposer(
            ServingState serving, InternalCommands commands, TableRules rules, Writes writes) {
        this.serving = serving;
        this.commands = commands;
        this.rules = rules;
        this.writes = writes;
    }

    /**
     * Proposes a new definition of the table.
     *
     * @param version the version of the table record
     * @param then runs when the partition has applied this version or a later one; never if it
     *     cannot propose now
     */
    public void defineTable(long version, TableDefinition definition, Runnable then) {
        if (!serving.servesAll() || !rules.isApplied()) {
            return;
        }
        if (rules.hasVersion(version)) {
            then.run();
            return;
        }
        long evaluatedLsn =
                Math.max(
                        serving.ballotStartLsn(),
                        Math.max(writes.lastProposedLsn(), commands.lastLsn()));
        propose(rules.next(version, definition, evaluatedLsn), then);
    }

    /**
     * Ends the partition's current stream shard, and begins the next.
     *
     * @param shard the current shard, as auto-admin knows it
     * @param nextLsn the LSN that the next proposal will get
     * @param then runs when a later shard exists; never if the partition cannot propose now
     */
    public void endStreamShard(StreamBounds shard, long nextLsn, Runnable then) {
        if (!serving.servesAll() || !rules.isApplied()) {
            return;
        }
        Optional<TableMetadata> next = rules.withStreamShardEnded(shard, nextLsn);
        if (next.isEmpty()) {
            then.run();
        } else if (propose(next.get(), then)) {
            Invariants.check(
                    commands.lastLsn() == nextLsn,
                    "a shard begins elsewhere than its entry says",
                    commands.lastLsn(),
                    nextLsn);
        }
    }

    private boolean propose(TableMetadata next, Runnable then) {
        boolean isProposed =
                commands.propose(
                        CommandCodec.encode(rules.defining(next)),
                        new InternalCommands.Callback() {
                            @Override
                            public void applied() {
                                rules.applied();
                                then.run();
                            }
                        });
        if (isProposed) {
            rules.proposed(next);
        }
        return isProposed;
    }

    /**
     * Proposes which change records are kept, or where, if this replica leads and nothing of the
     * kind is in flight.
     */
    public void changeRecords(Command command) {
        if (changesRecords || !serving.servesAll()) {
            return;
        }
        changesRecords =
                commands.propose(
                        CommandCodec.encode(command),
                        new InternalCommands.Callback() {
                            @Override
                            public void committed() {
                                changesRecords = false;
                            }
                        });
    }

    /** Proposes the next state of the scrub. Returns false if the log does not take it now. */
    public boolean proposeScrub(ScrubState next, Runnable committed) {
        return serving.servesAll()
                && commands.propose(
                        CommandCodec.encode(new Command.Scrubbed(next)),
                        new InternalCommands.Callback() {
                            @Override
                            public void committed() {
                                committed.run();
                            }
                        });
    }

    /** Forgets the proposal in flight, because the leadership is lost. */
    void abandon() {
        changesRecords = false;
    }
}
