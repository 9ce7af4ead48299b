package dev.stator.server.endpoint.http;

import dev.stator.server.security.tls.TlsIdentity;
import java.util.Optional;

/**
 * The state that all connections of a server share.
 *
 * @param tls empty for plain HTTP
 */
record ServerContext(
        HttpServerConfig config,
        Optional<TlsIdentity> tls,
        ApiFrontDoor frontDoor,
        LargeBodies largeBodies,
        BufferBudget budget,
        OpenConnections openConnections) {}
