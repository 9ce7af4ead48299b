package dev.stator.protocol.nodes;

/**
 * How long things take on a node. Each figure is the median of the last seconds, or zero if there
 * was nothing to measure.
 *
 * @param processorMicros until a thread has been given a processor, and has done a fixed work
 * @param diskMicros of a sync of the WAL
 * @param networkMicros of a round trip to the nearest node of another zone
 * @param callMicros from the arrival of a client's call to its answer
 */
public record NodeSpeed(
        long processorMicros, long diskMicros, long networkMicros, long callMicros) {
    public static final NodeSpeed UNKNOWN = new NodeSpeed(0, 0, 0, 0);

    public long micros(Slowness.Cause cause) {
        return switch (cause) {
            case PROCESSOR -> processorMicros;
            case DISK -> diskMicros;
            case NETWORK -> networkMicros;
        };
    }
}
