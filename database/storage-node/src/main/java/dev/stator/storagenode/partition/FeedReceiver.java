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
 * Applies the feeds of a table's partitions at the leader of an index partition, each change
 * exactly once and in order.
 *
 * <p>A request names the positions before and after its changes, and is applied only if the index
 * is exactly at the first. So a request does no harm if it comes twice, late, or from a deposed
 * leader: every sender derives the same changes from the committed log. One entry both applies the
 * changes and moves the position. The new position is reported once that entry is committed.
 */
final class FeedReceiver {
    private final PartitionHost host;
    private final InternalCommands commands;

    /** The range that the partition had before any split. */
    private final KeyRange origin;

    private final Consumer<PlacementKey> written;
    private KeyRange range;
    private final SortedMap<GroupId, FeedPosition> positions = new TreeMap<>();
    private final Set<GroupId> inFlight = new TreeSet<>();

    /**
     * @param written gets the key of each index entry whose change is proposed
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

    /**
     * Takes the range after a split. Requests with other keys are refused until their senders learn
     * of it.
     */
    void narrow(KeyRange narrowed) {
        range = narrowed;
    }

    SortedMap<GroupId, FeedPosition> positions() {
        return positions;
    }

    /** Takes the positions that a new leader has read from the store. */
    void load(Map<GroupId, FeedPosition> found) {
        positions.clear();
        positions.putAll(found);
        inFlight.clear();
    }

    /**
     * Proposes a request's changes if they continue at the current position.
     *
     * @param answer gets the resulting position, or empty if the sender must retry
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
            host.evaluationFailed(e); // In the log this command would stop all replicas.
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
