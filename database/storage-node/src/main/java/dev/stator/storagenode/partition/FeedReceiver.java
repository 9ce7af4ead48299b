package dev.stator.storagenode.partition;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.Command.Change;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.messages.IndexMessage.ApplyChanges;
import dev.stator.protocol.partitions.FeedPosition;
import dev.stator.replication.GroupId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * What the leader of a partition of a global secondary index does: takes what follows from the
 * changes of each partition of the table, each piece exactly once and in order.
 *
 * <p>A piece says from where to where it leads, and is taken only if the index is exactly there. So
 * it does no harm that a piece comes twice, late, or from a leader of the table's partition that
 * was deposed: what follows from committed changes is the same, whoever sends it. The position is
 * changed by the very entry that makes the changes, and told once that is committed.
 */
final class FeedReceiver {
    private final PartitionHost host;
    private final InternalCommands commands;

    /** What the partition began with. */
    private final KeyRange origin;

    private final Consumer<PlacementKey> written;
    private KeyRange range;
    private final SortedMap<GroupId, FeedPosition> positions = new TreeMap<>();
    private final Set<GroupId> inFlight = new TreeSet<>();

    /**
     * @param written told of each entry that is taken
     */
    FeedReceiver(
            PartitionHost host,
            InternalCommands commands,
            KeyRange range,
            Consumer<PlacementKey> written) {
        this.host = host;
        this.commands = commands;
        this.origin = range;
        this.range = range;
        this.written = written;
    }

    /** Pieces for other keys wait from now on until their senders know of the split. */
    void narrow(KeyRange narrowed) {
        range = narrowed;
    }

    SortedMap<GroupId, FeedPosition> positions() {
        return positions;
    }

    /** A new leader has read its rows. */
    void load(Map<GroupId, FeedPosition> found) {
        positions.clear();
        positions.putAll(found);
        inFlight.clear();
    }

    /**
     * @param answer given where the index is then, or nothing where the piece could not be taken
     */
    void apply(ApplyChanges request, Consumer<Optional<FeedPosition>> answer) {
        GroupId source = request.source();
        FeedPosition present = positions.getOrDefault(source, FeedPosition.START);
        if (inFlight.contains(source)) {
            answer.accept(Optional.empty());
            return;
        }
        if (request.command().size() == 0 || !request.from().equals(present)) {
            answer.accept(Optional.of(present));
            return;
        }
        byte[] command = request.command().unsafeArray();
        Command.IndexChanges changes;
        try {
            changes = check(source, command);
        } catch (MalformedEncodingException e) {
            host.evaluationFailed(e); // Not to be put in a log, where it would stop all replicas.
            answer.accept(Optional.empty());
            return;
        }
        FeedPosition reached = changes.position();
        boolean isProposed =
                isMeantForRange(changes)
                        && commands.propose(
                                command,
                                new InternalCommands.Callback() {
                                    @Override
                                    public void committed() {
                                        inFlight.remove(source);
                                        positions.put(source, reached);
                                        answer.accept(Optional.of(reached));
                                    }

                                    @Override
                                    public void lost() {
                                        answer.accept(Optional.empty());
                                    }
                                });
        if (isProposed) {
            inFlight.add(source);
            changes.changes().forEach(change -> written.accept(change.key()));
        } else {
            answer.accept(Optional.empty());
        }
    }

    /** A repair that begins for the range before a split would never reach the child. */
    private boolean isMeantForRange(Command.IndexChanges changes) {
        return changes.position().cleanupRange().stream().allMatch(range::contains)
                && changes.changes().stream().allMatch(change -> range.contains(change.key()));
    }

    private Command.IndexChanges check(GroupId source, byte[] command) {
        if (command.length > CommandCodec.COMMAND_BYTES_MAX
                || !(CommandCodec.decode(command) instanceof Command.IndexChanges changes)
                || !changes.source().equals(source)) {
            throw new MalformedEncodingException("not changes of an index from " + source);
        }
        for (Change change : changes.changes()) {
            if (!origin.contains(change.key())) {
                throw new MalformedEncodingException("a change of another partition of the index");
            }
        }
        return changes;
    }
}
