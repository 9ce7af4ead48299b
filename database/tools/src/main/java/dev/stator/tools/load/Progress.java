package dev.stator.tools.load;

/** Hears about once a second how a run goes, and in the end that all is done. */
public interface Progress {
    /** Tells nobody. */
    Progress NONE =
            new Progress() {
                @Override
                public void now(String doing, double answersPerSecond) {}

                @Override
                public void note(String line) {}

                @Override
                public void done() {}
            };

    /** So many right and wrong answers a second of late, doing that. */
    void now(String doing, double answersPerSecond);

    /** A line that is to stay in sight. */
    void note(String line);

    void done();
}
