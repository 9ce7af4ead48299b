package dev.stator.server.endpoint.http;

import dev.stator.server.security.tls.TlsIdentity;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The state that all connections of a server share.
 *
 * @param tls empty for plain HTTP
 * @param isStopping whether the server is about to stop, and only serves until clients have left
 */
record ServerContext(
        HttpServerConfig config,
        Optional<TlsIdentity> tls,
        ApiFrontDoor frontDoor,
        LargeBodies largeBodies,
        BufferBudget budget,
        OpenConnections openConnections,
        AtomicBoolean isStopping) {}
