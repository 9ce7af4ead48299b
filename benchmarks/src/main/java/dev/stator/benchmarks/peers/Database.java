package dev.stator.benchmarks.peers;

import dev.stator.tools.load.BenchException;
import dev.stator.tools.load.RequestStats;
import dev.stator.tools.load.TableSpec;
import dev.stator.tools.load.Workload;
import java.io.IOException;

/** A cluster of three members with one table, and its client. Used by one thread at a time. */
interface Database extends AutoCloseable {
    /** A request that takes longer is an error. */
    int TIMEOUT_MILLIS = 30_000;

    /** Starts the members, and returns when the table takes requests. */
    void start() throws IOException, InterruptedException, BenchException;

    /** The version, and the settings that decide durability and consistency. */
    String description();

    /** Writes the items with an index from {@code from} to before {@code to}, in batches. */
    void load(long from, long to) throws InterruptedException, BenchException;

    /**
     * Loads the workload's own table, if it has one. Returns false if the system lacks the
     * workload.
     */
    default boolean prepare(Workload workload, long keys)
            throws IOException, InterruptedException, BenchException {
        return workload.form() == TableSpec.Form.ITEMS && workload != Workload.TRANSACT;
    }

    /** Describes which members lead the table, and to which the client sends. */
    default String leaders() throws InterruptedException {
        return "one leader, which the client asks";
    }

    /** Keeps all connections busy with a workload for that time. */
    RequestStats run(Workload workload, long keys, long nanos)
            throws InterruptedException, BenchException;

    /** Closes the client. The processes belong to their {@link MemberProcesses}. */
    @Override
    void close();
}
