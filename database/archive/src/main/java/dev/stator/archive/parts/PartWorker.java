package dev.stator.archive.parts;

import dev.stator.archive.sortedrun.Epoch;
import dev.stator.model.Bytes;
import dev.stator.protocol.workers.PartReport;
import dev.stator.protocol.workers.PartState;
import dev.stator.protocol.workers.PartWorkerPort;
import dev.stator.protocol.workers.Work;
import dev.stator.protocol.workers.WorkPart;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Does the parts that another node's archiver has given to this node. The parts take turns, a step
 * each.
 *
 * <p>Auto-admin calls {@link #assign} and {@link #reports}. Another thread calls {@link #step}.
 */
public final class PartWorker implements PartWorkerPort {
    /**
     * A part fails after this many failed steps in all, since a sort may begin again after each.
     */
    private static final int FAILURES_MAX = 5;

    /** An assigned part. The stepping thread owns all but its state. */
    private static final class Slot {
        final WorkPart part;
        volatile PartState state = PartState.Running.BEGUN;
        @Nullable PartRun run;
        boolean isUrgent;
        long steps;
        int failures;

        Slot(WorkPart part) {
            this.part = part;
        }
    }

    private final LongFunction<Epoch> epochs;
    private final PartRun.Sizes sizes;
    private final Runnable wake;
    private volatile List<Slot> slots = List.of();
    private int turn;

    /**
     * @param epochs returns the cluster's epoch of a number
     * @param wake makes the next step due
     */
    public PartWorker(LongFunction<Epoch> epochs, PartRun.Sizes sizes, Runnable wake) {
        this.epochs = epochs;
        this.sizes = sizes;
        this.wake = wake;
    }

    @Override
    public void assign(List<WorkPart> parts) {
        List<Slot> before = slots;
        slots =
                parts.stream()
                        .map(part ->
                                before.stream()
                                        .filter(slot -> slot.part.equals(part))
                                        .findFirst()
                                        .orElseGet(() -> new Slot(part)))
                        .toList();
        if (!before.containsAll(slots)) {
            wake.run();
        }
    }

    @Override
    public List<PartReport> reports() {
        return slots.stream().map(slot -> new PartReport(slot.part.id(), slot.state)).toList();
    }

    /** Returns whether the archive is behind, so that the steps must not yield to clients. */
    public boolean isUrgent() {
        return slots.stream().anyMatch(slot -> slot.isUrgent && !slot.state.isFinal());
    }

    /** Does a bounded piece of work, and returns whether there was any. */
    public boolean step() {
        List<Slot> unfinished = slots.stream().filter(slot -> !slot.state.isFinal()).toList();
        if (unfinished.isEmpty()) {
            return false;
        }
        Slot slot = unfinished.get(Math.floorMod(turn++, unfinished.size()));
        try {
            slot.state = advance(slot);

        } catch (IOException e) {
            if (++slot.failures == FAILURES_MAX) {
                slot.state =
                        new PartState.Failed(
                                Objects.requireNonNullElse(e.getMessage(), e.toString()));
            }
        } catch (RuntimeException e) {
            // If it stopped this node, the part would stop the next one too.
            slot.state = new PartState.Failed(e.toString());
        }
        if (slot.state.isFinal()) {
            slot.run = null;
        }
        return true;
    }

    private PartState advance(Slot slot) throws IOException {
        if (slot.run == null) {
            PartOrder order = PartCodec.decodeOrder(((Work.OfArchive) slot.part.work()).order());
            Epoch epoch = epochs.apply(order.epoch());
            if (!epoch.seal().keyId().equals(order.keyId())) {
                return new PartState.Failed(
                        "it does not encrypt with the same key as the archiver");
            }
            slot.isUrgent = order.isUrgent();
            slot.run = PartRun.of(epoch, order, sizes);
        }
        PartResult result = slot.run.step();
        if (result == null) {
            return new PartState.Running(++slot.steps);
        }
        Bytes encoded = PartCodec.encode(result);
        return encoded.size() <= PartCodec.BYTES_MAX
                ? new PartState.Done(encoded)
                : new PartState.Failed("its result is too large for a message");
    }
}
