package dev.stator.server.endpoint.http;

import dev.stator.server.security.signature.LinkKey;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The access of one remote region to a region behind this port.
 *
 * @param keys one for each accepted secret, at least one. All have the same ID
 * @param allows tests whether an account's tables are shared with the remote region
 * @param gate returns a future that completes if a call may be served now, and otherwise fails with
 *     an ApiException
 * @param lagReason returns why the local region has not caught up with the remote ones; empty if it
 *     has
 */
public record RemoteAccess(
        List<LinkKey> keys,
        Predicate<String> allows,
        Supplier<CompletableFuture<?>> gate,
        Supplier<CompletableFuture<Optional<String>>> lagReason) {}
