package dev.stator.tools.gameday;

import dev.stator.tools.cluster.ViolationException;
import dev.stator.tools.gameday.Observer.Observation;
import dev.stator.tools.gameday.ScenarioResult.FaultResults;
import dev.stator.tools.gameday.TimelineEntry.Source;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * What one scenario does to the cluster. {@link ScenarioRun} calls the methods in their order here,
 * on one thread; only {@link #reports} is called by the observer. It retries {@link #prepare},
 * {@link #evidence}, {@link #checkRecovered} and {@link #finish} while they throw an IOException.
 */
interface Fault extends AutoCloseable {
    /** Creates what the fault needs, before anything is measured. */
    default void prepare() throws IOException, InterruptedException {}

    /** Returns the workload of the measured clients; empty for the default. */
    default Optional<ScenarioWorkload> workload() {
        return Optional.empty();
    }

    /** Starts those of this fault's clients that also run before and after the fault. */
    default void startClients() {}

    /** Injects the fault, and returns a description of it. */
    String begin() throws ViolationException, IOException, InterruptedException;

    /** Returns what shows that the fault has taken effect. */
    String evidence() throws IOException, InterruptedException;

    /** Runs a query that is specific to this fault. Each result counts as a detection. */
    default List<Observation> reports() throws IOException, InterruptedException {
        return List.of();
    }

    /** Returns whether a report of Stator shows this fault. */
    default boolean isShownBy(TimelineEntry entry) {
        return entry.source() == Source.ADMIN;
    }

    /** Returns whether the fault lasts until it is detected and its time is over. */
    default boolean isHeld() {
        return true;
    }

    /** Ends the fault, and returns what it has done. */
    String end() throws IOException, InterruptedException;

    /** Fails while the fault has effects that the health check does not show. */
    default void checkRecovered() throws IOException, InterruptedException {}

    /** Returns whether leaderships go back to their nodes some time after the fault. */
    default boolean movesLeaders() {
        return false;
    }

    /**
     * Restores the settings of the cluster, and returns what this fault has measured.
     *
     * @param endMillis when the clients stopped
     */
    default FaultResults finish(long endMillis) throws IOException, InterruptedException {
        return FaultResults.NONE;
    }

    /** Stops its clients, also after a failure. */
    @Override
    default void close() {}
}
