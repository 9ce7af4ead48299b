package dev.stator.router.operations.globaltables;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.globaltables.ReplicaProgress;
import dev.stator.protocol.globaltables.ReplicaState;
import dev.stator.protocol.messages.DerivedCodec;
import dev.stator.router.consumertable.ConsumerTable;
import dev.stator.router.consumertable.ConsumerTable.ItemKey;
import dev.stator.router.operations.context.OperationContext;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Stores the replicator's progress in the {@link ConsumerTable}. ID is that of this region's
 * replica.
 *
 * <pre>
 * partition key   sort key    holds
 * replicas        ID          state, a ReplicaState
 * links/ID        REMOTE ID   state, a LinkState
 * links/ID        admitted/REMOTE ID   state, an AdmittedTerms
 * ended           ID          at, the time when its state was removed
 * verifications   ID          request, the number of the operator's last one
 * replicators     ...         the leases, each named by an ID
 * </pre>
 *
 * A state is a byte for its format, and then the record as the derived codec writes it.
 */
public final class ProgressStore {
    public static final String STATE = "state";
    public static final String REQUEST = "request";
    public static final String LEASES = "replicators";

    /** The id of the lease's holder, a slash, and a number. */
    public static final String HOLDER = "holder";

    private static final int FORMAT = 1;

    private static final long REQUEST_STEP_MAX = 1_000_000;

    private ProgressStore() {}

    public static ItemKey replicaKey(String replicaId) {
        return new ItemKey("replicas", replicaId);
    }

    public static ItemKey linkKey(String replicaId, String remoteId) {
        return new ItemKey("links/" + replicaId, remoteId);
    }

    public static ItemKey admissionKey(String replicaId, String remoteId) {
        return linkKey(replicaId, "admitted/" + remoteId);
    }

    public static ItemKey endKey(String replicaId) {
        return new ItemKey("ended", replicaId);
    }

    public static ItemKey requestKey(String replicaId) {
        return new ItemKey("verifications", replicaId);
    }

    /** Reads a replica's own progress. An error fails the request. */
    public static void read(
            OperationContext context, String replicaId, Consumer<ReplicaProgress> then) {
        readState(
                context,
                replicaId,
                state ->
                        then.accept(
                                state.map(ReplicaState::progress).orElse(ReplicaProgress.NONE)));
    }

    /**
     * Reads whether this region has ever run the replica. One that was lost in a restore leaves no
     * trace.
     */
    static void readHasHosted(OperationContext context, String replicaId, Consumer<Boolean> then) {
        get(
                context,
                replicaKey(replicaId),
                state -> {
                    if (state.isPresent()) {
                        then.accept(true);
                    } else {
                        get(context, endKey(replicaId), end -> then.accept(end.isPresent()));
                    }
                });
    }

    /** Reads a replica's state, and whether the process that has stored it is still there. */
    public static void readStatus(
            OperationContext context,
            String replicaId,
            BiConsumer<Optional<ReplicaState>, Boolean> then) {
        get(
                context,
                replicaKey(replicaId),
                item -> {
                    if (item.isEmpty()) {
                        then.accept(Optional.empty(), false);
                        return;
                    }
                    String holder = ConsumerTable.text(item.get(), HOLDER);
                    get(
                            context,
                            ItemKey.ofProcess(LEASES, holder.substring(0, holder.lastIndexOf('/'))),
                            process -> then.accept(stateOf(item), process.isPresent()));
                });
    }

    /** Gives a new request its number. The clock keeps the numbers rising after a restore. */
    public static void requestVerification(
            OperationContext context, String replicaId, LongConsumer then) {
        get(
                context,
                requestKey(replicaId),
                item -> {
                    long last = item.map(it -> ConsumerTable.number(it, REQUEST)).orElse(0L);
                    long now = context.arrivedAtMillis();
                    // The number must differ from those that a restore has lost.
                    long number = now > last ? now : last + 1 + now % REQUEST_STEP_MAX;
                    table(context)
                            .write(
                                    new ConsumerTable.RowWrite(
                                            requestKey(replicaId),
                                            "SET #request = :next",
                                            "attribute_not_exists(#request) OR #request < :next",
                                            Map.of(":next", ConsumerTable.value(number))),
                                    () -> then.accept(number),
                                    error -> {
                                        if (error instanceof ApiError.ConditionalCheckFailed) {
                                            requestVerification(context, replicaId, then);
                                        } else {
                                            context.fail(error);
                                        }
                                    });
                });
    }

    public static void readState(
            OperationContext context, String replicaId, Consumer<Optional<ReplicaState>> then) {
        get(context, replicaKey(replicaId), item -> then.accept(stateOf(item)));
    }

    private static Optional<ReplicaState> stateOf(Optional<Item> item) {
        return item.flatMap(it -> decode(it, DerivedCodec::readReplicaState));
    }

    static void get(OperationContext context, ItemKey key, Consumer<Optional<Item>> then) {
        table(context)
                .get(
                        key,
                        then,
                        error -> {
                            if (error instanceof ApiError.ResourceNotFound) {
                                then.accept(Optional.empty());
                            } else {
                                context.fail(error);
                            }
                        });
    }

    static ConsumerTable table(OperationContext context) {
        return new ConsumerTable((account, request, answered, failed) ->
                context.runInternally(
                        account, request.operation(), request::start, answered, failed));
    }

    /** Returns the attribute {@link #STATE}. */
    public static AttributeValue encode(Consumer<BinaryWriter> state) {
        BinaryWriter writer = new BinaryWriter();
        writer.writeByte(FORMAT);
        state.accept(writer);
        return new AttributeValue.B(writer.toBytes());
    }

    /** Returns an item's state; empty if none has been saved. */
    public static <T> Optional<T> decode(Item item, Function<BinaryReader, T> read) {
        if (!(item.get(STATE) instanceof AttributeValue.B bytes)) {
            return Optional.empty();
        }
        BinaryReader reader = new BinaryReader(bytes.value().unsafeArray());
        int format = reader.readByte();
        if (format != FORMAT) {
            throw new MalformedEncodingException("unknown format of a replica's state: " + format);
        }
        T state = read.apply(reader);
        reader.expectEnd();
        return Optional.of(state);
    }
}
