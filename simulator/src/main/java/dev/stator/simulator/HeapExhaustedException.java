package dev.stator.simulator;

/** A history did not fit into the heap, so it has no verdict. */
final class HeapExhaustedException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int MIB_SHIFT = 20;

    HeapExhaustedException(long seed, OutOfMemoryError cause) {
        super(
                "seed %d has no verdict: the heap of %d MiB is full. Raise -Xmx in STATOR_JAVA_OPTS, or lower --jobs."
                        .formatted(seed, Runtime.getRuntime().maxMemory() >> MIB_SHIFT),
                cause);
    }
}
