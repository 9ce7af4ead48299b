package dev.stator.server.config;

import dev.stator.interchange.TypedText;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;

/**
 * Where alarms go besides the log.
 *
 * @param webhooks each of them gets every alarm
 */
public record AlarmSettings(List<URI> webhooks) {
    public static final AlarmSettings NONE = new AlarmSettings(List.of());

    private static final int WEBHOOKS_MAX = 8;
    private static final String ALERTMANAGER_PATH = "/api/v2/alerts";

    public AlarmSettings {
        webhooks = List.copyOf(webhooks);
    }

    static AlarmSettings read(ConfigSection top) {
        return top.parsedWords("alarmWebhooks", AlarmSettings::of).orElse(NONE);
    }

    private static AlarmSettings of(List<String> urls) {
        if (urls.size() > WEBHOOKS_MAX) {
            throw new ConfigException("at most " + WEBHOOKS_MAX + " URLs are allowed");
        }
        return new AlarmSettings(
                urls.stream().map(String::strip).map(AlarmSettings::url).distinct().toList());
    }

    /**
     * A URL without a path is that of an Alertmanager. A refusal does not repeat it: it may hold a
     * secret.
     */
    private static URI url(String text) {
        try {
            URI url = new URI(text);
            boolean isHttp = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
            if (isHttp && url.getHost() != null && url.getPort() <= Endpoint.PORT_MAX) {
                boolean isBare = url.getRawPath().length() <= 1 && url.getRawQuery() == null;
                return isBare ? url.resolve(ALERTMANAGER_PATH) : url;
            }
        } catch (URISyntaxException _) {
            // The refusal below names the form.
        }
        throw new ConfigException(
                "expected URLs such as http://10.0.0.9:9093" + TypedText.hostAdvice(text));
    }
}
