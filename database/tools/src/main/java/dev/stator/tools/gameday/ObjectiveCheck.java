package dev.stator.tools.gameday;

import java.util.Locale;
import java.util.OptionalLong;

/** One objective of a scenario, beside what was measured. */
public record ObjectiveCheck(String subject, String objective, String measured, boolean isMet) {

    /**
     * @param millis empty if the event never happened
     */
    static ObjectiveCheck ofTime(String subject, int secondsMax, OptionalLong millis) {
        return new ObjectiveCheck(
                subject,
                "at most " + secondsMax + " s",
                millis.isPresent() ? seconds(millis.getAsLong()) : "never",
                millis.isPresent() && millis.getAsLong() <= secondsMax * 1_000L);
    }

    /** Rounds up, so that a time beyond its objective never reads as within it. */
    static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.1f s", Math.ceilDiv(millis, 100) / 10.0);
    }
}
