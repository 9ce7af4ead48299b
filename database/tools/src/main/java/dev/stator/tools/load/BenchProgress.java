package dev.stator.tools.load;

/** Receives a benchmark's progress, about once a second. */
public interface BenchProgress {
    /** Ignores all progress. */
    BenchProgress NONE =
            new BenchProgress() {
                @Override
                public void update(String activity, double answersPerSecond) {}

                @Override
                public void note(String line) {}

                @Override
                public void done() {}
            };

    /** Reports the current activity, and the recent rate of responses including errors. */
    void update(String activity, double answersPerSecond);

    /** Prints a line that later updates do not overwrite. */
    void note(String line);

    void done();
}
