package dev.stator.router.operations.context;

/**
 * Makes many calls, a bounded number of them at a time.
 *
 * <p>Where the operation fails in between, it simply makes no further call.
 */
public final class FanOut {
    /** The maximum number of calls in flight for one request. */
    static final int MAX_CONCURRENT_CALLS = 16;

    private final int count;
    private final Task task;
    private final Runnable whenAllAreDone;
    private int begun;
    private int done;
    private boolean isBeginning;

    private FanOut(int count, Task task, Runnable whenAllAreDone) {
        this.count = count;
        this.task = task;
        this.whenAllAreDone = whenAllAreDone;
    }

    /** One of the calls. */
    public interface Task {
        /**
         * @param index counted from 0
         * @param whenDone to be run once, when the call has been answered
         */
        void begin(int index, Runnable whenDone);
    }

    public static void run(int count, Task task, Runnable whenAllAreDone) {
        if (count == 0) {
            whenAllAreDone.run();
            return;
        }
        new FanOut(count, task, whenAllAreDone).beginMore();
    }

    /**
     * Starts calls up to the bound. If a call completes synchronously, the running loop continues
     * instead of recursing.
     */
    private void beginMore() {
        if (isBeginning) {
            return;
        }
        isBeginning = true;
        while (begun < count && begun - done < MAX_CONCURRENT_CALLS) {
            task.begin(begun++, this::oneDone);
        }
        isBeginning = false;
        if (done == count) {
            whenAllAreDone.run();
        }
    }

    private void oneDone() {
        done++;
        beginMore();
    }
}
