package dev.stator.server.monitoring.availability;

import dev.stator.model.admin.MonitorCall;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.ForwardedToMonitor;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.messages.AdminMessage.AdminAnswer;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.Envelope;
import dev.stator.server.network.transport.Transport;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The measures, the history and the alarms of one process. It answers the routers of all nodes
 * itself, so it works while the roles of its own node do not.
 */
public final class Watch implements AutoCloseable {
    /** The directory of the history, within the data directory. */
    public static final String DIRECTORY = "availability";

    /**
     * Where the process runs.
     *
     * @param directory empty to keep the history in memory
     * @param incarnation counts the runs of the data directory
     * @param mayFollowOlder whether a version that keeps no history may have run in between
     * @param unheard supplies the names of the nodes that the process does not hear
     */
    public record Place(
            Optional<Path> directory,
            long incarnation,
            boolean mayFollowOlder,
            Supplier<List<String>> unheard) {}

    private static final AdminResponse STARTING =
            new AdminResponse.Failed(new ApiError.ServiceUnavailable("The node is starting"));

    private final String node;
    private final Measures measures = new Measures();
    private final Alarms alarms = new Alarms(measures);
    private final HistoryThread history;
    private volatile Optional<Diagnostics> diagnostics = Optional.empty();
    private final List<AlarmWebhook> webhooks = new CopyOnWriteArrayList<>();
    private volatile BiConsumer<MonitorCall.AboutMetrics, Consumer<AdminResponse>> metrics =
            (_, reply) -> reply.accept(STARTING);

    /**
     * @param node names the process in answers and alarms
     */
    public Watch(String node) {
        this.node = node;
        this.history = new HistoryThread(node, measures);
        alarms.add(history::conditions);
    }

    /** Sets what answers the questions for a bug report. */
    public void diagnoseBy(Diagnostics source) {
        diagnostics = Optional.of(source);
    }

    public Measures measures() {
        return measures;
    }

    public Alarms alarms() {
        return alarms;
    }

    /** Makes an alarm of each death and long freeze. On a developer's machine these are routine. */
    public void alarmOnSilences() {
        alarms.add(history::faults);
    }

    /** Sets what answers the questions for metrics. It must not wait. */
    public void answerMetricsWith(
            BiConsumer<MonitorCall.AboutMetrics, Consumer<AdminResponse>> source) {
        metrics = source;
    }

    /** Ends the silence of the process. Call it once the process takes requests. */
    public void start(Place place, UUID cluster, List<URI> receivers) {
        history.start(place);
        for (URI url : receivers) {
            Map<String, String> labels = Map.of("cluster", cluster.toString(), "node", node);
            AlarmWebhook webhook = new AlarmWebhook(url, labels, alarms::all);
            webhooks.add(webhook);
            alarms.add(webhook::conditions);
            webhook.start();
        }
        alarms.start();
    }

    /** Returns whether a message is a question for the watch. */
    public static boolean isAsked(Envelope envelope) {
        return envelope.message() instanceof AdminCall(long _, AdminRequest.ToEachMonitor _);
    }

    /** Answers {@linkplain #isAsked such a question}. Any thread may call it. */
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
            case AdminRequest.DescribeHistory(var query) -> history.ask(query, reply);
            case ForwardedToMonitor(MonitorCall.AboutMetrics asked) -> metrics.accept(asked, reply);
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
