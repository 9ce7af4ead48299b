package dev.stator.simulator.engine;

import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Runs sequential steps that wait for simulated time, beside the code that drives the simulation.
 *
 * <p>The steps have their own thread, only for its stack. Exactly one of the two threads runs at a
 * time: the steps run within an event, while the simulation's thread blocks. So the history stays
 * deterministic.
 */
public final class Coroutine {
    private final Simulation simulation;
    private final Semaphore ownTurn = new Semaphore(0);
    private final Semaphore turnOfEvents = new Semaphore(0);
    private boolean isRunning;
    private boolean isAbandoned;
    private @Nullable Throwable failure;

    /** Ends the steps once the history has ended. */
    public static final class StoppedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    public Coroutine(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Runs the steps up to their first wait. {@link #abandon} must follow at some time. */
    public void start(Runnable steps) {
        isRunning = true;
        Thread.ofPlatform().daemon().start(() -> run(steps));
        resume();
    }

    private void run(Runnable steps) {
        ownTurn.acquireUninterruptibly();
        try {
            steps.run();
        } catch (StoppedException _) {
            simulation.note("the history ends early");
        } catch (RuntimeException | Error e) {
            failure = e;
        } finally {
            isRunning = false;
            turnOfEvents.release();
        }
    }

    private void resume() {
        if (!isRunning) {
            return;
        }
        ownTurn.release();
        turnOfEvents.acquireUninterruptibly();
        if (failure instanceof Error error) {
            throw error;
        }
        if (failure instanceof RuntimeException exception) {
            throw exception;
        }
    }

    /**
     * Lets time pass. Only the steps may call it.
     *
     * @throws StoppedException if the history has ended
     */
    public void sleep(long nanos) {
        if (!simulation.stopped() && !isAbandoned) {
            simulation.after(nanos, this::resume);
            turnOfEvents.release();
            ownTurn.acquireUninterruptibly();
        }
        if (simulation.stopped() || isAbandoned) {
            throw new StoppedException();
        }
    }

    public boolean isRunning() {
        return isRunning;
    }

    /** Ends the steps where they wait, and with them their thread. */
    public void abandon() {
        isAbandoned = true;
        resume();
    }
}
