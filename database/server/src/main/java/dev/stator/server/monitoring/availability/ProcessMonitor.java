package dev.stator.server.monitoring.availability;

import dev.stator.model.admin.MonitorCall;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.ForwardedToMonitor;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.messages.AdminMessage.AdminAnswer;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.Envelope;
import dev.stator.server.config.Settings;
import dev.stator.server.monitoring.slow.SlowRequestLog;
import dev.stator.server.network.transport.Transport;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The request counts, the availability history, the slow requests and the alarms of one process. It
 * answers the routers of all nodes directly, so it works even while its own node's roles do not.
 */
public final class ProcessMonitor implements AutoCloseable {
    /** The directory of the history, within the data directory. */
    public static final String DIRECTORY = "availability";

    /**
     * What the monitor needs from its process.
     *
     * @param directory empty to keep the history in memory
     * @param incarnation counts the starts on the data directory
     * @param mayFollowOlderVersion whether a version that keeps no history may have run in between
     * @param unreachable supplies the names of the nodes that the process cannot reach
     */
    public record MonitorContext(
            Optional<Path> directory,
            long incarnation,
            boolean mayFollowOlderVersion,
            Supplier<List<String>> unreachable) {}

    private static final AdminResponse STARTING =
            new AdminResponse.Failed(new ApiError.ServiceUnavailable("The node is starting"));

    private final String node;
    private final Measurements measurements = new Measurements();
    private final Alarms alarms = new Alarms(measurements);
    private final HistoryThread history;
    private final SlowRequestLog slowRequests;
    private volatile Optional<Diagnostics> diagnostics = Optional.empty();
    private final List<AlarmWebhook> webhooks = new CopyOnWriteArrayList<>();
    private volatile BiConsumer<MonitorCall.AboutMetrics, Consumer<AdminResponse>> metrics =
            (_, reply) -> reply.accept(STARTING);

    /**
     * Creates a monitor.
     *
     * @param node names the process in answers and alarms
     */
    public ProcessMonitor(String node, Settings settings) {
        this.slowRequests = new SlowRequestLog(node, settings);
        this.node = node;
        this.history = new HistoryThread(node, measurements);
        alarms.add(history::conditions);
    }

    /** Sets the source of the diagnostics for bug reports. */
    public void setDiagnostics(Diagnostics source) {
        diagnostics = Optional.of(source);
    }

    public Measurements measurements() {
        return measurements;
    }

    public SlowRequestLog slowRequests() {
        return slowRequests;
    }

    public Alarms alarms() {
        return alarms;
    }

    /**
     * Enables an alarm for each crash and long freeze. It is optional because these are routine on
     * a developer's machine.
     */
    public void alarmOnOutages() {
        alarms.add(history::faults);
    }

    /** Sets the handler of requests for metrics. It must not block. */
    public void answerMetricsWith(
            BiConsumer<MonitorCall.AboutMetrics, Consumer<AdminResponse>> source) {
        metrics = source;
    }

    /**
     * Starts the history, the alarms and the webhooks. Call it once the process serves requests,
     * because it ends the recorded outage.
     */
    public void start(
            MonitorContext context, UUID cluster, List<URI> receivers, InstantSource agreedTime) {
        history.start(context);
        for (URI url : receivers) {
            Map<String, String> labels = Map.of("cluster", cluster.toString(), "node", node);
            AlarmWebhook webhook = new AlarmWebhook(url, labels, alarms::all, agreedTime);
            webhooks.add(webhook);
            alarms.add(webhook::conditions);
            webhook.start();
        }
        alarms.start();
    }

    /** Returns whether a message is a request for the monitor. */
    public static boolean handles(Envelope envelope) {
        return envelope.message() instanceof AdminCall(long _, AdminRequest.ToEachMonitor _);
    }

    /** Answers {@linkplain #handles a request for the monitor}. Any thread may call it. */
    public void answer(Envelope envelope, Transport transport) {
        AdminCall call = (AdminCall) envelope.message();
        Consumer<AdminResponse> reply =
                response ->
                        transport.send(
                                new Envelope(
                                        envelope.to(),
                                        envelope.from(),
                                        new AdminAnswer(call.callId(), response)));
        switch ((AdminRequest.ToEachMonitor) call.request()) {
            case ForwardedToMonitor(MonitorCall.DescribeDiagnostics(String asked)) ->
                    diagnostics.ifPresent(own -> own.answer(node, asked.equals(node), reply));
            case AdminRequest.DescribeHistory(var query) -> history.submit(query, reply);
            case ForwardedToMonitor(MonitorCall.AboutMetrics asked) -> metrics.accept(asked, reply);
            case ForwardedToMonitor(MonitorCall.ListSlowRequests list) ->
                    Thread.startVirtualThread(
                            () -> reply.accept(slowRequests.list(list, Instant.now())));
            case ForwardedToMonitor(MonitorCall.ListAlarms _) ->
                    reply.accept(new AdminResponse.Alarms(node, alarms.all()));
        }
    }

    @Override
    public void close() {
        alarms.stop();
        webhooks.forEach(AlarmWebhook::stop);
        history.close();
    }
}
