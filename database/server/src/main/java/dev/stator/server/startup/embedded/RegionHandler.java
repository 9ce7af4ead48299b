package dev.stator.server.startup.embedded;

import dev.stator.model.error.ApiError;
import dev.stator.server.endpoint.Routers;
import dev.stator.server.endpoint.http.ApiCall;
import dev.stator.server.endpoint.http.ApiHandler;
import java.util.List;

/** Passes each call to the routers of the region for which it is signed. */
final class RegionHandler implements ApiHandler {
    private final List<String> names;
    private final List<Routers> routers;

    /**
     * Creates a handler.
     *
     * @param routers the routers of the named regions, in the same order
     */
    RegionHandler(List<String> names, List<Routers> routers) {
        this.names = names;
        this.routers = routers;
    }

    @Override
    public void handle(ApiCall call) {
        if (call.isProbe()) {
            probe(call, 0);
            return;
        }
        int index = names.indexOf(call.caller().region());
        if (index < 0) {
            call.fail(
                    new ApiError.InvalidSignature(
                            "Credential should be scoped to a valid region, not '%s'. This server has the regions %s."
                                    .formatted(call.caller().region(), String.join(", ", names))));
        } else {
            call.setRegion(index);
            routers.get(index).handle(call);
        }
    }

    /** Probes the regions one by one from this index on. The server is ready if all are. */
    private void probe(ApiCall call, int index) {
        if (index == routers.size() - 1) {
            routers.get(index).handle(call);
        } else {
            routers.get(index).probe(call, () -> probe(call, index + 1));
        }
    }
}
