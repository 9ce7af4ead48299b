package dev.stator.tools.cluster;

import dev.stator.tools.client.MalformedAnswerException;
import java.io.IOException;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A cluster of processes on this machine, with the network between them. */
public final class LocalCluster implements AutoCloseable {
    /** Long enough for a start on an overloaded machine, and the recovery after it. */
    private static final long RECOVERY_SECONDS_MAX = 180;

    private static final long PAUSE_MILLIS = 100;

    /** One check of the cluster's state. */
    public interface Probe {
        /**
         * Returns what is still wrong; empty if the check passes. An IOException counts as a
         * problem too.
         */
        Optional<String> problem() throws ViolationException, IOException, InterruptedException;
    }

    private final FaultProxy network;
    private final NodeProcesses nodes;

    /** Prepares the initial nodes without starting them. */
    public LocalCluster(ClusterSetup setup) throws IOException {
        network = new FaultProxy(setup.names().size());
        try {
            nodes = new NodeProcesses(setup, network);
        } catch (IOException e) {
            network.close();
            throw e;
        }
        Runtime.getRuntime().addShutdownHook(new Thread(nodes::close)); // For Ctrl-C.
    }

    public NodeProcesses nodes() {
        return nodes;
    }

    public FaultProxy network() {
        return network;
    }

    /**
     * Cuts the power of these nodes simultaneously.
     *
     * @param silently whether the other nodes' connections to them stay open, as they do when a
     *     whole machine has no power
     */
    public void cutPower(Collection<LocalNode> chosen, boolean silently)
            throws ViolationException, IOException, InterruptedException {
        if (silently) {
            chosen.forEach(node -> network.isolate(node.number()));
        }
        nodes.checkRunning();
        nodes.powerOff(chosen);
    }

    /** Ends all faults. */
    public void clearFaults() throws IOException, InterruptedException {
        network.reconnectAll();
        nodes.clearFaults();
    }

    /**
     * Polls until the probe finds no problem. A timeout, or a node's exit meanwhile, is a
     * violation.
     *
     * @param otherwise the start of the violation's message
     */
    public void await(String otherwise, Probe probe)
            throws ViolationException, IOException, InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(RECOVERY_SECONDS_MAX);
        for (Optional<String> problem = problem(probe);
                problem.isPresent();
                problem = problem(probe)) {
            if (System.nanoTime() - endNanos >= 0) {
                throw new ViolationException(
                        "%s, %d s after the last fault: %s"
                                .formatted(otherwise, RECOVERY_SECONDS_MAX, problem.get()));
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }

    private Optional<String> problem(Probe probe)
            throws ViolationException, IOException, InterruptedException {
        nodes.checkRunning();
        try {
            return probe.problem();
        } catch (MalformedAnswerException e) {
            throw new ViolationException(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Ends all processes. */
    @Override
    public void close() {
        nodes.close();
        network.close();
    }
}
