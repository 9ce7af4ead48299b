package dev.stator.server.endpoint.http;

import dev.stator.server.endpoint.json.ApiJson;
import java.util.ArrayList;
import java.util.List;

/** Lists the protocols of the client port. */
final class ClientProtocols {
    private ClientProtocols() {}

    /** Returns them in the order in which they are offered a request. The last takes any. */
    static List<ClientProtocol> all(
            HttpServerConfig config, ApiJson json, RequestChecks checks, ApiHandler handler) {
        JsonFormat format = new JsonFormat(json);
        DynamoDbDoor dynamoDb = new DynamoDbDoor(json, format, checks, handler);
        List<ClientProtocol> all = new ArrayList<>();
        all.add(new StsDoor(config.sessions(), checks, dynamoDb));
        all.add(new LambdaDoor(json, format, checks, handler));
        all.add(new LinkDoor(config.peers(), format, handler));
        config.console().ifPresent(site -> all.add(new ConsoleDoor(site, format, checks)));
        all.add(new PreflightDoor(format));
        all.add(new HealthDoor(config.region(), config.peers(), format, handler));
        all.add(dynamoDb);
        return List.copyOf(all);
    }
}
