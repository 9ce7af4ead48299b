package dev.stator.router.routing;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.ConditionKey;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The condition keys that describe when and how a request has arrived. */
public record CallerKeys(Caller caller, long wallMillis) implements AccessRequest.Context {
    private static final ApiError NO_ADDRESS =
            new ApiError.AccessDenied(
                    "A policy tests aws:SourceIp, but the request comes from one of 'trustedProxies' without a valid X-Forwarded-For header.");

    @Override
    public @Nullable List<String> valuesOf(ConditionKey key, String tag) {
        long seconds = TimeUnit.MILLISECONDS.toSeconds(wallMillis);
        return switch (key) {
            case CURRENT_TIME -> List.of(Instant.ofEpochSecond(seconds).toString());
            case EPOCH_TIME -> List.of(Long.toString(seconds));
            case SOURCE_IP -> List.of(sourceIp());
            case SECURE_TRANSPORT -> List.of(Boolean.toString(caller.connection().isSecure()));
            case REQUESTED_REGION -> List.of(caller.region());
            default -> null;
        };
    }

    /**
     * Returns the client's address, and denies the request if it is unknown. The proxy's address
     * could satisfy an Allow, and an absent key could escape a Deny.
     */
    private String sourceIp() {
        if (!caller.connection().isOfClient()) {
            throw new ApiException(NO_ADDRESS);
        }
        return caller.connection().sourceIp();
    }
}
