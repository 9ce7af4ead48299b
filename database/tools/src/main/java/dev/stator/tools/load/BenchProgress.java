package dev.stator.tools.load;

/** Hears about once a second how a run goes, and in the end that all is done. */
public interface BenchProgress {
    /** Tells nobody. */
    BenchProgress NONE =
            new BenchProgress() {
                @Override
                public void update(String activity, double answersPerSecond) {}

                @Override
                public void note(String line) {}

                @Override
                public void done() {}
            };

    /** So many right and wrong answers a second of late, doing that. */
    void update(String activity, double answersPerSecond);

    /** A line that is to stay in sight. */
    void note(String line);

    void done();
}
