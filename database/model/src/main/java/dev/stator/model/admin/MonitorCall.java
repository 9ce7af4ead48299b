package dev.stator.model.admin;

import dev.stator.generator.Default;
import dev.stator.generator.Inline;
import dev.stator.generator.Tag;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The calls about availability, alarms and metrics. They need no quorum. Times are seconds since
 * 1970.
 */
public sealed interface MonitorCall<A> extends OperatorCall<A> {
    /** A call whose record the router sends to the processes. It joins their answers. */
    sealed interface ToProcess {}

    sealed interface AboutMetrics extends ToProcess {}

    /**
     * An empty text selects all.
     *
     * @param from a negative one counts back from the router's present
     * @param subjects how many subjects are listed at most
     */
    record DescribeAvailability(
            Optional<Long> from,
            Optional<Long> to,
            Optional<Integer> stepSeconds,
            @Default("\"SERVER\"") String measure,
            @Default("\"\"") String account,
            @Default("\"\"") String name,
            @Default("\"\"") String node,
            @Default("20") int subjects)
            implements MonitorCall<Availability> {}

    /**
     * @param leaderlessSeconds the part of the outage time that is due to partitions without a
     *     leader; earlier releases do not measure it
     */
    record Availability(
            long from,
            long to,
            long stepSeconds,
            double objective,
            Optional<Long> incompleteBefore,
            @Inline Tallies total,
            BigDecimal measuredSeconds,
            BigDecimal silentSeconds,
            Optional<BigDecimal> leaderlessSeconds,
            List<Point> points,
            List<MeasuredSubject> subjects,
            List<Silence> silences,
            List<MeasuredNode> nodes) {}

    record Tallies(Tally reads, Tally writes) {}

    /**
     * @param quality empty without requests
     */
    record Tally(long requests, long failed, long throttled, @Inline Optional<Quality> quality) {}

    record Quality(double availability, double p50Millis, double p99Millis) {}

    record Point(
            long time,
            @Inline Tallies tallies,
            BigDecimal silentSeconds,
            BigDecimal partlySilentSeconds) {}

    /** A table, an application, or a target of canaries. */
    record MeasuredSubject(String account, String name, @Inline Tallies tallies) {}

    /**
     * An outage.
     *
     * @param cause present only for the outage of a single node
     */
    record Silence(BigDecimal from, BigDecimal to, Optional<String> cause) {}

    record MeasuredNode(
            @Inline AskedNode asked,
            boolean router,
            boolean damaged,
            @Inline Tallies tallies,
            BigDecimal silentSeconds,
            List<Silence> silences) {}

    /**
     * @param answer ANSWERED, NO_ANSWER, or OLDER for a node below the feature level
     */
    record AskedNode(String name, String answer) {}

    /**
     * Asks one process what a bug report needs.
     *
     * @param nodeName as {@link Alarms#nodes} has it
     */
    @Tag(value = 114, since = 10)
    record DescribeDiagnostics(String nodeName) implements MonitorCall<Diagnostics>, ToProcess {}

    /**
     * Each part is text. All are empty unless the node has answered.
     *
     * @param settings those that were given, without secrets
     * @param metrics in the format of Prometheus; empty while the node is still gathering them
     */
    record Diagnostics(
            @Inline AskedNode asked,
            Optional<String> versions,
            Optional<String> settings,
            Optional<String> metrics) {}

    @Tag(value = 111, since = 9)
    record ListAlarms() implements MonitorCall<Alarms>, ToProcess {}

    /**
     * @param alarms those that fire, the worst first
     */
    record Alarms(List<Alarm> alarms, List<Alarm> ended, List<AskedNode> nodes) {}

    /**
     * @param node the first node that has raised it
     * @param nodes all of them; earlier releases list the alarm once for each
     */
    record Alarm(
            String name,
            String severity,
            String subject,
            String node,
            @Default("[]") List<String> nodes,
            long since,
            Optional<Long> until,
            String message,
            String page) {}

    /**
     * @param seconds how far back at least
     */
    @Tag(value = 112, since = 10)
    record DescribeNodeMetrics(String nodeName, @Default("900") int seconds)
            implements MonitorCall<NodeMetrics>, AboutMetrics {}

    /**
     * @param rpcAddress empty where the nodes share a process
     * @param process empty unless the node has answered
     * @param metrics the average of each step
     */
    record NodeMetrics(
            @Inline AskedNode asked,
            String rpcAddress,
            Optional<RunningProcess> process,
            @Inline MetricData metrics) {}

    /**
     * @param nodes how many nodes share it, and so its processor time and memory
     */
    record RunningProcess(
            String httpAddress,
            String version,
            long uptimeSeconds,
            long featureLevel,
            long processors,
            long memoryBudgetBytes,
            long nodes) {}

    record MetricData(long from, long to, long stepSeconds, List<Series> series) {}

    /**
     * @param index the global index that it is about
     * @param datapoints the oldest first; a step without a value is left out
     */
    record Series(String name, Optional<String> index, List<Datapoint> datapoints) {}

    record Datapoint(long time, double value) {}

    /**
     * Asks for the consumed capacity and the throttle events of a table and its global indexes.
     *
     * @param seconds how far back at least
     */
    @Tag(value = 113, since = 10)
    record DescribeTableMetrics(String account, String table, @Default("900") int seconds)
            implements MonitorCall<TableMetrics>, AboutMetrics {}

    /**
     * @param metrics the sum of each step, over the routers that have answered
     */
    record TableMetrics(@Inline MetricData metrics, List<MeteringNode> nodes) {}

    /**
     * @param since when it began to count; empty unless it has answered
     * @param full whether it counts as many tables and indexes as it can, and so may lack this one
     */
    record MeteringNode(@Inline AskedNode asked, Optional<Long> since, boolean full) {}

    /**
     * Lists the slow requests that the processes have kept. An empty text selects all.
     *
     * @param seconds how far back
     */
    @Tag(value = 115, since = 11)
    record ListSlowRequests(
            @Default("\"\"") String table,
            @Default("\"\"") String requestId,
            @Default("3600") int seconds,
            @Default("100") int limit)
            implements MonitorCall<SlowRequests>, ToProcess {}

    /**
     * @param requests the newest first
     * @param slowestStages counts all selected requests, listed or not, by their longest stage
     * @param dropped the most slow requests of that time, of any table, that are not kept
     */
    record SlowRequests(
            List<SlowRequest> requests,
            List<StageCount> slowestStages,
            long dropped,
            List<AskedNode> nodes) {}

    record StageCount(String stage, long requests) {}

    /**
     * @param time when it ended
     * @param node that has received it
     * @param outcome SUCCESS, the kind of its error, or ClientLeft
     * @param slowestCall empty if no partition was called
     * @param stages those that took time, the longest first
     */
    record SlowRequest(
            Instant time,
            String node,
            String requestId,
            String account,
            List<String> tables,
            String operation,
            String outcome,
            double millis,
            Optional<SlowCall> slowestCall,
            List<StageTime> stages) {}

    /**
     * @param node that was asked last
     */
    record SlowCall(String partition, String node) {}

    record StageTime(String stage, double millis) {}
}
