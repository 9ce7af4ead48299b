package dev.stator.server.endpoint.http;

import dev.stator.server.endpoint.json.ApiJson;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Lists the protocols of the client port. */
final class ClientProtocols {
    private ClientProtocols() {}

    /**
     * Returns the protocols in the order in which they are offered a request. The last accepts
     * every request.
     */
    static List<ClientProtocol> all(
            HttpServerConfig config,
            ApiJson json,
            RequestChecks checks,
            ApiHandler handler,
            BooleanSupplier isStopping) {
        JsonFormat format = new JsonFormat(json);
        DynamoDbProtocol dynamoDb = new DynamoDbProtocol(json, format, checks, handler);
        List<ClientProtocol> all = new ArrayList<>();
        all.add(new StsProtocol(config.sessions(), checks, dynamoDb));
        all.add(new LambdaProtocol(json, format, checks, handler));
        all.add(new LinkProtocol(config.remoteRegions(), format, handler));
        config.console().ifPresent(site -> all.add(new ConsoleProtocol(site, format, checks)));
        all.add(new PreflightProtocol(format));
        all.add(
                new HealthProtocol(
                        config.region(), config.remoteRegions(), format, handler, isStopping));
        all.add(dynamoDb);
        return List.copyOf(all);
    }
}
