package dev.stator.simulator.cluster;

import dev.stator.archive.objects.ObjectStore;
import java.util.function.LongSupplier;

/** A thread of a node that runs one blocking step after the other against the object store. */
final class StepProcess {
    /** The duration of a step without its calls. */
    private static final long STEP_NANOS = 200_000;

    private final ArchiveHost process;
    private final SimulatedObjectStore.StoreClient client;
    private final ObjectStore store;
    private LongSupplier step = () -> STEP_NANOS;

    /** Rises with every planned step; only the latest one runs. */
    private long planned;

    private long busyUntilNanos;
    private boolean isWoken;

    StepProcess(ArchiveHost process, SimulatedArchive archive) {
        this.process = process;
        this.client = archive.store().connect(process.id());
        this.store = client.at(archive.storage().location());
    }

    /** Returns the archive's location as this thread reaches it. */
    ObjectStore store() {
        return store;
    }

    SimulatedObjectStore.StoreClient client() {
        return client;
    }

    /**
     * @param each does one step, and returns for how many nanoseconds to wait unless it is woken
     */
    void start(LongSupplier each) {
        step = each;
        plan(0);
    }

    /** Runs the next step as soon as the present one has ended. */
    void wake() {
        if (!isWoken) {
            isWoken = true;
            plan(0);
        }
    }

    private void plan(long waitNanos) {
        long number = ++planned;
        long busyNanos = Math.max(0, busyUntilNanos - process.simulation().nowNanos());
        process.after(busyNanos + waitNanos, () -> run(number));
    }

    private void run(long number) {
        if (number != planned) {
            return;
        }
        isWoken = false;
        long waitNanos = step.getAsLong();
        busyUntilNanos = process.simulation().nowNanos() + STEP_NANOS + client.takeSpentNanos();
        plan(isWoken ? 0 : waitNanos);
    }
}
