package dev.stator.protocol.messages;

import dev.stator.generator.Tag;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.workers.PartReport;
import dev.stator.protocol.workers.WorkPart;
import java.util.List;

/** Between the leading auto-admin and those of its workers. */
@Tag(66)
@To(Address.Role.ADMIN)
public sealed interface WorkerMessage extends Message {
    /**
     * Replaces a worker's parts, and asks for its report.
     *
     * @param callId rises within a term, so that a worker can ignore orders that come late
     * @param kept the parts that the worker has confirmed, and goes on with
     * @param given the parts that are new or have changed
     */
    @Tag(value = 1, since = FeatureLevel.WORKERS)
    record OrderParts(long term, long callId, List<Long> kept, List<WorkPart> given)
            implements WorkerMessage {}

    /**
     * Answers {@link OrderParts}, and comes again when a state changes.
     *
     * @param callId of the latest orders
     */
    @Tag(value = 2, since = FeatureLevel.WORKERS)
    record PartsReported(long term, long callId, List<PartReport> parts) implements WorkerMessage {}
}
