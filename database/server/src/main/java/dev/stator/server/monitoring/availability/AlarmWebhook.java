package dev.stator.server.monitoring.availability;

import dev.stator.protocol.alarms.Alarm;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.server.network.outbound.ClientConnection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Posts alarms to one receiver in the form of Alertmanager's API v2, on a virtual thread. It posts
 * each change, and resends the alarms that fire: Alertmanager ends those that are not resent.
 */
final class AlarmWebhook {
    private static final long CHECK_INTERVAL_MILLIS = 1_000;
    private static final long RESEND_MILLIS = 30_000;
    private static final long RETRY_MILLIS = 5_000;

    /** The receiver ends an alarm by itself this long after it was last sent. */
    private static final long VALID_MILLIS = TimeUnit.MINUTES.toMillis(4);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int ANSWER_BYTES_MAX = 1 << 20;
    private static final int SUCCESS_CLASS = 2;

    private record AlarmKey(String name, String subject) {}

    private final URI url;
    private final Map<String, String> labels;
    private final Supplier<List<Alarm>> alarms;
    private final InstantSource agreedTime;
    private final Thread thread = Thread.ofVirtual().name("alarm-webhook").unstarted(this::run);

    /** The start time of each alarm that the receiver knows as firing. */
    private Map<AlarmKey, Long> delivered = Map.of();

    private long nextMillis;
    private volatile Optional<String> failure = Optional.empty();

    /**
     * Creates a webhook.
     *
     * @param labels identify the process and the cluster that send the alarms
     * @param agreedTime the receiver ends an alarm by its own clock, and this node's may be wrong
     */
    AlarmWebhook(
            URI url,
            Map<String, String> labels,
            Supplier<List<Alarm>> alarms,
            InstantSource agreedTime) {
        this.agreedTime = agreedTime;
        this.url = url;
        this.labels = labels;
        this.alarms = alarms;
    }

    void start() {
        thread.start();
    }

    private void run() {
        try {
            while (!thread.isInterrupted()) {
                Thread.sleep(CHECK_INTERVAL_MILLIS);
                check(agreedTime.millis());
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    void check(long nowMillis) {
        Map<AlarmKey, Alarm> due = new LinkedHashMap<>();
        Map<AlarmKey, Long> firing = new LinkedHashMap<>();
        for (Alarm alarm : alarms.get()) {
            AlarmKey key = new AlarmKey(alarm.name(), alarm.subject());
            if (alarm.fires()) {
                firing.put(key, alarm.sinceMillis());
            }
            if (alarm.fires() || delivered.containsKey(key)) {
                due.put(key, alarm);
            }
        }
        boolean hasChanged = failure.isEmpty() && !firing.equals(delivered);
        boolean waits = nowMillis < nextMillis && nextMillis - nowMillis <= RESEND_MILLIS;
        if (waits && !hasChanged) {
            return;
        }
        try {
            post(json(List.copyOf(due.values()), nowMillis));
            failure = Optional.empty();
            delivered = firing;
            nextMillis = nowMillis + RESEND_MILLIS;
        } catch (IOException e) {
            failure = Optional.of(e.getClass().getSimpleName() + ": " + e.getMessage());
            nextMillis = nowMillis + RETRY_MILLIS;
        }
    }

    private byte[] json(List<Alarm> due, long nowMillis) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out =
                new JsonFactory().createGenerator(ObjectWriteContext.empty(), bytes)) {
            out.writeStartArray();
            for (Alarm alarm : due) {
                out.writeStartObject();
                out.writeObjectPropertyStart("labels");
                out.writeStringProperty("alertname", alarm.name());
                out.writeStringProperty("severity", alarm.severity().word());
                labels.forEach(out::writeStringProperty);
                if (!alarm.subject().isEmpty()) {
                    out.writeStringProperty("subject", alarm.subject());
                }
                out.writeEndObject();
                out.writeObjectPropertyStart("annotations");
                out.writeStringProperty("summary", alarm.message());
                out.writeStringProperty("page", alarm.page());
                out.writeEndObject();
                long endMillis =
                        alarm.fires()
                                ? nowMillis + VALID_MILLIS
                                : Math.min(alarm.untilMillis(), nowMillis);
                long startMillis = Math.min(alarm.sinceMillis(), Math.min(endMillis, nowMillis));
                out.writeStringProperty("startsAt", Instant.ofEpochMilli(startMillis).toString());
                out.writeStringProperty("endsAt", Instant.ofEpochMilli(endMillis).toString());
                out.writeEndObject();
            }
            out.writeEndArray();
        }
        return bytes.toByteArray();
    }

    private void post(byte[] body) throws IOException {
        try (ClientConnection connection =
                new ClientConnection(
                        url, ClientConnection.Route.EXTERNAL, TIMEOUT, ANSWER_BYTES_MAX)) {
            int status = connection.post(Map.of("Content-Type", "application/json"), body).status();
            if (status / 100 != SUCCESS_CLASS) {
                throw new IOException("it answers with status " + status);
            }
        }
    }

    /**
     * Returns a condition while posting fails. It names only the receiver's host, because the rest
     * of a URL may be secret.
     */
    List<Condition> conditions() {
        String host = url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort());
        return failure.stream()
                .map(cause ->
                        new Condition(
                                AlarmKind.WEBHOOK_FAILS,
                                host,
                                "the webhook takes no alarms: " + cause))
                .toList();
    }

    void stop() {
        thread.interrupt();
    }
}
