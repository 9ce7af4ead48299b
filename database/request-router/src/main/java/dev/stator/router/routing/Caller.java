package dev.stator.router.routing;

import dev.stator.model.policy.Principal;
import org.jspecify.annotations.Nullable;

/**
 * The sender of a request.
 *
 * @param accountId twelve digits; tables belong to an account
 * @param accessKeyId the key that has signed the request, or {@link #INTERNAL_KEY}
 * @param region the region that the caller addresses, as ARNs name it
 * @param declared null where the key is not among the credentials, since any key is accepted
 */
public record Caller(
        String accountId,
        String accessKeyId,
        String region,
        @Nullable Principal declared,
        Connection connection) {
    /**
     * Stands for the server itself. No client has it: a signature's key ends at its first slash.
     */
    public static final String INTERNAL_KEY = "/internal";

    /**
     * The connection that a request came by, or the client's connection to a trusted proxy.
     *
     * @param isOfClient false if the address is that of a trusted proxy which has named no client
     */
    public record Connection(String sourceIp, boolean isSecure, boolean isOfClient) {
        public static final Connection LOCAL = new Connection("127.0.0.1", true);

        public Connection(String sourceIp, boolean isSecure) {
            this(sourceIp, isSecure, true);
        }
    }

    /** A caller within this process. */
    public Caller(String accountId, String accessKeyId, String region) {
        this(accountId, accessKeyId, region, null, Connection.LOCAL);
    }

    public Principal principal() {
        return declared != null ? declared : Principal.user(accountId, accessKeyId, true);
    }
}
